<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Storefront;

use DOMDocument;
use DOMXPath;

/** What a customer sees on a page of the Luma theme: its products in order, with their prices and availability. */
final class Content
{
    private const PRODUCTS = '//div[starts-with(@id, "product-item-info_") or @class="product-info-main"]';
    private const NAME = 'normalize-space(.//a[@class="product-item-link"] | .//h1)';
    private const PRICE = 'normalize-space(.//*[@data-price-type="finalPrice"])';
    private const CAN_BE_BOUGHT = 'boolean(.//button[contains(@class, "tocart")])';

    /** @var list<string> */
    private array $products = [];

    public function __construct(private int $status, public readonly string $html)
    {
        if ($status !== 200 || $html === '') {
            return;
        }
        $document = new DOMDocument();
        $document->loadHTML($html, LIBXML_NOERROR | LIBXML_NOWARNING);
        $path = new DOMXPath($document);
        foreach ($path->query(self::PRODUCTS) as $product) {
            $line = $path->evaluate(self::NAME, $product) . ' ' . $path->evaluate(self::PRICE, $product);
            if (!$path->evaluate(self::CAN_BE_BOUGHT, $product)) {
                $line .= ' (sold out)';
            }
            $this->products[] = $line;
        }
    }

    /** An error page is empty too. */
    public function isEmpty(): bool
    {
        return $this->products === [];
    }

    public function equals(self $other): bool
    {
        return $this->products === $other->products;
    }

    public function __toString(): string
    {
        if ($this->isEmpty()) {
            return "no products (HTTP $this->status)";
        }
        return implode(', ', $this->products);
    }
}
