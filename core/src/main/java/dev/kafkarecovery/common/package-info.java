/**
 * Clocks, deadlines, background tasks and the debug log.
 *
 * <p>Imports no other package of the product.
 */
package dev.kafkarecovery.common;
