<?php

// The same as pay.php, with Doctrine DBAL.

declare(strict_types=1);

use Doctrine\DBAL\Connection;
use Doctrine\DBAL\DriverManager;

require 'Doctrine/DBAL/autoload.php'; // This loads Debian's package, and Composer's does not need it.
require __DIR__ . '/vendor/autoload.php';
require __DIR__ . '/database.php';

$payment = ['id' => (int) $argv[1], 'account' => $argv[2], 'cents' => (int) $argv[3]];
$settings = databaseSettings();
$connection = DriverManager::getConnection([
    'driver' => "pdo_$settings[driver]",
    'dbname' => $settings['database'],
    'path' => $settings['database'],
    'user' => $settings['username'] ?? null,
    'charset' => $settings['driver'] === 'mysql' ? 'utf8mb4' : 'utf8',
] + $settings);

// An application does this in a migration.
// [migrate]
foreach ((new Postrider($connection->getNativeConnection()))->migrationSql() as $sql) {
    $connection->executeStatement($sql);
}
// [migrate]

// [pay]
$connection->transactional(function (Connection $connection) use ($payment): void {
    $connection->insert('payments', $payment);
    $postrider = new Postrider($connection->getNativeConnection());
    $postrider->emit('payment.received', $payment, aggregate: ['account', $payment['account']]);
    $postrider->enqueue('book', $payment, queue: 'ledger');
});
// [pay]
