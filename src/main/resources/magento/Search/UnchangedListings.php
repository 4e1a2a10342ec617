<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Search;

use IndexerCoordinator\Cron\Changelog\Views;
use IndexerCoordinator\Cron\Shop\Hooks;
use Throwable;

/**
 * Implements magento.keepUnchangedListings for one update of the search view. Magento purges the categories of every
 * document that it writes. This class reads the stored documents before and after each bulk request, so it sees
 * exactly the products, parents and stores that the update writes.
 */
final class UnchangedListings
{
    /** In larger updates, nearly every category has a changed product, so the reads would save nothing. */
    private const MAX_PRODUCTS = 100;

    private bool $isInDoubt = false;
    /** @var array<int, true> */
    private array $products = [];
    /** @var array<string, list<string>> by category tag, the tags of the products whose documents stayed identical */
    private array $unchanged = [];
    /** @var array<string, true> the tags of the categories that a changed document had before or has now */
    private array $changed = [];

    public function __construct(private SearchWrites $client)
    {
    }

    /**
     * A deletion in a request of its own makes the documents differ, as does their write in the next request.
     *
     * @param array<string, mixed> $request
     * @param callable(): mixed $send
     */
    public function compareAround(array $request, callable $send): mixed
    {
        $ids = self::productsOf($request);
        $this->products += array_fill_keys($ids, true);
        if (!$ids || count($this->products) > self::MAX_PRODUCTS) {
            $this->isInDoubt = true;
        }
        $before = $this->read($request, $ids);
        try {
            $result = $send();
        } catch (Throwable $error) {
            // It may have written some documents, and Magento repeats it within the same update.
            $this->isInDoubt = true;
            throw $error;
        }
        $after = $this->read($request, $ids);
        foreach ($ids as $id) {
            $this->compare($id, $before[$id] ?? [], $after[$id] ?? []);
        }
        return $result;
    }

    /**
     * @param list<string> $registered the tags that Magento has registered during the update
     * @return list<string> the tags to purge instead
     */
    public function narrow(array $registered): array
    {
        if ($this->isInDoubt) {
            return $registered;
        }
        $kept = array_intersect_key(array_diff_key($this->unchanged, $this->changed), array_flip($registered));
        if ($kept) {
            printf("%s: unchanged listings stay cached (categories: %d)\n", Views::SEARCH, count($kept));
        }
        return [
            ...array_diff($registered, array_keys($kept)),
            // Magento omits the categories that a product has left, and relies on other purges to reach them.
            ...array_keys($this->changed),
            // Listings also show values that are not in the document, such as images.
            ...array_merge(...array_values($kept)),
        ];
    }

    /**
     * @param array<string, mixed> $request
     * @param list<int> $ids
     * @return array<int, array<string, mixed>>
     */
    private function read(array $request, array $ids): array
    {
        if ($this->isInDoubt) {
            return [];
        }
        $read = fn (): array => $this->client->read($request['index'], $ids);
        $documents = Hooks::attempt('comparison of search documents', $read);
        $this->isInDoubt = $documents === null;
        return $documents ?? [];
    }

    /**
     * @param array<string, mixed> $before empty if there was no document
     * @param array<string, mixed> $after
     */
    private function compare(int $product, array $before, array $after): void
    {
        // Only the order of the fields is ignored. That of words and values can affect sorting.
        ksort($before);
        ksort($after);
        foreach ([...(array) ($before['category_ids'] ?? []), ...(array) ($after['category_ids'] ?? [])] as $category) {
            if ($before === $after) {
                $this->unchanged["cat_c_$category"][] = "cat_p_$product";
            } else {
                $this->changed["cat_c_$category"] = true;
            }
        }
    }

    /**
     * @param array<string, mixed> $request
     * @return list<int>
     */
    private static function productsOf(array $request): array
    {
        $ids = [];
        foreach ($request['body'] ?? [] as $line) {
            $id = $line['delete']['_id'] ?? $line['index']['_id'] ?? null;
            if ($id !== null) {
                $ids[(int) $id] = true;
            }
        }
        return array_keys($ids);
    }
}
