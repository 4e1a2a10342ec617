<?php

declare(strict_types=1);

namespace IndexerCoordinator\Check;

use Magento\Framework\App\Bootstrap;
use Magento\Framework\App\Cache\StateInterface;
use Magento\Framework\App\Http;

// Serves the storefront from PHP's built-in web server. The header X-Uncached disables the page and block caches.
if (str_ends_with($_SERVER['REQUEST_URI'], '/health_check.php')) {
    exit;
}
require $_SERVER['DOCUMENT_ROOT'] . '/../app/bootstrap.php';

$bootstrap = Bootstrap::create(BP, $_SERVER);
if (isset($_SERVER['HTTP_X_UNCACHED'])) {
    $caches = $bootstrap->getObjectManager()->get(StateInterface::class);
    $caches->setEnabled('full_page', false);
    $caches->setEnabled('block_html', false);
}
$bootstrap->run($bootstrap->createApplication(Http::class));
