<?php

declare(strict_types=1);

namespace Magento\Framework\Exception;

use Exception;

/** The base class of Magento's errors about its data, such as a missing product. */
class LocalizedException extends Exception
{
}
