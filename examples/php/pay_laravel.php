<?php

// The same as pay.php, with Laravel's database layer. In a Laravel application, use the facade DB.

declare(strict_types=1);

use Illuminate\Database\Capsule\Manager as DB;

require 'Illuminate/Database/autoload.php'; // This loads Debian's package, and Composer's does not need it.
require __DIR__ . '/vendor/autoload.php';
require __DIR__ . '/database.php';

$payment = ['id' => (int) $argv[1], 'account' => $argv[2], 'cents' => (int) $argv[3]];
$settings = databaseSettings();
$manager = new DB();
$manager->addConnection($settings + ['charset' => $settings['driver'] === 'mysql' ? 'utf8mb4' : 'utf8']);
$manager->setAsGlobal();

// An application does this in a migration.
// [migrate]
foreach ((new Postrider(DB::connection()->getPdo()))->migrationSql() as $sql) {
    DB::unprepared($sql);
}
// [migrate]

// [pay]
DB::transaction(function () use ($payment): void {
    DB::table('payments')->insert($payment);
    $postrider = new Postrider(DB::connection()->getPdo());
    $postrider->emit('payment.received', $payment, aggregate: ['account', $payment['account']]);
    $postrider->enqueue('book', $payment, queue: 'ledger');
});
// [pay]
