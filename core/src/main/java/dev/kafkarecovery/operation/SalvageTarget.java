package dev.kafkarecovery.operation;

import java.nio.file.Path;

/**
 * Where records are saved before a change truncates them.
 *
 * @param folderPerRun whether runs get folders of their own in it, so that several can go on at
 *     once
 * @param bestEffort whether a change goes ahead although its records could not be saved
 */
public record SalvageTarget(Path directory, boolean folderPerRun, boolean bestEffort) {}
