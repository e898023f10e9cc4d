<?php

// The URL has a variable of its own, because a worker does not pass its database settings to handlers.

declare(strict_types=1);

/** @return array{driver: string, database: string, host?: string, port?: int, username?: string, password?: string} */
function databaseSettings(): array
{
    $url = parse_url(getenv('LEDGER_DATABASE') ?: throw new RuntimeException('Set LEDGER_DATABASE to a URL.'));
    if ($url['scheme'] === 'sqlite') {
        return ['driver' => 'sqlite', 'database' => $url['path']];
    }
    $isPostgres = str_starts_with($url['scheme'], 'postgres');
    return [
        'driver' => $isPostgres ? 'pgsql' : 'mysql',
        'host' => $url['host'],
        'port' => $url['port'] ?? ($isPostgres ? 5432 : 3306),
        'database' => ltrim($url['path'], '/'),
        'username' => rawurldecode($url['user']),
        'password' => rawurldecode($url['pass'] ?? ''),
    ];
}

function connect(): PDO
{
    $db = databaseSettings();
    if ($db['driver'] === 'sqlite') {
        return new PDO("sqlite:$db[database]");
    }
    $dsn = "$db[driver]:host=$db[host];port=$db[port];dbname=$db[database]";
    return new PDO($db['driver'] === 'mysql' ? "$dsn;charset=utf8mb4" : $dsn, $db['username'], $db['password']);
}
