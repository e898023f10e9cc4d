<?php

declare(strict_types=1);

namespace Postrider;

use Postrider\Internal\Values;

/** A job to be written, with times in seconds. The constructor checks the arguments. The properties are internal. */
final class Job
{
    public const RETRY_DELAYS = [
        1, 5, 30, 120, 600, 1800,
        3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600,
        3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600, 3600,
    ];
    private const HOOKS = ['completed_event', 'retry_event', 'failed_event', 'death_event'];

    /** @var list<int>|null Checking them would be a third of the work for each job of a batch. */
    private static ?array $defaultDelaysMs = null;

    public readonly Event $event;
    /** @var array<string, mixed> By the names that postrider_enqueue_jobs gives them. */
    public readonly array $options;

    /**
     * @param list<int|float>|Backoff $retryDelays
     * @param array<string, string> $headers
     * @param array<string, string> $hooks
     */
    public function __construct(
        string $job,
        mixed $payload,
        string $queue = 'default',
        int|float $delay = 0,
        int|float $timeout = 600,
        array|Backoff $retryDelays = self::RETRY_DELAYS,
        ?int $maxAttempts = null,
        ?\DateTimeInterface $at = null,
        int $priority = 0,
        int|float|null $timeoutLimit = null,
        int|float|null $expiresAfter = null,
        string $onWorkerDeath = 'retry',
        ?int $maxDeaths = null,
        string|int|null $uniqueKey = null,
        bool $replace = false,
        string|int|null $serialKey = null,
        int $serialLimit = 1,
        string|int|null $fairnessKey = null,
        array $headers = [],
        array $hooks = [],
        ?string $idempotencyKey = null,
        string $idempotencyScope = 'default',
        ?string $onFailed = null,
    ) {
        Values::check(preg_match('/^[\w.:-]{1,255}$/D', $job) === 1, 'Name the job with 1 to 255 of A-Za-z0-9_.:-');
        Values::check(preg_match('/^[a-z0-9_.-]{1,64}$/D', $queue) === 1, 'Name the queue with 1 to 64 of a-z0-9_.-');
        Values::check(in_array($onWorkerDeath, ['retry', 'fail'], true), 'onWorkerDeath must be "retry" or "fail".');
        Values::check(!isset($uniqueKey, $idempotencyKey), 'Give either a unique key or an idempotency key.');
        Values::check(isset($uniqueKey) || !$replace, 'replace needs a unique key.');
        Values::check(!isset($uniqueKey, $expiresAfter) || $replace, 'A unique key with an expiry needs replace.');
        Values::check($serialLimit === 1 || isset($serialKey), 'A serial limit needs a serial key.');
        Values::check($serialLimit === 1 || !$replace, 'With replace, the serial limit must be 1.');
        $onFailed ??= isset($serialKey) && $serialLimit === 1 ? 'halt' : 'skip';
        Values::check(in_array($onFailed, ['halt', 'skip'], true), 'onFailed must be "halt" or "skip".');
        Values::check($onFailed === 'skip' || isset($serialKey), 'onFailed: "halt" needs a serial key.');
        foreach ($hooks as $hook => $type) {
            Values::check(in_array($hook, self::HOOKS, true), 'The hooks are ' . implode(', ', self::HOOKS) . '.');
            Values::check(is_string($type) && !str_contains($type, '*'), "$hook must be an event type without *.");
            Values::name($hook, $type);
        }
        if ($retryDelays instanceof Backoff) {
            $headers['postrider-retry-jitter'] = (string) round($retryDelays->jitter * 100);
            [$retryDelays, $maxAttempts] = [$retryDelays->delays, $maxAttempts ?? count(self::RETRY_DELAYS) + 1];
        }
        $shared = compact('headers', 'delay', 'at', 'idempotencyKey', 'idempotencyScope');
        $this->event = new Event($job, $payload, ...$shared);
        $timeoutLimit ??= max($timeout, 86400);
        $this->options = [
            'job' => $job,
            'queue' => $queue,
            'run_at' => $this->event->fields['available_at'],
            'delay_ms' => $this->event->fields['delay_ms'],
            'priority' => Values::range('The priority', $priority, -100, 100),
            'retry_delays' => $retryDelays === self::RETRY_DELAYS && $maxAttempts === null
                ? self::$defaultDelaysMs ??= self::delaysMs($retryDelays, null)
                : self::delaysMs(array_values($retryDelays), $maxAttempts),
            'timeout_ms' => Values::milliseconds('The timeout', $timeout, 0.1, 7),
            'timeout_limit_ms' => Values::milliseconds('The timeout limit', $timeoutLimit, $timeout, 7),
            'expires_after_ms' => isset($expiresAfter)
                ? Values::milliseconds('The expiry', $expiresAfter, 0.001, 365) : null,
            'on_worker_death' => $onWorkerDeath,
            'max_deaths' => Values::range('maxDeaths', $maxDeaths ?? ($onWorkerDeath === 'fail' ? 0 : 2), 0, 100),
            'unique_key' => Values::name('The unique key', $uniqueKey),
            'replace' => $replace ?: null,
            'serial_key' => Values::name('The serial key', $serialKey),
            'serial_limit' => isset($serialKey) ? Values::range('The serial limit', $serialLimit, 1, 1000) : null,
            'on_failed' => $onFailed,
            'fairness_key' => Values::name('The fairness key', $fairnessKey),
            'hooks' => $hooks ?: null,
        ];
    }

    /**
     * @param list<int|float> $delays
     * @return list<int> One delay for each retry. Further attempts repeat the last delay.
     */
    private static function delaysMs(array $delays, ?int $maxAttempts): array
    {
        Values::check(count($delays) <= 64, 'A job can have at most 64 retry delays.');
        $retries = Values::range('maxAttempts', $maxAttempts ?? count($delays) + 1, 1, 65) - 1;
        Values::check($retries === 0 || $delays, 'A job with several attempts needs a retry delay.');
        $delaysMs = array_map(fn (mixed $each) => Values::milliseconds('A retry delay', $each, 0.001, 30), $delays);
        return array_slice(array_pad($delaysMs, $retries, end($delaysMs)), 0, $retries);
    }
}
