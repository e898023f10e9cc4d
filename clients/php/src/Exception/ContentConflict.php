<?php

declare(strict_types=1);

namespace Postrider\Exception;

/** A message's id or an idempotency key was used before, for other content. */
final class ContentConflict extends \UnexpectedValueException
{
}
