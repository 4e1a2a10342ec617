/** Runs the command of {@code exec} under its locks. Start at {@code ExecSession}. */
@NullMarked
package io.github.indexercoordinator.cli.exec;

import org.jspecify.annotations.NullMarked;
