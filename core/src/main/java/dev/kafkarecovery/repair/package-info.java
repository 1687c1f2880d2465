/** What blocks applications after the elections, and how to repair it. Sends nothing. */
package dev.kafkarecovery.repair;
