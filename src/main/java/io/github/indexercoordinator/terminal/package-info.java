/** Tables and escaping for text that is printed on a terminal. */
@NullMarked
package io.github.indexercoordinator.terminal;

import org.jspecify.annotations.NullMarked;
