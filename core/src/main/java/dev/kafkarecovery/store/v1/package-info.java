/** Converts the files of the first release as they are read. */
package dev.kafkarecovery.store.v1;
