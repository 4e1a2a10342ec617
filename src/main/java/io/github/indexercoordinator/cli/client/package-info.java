/** What every command needs: exit codes, an event loop, and sessions with the lock stores or a node. */
@NullMarked
package io.github.indexercoordinator.cli.client;

import org.jspecify.annotations.NullMarked;
