/**
 * Translates crontabs for {@code config import}. {@link Crontab} reads them as Debian's cron does, {@code CronCommand}
 * rewrites a command, {@code Translation} decides what becomes of a line, and {@link CrontabImport} writes the YAML.
 */
@NullMarked
package io.github.indexercoordinator.config.crontab;

import org.jspecify.annotations.NullMarked;
