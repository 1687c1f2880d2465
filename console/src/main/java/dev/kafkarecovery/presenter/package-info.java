/** What the console knows of the incident, and how it proposes and runs operations. */
package dev.kafkarecovery.presenter;
