<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Repair;

use IndexerCoordinator\Cron\Catalog\Products;
use IndexerCoordinator\Cron\Shop\Database;

/**
 * Finds the products that have lost a parent or a child. The database removes the links of a deleted product without
 * firing a trigger, so only a comparison with earlier checksums shows who had them.
 */
final class RemovedLinks
{
    private const CHECKSUMS = 'links';
    /** Products whose ids are this far apart share a checksum, which keeps the record below 2 MB. */
    private const BUCKETS = 100000;
    /** By table, a query for the highest id of a link to a child. */
    private const LAST_LINKS = [
        'catalog_product_super_link' => 'MAX(link_id) FROM %s',
        'catalog_product_bundle_selection' => 'MAX(selection_id) FROM %s',
        'catalog_product_link' => 'MAX(link_id) FROM %s WHERE link_type_id = 3',
    ];

    public function __construct(private Database $database)
    {
    }

    /** Makes the next find() compare the links. */
    public function suspect(): void
    {
        $record = new LinkRecord($this->database);
        $record->due = true;
        $record->save();
    }

    /**
     * Also compares the links after some were added, so that a later deletion concerns only their families.
     *
     * @param callable(list<int>): void $queue receives the products before they count as handled
     * @param callable(): bool $isDeletionPending whether suspect() is yet to be called for a deleted product
     */
    public function find(int $now, callable $queue, callable $isDeletionPending): void
    {
        $record = new LinkRecord($this->database);
        $lastLinks = $this->lastLinks();
        if ($record->due || !$record->confirmed || $lastLinks !== $record->lastLinks) {
            $record->newest = $this->compare($record, $queue);
        }
        $record->due = false;
        $record->confirmed = $lastLinks === $record->lastLinks;
        $record->lastLinks = $lastLinks;
        $record->time = $isDeletionPending() ? $record->time ?? $now : $now;
        $record->save();
    }

    private function lastLinks(): string
    {
        $ids = [];
        foreach (array_filter(self::LAST_LINKS, $this->database->hasTable(...), ARRAY_FILTER_USE_KEY) as $in => $sql) {
            $ids[] = $this->database->value(sprintf("SELECT $sql", '{' . $in . '}'), []);
        }
        return implode(',', $ids);
    }

    /**
     * @param callable(list<int>): void $queue
     * @return int the highest product id
     */
    private function compare(LinkRecord $record, callable $queue): int
    {
        $products = new Products($this->database);
        $links = $products->links();
        $newest = $this->database->ids('SELECT MAX(entity_id) FROM {catalog_product_entity}')[0];
        $known = $record->newest ?? $newest;
        $hash = $this->database->checksum("CONCAT(id, '/', other)");
        // The comparison leaves out the links of new products, which would queue every product in their buckets.
        // UNION removes the copies of a link in Adobe Commerce's product versions, which would cancel each other out.
        $sql = 'SELECT id % ' . self::BUCKETS . " AS bucket, BIT_XOR($hash) AS checksum,"
            . " BIT_XOR(IF(GREATEST(id, other) <= $known, $hash, 0)) AS of_known"
            . " FROM (SELECT entity_id AS id, child_id AS other FROM $links"
            . " UNION SELECT child_id, entity_id FROM $links) ends GROUP BY 1";
        $buckets = $this->database->rows($sql, []);
        if ($record->time !== null) {
            $old = $this->database->flag(self::CHECKSUMS);
            $changed = array_keys(array_diff_assoc($old, array_column($buckets, 'of_known', 'bucket')));
            // A link that was added and removed between two comparisons shows only in the parent's time of saving.
            $saved = $record->due ? Products::IS_COMPOSITE . ' AND ' . Products::isSaved($record->time) : 'FALSE';
            $sql = 'SELECT entity_id FROM {catalog_product_entity} WHERE entity_id % ' . self::BUCKETS . ' IN (?)';
            $queue($this->database->ids("$sql OR $saved", $changed));
        }
        $this->database->setFlag(self::CHECKSUMS, array_map('intval', array_column($buckets, 'checksum', 'bucket')));
        return $newest;
    }
}
