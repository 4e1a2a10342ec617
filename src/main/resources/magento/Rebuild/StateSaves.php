<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Rebuild;

use Closure;
use IndexerCoordinator\Cron\Shop\Shop;
use Magento\Framework\Event\Config\Data as Observers;
use Magento\Framework\Event\Observer;
use Magento\Framework\Event\ObserverInterface;

/** Reports this process's writes to indexer_state. The state is static because Magento creates the instance. */
final class StateSaves implements ObserverInterface
{
    private const NAME = 'indexer_coordinator';

    /** @var array<string, Closure(string): void> by event */
    private static array $listeners = [];

    /** Both listeners receive the indexer's id, inside the transaction of the write. */
    public static function observe(Shop $shop, Closure $before, Closure $after): void
    {
        self::$listeners = ['indexer_state_save_before' => $before, 'indexer_state_save_after' => $after];
        $observer = [self::NAME => ['name' => self::NAME, 'instance' => self::class]];
        $shop->objects->get(Observers::class)->merge(array_fill_keys(array_keys(self::$listeners), $observer));
    }

    public function execute(Observer $observer): void
    {
        $event = $observer->getEvent();
        self::$listeners[$event->getName()]((string) $event->getData('indexer_state')->getIndexerId());
    }
}
