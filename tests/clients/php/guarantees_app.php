<?php

// The application of tests/guarantees, whose README.md describes it.

declare(strict_types=1);

require __DIR__ . '/connection.php';

putenv('ACTOR_STORE=' . getenv('APP_URL'));

Postrider\Handlers::exec(fn (): array => ['*' => function (array $message): void {
    $item = json_decode($message['body']);
    if (getenv('APP_IGNORES_STOP')) {
        pcntl_signal(SIGTERM, SIG_IGN);
    }
    $director = stream_socket_client('tcp://127.0.0.1:' . getenv('APP_DIRECTOR'));
    stream_set_timeout($director, 3600);
    fwrite($director, "GET /$item HTTP/1.0\r\n\r\n");
    $response = stream_get_contents($director);
    if (str_ends_with($response, 'crash')) {
        posix_kill(getmypid(), SIGKILL);
    }
    if (str_ends_with($response, 'error')) {
        throw new RuntimeException('The service is down.');
    }
    if (!str_ends_with($response, 'done')) {
        throw new Postrider\Exception\PermanentFailure('refused');
    }
    $pdo = connect();
    $pdo->beginTransaction();
    (new Postrider($pdo))->once($message, fn () => $pdo->exec("INSERT INTO effects (item) VALUES ('$item')"));
    $pdo->commit();
}]);
