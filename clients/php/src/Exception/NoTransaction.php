<?php

declare(strict_types=1);

namespace Postrider\Exception;

/** No transaction is open, or it has ended inside a handler. */
final class NoTransaction extends \LogicException
{
}
