<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check\Orders;

use Magento\Catalog\Api\ProductRepositoryInterface;
use Magento\Framework\Exception\LocalizedException;
use Magento\Framework\ObjectManagerInterface;
use Magento\InventoryApi\Api\GetSourceItemsBySkuInterface;
use Magento\InventoryApi\Api\GetSourcesAssignedToStockOrderedByPriorityInterface;
use Magento\InventorySalesApi\Api\GetProductSalableQtyInterface;
use Magento\InventorySalesApi\Model\StockByWebsiteIdResolverInterface;
use Magento\Quote\Api\CartManagementInterface;
use Magento\Quote\Api\CartRepositoryInterface;
use Magento\Quote\Model\Quote;
use Magento\Sales\Api\Data\CreditmemoCreationArgumentsExtension;
use Magento\Sales\Api\Data\CreditmemoCreationArgumentsInterface;
use Magento\Sales\Api\Data\OrderInterface;
use Magento\Sales\Api\Data\OrderItemInterface;
use Magento\Sales\Api\Data\ShipmentCreationArgumentsExtension;
use Magento\Sales\Api\Data\ShipmentCreationArgumentsInterface;
use Magento\Sales\Api\Data\ShipmentItemCreationInterface;
use Magento\Sales\Api\InvoiceOrderInterface;
use Magento\Sales\Api\OrderManagementInterface;
use Magento\Sales\Api\OrderRepositoryInterface;
use Magento\Sales\Api\RefundOrderInterface;
use Magento\Sales\Api\ShipOrderInterface;
use Magento\Store\Api\Data\StoreInterface;
use Magento\Store\Model\StoreManagerInterface;
use RuntimeException;

/** Calls the services behind the checkout and the Admin's order page. Each order has one item. */
final class OrderCalls
{
    private const ADDRESS = [
        'firstname' => 'Probe',
        'lastname' => 'Probe',
        'street' => 'Street 1',
        'city' => 'Amsterdam',
        'postcode' => '1000 AA',
        'country_id' => 'NL',
        'telephone' => '1',
    ];

    public function __construct(private ObjectManagerInterface $objects)
    {
    }

    /** Orders as many of these units as are salable, which may be none. */
    public function order(string $sku, int $website, int $units): void
    {
        $store = $this->enter($website);
        $salable = $this->objects->get(GetProductSalableQtyInterface::class)->execute($sku, $this->stockOf($website));
        $product = $this->objects->get(ProductRepositoryInterface::class)->get($sku, false, $store->getId());
        if ($salable < 1 || !$product->isSalable()) {
            return;
        }
        $quote = $this->objects->create(Quote::class)->setStore($store)
            ->setCheckoutMethod('guest')->setCustomerEmail('probe@example.com');
        $quote->addProduct($product, min($units, $salable));
        $quote->getBillingAddress()->addData(self::ADDRESS);
        $quote->getShippingAddress()->addData(self::ADDRESS)
            ->setCollectShippingRates(true)->setShippingMethod('flatrate_flatrate');
        $quote->getPayment()->setMethod('checkmo');
        $this->objects->get(CartRepositoryInterface::class)->save($quote->collectTotals());
        $this->objects->get(CartManagementInterface::class)->placeOrder($quote->getId());
    }

    /** Prints what a cart charges for one unit. */
    public function printPrice(string $sku, int $website): void
    {
        $store = $this->enter($website);
        $product = $this->objects->get(ProductRepositoryInterface::class)->get($sku, false, $store->getId());
        $quote = $this->objects->create(Quote::class)->setStore($store);
        try {
            $quote->addProduct($product, 1);
        } catch (LocalizedException $refusal) {
            echo "nothing ({$refusal->getMessage()})";
            return;
        }
        $quote->getShippingAddress()->addData(self::ADDRESS);
        printf('%.2f', $quote->collectTotals()->getSubtotal());
    }

    /** Ships as many of these units as are open and in one enabled source, which may be none. */
    public function ship(int $id, int $units): void
    {
        $order = $this->load($id);
        $item = self::itemOf($order);
        $available = $this->unitsBySource($item->getSku(), (int) $order->getStore()->getWebsiteId());
        $units = min($units, $item->getQtyToShip(), max([0, ...$available]));
        if ($units < 1) {
            return;
        }
        $source = $this->objects->create(ShipmentCreationArgumentsExtension::class)
            ->setSourceCode(array_search(max($available), $available, true));
        $arguments = $this->objects->create(ShipmentCreationArgumentsInterface::class)->setExtensionAttributes($source);
        $shipped = $this->objects->create(ShipmentItemCreationInterface::class);
        $shipped->setOrderItemId($item->getItemId());
        $shipped->setQty($units);
        $this->objects->get(ShipOrderInterface::class)
            ->execute($id, [$shipped], false, false, null, [], [], $arguments);
    }

    /** Cancels the units that are not shipped. */
    public function cancel(int $id): void
    {
        if (!$this->objects->get(OrderManagementInterface::class)->cancel($id)) {
            throw new RuntimeException("Magento has refused to cancel the order $id.");
        }
    }

    public function invoice(int $id): void
    {
        $this->objects->get(InvoiceOrderInterface::class)->execute($id);
    }

    public function refund(int $id, bool $returnsToStock): void
    {
        $returned = $this->objects->create(CreditmemoCreationArgumentsExtension::class)
            ->setReturnToStockItems($returnsToStock ? [self::itemOf($this->load($id))->getItemId()] : []);
        $arguments = $this->objects->create(CreditmemoCreationArgumentsInterface::class);
        $arguments->setExtensionAttributes($returned);
        $this->objects->get(RefundOrderInterface::class)->execute($id, [], false, false, null, $arguments);
    }

    private function enter(int $website): StoreInterface
    {
        $stores = $this->objects->get(StoreManagerInterface::class);
        $store = $stores->getWebsite($website)->getDefaultStore();
        $stores->setCurrentStore($store);
        return $store;
    }

    /** @return array<string, int> */
    private function unitsBySource(string $sku, int $website): array
    {
        $sources = $this->objects->get(GetSourcesAssignedToStockOrderedByPriorityInterface::class)
            ->execute($this->stockOf($website));
        $enabled = array_filter($sources, fn (object $source): bool => (bool) $source->isEnabled());
        $codes = array_map(fn (object $source): string => $source->getSourceCode(), $enabled);
        $units = [];
        foreach ($this->objects->get(GetSourceItemsBySkuInterface::class)->execute($sku) as $item) {
            if ($item->getStatus() && in_array($item->getSourceCode(), $codes, true)) {
                $units[$item->getSourceCode()] = (int) $item->getQuantity();
            }
        }
        return $units;
    }

    private function stockOf(int $website): int
    {
        return (int) $this->objects->get(StockByWebsiteIdResolverInterface::class)->execute($website)->getStockId();
    }

    private function load(int $id): OrderInterface
    {
        return $this->objects->get(OrderRepositoryInterface::class)->get($id);
    }

    private static function itemOf(OrderInterface $order): OrderItemInterface
    {
        return current($order->getItems());
    }
}
