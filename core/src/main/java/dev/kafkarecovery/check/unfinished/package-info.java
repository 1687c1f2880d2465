/** What a recovery has left undone or unread, and its dismissal. */
package dev.kafkarecovery.check.unfinished;
