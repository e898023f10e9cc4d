<?php

declare(strict_types=1);

use Postrider\{Backoff, Event, Job};
use Postrider\Internal\{EventWriter, Inbox, JobWriter, Schema, Sql, Values};

/**
 * Writes events, jobs and inbox receipts in the open transaction of a PDO connection.
 * A bad argument is refused before anything is written. After any other exception, roll the transaction back.
 */
final class Postrider // phpcs:ignore PSR1.Classes.ClassDeclaration -- The released name has no namespace.
{
    private readonly Sql $sql;
    private readonly EventWriter $events;
    private readonly JobWriter $jobs;

    /**
     * @param string $prefix Postrider's schema or prefix, as in "postrider." or "pr_".
     * @param (Closure(): array<string, string>)|null $trace Returns the current trace context as headers.
     */
    public function __construct(PDO $pdo, string $prefix = '', private readonly ?Closure $trace = null)
    {
        $this->sql = new Sql($pdo, $prefix);
        $this->events = new EventWriter($this->sql);
        $this->jobs = new JobWriter($this->sql, $this->events);
    }

    /**
     * Writes an event, and returns its id. It takes the arguments of {@see Event}.
     *
     * @param array{string, string|int|Stringable}|null $aggregate
     * @param array<string, string> $headers
     */
    public function emit(
        string $type,
        mixed $payload,
        ?array $aggregate = null,
        array $headers = [],
        mixed ...$options,
    ): string {
        $event = new Event($type, $payload, $aggregate, $headers, ...$options);
        $row = $this->row($event);
        $this->sql->requireTransaction();
        $write = function () use ($event, $row): string {
            if (!$earlier = $this->events->claimKey($event, $row['id'])) {
                $this->events->write([$row]);
            }
            return $earlier ?? $row['id'];
        };
        return $event->idempotencyKey === null ? $write() : $this->sql->atomically($write);
    }

    /**
     * Writes a job, and returns its id. It takes the arguments of {@see Job}.
     *
     * @param list<int|float>|Backoff $retryDelays
     */
    public function enqueue(
        string $job,
        mixed $payload,
        string $queue = 'default',
        int|float $delay = 0,
        int|float $timeout = 600,
        array|Backoff $retryDelays = Job::RETRY_DELAYS,
        mixed ...$options,
    ): string {
        return $this->tryEnqueue(new Job($job, $payload, $queue, $delay, $timeout, $retryDelays, ...$options))['id'];
    }

    /** @return array{id: string, skipped: bool} If an earlier job has the unique or idempotency key, its id. */
    public function tryEnqueue(Job $job): array
    {
        $row = $this->row($job);
        $this->sql->requireTransaction();
        $id = $this->sql->atomically(function () use ($job, $row): string {
            $earlier = $this->events->claimKey($job->event, $row['id']);
            return $earlier ? $this->jobs->idOf($earlier) : $this->jobs->write([$row])[0];
        });
        return ['id' => $id, 'skipped' => $id !== $row['id']];
    }

    /**
     * @param iterable<Event> $events They are written in order, all or none.
     * @return list<string>
     */
    public function emitMany(iterable $events): array
    {
        $rows = $this->batch($events, Event::class);
        $this->sql->atomically(fn () => $this->events->write($rows));
        return array_column($rows, 'id');
    }

    /**
     * @param iterable<Job> $jobs They are written in order, all or none.
     * @return list<string>
     */
    public function enqueueMany(iterable $jobs): array
    {
        $rows = $this->batch($jobs, Job::class);
        return $this->sql->atomically(fn (): array => $this->jobs->write($rows));
    }

    /**
     * Reads the job or message that `postrider worker` or `postrider receive` passes to a handler.
     *
     * @param string $input Standard input with --exec, or the request's body with --http.
     * @param array<string, mixed> $server $_SERVER, which has the variables or the request's headers.
     * @return array{name: string, body: string, event: array<string, mixed>, receipt: list<string>, hash: string}
     */
    public static function read(string $input, array $server): array
    {
        $given = fn (string $name): ?string => $server["HTTP_POSTRIDER_$name"] ?? $server["POSTRIDER_$name"] ?? null;
        Values::check($given('JOB') !== null, 'Call this handler through `postrider worker` or `postrider receive`.');
        $event = json_decode($input, true, flags: JSON_THROW_ON_ERROR);
        Values::check(isset($event['id']), 'The input is not an event of Postrider.');
        $body = $event['payload'] ?? base64_decode($event['payload_base64'] ?? '');
        $receipt = [$given('CONSUMER') ?? $given('JOB'), $given('SOURCE') ?? 'queue:' . $given('QUEUE'), $event['id']];
        $hash = $given('CONTENT_HASH') ?? Values::hash($event, $body);
        return ['name' => $given('JOB')] + compact('body', 'event', 'receipt', 'hash');
    }

