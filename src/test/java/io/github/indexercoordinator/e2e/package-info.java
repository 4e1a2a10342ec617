/** End-to-end tests: complete nodes against real lock stores. */
@NullMarked
package io.github.indexercoordinator.e2e;

import org.jspecify.annotations.NullMarked;
