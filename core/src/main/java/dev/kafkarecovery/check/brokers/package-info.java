/**
 * Controllers, leaders and coordinators that do not work although they should. The operator repairs
 * them.
 */
package dev.kafkarecovery.check.brokers;
