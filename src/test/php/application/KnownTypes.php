<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** The names in types.txt. The fake application has no other type, so a misspelled name fails as in a real shop. */
final class KnownTypes
{
    public static function has(string $type): bool
    {
        static $names = null;
        $names ??= preg_replace('/ .*/', '', file(__DIR__ . '/types.txt', FILE_IGNORE_NEW_LINES));
        return in_array($type, $names, true);
    }
}
