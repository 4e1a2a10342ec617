<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use RuntimeException;

/** Like the exception of opensearch-php 2.4 for most 4xx statuses, which carries only the response's body. */
final class BadRequest400Exception extends RuntimeException
{
}
