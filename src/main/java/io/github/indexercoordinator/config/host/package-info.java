/** Utilities for the host and the process that need no settings: file access with time limits, users and threads. */
@NullMarked
package io.github.indexercoordinator.config.host;

import org.jspecify.annotations.NullMarked;
