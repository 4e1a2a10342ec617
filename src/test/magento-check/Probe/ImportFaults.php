<?php

declare(strict_types=1);

namespace IndexerCoordinator\Probe;

/** Injects a fault before an import writes custom options, which is its last step. */
class ImportFaults
{
    public function beforeImportData(object $options): void
    {
        Faults::inject('import');
    }
}
