<?php

// Stores a payment with its event and its job: php pay.php ID ACCOUNT CENTS

declare(strict_types=1);

require __DIR__ . '/vendor/autoload.php';
require __DIR__ . '/database.php';

$payment = ['id' => (int) $argv[1], 'account' => $argv[2], 'cents' => (int) $argv[3]];
$pdo = connect();

// [pay]
$pdo->beginTransaction();
$pdo->prepare('INSERT INTO payments VALUES (:id, :account, :cents)')->execute($payment);
$postrider = new Postrider($pdo);
$postrider->emit('payment.received', $payment, aggregate: ['account', $payment['account']]);
$postrider->enqueue('book', $payment, queue: 'ledger');
$pdo->commit(); // The payment, its event and its job are stored together, or not at all.
// [pay]
