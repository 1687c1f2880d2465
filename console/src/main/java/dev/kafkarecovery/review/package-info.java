/** The pages that an operator reads before agreeing to an operation. */
package dev.kafkarecovery.review;
