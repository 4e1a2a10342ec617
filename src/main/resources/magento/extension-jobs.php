<?php

declare(strict_types=1);

namespace IndexerCoordinator\Cron;

use IndexerCoordinator\Cron\Extension\ExtensionJobs;
use IndexerCoordinator\Cron\Shop\Pass;
use IndexerCoordinator\Cron\Shop\Shop;

// Runs the due jobs that extensions have added to the index group.
Pass::run(static fn (Shop $shop): bool => (new ExtensionJobs($shop))->runDue());
