/** Formats events, lock holders and times as human-readable text. */
@NullMarked
package io.github.indexercoordinator.cli.text;

import org.jspecify.annotations.NullMarked;
