<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

/**
 * Finds the categories whose change affects where their products are listed. The changelog also has every ancestor of
 * a new category and every sibling of a reordered one, and their branches can hold most of the catalog.
 */
final class CategoryTree
{
    private const FLAG = 'categories';

    /** @var array<int, string> by category, a checksum of its path, and of is_anchor and is_active in each store */
    private array $checksums;

    public function __construct(private Database $database)
    {
        $link = (new Products($database))->linkColumn();
        $sql = "SELECT c.entity_id, SUM(CRC32(MD5(CONCAT_WS(' ', path, attribute_id, store_id, value)))) AS checksum
            FROM {catalog_category_entity} c LEFT JOIN {catalog_category_entity_int} v ON v.$link = c.$link
            AND attribute_id IN
            (SELECT attribute_id FROM {eav_attribute} WHERE attribute_code IN ('is_anchor', 'is_active'))
            GROUP BY 1";
        $this->checksums = array_column($database->rows($sql, []), 'checksum', 'entity_id');
    }

    /** @return list<int>|null the categories that differ from the remembered tree; null if there is none */
    public function rearranged(): ?array
    {
        $remembered = $this->database->flag(self::FLAG);
        return $remembered ? array_keys(array_diff_assoc($this->checksums, $remembered)) : null;
    }

    public function remember(): void
    {
        $this->database->setFlag(self::FLAG, $this->checksums);
    }
}