    /**
     * Reads a request of an HTTP route. It checks no signature, so verify that first.
     *
     * @param array<string, string|list<string>> $headers
     * @param string $renamedFrom The first name of a renamed consumer, under which its receipts stay.
     * @return array{name: string, body: string, event: array<string, mixed>, receipt: list<string>, hash: string}
     */
    public static function readVerifiedWebhook(
        string $body,
        array $headers,
        string $consumer,
        string $renamedFrom = '',
    ): array {
        $headers = array_map(fn (string|array $value) => implode(',', (array) $value), array_change_key_case($headers));
        Values::check(isset($headers['webhook-id']), 'The request lacks the header Webhook-Id.');
        $given = fn (string $name): ?string => isset($headers[$name]) ? rawurldecode($headers[$name]) : null;
        $event = ['id' => $headers['webhook-id'], 'type' => $given('postrider-type') ?? '', 'headers' => $headers,
            'aggregate_type' => $given('postrider-aggregate-type'), 'aggregate_id' => $given('postrider-aggregate-id'),
            'content_type' => $given('content-type') ?? Values::JSON_TYPE];
        $consumer = $renamedFrom === '' ? $consumer : $renamedFrom;
        return ['name' => $event['type'], 'body' => $body, 'event' => $event,
            'receipt' => [$consumer, 'default', $event['id']], 'hash' => Values::hash($event, $body)];
    }

    /**
     * Claims a message in the inbox and calls $work, which must not commit. Returns false for a duplicate.
     *
     * @param array{receipt: list<string>, hash: string} $message The result of read().
     */
    public function once(array $message, callable $work): bool
    {
        $this->sql->requireTransaction();
        return (new Inbox($this->sql))->once($message, $work);
    }

    /** @return list<string> The statements that create or upgrade the tables. Run them without preparing them. */
    public function migrationSql(): array
    {
        $this->sql->requireExceptions();
        return (new Schema($this->sql))->missingStatements();
    }

    /**
     * Calls $work, and returns what it has written and not rolled back. It reads the tables, and is meant for tests.
     *
     * @return array{events: list<array<string, mixed>>, jobs: list<array<string, mixed>>}
     */
    public function record(callable $work): array
    {
        $this->sql->requireExceptions();
        $position = (int) $this->sql->value('SELECT max(seq) FROM @outbox_events');
        $work();
        $rows = $this->sql->rows("SELECT coalesce(d.id, e.id), e.type, e.aggregate_type, e.aggregate_id, e.headers,
              e.content_type, e.payload, e.payload_bytes, d.queue
            FROM @outbox_events AS e
              LEFT JOIN @outbox_deliveries AS d ON d.event_seq = e.seq AND d.route = '@enqueue' AND d.generation = 1
            WHERE e.seq > ? ORDER BY e.seq", [$position]);
        $written = ['events' => [], 'jobs' => []];
        foreach ($rows as [$id, $name, $aggregateType, $aggregateId, $headers, $contentType, $text, $bytes, $queue]) {
            $body = $text ?? $bytes ?? '';
            $payload = $contentType === Values::JSON_TYPE ? json_decode($body, true) : $body;
            $headers = json_decode($headers ?? '{}', true);
            $aggregate = isset($aggregateId) ? [$aggregateType, $aggregateId] : null;
            $written[isset($queue) ? 'jobs' : 'events'][] =
                compact('id', 'name', 'payload', 'headers', isset($queue) ? 'queue' : 'aggregate');
        }
        return $written;
    }

    /** @return array<string, mixed> */
    private function row(Event|Job $given): array
    {
        [$event, $options] = $given instanceof Job ? [$given->event, $given->options] : [$given, null];
        $headers = $event->headers;
        if (!isset($headers['traceparent'])) {
            $headers += array_filter($this->trace ? ($this->trace)() : [], 'is_string') ?: Inbox::$trace;
        }
        if ($given instanceof Job && Inbox::$cause !== null) {
            $headers += ['postrider-cause' => Inbox::$cause];
        }
        $json = $headers ? Values::json((object) $headers) : null;
        $fits = strlen($json ?? '') <= 4 << 20;
        Values::check($fits, 'The headers can have at most 4 MiB as JSON. Move some into the payload.');
        return ['id' => $event->fields['id'] ?? Values::newId(), 'body' => $event->body, 'options' => $options,
            'headers' => $json] + $event->fields;
    }

    /**
     * @param iterable<Event|Job> $elements
     * @return list<array<string, mixed>>
     */
    private function batch(iterable $elements, string $class): array
    {
        [$rows, $bytes] = [[], 0];
        foreach ($elements as $element) {
            Values::check($element instanceof $class, "Each element of this batch must be a $class.");
            $event = $element instanceof Job ? $element->event : $element;
            Values::check($event->idempotencyKey === null, 'A batch cannot have an idempotency key.');
            $bytes += strlen($event->body);
            Values::check(count($rows) < 100_000 && $bytes <= Values::MAX_BYTES, 'Split the batch: it has more than'
                . ' 100,000 elements or 64 MiB.');
            $rows[] = $this->row($element);
        }
        $this->sql->requireTransaction();
        return $rows;
    }
}
