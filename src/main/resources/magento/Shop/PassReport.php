<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron\Shop;

/**
 * Reports the results of a pass to the node (PassResults.java). Each report repeats all results so far, and one
 * precedes each view's update, so the last one shows what a pass that dies may have changed.
 */
final class PassReport
{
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

    public function beginUpdate(string $view): void
    {
        $this->view = $view;
        $this->views[$view] ??= false;
        $this->send('running');
    }

    public function endUpdate(): void
    {
        $this->view = null;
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

    /** @param list<string> $behind the views whose followers must wait nevertheless */
    public function markPurged(array $behind): void
    {
        $this->results['purged'] = true;
        $this->results['behind'] = $behind;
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

    private function line(string $status): string
    {
        $results = ['view' => $this->view, 'views' => (object) $this->views] + $this->results;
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
