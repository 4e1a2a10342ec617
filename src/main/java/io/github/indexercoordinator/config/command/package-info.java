/**
 * Finds likely mistakes in commands, for warnings. {@link CommandSpelling} checks how a command is written in YAML, and
 * {@link CommandWarnings} checks what it would do.
 */
@NullMarked
package io.github.indexercoordinator.config.command;

import org.jspecify.annotations.NullMarked;
