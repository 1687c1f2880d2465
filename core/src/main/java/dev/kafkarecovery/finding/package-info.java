/** What all families of findings share: a finding, its next step, and the run of a repair. */
package dev.kafkarecovery.finding;
