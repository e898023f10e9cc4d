<?php

// The PHP client behind the requests of contract_test.py, which describes them.

declare(strict_types=1);

use Postrider\{Backoff, Event, Job};
use Postrider\Exception\{ContentConflict, NoTransaction, SchemaOutdated};

require __DIR__ . '/connection.php';

/** @return array<string, mixed> The request's options as named arguments. */
function arguments(stdClass $request): array
{
    $arguments = ['payload' => new stdClass()];
    foreach (array_diff_key((array) $request, array_flip(['op', 'name', 'payloads', 'trace'])) as $field => $value) {
        $name = lcfirst(str_replace('_', '', ucwords(preg_replace('/_ms$/', '', $field), '_')));
        $arguments = match ($field) {
            'hex' => ['payload' => hex2bin($value), 'contentType' => 'application/octet-stream'],
            'at' => [$name => new DateTime($value)],
            'headers', 'hooks' => [$name => (array) $value],
            'retry_delays_ms' => [$name => array_map(fn (int $ms) => $ms / 1000, $value)],
            'backoff' => ['retryDelays' =>
                new Backoff($value->initial_ms / 1000, $value->factor, $value->maximum_ms / 1000, $value->jitter)],
            default => [$name => str_ends_with($field, '_ms') ? $value / 1000 : $value],
        } + $arguments;
    }
    return $arguments;
}

/** The signature is the application's matter, which it would leave to a library. */
function webhook(Postrider $client, stdClass $request): array|string
{
    $headers = (array) $request->headers;
    $signed = "{$headers['Webhook-Id']}.{$headers['Webhook-Timestamp']}.$request->body";
    $signature = hash_hmac('sha256', $signed, base64_decode(substr($request->secret, strlen('whsec_'))), true);
    if ($headers['Webhook-Signature'] !== 'v1,' . base64_encode($signature)) {
        return 'forged';
    }
    $message = Postrider::readVerifiedWebhook($request->body, $headers, 'hook');
    return [$message['name'], [$message['event']['aggregate_type'], $message['event']['aggregate_id']],
        json_decode($message['body']), $client->once($message, fn () => null)];
}

function recorded(Postrider $client, stdClass $request): array
{
    $emit = fn (string $type): string => $client->emit($type, ['is' => $type], ['order', 1], ['a' => 'b']);
    $events = $client->record(fn () => array_map($emit, $request->written))['events'];
    return array_column($events, 'name') !== $request->expected ? throw new Exception('assertion')
        : array_map(fn (array $event): array => [$event['payload'], $event['aggregate'], $event['headers']], $events);
}

function perform(PDO $pdo, Postrider $client, stdClass $request): mixed
{
    $arguments = arguments($request);
    $batch = fn (string $class): array => array_map(
        fn (mixed $payload) => new $class($request->name, ...compact('payload') + $arguments),
        $request->payloads,
    );
    return match ($request->op) {
        'begin' => $pdo->beginTransaction(),
        'commit' => $pdo->commit(),
        'rollback' => $pdo->rollBack(),
        'emit' => $client->emit($request->name, ...$arguments),
        'enqueue' => $client->enqueue($request->name, ...$arguments),
        'try_enqueue' => $client->tryEnqueue(new Job($request->name, ...$arguments)),
        'emit_many' => $client->emitMany($batch(Event::class)),
        'enqueue_many' => $client->enqueueMany($batch(Job::class)),
        'webhook' => webhook($client, $request),
        'assert_events' => recorded($client, $request),
    };
}

[, $mode, $driver] = $argv;
if ($mode !== 'requests') {
    $words = $mode === 'work' ? ['worker', '--queue=default', '--concurrency=4']
        : ['receive', '--from', getenv('ACTOR_BROKER'), '--from-queue', getenv('ACTOR_QUEUE'), '--consumer=billing'];
    $names = preg_grep('/=./', ['--schema=' . getenv('ACTOR_SCHEMA'), '--prefix=' . getenv('ACTOR_PREFIX')]);
    pcntl_exec(getenv('POSTRIDER'), [...$words, '--store', getenv('ACTOR_STORE'), ...$names,
        '--exec', PHP_BINARY, __DIR__ . '/handlers.php', $driver]);
}
$pdo = connect($driver);
$client = new Postrider($pdo, prefix(), function () use (&$request): array {
    return isset($request->trace) ? ['traceparent' => $request->trace] : [];
});
while ($line = fgets(STDIN)) {
    $request = json_decode($line);
    try {
        $response = ['result' => perform($pdo, $client, $request)];
    } catch (Throwable $error) {
        $response = ['error' => match ($error::class) {
            InvalidArgumentException::class => 'invalid',
            NoTransaction::class => 'no_transaction',
            SchemaOutdated::class => 'schema_outdated',
            ContentConflict::class => $request->op === 'webhook' ? 'content_conflict' : 'key_reused',
            default => $error->getMessage(),
        }];
    }
    echo json_encode($response), "\n";
}
