<?php

// The handlers of the shared suite, as a command for --exec.

declare(strict_types=1);

require __DIR__ . '/connection.php';

/** Each attempt is a new process, so a file counts them. */
function countAttempt(array $message): int
{
    $file = "attempts-{$message['event']['id']}";
    file_put_contents($file, '.', FILE_APPEND);
    return filesize($file);
}

function followPayload(array $message): void
{
    $payload = json_decode($message['body']);
    if (isset($payload->log)) {
        file_put_contents($payload->log, "$payload->name\n", FILE_APPEND);
    }
    while (isset($payload->gate) && !file_exists($payload->gate)) {
        usleep(10_000);
    }
    if (countAttempt($message) < ($payload->fail_until ?? 0)) {
        throw new Exception('not yet');
    }
}

function takeEffect(PDO $pdo, stdClass $payload, bool $isFirst): void
{
    $write = fn (string $suffix) => $pdo->exec("INSERT INTO effects (name) VALUES ('$payload->name$suffix')");
    $write('');
    (new Postrider($pdo, prefix()))->emit('effect.done', ['name' => $payload->name]);
    foreach ($payload->steps ?? [] as $given) {
        $step = explode(' ', $isFirst ? str_replace('once ', '', $given) : $given, 2);
        match ($step[0]) {
            'write' => $write($step[1]),
            'sql' => $pdo->exec($step[1]),
            'commit' => $pdo->commit(),
            'rollback' => $pdo->rollBack(),
            'retry' => throw new Exception('retry'),
            'once' => null,
        };
    }
    try {
        match ($payload->then ?? null) {
            'enqueue' => (new Postrider($pdo, prefix()))->enqueue('follow_up', [], queue: 'later'),
            'throw' => throw new Exception('thrown on purpose'),
            'swallow' => $pdo->exec(getenv('CLIENT_STORE') === 'postgres' ? 'SELECT 1 / 0' : 'ROLLBACK'),
            default => null,
        };
    } catch (PDOException) {
        error_log('swallowed');
    }
}

Postrider\Handlers::exec(fn (): array => [
    'app.tasks:value' => followPayload(...),
    '*' => function (array $message) use ($argv): void {
        [$pdo, $payload, $isFirst] = [connect($argv[1]), json_decode($message['body']), countAttempt($message) === 1];
        $pdo->beginTransaction();
        (new Postrider($pdo, prefix()))->once($message, fn () => takeEffect($pdo, $payload, $isFirst));
        $pdo->commit();
        if ($isFirst && ($payload->then ?? null) === 'again') {
            die('again');
        }
    },
]);
