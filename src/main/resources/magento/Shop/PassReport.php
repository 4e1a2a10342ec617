<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

use Throwable;

/**
 * Reports the results of a pass to the node (PassResults.java). Each report repeats all results so far, and one
 * precedes each view's update, so the last one shows what a pass that dies may have changed.
 */
final class PassReport
{
    private const FATAL_ERRORS = E_ERROR | E_PARSE | E_CORE_ERROR | E_COMPILE_ERROR | E_USER_ERROR;
    private const MAX_ERROR_BYTES = 300;

    /** The view whose update is in progress. */
    private ?string $view = null;
    /** @var array<string, bool> by view that this pass has written, whether its update is complete */
    private array $views = [];
    /** @var array<string, mixed> */
    private array $results = [];

    /** @param string $flag the row for a copy, which the node reads if a wrapper hides the output */
    public function __construct(private Database $database, private string $flag, private string $pass)
    {
    }

    /** A fatal error during this work is held against the view. */
    public function during(string $view, callable $work): void
    {
        $this->view = $view;
        try {
            $work();
        } finally {
            $this->view = null;
        }
    }

    public function beginUpdate(string $view): void
    {
        $this->views[$view] ??= false;
        $this->send('running');
    }

    public function markUpdated(string $view): void
    {
        $this->views[$view] = true;
    }

    public function markSkipped(string $view): void
    {
        if (!$this->views[$view]) {
            unset($this->views[$view]);
        }
    }

    /**
     * Call this after the last purge of a scheduled run, which leaves no tag unless it is held.
     *
     * @param list<string> $behind the views whose followers must wait nevertheless
     */
    public function markPurged(array $behind): void
    {
        $this->results['purged'] = !isset($this->results['held']);
        $this->results['behind'] = $behind;
    }

    /** @param list<string> $rebuilt the indexers whose rebuild in this pass awaits the held purge */
    public function markHeld(array $rebuilt = []): void
    {
        $this->results['held'] = true;
        $this->results['heldRebuilds'] = $rebuilt;
    }

    /** The work is left for a later run, because another process holds an application lock or cron's lock. */
    public function markDeferred(): void
    {
        $this->results['deferred'] = true;
    }

    /** @param list<string> $ids all indexers that a retry within this run need not rebuild again */
    public function markRebuilt(array $ids): void
    {
        $this->results['rebuilt'] = $ids;
    }

    /** The run fails because a view kills PHP. */
    public function markFatal(string $view, string $error): void
    {
        $this->results += ['view' => $view, 'error' => $error];
    }

    /** Reports the updates so far, so that the node does not blame the last view for a later kill. */
    public function sendProgress(): void
    {
        if ($this->views) {
            $this->send('running');
        }
    }

    public function send(string $status): void
    {
        $line = $this->line($status);
        $this->store($line);
        echo "$line\n";
    }

    /** Call this at shutdown. It reports the error if that has interrupted a view's update. */
    public function sendIfDying(): void
    {
        if ($this->view === null) {
            return;
        }
        $error = error_get_last();
        $message = 'the view has called exit';
        if ($error !== null && ($error['type'] & self::FATAL_ERRORS)) {
            $message = "{$error['message']} in {$error['file']}:{$error['line']}";
        }
        $this->markFatal($this->view, Shop::printable($message, self::MAX_ERROR_BYTES));
        $line = $this->line('died');
        echo "$line\n";
        try {
            $this->database->rollBack();
            $this->store($line);
        } catch (Throwable) {
            // The error may have left the connection unusable. The stored report already names the view.
        }
    }

    private function line(string $status): string
    {
        $results = $this->results + ['view' => $this->view, 'views' => (object) $this->views];
        $encoded = base64_encode(json_encode($results, JSON_THROW_ON_ERROR));
        return "[indexer-coordinator-pass:$status $encoded]";
    }

    private function store(string $line): void
    {
        if ($this->flag !== '') {
            $this->database->setFlag($this->flag, [$this->pass => $line]);
        }
    }
}
