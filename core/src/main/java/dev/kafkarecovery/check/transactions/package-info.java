/** Transactions and transactional IDs that are stuck, and their repairs. */
package dev.kafkarecovery.check.transactions;
