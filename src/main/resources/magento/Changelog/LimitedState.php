<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Changelog;

use Closure;
use Magento\Framework\Mview\View\StateInterface;

/**
 * Takes the place of a view's state while it indexes a slice. Magento would store the changelog's head as the view's
 * version, and its cron would then skip and delete the rest of the backlog.
 */
final class LimitedState implements StateInterface
{
    /** @param Closure(int, int): int $limit returns the version to store, given the stored and the requested one */
    public function __construct(private StateInterface $state, private Closure $limit)
    {
    }

    public function setVersionId(mixed $versionId): self
    {
        $this->state->setVersionId(($this->limit)((int) $this->state->getVersionId(), (int) $versionId));
        return $this;
    }

    public function loadByView(mixed $viewId): self
    {
        $this->state->loadByView($viewId);
        return $this;
    }

    public function save(): self
    {
        $this->state->save();
        return $this;
    }

    public function delete(): self
    {
        $this->state->delete();
        return $this;
    }

    public function setMode(mixed $mode): self
    {
        $this->state->setMode($mode);
        return $this;
    }

    public function setStatus(mixed $status): self
    {
        $this->state->setStatus($status);
        return $this;
    }

    public function setUpdated(mixed $updated): self
    {
        $this->state->setUpdated($updated);
        return $this;
    }

    public function getViewId(): mixed
    {
        return $this->state->getViewId();
    }

    public function getMode(): mixed
    {
        return $this->state->getMode();
    }

    public function getStatus(): mixed
    {
        return $this->state->getStatus();
    }

    public function getVersionId(): mixed
    {
        return $this->state->getVersionId();
    }

    public function getUpdated(): mixed
    {
        return $this->state->getUpdated();
    }

    /** @param list<mixed> $arguments */
    public function __call(string $method, array $arguments): mixed
    {
        return $this->state->$method(...$arguments);
    }
}
