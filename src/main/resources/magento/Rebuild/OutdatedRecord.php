<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

/** Why an index must be rebuilt once more, and which foreign rebuilds it has waited for. */
final class OutdatedRecord
{
    /** An operator may repeat a command once. A third rebuild in a row comes from a schedule. */
    private const RECURRING = 3;

    /**
     * @param RepairCounts $counts those of the rebuild that has left the index outdated
     * @param list<string> $standing the indexers whose mark has outlasted that whole rebuild, and may be dead
     * @param bool $isCertain false if the index is outdated only once a standing mark goes
     * @param array<string, string> $causes by overlapping indexer, its name among the counts
     * @param array<string, list<string>> $seen by indexer, one stamp for each of its foreign rebuilds
     */
    public function __construct(
        private RepairCounts $counts,
        public readonly array $standing,
        public readonly bool $isCertain = true,
        private array $causes = [],
        private array $seen = []
    ) {
    }

    /** @param array<string, mixed> $fields a record of version 0.9 has only "standing" and "certain" */
    public static function parse(array $fields): self
    {
        return new self(
            new RepairCounts($fields['counts'] ?? []),
            $fields['standing'] ?? [],
            isset($fields['certain']),
            $fields['causes'] ?? [],
            $fields['seen'] ?? []
        );
    }

    /** @return array<string, mixed> */
    public function fields(): array
    {
        return ['standing' => $this->standing] + array_filter([
            'certain' => $this->isCertain,
            'counts' => $this->counts->byCause,
            'causes' => $this->causes,
            'seen' => $this->seen,
        ]);
    }

    /** The later counts apply, so that a record which waits for a dead mark does not limit future repairs. */
    public function followedBy(self $later): self
    {
        return new self(
            $later->counts,
            array_values(array_unique([...$this->standing, ...$later->standing])),
            $this->isCertain || $later->isCertain,
            $later->causes + $this->causes,
            $later->seen + $this->seen
        );
    }

    /** @param array<string, IndexState> $marked */
    public function noteMarks(array $marked): void
    {
        foreach (array_diff_key($marked, array_flip($this->recurring())) as $id => $state) {
            $stamps = $this->seen[$id] ?? [];
            if (!$stamps || $state->showsRebuildSince(end($stamps))) {
                $this->seen[$id][] = $state->stamp;
            }
        }
    }

    /** @param list<string> $ids */
    public function forgetMarks(array $ids): void
    {
        $this->seen = array_diff_key($this->seen, array_flip($ids));
    }

    /** @return list<string> the indexers that are rebuilt so often that their mark may never be found gone */
    public function recurring(): array
    {
        return array_keys(array_filter($this->seen, fn (array $stamps): bool => count($stamps) >= self::RECURRING));
    }

    /**
     * The counts of a repair that starts now. It does not make up for a foreign rebuild that is still running.
     *
     * @param list<string> $marked
     */
    public function countsOfRepair(array $marked): RepairCounts
    {
        $running = array_filter($marked, fn (string $id): bool => count($this->seen[$id] ?? []) <= 1);
        return $this->counts->plus(array_diff($this->causes, array_intersect_key($this->causes, array_flip($running))));
    }
}
