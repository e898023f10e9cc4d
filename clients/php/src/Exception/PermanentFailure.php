<?php

declare(strict_types=1);

namespace Postrider\Exception;

/** A handler throws this to make its job a dead letter without further attempts. */
class PermanentFailure extends \RuntimeException
{
}
