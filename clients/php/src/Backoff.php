<?php

declare(strict_types=1);

namespace Postrider;

use Postrider\Internal\Values;

/** Retry delays that grow, in seconds. The worker shortens each by a random share of up to $jitter. */
final class Backoff
{
    /** @var list<float> */
    public readonly array $delays;

    public function __construct(float $initial, float $factor, float $maximum, public readonly float $jitter = 0)
    {
        Values::milliseconds('The initial delay', $initial, 0.001, 30);
        Values::milliseconds('The maximum delay', $maximum, $initial, 30);
        Values::range('The factor', $factor, 1, 100);
        Values::range('The jitter', $jitter, 0, 1);
        $this->delays = array_map(fn (int $retry): float => min($maximum, $initial * $factor ** $retry), range(0, 63));
    }
}
