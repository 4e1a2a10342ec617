<?php

declare(strict_types=1);

namespace IndexerCoordinator\Fake;

use RuntimeException;

/** Like the exception of opensearch-php 2.4 for a 5xx, which does not carry the status. */
final class ServerErrorResponseException extends RuntimeException
{
}
