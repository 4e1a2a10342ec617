<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

/** Set operations on lists of ids. PHP's own compare strings, which takes far more memory for a million ids. */
final class Ids
{
    /**
     * @param list<int> $ids
     * @return list<int>
     */
    public static function distinct(array $ids): array
    {
        return array_keys(array_flip($ids));
    }

    /**
     * @param list<int> $ids
     * @param list<int> $others
     * @return list<int>
     */
    public static function common(array $ids, array $others): array
    {
        return self::select($ids, array_flip($others), contained: true);
    }

    /**
     * @param list<int> $ids
     * @param list<int> $others
     * @return list<int>
     */
    public static function without(array $ids, array $others): array
    {
        return self::select($ids, array_flip($others), contained: false);
    }

    /**
     * @param list<int> $ids
     * @param array<int, int> $set
     * @return list<int>
     */
    private static function select(array $ids, array $set, bool $contained): array
    {
        $selected = [];
        foreach ($ids as $id) {
            if (isset($set[$id]) === $contained) {
                $selected[] = $id;
            }
        }
        return $selected;
    }
}
