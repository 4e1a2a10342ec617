/**
 * Checks this build against earlier releases. Their stored data comes from the fixtures that {@link RecordFixtures}
 * records from real nodes. Only the last release is built from git history and run.
 */
@NullMarked
package io.github.indexercoordinator.compatibility;

import org.jspecify.annotations.NullMarked;
