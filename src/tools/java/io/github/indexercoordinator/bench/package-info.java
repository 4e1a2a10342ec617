/** The benchmarks that {@code scripts/bench} runs. They measure the figures in docs/reference/performance.md. */
@NullMarked
package io.github.indexercoordinator.bench;

import org.jspecify.annotations.NullMarked;
