<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** Extensions that keep state for the life of a process, which is harmless under cron. They are always active. */
final class Extensions
{
    /** @var array<string, int> */
    private static array $sentTags = [];
    /** @var array<int, string>|null */
    private static ?array $labels = null;

    /** A page cache that sends each tag only once. */
    public static function unsentTags(array $tags): array
    {
        $unsent = array_filter($tags, fn ($tag) => !isset(self::$sentTags[$tag]));
        self::$sentTags += array_flip($tags);
        return $unsent;
    }

    /** A search mapper that loads all labels when it first needs one. The setting "labels" is JSON, by product. */
    public static function label(int $product): ?string
    {
        self::$labels ??= json_decode(Storage::setting('labels') ?: '{}', true);
        return self::$labels[$product] ?? null;
    }
}
