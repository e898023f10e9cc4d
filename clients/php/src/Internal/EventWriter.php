<?php

declare(strict_types=1);

namespace Postrider\Internal;

use Postrider\Event;
use Postrider\Exception\ContentConflict;

/** Writes events and idempotency keys. A row is an event's fields with its id, headers and body. */
final class EventWriter
{
    public function __construct(private readonly Sql $sql)
    {
    }

    /** Stores the event's idempotency key, if any. Returns the id of an earlier event that has it. */
    public function claimKey(Event $event, string $id): ?string
    {
        if ($event->idempotencyKey === null) {
            return null;
        }
        $hash = Values::hash($event->fields, $event->body, $event->headers);
        [$column, $key] = [$this->sql->isMysql ? '`key`' : 'key', [$event->idempotencyScope, $event->idempotencyKey]];
        $insert = "INSERT INTO @outbox_keys (scope, $column, event_id, content_hash)";
        if ($this->sql->insertIfAbsent("$insert VALUES (?, ?, ?, {$this->sql->hash($hash)})", [...$key, $id])) {
            return null;
        }
        $query = "SELECT event_id, content_hash FROM @outbox_keys WHERE scope = ? AND $column = ?";
        [$earlier, $stored] = $this->sql->existing($query, $key);
        return bin2hex($stored) === $hash ? $earlier
            : throw new ContentConflict("The idempotency key was used for other content, in the event $earlier.");
    }

    /** @param list<array<string, mixed>> $rows */
    public function write(array $rows): void
    {
        if ($this->sql->isPostgres) {
            $this->callFunction($rows);
            return;
        }
        $ordered = array_filter($rows, fn (array $row): bool => isset($row['aggregate_id']));
        // These locks keep an aggregate's events in the order of their commits.
        $this->lock(array_map(fn (array $row): string => "$row[aggregate_type]/$row[aggregate_id]", $ordered));
        foreach (self::chunks($rows) as $chunk) {
            $this->insert($chunk, ofJobs: false);
        }
    }

    /** @param array<string> $names What to lock on MySQL. A fixed order keeps two batches from a deadlock. */
    public function lock(array $names): void
    {
        $hashes = array_unique(array_map(self::lockHash(...), $this->sql->isMysql ? $names : []));
        sort($hashes, SORT_STRING);
        foreach (array_chunk(array_map($this->sql->hash(...), $hashes), 500) as $chunk) {
            $this->sql->run('INSERT INTO @outbox_aggregates (aggregate_hash) VALUES (' . implode('), (', $chunk)
                . ') ON DUPLICATE KEY UPDATE aggregate_hash = aggregate_hash');
        }
    }

    public static function lockHash(string $name): string
    {
        return substr(hash('sha256', $name), 0, 32);
    }

    /** @param list<array<string, mixed>> $rows The events of jobs are stored as routed, since they need no relay. */
    public function insert(array $rows, bool $ofJobs): void
    {
        [$tuples, $values] = [[], []];
        foreach ($rows as $row) {
            $due = self::isDelayed($row) ? $this->sql->time($row['available_at'], $row['delay_ms'] ?? 0) : 'NULL';
            $tuples[] = '(?, ?, ?, ?, ?, ?, ?, ?, ?, ' . ($ofJobs ? $this->sql->time() : $due) . ')';
            $bytes = self::isJson($row) ? null : ['bytes' => $row['body']];
            $values[] = [...self::arguments($row), $row['content_type'], $bytes];
        }
        $this->sql->run('INSERT INTO @outbox_events (id, type, aggregate_type, aggregate_id, aggregate_version,'
            . ' payload, headers, content_type, payload_bytes, ' . ($ofJobs ? 'routed_at' : 'available_at')
            . ') VALUES ' . implode(', ', $tuples), array_merge(...$values));
    }

    /**
     * Groups neighbours that can share a statement: up to 500 rows and 1 MiB, with equal options and no unique key.
     *
     * @param list<array<string, mixed>> $rows
     * @return list<list<array<string, mixed>>>
     */
    public static function chunks(array $rows): array
    {
        [$chunks, $last, $bytes] = [[], -1, 0];
        foreach ($rows as $row) {
            $size = strlen($row['body']) + strlen($row['headers'] ?? '');
            $fits = $chunks && count($chunks[$last]) < 500 && $bytes + $size <= 1 << 20
                && $row['options'] === $chunks[$last][0]['options'] && !isset($row['options']['unique_key']);
            $chunks[$fits ? $last : ++$last][] = $row;
            $bytes = $fits ? $bytes + $size : $size;
        }
        return $chunks;
    }

    /** @param list<array<string, mixed>> $rows */
    private function callFunction(array $rows): void
    {
        if (count($rows) === 1 && self::isJson($rows[0]) && !self::isDelayed($rows[0])) {
            $this->sql->run('SELECT @postrider_emit(?, ?, ?, ?, ?, ?, ?, false)', self::arguments($rows[0]));
            return;
        }
        $fields = fn (array $row): array => array_diff_key($row, ['body' => 0, 'options' => 0])
            + (self::isJson($row) ? ['payload' => $row['body']] : ['payload_base64' => base64_encode($row['body'])]);
        $this->sql->run('SELECT @postrider_emit_events(?)', [Values::json(array_map($fields, $rows))]);
    }

    /**
     * @param array<string, mixed> $row
     * @return list<string|int|null>
     */
    private static function arguments(array $row): array
    {
        return [$row['id'], $row['type'], $row['aggregate_type'], $row['aggregate_id'], $row['aggregate_version'],
            self::isJson($row) ? $row['body'] : null, $row['headers']];
    }

    /** @param array<string, mixed> $row */
    private static function isJson(array $row): bool
    {
        return $row['content_type'] === Values::JSON_TYPE;
    }

    /** @param array<string, mixed> $row */
    private static function isDelayed(array $row): bool
    {
        return isset($row['available_at']) || isset($row['delay_ms']);
    }
}
