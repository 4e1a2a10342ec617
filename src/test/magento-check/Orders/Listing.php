<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

/** What the indexes hold for one product in one store. */
final class Listing
{
    /**
     * @param string|null $price its lowest price; null without a price row
     * @param bool $isPriceCurrent false if the manual allows the price to differ from that of a rebuild
     */
    public function __construct(
        private bool $isHiddenByStock,
        private bool $hasDocument,
        private ?string $price,
        private bool $isPriceCurrent
    ) {
    }

    public function isListed(): bool
    {
        return !$this->missingParts();
    }

    /** How this falls short of the result of a clean rebuild, if it does. */
    public function fault(self $expected): ?string
    {
        if (!$expected->isListed()) {
            return null;
        }
        if (!$this->isListed()) {
            return 'is not listed: it has no ' . implode(' and no ', $this->missingParts());
        }
        if ($expected->isPriceCurrent && $this->price !== $expected->price) {
            return "costs $this->price instead of $expected->price";
        }
        return null;
    }

    /**
     * GraphQL lists a product without a price row, but a category page omits it.
     *
     * @return list<string>
     */
    private function missingParts(): array
    {
        return array_keys(array_filter([
            'stock' => $this->isHiddenByStock,
            'search document' => !$this->hasDocument,
            'price row' => $this->price === null,
        ]));
    }
}
