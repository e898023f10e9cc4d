<?php

// Writes an order and its event in one transaction. Run `postrider migrate` first.
declare(strict_types=1);

$url = parse_url(getenv('DATABASE_URL'));
$pdo = new PDO(
    sprintf('pgsql:host=%s;port=%d;dbname=%s', $url['host'], $url['port'] ?? 5432, ltrim($url['path'], '/')),
    rawurldecode($url['user']),
    rawurldecode($url['pass'] ?? ''),
);
$pdo->exec('CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, customer text NOT NULL)');

$pdo->beginTransaction();
$order = $pdo->prepare('INSERT INTO orders (customer) VALUES (?) RETURNING id');
$order->execute(['Ada']);
$id = $order->fetchColumn();
$pdo->prepare(
    "INSERT INTO outbox_events (aggregate_type, aggregate_id, type, payload)
     VALUES ('order', ?, 'order.placed', ?)"
)->execute([$id, json_encode(['order' => $id, 'customer' => 'Ada'], JSON_THROW_ON_ERROR)]);
$pdo->commit();
