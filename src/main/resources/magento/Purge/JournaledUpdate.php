<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Purge;

/** What the journal keeps about the update in progress. */
final class JournaledUpdate
{
    /**
     * @param int $version the view's version before the update
     * @param int $head the changelog's head before the update; 0 in a record of version 0.7 or older
     * @param list<int>|null $slice the entities of the update, unless it takes all pending ones
     * @param list<string> $predicted tags to purge if the update is interrupted
     */
    public function __construct(
        public readonly string $view,
        public readonly int $version,
        public readonly int $head,
        public readonly ?array $slice,
        public readonly array $predicted
    ) {
    }

    /** @param array<string, mixed> $row */
    public static function fromRow(array $row): ?self
    {
        if (!isset($row['view'])) {
            return null;
        }
        $row += ['head' => 0, 'slice' => null, 'predicted' => []];
        return new self($row['view'], $row['version'], $row['head'], $row['slice'], $row['predicted']);
    }

    /** @return array<string, mixed> without the tags of products, which can be predicted again */
    public function toRow(): array
    {
        $optional = ['slice' => $this->slice, 'predicted' => CachePurger::categoriesAmong($this->predicted)];
        return ['view' => $this->view, 'version' => $this->version, 'head' => $this->head] + array_filter($optional);
    }
}
