/**
 * Checks this build against earlier releases. Fast tests use the fixtures that {@link RecordFixtures} records from real
 * nodes; slow tests build the releases from git history.
 */
@NullMarked
package io.github.indexercoordinator.compatibility;

import org.jspecify.annotations.NullMarked;
