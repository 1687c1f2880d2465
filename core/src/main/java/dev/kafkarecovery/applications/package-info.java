/** The kinds of topics that applications interpret, and how each is recognized. */
package dev.kafkarecovery.applications;
