<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\View;

use ArrayIterator;
use IndexerCoordinator\Cron\Shop\Shop;
use IteratorAggregate;
use Magento\Framework\Mview\View\CollectionInterface;
use Magento\Framework\Mview\ViewInterface;

/**
 * Limits the views that Magento's view processor sees. The collection is replaced, rather than the processor, because
 * plugins such as Magento_DataExporter's iterate over it themselves. The state is static because Magento creates the
 * instances.
 *
 * @implements IteratorAggregate<int, ViewInterface>
 */
final class SelectedViews implements CollectionInterface, IteratorAggregate
{
    private static CollectionInterface $all;
    /** @var list<ViewInterface> */
    private static array $selected = [];

    /** @return array<string, ViewInterface> the scheduled indexer views by id, in execution order */
    public static function install(Shop $shop): array
    {
        self::$all = $shop->objects->create(CollectionInterface::class);
        $shop->objects->configure(['preferences' => [CollectionInterface::class => self::class]]);
        $views = [];
        foreach (self::$all->getItemsByColumnValue('group', 'indexer') as $view) {
            if ($view->isEnabled()) {
                $views[$view->getId()] = $view;
            }
        }
        return $views;
    }

    /** @param array<ViewInterface> $views */
    public static function select(array $views): void
    {
        self::$selected = array_values($views);
    }

    /** @return list<ViewInterface> */
    public function getItems(): array
    {
        return self::$selected;
    }

    /** @return array<ViewInterface> */
    public function getItemsByColumnValue(mixed $column, mixed $value): array
    {
        return [$column, $value] === ['group', 'indexer']
            ? self::$selected
            : self::$all->getItemsByColumnValue($column, $value);
    }

    /** @return array<ViewInterface> not limited, because Magento builds database triggers from this list */
    public function getViewsByStateMode(mixed $mode): array
    {
        return self::$all->getViewsByStateMode($mode);
    }

    /** @return ArrayIterator<int, ViewInterface> */
    public function getIterator(): ArrayIterator
    {
        return new ArrayIterator(self::$selected);
    }

    /** @param list<mixed> $arguments */
    public function __call(string $method, array $arguments): mixed
    {
        return self::$all->$method(...$arguments);
    }
}
