/** Journal files: where they are, their lines and their checksums. */
package dev.kafkarecovery.journal.file;
