<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

/** Deferred purging: tags are purged only once every start has been matched by a commit. */
final class Cache
{
    private int $depth = 0;
    /** @var list<string> */
    private array $tags = [];

    public function __construct(private Storage $storage)
    {
    }

    /** @param list<string> $tags */
    public function register(array $tags): void
    {
        array_push($this->tags, ...$tags);
    }

    /** An exception skips the commit, as it skips an "after" plugin. */
    public function around(callable $work): void
    {
        $this->depth++;
        $work();
        $this->flush();
    }

    public function context(): Stub
    {
        return new Stub(
            getIdentities: fn () => $this->depth > 0 ? [] : $this->tags,
            registerTags: $this->register(...),
            flush: fn () => $this->tags = [],
        );
    }

    public function cleaner(): Stub
    {
        return new Stub(
            start: fn () => $this->depth++,
            commit: fn () => $this->depth--,
            isActive: fn () => $this->depth > 0,
            flush: $this->flush(...),
        );
    }

    private function flush(): void
    {
        if (--$this->depth === 0 && $this->tags) {
            $this->storage->fault('purge');
            Storage::trace('PURGE');
            $tags = Extensions::unsentTags($this->tags);
            array_map(fn ($tag) => Storage::trace("purge $tag"), $tags);
            if (Pages::areActive()) {
                (new Pages($this->storage))->visit($tags);
            }
            $this->tags = [];
        }
    }
}
