<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use IndexerCoordinator\Cron\Shop\Database;

/** What view updates remember about one view. Only the holder of index_cron's lock writes it. */
final class ViewRecord
{
    /** The version of the one processed row that stays in the changelog. */
    public int $processed;
    /** How many of the pending entities were queued by us or held back by a rebuild. whenBehind ignores them. */
    public int $requeued = 0;
    /** @var list<array{int, int, int}> the ranges of versions in which we have queued them */
    public array $requeuedRows = [];
    /** @var list<int>|null entities that were indexed while a source was behind; null if there are too many to list */
    public ?array $outdated = [];
    /** The view's row in mview_state, as our last update left it. */
    public string $stamp = '';
    /** When a lock wait or a failure first postponed the pending changes. */
    public ?int $postponedSince = null;

    /** The error of a postponed view whose retries have kept failing. */
    public ?string $lastingError = null;

    /** For SoldOutProducts: when the stock index was last rebuilt. */
    public ?string $soldOutSince = null;

    /** For BacklogLimits: the row in indexer_state at the view's last turn. */
    public ?string $indexerStamp = null;

    /** Whether its last update ignored our walker, as the feeds of Magento_DataExporter do. */
    public bool $ignoresWalker = false;

    /** @var array<string, mixed> */
    private array $stored;

    /** @param int $version the view's version, which counts as processed if the view has no record yet */
    public function __construct(private Database $database, private string $view, int $version)
    {
        $this->stored = $database->flag("view_$view");
        // If a rebuild has set the version, its checkpoint decides whether that row is processed.
        $this->processed = !$this->stored && RebuildCheckpoint::find($database, $view) !== null ? 0 : $version;
        foreach (array_intersect_key($this->stored, $this->fields() + $this->optional()) as $field => $value) {
            $this->$field = $value;
        }
        $this->save();
    }

    public function save(): void
    {
        if ($this->fields() !== $this->stored) {
            $this->database->setFlag("view_$this->view", $this->fields());
            $this->stored = $this->fields();
        }
    }

    /** @return array<string, mixed> */
    private function fields(): array
    {
        return [
            'processed' => $this->processed,
            'requeued' => $this->requeued,
            'outdated' => $this->outdated,
            'stamp' => $this->stamp,
            'postponedSince' => $this->postponedSince,
            'lastingError' => $this->lastingError,
        ] + array_filter($this->optional(), fn (mixed $value): bool => $value !== null && $value !== false);
    }

    /** @return array<string, mixed> the fields that are stored only if they are set */
    private function optional(): array
    {
        return [
            'soldOutSince' => $this->soldOutSince,
            'indexerStamp' => $this->indexerStamp,
            'ignoresWalker' => $this->ignoresWalker,
            'requeuedRows' => $this->requeued > 0 ? $this->requeuedRows : null,
        ];
    }
}
