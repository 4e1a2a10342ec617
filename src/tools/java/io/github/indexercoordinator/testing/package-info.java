/** Servers, processes and probes that the tools and the tests share. */
@NullMarked
package io.github.indexercoordinator.testing;

import org.jspecify.annotations.NullMarked;
