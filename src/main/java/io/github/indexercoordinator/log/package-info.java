/** The format of log lines. Users' Logback files name the encoder, so it must keep its name and package. */
@NullMarked
package io.github.indexercoordinator.log;

import org.jspecify.annotations.NullMarked;
