/**
 * Reads the configuration files and environment variables into validated, immutable records. Start with
 * {@link ConfigurationLoader}, which returns a {@link Configuration}. {@code Schema} declares every setting,
 * {@link LiveConfiguration} holds the active configuration across reloads, and {@link Redactor} masks secrets in text.
 *
 * <p>Of this project's other top-level packages, it may depend only on {@code time}. It therefore reads a Magento
 * installation through the interface {@link Installations}.
 */
@NullMarked
package io.github.indexercoordinator.config;

import org.jspecify.annotations.NullMarked;
