<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Catalog;

/** A set of ids as a sparse bitmap. A record can hold a whole catalog in this form, and is still quick to read. */
final class IdSet
{
    /** The bits of an integer, without its sign. */
    private const BLOCK_SIZE = 63;

    /** @param array<int, int> $blocks by block of consecutive ids, a bit for each member. No block is empty. */
    public function __construct(public readonly array $blocks)
    {
    }

    /** @param list<int> $ids */
    public static function of(array $ids): self
    {
        $blocks = [];
        foreach ($ids as $id) {
            $block = intdiv($id, self::BLOCK_SIZE);
            $blocks[$block] = ($blocks[$block] ?? 0) | (1 << ($id % self::BLOCK_SIZE));
        }
        return new self($blocks);
    }

    public function with(self $others): self
    {
        $blocks = $this->blocks;
        foreach ($others->blocks as $block => $bits) {
            $blocks[$block] = ($blocks[$block] ?? 0) | $bits;
        }
        return new self($blocks);
    }

    public function without(self $others): self
    {
        $blocks = $this->blocks;
        foreach (array_intersect_key($others->blocks, $blocks) as $block => $bits) {
            $blocks[$block] &= ~$bits;
        }
        return new self(array_filter($blocks));
    }

    public function common(self $others): self
    {
        return $this->without($this->without($others));
    }

    /** @return list<int> */
    public function ids(): array
    {
        $ids = [];
        foreach ($this->blocks as $block => $bits) {
            for ($bit = 0; $bit < self::BLOCK_SIZE; $bit++) {
                if ($bits & (1 << $bit)) {
                    $ids[] = $block * self::BLOCK_SIZE + $bit;
                }
            }
        }
        return $ids;
    }
}
