package dev.kafkarecovery.tui.terminal;

/** Columns and rows of a terminal or of a part of it. */
public record Size(int width, int height) {}
