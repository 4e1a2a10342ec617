/** The destination of log lines. Logging is configured in code, unless the user names a Logback file. */
@NullMarked
package io.github.indexercoordinator.cli.log;

import org.jspecify.annotations.NullMarked;
