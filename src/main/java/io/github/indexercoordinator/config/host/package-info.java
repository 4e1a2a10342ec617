/** Facilities of the server and the process that need no settings: files with time limits, users and threads. */
@NullMarked
package io.github.indexercoordinator.config.host;

import org.jspecify.annotations.NullMarked;
