/** Parses YAML into untyped values with their line numbers. It knows no settings. Start with {@link YamlParser}. */
@NullMarked
package io.github.indexercoordinator.config.yaml;

import org.jspecify.annotations.NullMarked;
