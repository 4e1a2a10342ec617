<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use RuntimeException;

/** The environment variables that select what a check does. */
final class Options
{
    /**
     * @param list<string> $choices
     * @return list<string>|null null if the variable is not set
     */
    public static function someOf(string $variable, array $choices): ?array
    {
        if (!getenv($variable)) {
            return null;
        }
        $selected = explode(',', getenv($variable));
        if (array_diff($selected, $choices)) {
            throw new RuntimeException("$variable must list some of " . implode(',', $choices) . '.');
        }
        return $selected;
    }

    public static function number(string $variable, int $default): int
    {
        $value = getenv($variable);
        if ($value === false || $value === '') {
            return $default;
        }
        if (!preg_match('/^[1-9]\d*$/', $value)) {
            throw new RuntimeException("$variable must be a whole number of at least 1.");
        }
        return (int) $value;
    }
}
