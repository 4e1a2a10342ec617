/** Formats events, lock holders and times for people. */
@NullMarked
package io.github.indexercoordinator.cli.text;

import org.jspecify.annotations.NullMarked;
