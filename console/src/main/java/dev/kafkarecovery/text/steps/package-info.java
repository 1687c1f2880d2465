/** The steps of the advisor and of the quorum's planner, with the verbs that take them. */
package dev.kafkarecovery.text.steps;
