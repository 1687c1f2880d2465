/** The reviews of elections and repairs. */
package dev.kafkarecovery.text.reviews;
