<?php

// Connects to the store of contract_test.py, and makes every warning an error.

declare(strict_types=1);

require __DIR__ . '/../../../clients/php/autoload.php';

set_error_handler(fn (int $level, string $text, string $file, int $line) =>
    throw new ErrorException($text, 0, $level, $file, $line));

/** The driver pdo_tuned prepares statements in the other way than the default, and changes how rows are fetched. */
function connect(string $driver = 'pdo'): PDO
{
    $url = parse_url(getenv('ACTOR_STORE'));
    $options = $driver === 'pdo' ? [] : [
        PDO::ATTR_EMULATE_PREPARES => $url['scheme'] === 'postgresql', PDO::ATTR_STRINGIFY_FETCHES => true,
        PDO::ATTR_DEFAULT_FETCH_MODE => PDO::FETCH_OBJ, PDO::ATTR_CASE => PDO::CASE_UPPER,
    ];
    if ($url['scheme'] === 'sqlite') {
        return new PDO("sqlite:$url[path]", options: $options);
    }
    $address = "host=$url[host];port=$url[port];dbname=" . ltrim($url['path'], '/');
    $dsn = $url['scheme'] === 'postgresql' ? "pgsql:$address" : "mysql:$address;charset=utf8mb4";
    return new PDO($dsn, $url['user'], options: $options);
}

function prefix(): string
{
    return ltrim(getenv('ACTOR_SCHEMA') . '.', '.') . getenv('ACTOR_PREFIX');
}
