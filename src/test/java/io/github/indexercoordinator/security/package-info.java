/** Tests the promises of docs/reference/security.md against commands, nodes and embedded nodes. */
@NullMarked
package io.github.indexercoordinator.security;

import org.jspecify.annotations.NullMarked;
