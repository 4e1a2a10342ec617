/**
 * The program behind {@code scripts/demo}. It demonstrates how the nodes behave, and fails if they behave differently.
 */
@NullMarked
package io.github.indexercoordinator.demo;

import org.jspecify.annotations.NullMarked;
