<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

// Prints the text of each page as JSON. Arguments: cached|uncached
require 'app/bootstrap.php';
$storefront = new Pages(new Storage());
$pages = $argv[1] === 'cached' ? $storefront->visit() : $storefront->render();
echo json_encode(array_map(fn ($page) => $page['text'], $pages));
