<?php

declare(strict_types=1);

namespace Postrider\Exception;

/** An earlier handler of this message has committed only a part of its work. */
final class PartlyCommitted extends PermanentFailure
{
}
