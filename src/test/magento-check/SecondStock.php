<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Framework\App\ObjectManager;
use Magento\InventoryApi\Api\Data\SourceInterface;
use Magento\InventoryApi\Api\Data\StockInterface;
use Magento\InventoryApi\Api\Data\StockSourceLinkInterface;
use Magento\InventoryApi\Api\SourceRepositoryInterface;
use Magento\InventoryApi\Api\StockRepositoryInterface;
use Magento\InventoryApi\Api\StockSourceLinksDeleteInterface;
use Magento\InventoryApi\Api\StockSourceLinksSaveInterface;
use Magento\InventorySalesApi\Api\Data\SalesChannelInterface;
use Magento\Store\Api\WebsiteRepositoryInterface;

/** A stock of multi-source inventory. It starts with one source. */
final class SecondStock
{
    public const SOURCE = 'probe';
    public const SPARE_SOURCE = 'probe-spare';
    private const NAME = 'Probe';

    /** Does nothing if an earlier check has created the stock. */
    public function assignTo(int $website): void
    {
        if (!$this->addSource(self::SOURCE)) {
            return;
        }
        $objects = ObjectManager::getInstance();
        $code = $objects->get(WebsiteRepositoryInterface::class)->getById($website)->getCode();
        $stock = self::make(StockInterface::class, ['name' => self::NAME]);
        $channel = self::make(SalesChannelInterface::class, ['type' => 'website', 'code' => $code]);
        $stock->getExtensionAttributes()->setSalesChannels([$channel]);
        $objects->get(StockRepositoryInterface::class)->save($stock);
        $this->setAssigned(self::SOURCE, true);
    }

    /** Returns false if the source exists already. */
    public function addSource(string $code): bool
    {
        $sources = ObjectManager::getInstance()->get(SourceRepositoryInterface::class);
        if (array_filter($sources->getList()->getItems(), fn ($source) => $source->getSourceCode() === $code)) {
            return false;
        }
        $address = ['name' => $code, 'enabled' => 1, 'country_id' => 'NL', 'postcode' => '1000'];
        $sources->save(self::make(SourceInterface::class, ['source_code' => $code] + $address));
        return true;
    }

    public function setAssigned(string $source, bool $assigned): void
    {
        $objects = ObjectManager::getInstance();
        $stocks = $objects->get(StockRepositoryInterface::class)->getList()->getItems();
        $stock = current(array_filter($stocks, fn (StockInterface $stock): bool => $stock->getName() === self::NAME));
        $link = ['stock_id' => $stock->getStockId(), 'source_code' => $source, 'priority' => 1];
        $service = $assigned ? StockSourceLinksSaveInterface::class : StockSourceLinksDeleteInterface::class;
        $objects->get($service)->execute([self::make(StockSourceLinkInterface::class, $link)]);
    }

    /** @param array<string, mixed> $data */
    private static function make(string $type, array $data): object
    {
        return ObjectManager::getInstance()->create($type)->addData($data);
    }
}
