<?php

// Returns the handlers for the job and the event of a payment. Both exec.php and http.php load it.

declare(strict_types=1);

require __DIR__ . '/database.php';

// [handle]
$insertInto = fn (string $table) => function (array $message) use ($table): void {
    $payment = json_decode($message['body'], flags: JSON_THROW_ON_ERROR);
    $pdo = connect();
    $insert = $pdo->prepare("INSERT INTO $table VALUES (?, ?)");
    $pdo->beginTransaction();
    (new Postrider($pdo))->once($message, fn () => $insert->execute([$payment->id, $payment->cents]));
    $pdo->commit();
};
return ['book' => $insertInto('bookings'), 'payment.received' => $insertInto('statements')];
// [handle]
