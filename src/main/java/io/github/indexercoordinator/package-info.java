/** Where the program starts: {@code Main}, and a node in the foreground. Stores are opened in {@code store}. */
@NullMarked
package io.github.indexercoordinator;

import org.jspecify.annotations.NullMarked;
