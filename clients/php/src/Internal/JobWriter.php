<?php

declare(strict_types=1);

namespace Postrider\Internal;

/** Writes jobs as the SQL contracts define. Its rows are those of EventWriter, with the job's options. */
final class JobWriter
{
    private const OPEN = "status IN ('pending', 'dispatched')";
    /** It also selects the id under which a job was enqueued. An operator's retry gives it a new row. */
    private const HOLDER = "SELECT id, CASE WHEN dispatch_id IS NULL AND generation = 1 THEN 'new' ELSE status END
        FROM @outbox_deliveries WHERE ";

    public function __construct(private readonly Sql $sql, private readonly EventWriter $events)
    {
    }

    /**
     * @param list<array<string, mixed>> $rows
     * @return list<string> The ids. For a job that was skipped, it is that of the waiting job with its unique key.
     */
    public function write(array $rows): array
    {
        $ids = [];
        foreach (EventWriter::chunks($rows) as $chunk) {
            $options = $chunk[0]['options'];
            if ($this->sql->isPostgres) {
                $jobs = array_map(fn (array $row): array => ['id' => $row['id'], 'payload' => $row['body']]
                    + ($row['headers'] ? ['headers' => json_decode($row['headers'])] : []), $chunk);
                $values = [Values::json($jobs), Values::json(array_filter($options, fn ($value) => isset($value)))];
                $ids[] = array_column($this->sql->rows('SELECT id FROM @postrider_enqueue_jobs(?, ?)', $values), 0);
            } elseif (isset($options['unique_key'])) {
                $ids[] = [$this->insertUnique($chunk[0])];
            } else {
                $this->events->insert($chunk, ofJobs: true);
                $this->insert(array_column($chunk, 'id'), $options);
                $ids[] = array_column($chunk, 'id');
            }
        }
        return array_merge(...$ids);
    }

    /** Another client may have given the job an id that differs from that of its event. */
    public function idOf(string $event): string
    {
        return $this->sql->value('SELECT d.id FROM @outbox_deliveries AS d
            JOIN @outbox_events AS e ON e.seq = d.event_seq WHERE e.id = ? ORDER BY d.generation', [$event]) ?? $event;
    }

    /**
     * Takes the unique key from a job that has begun, and with `replace` from any job.
     *
     * @param array<string, mixed> $row
     */
    private function insertUnique(array $row): string
    {
        $key = [$row['type'], $row['options']['unique_key']];
        $successor = ['serial_limit' => 1] + $row['options'];
        $successor['serial_key'] ??= 'replace:' . EventWriter::lockHash(implode(' ', $key));
        $this->events->lock([implode(' ', $key)]);
        if (!$this->sql->isMysql) { // SQLite waits for its write lock only in a transaction that has not read yet.
            $this->sql->run('UPDATE @outbox_deliveries SET unique_key = NULL WHERE 0');
        }
        for ($tries = 0; $tries < 10; $tries++) {
            $query = self::HOLDER . $this->hasKey(inSnapshot: $tries === 0) . $this->sql->onMysql(' FOR UPDATE');
            $options = $row['options']['replace'] ? $successor : $row['options'];
            foreach ($this->sql->rows($query, $key) as [$id, $status]) {
                if ($status === 'new' && !$options['replace']) {
                    return $id;
                }
                $options = isset($options['serial_key']) ? $options : $successor;
                $this->releaseKey($id, $options['replace'] && $status !== 'dispatched', $options['serial_key']);
            }
            $isNew = $this->sql->atomically(function () use ($row, $options): bool {
                $this->events->insert([$row], ofJobs: true);
                return $this->insert([$row['id']], $options);
            });
            if ($isNew) {
                return $row['id'];
            }
        }
        throw new \RuntimeException('Other writers keep taking the unique key. Roll back and repeat.');
    }

    /** Cancels a job, or gives it the serial key for which its successor waits. */
    private function releaseKey(string $id, bool $cancels, string $serialKey): void
    {
        if ($cancels) {
            $this->sql->run("UPDATE @outbox_deliveries SET finished_at = {$this->sql->time()},
                failure_code = 'replaced', failure_detail = '', status = 'cancelled' WHERE id = ?", [$id]);
            return;
        }
        $ignore = $this->sql->isMysql ? 'IGNORE' : 'OR IGNORE';
        $this->sql->run('UPDATE @outbox_deliveries SET unique_key = NULL WHERE id = ?', [$id]);
        $this->sql->run("UPDATE $ignore @outbox_deliveries SET serial_key = ?, serial_limit = 1,
            serial_slot = CASE status WHEN 'dispatched' THEN 0 END
            WHERE id = ? AND serial_key IS NULL", [$serialKey, $id]);
    }

    /** Returns the condition for the open job with a name and a key. A search in MySQL's snapshot locks no gap. */
    private function hasKey(bool $inSnapshot): string
    {
        $hasKey = 'job = ? AND ' . ($this->sql->isMysql ? 'open_unique_key = ?' : 'unique_key = ? AND ' . self::OPEN);
        return $inSnapshot ? "id = (SELECT id FROM @outbox_deliveries WHERE $hasKey) AND " . self::OPEN : $hasKey;
    }

    /**
     * Gives each event a job. Returns false if an open job has the unique key.
     *
     * @param list<string> $ids
     * @param array<string, mixed> $options
     */
    private function insert(array $ids, array $options): bool
    {
        ['run_at' => $at, 'delay_ms' => $delayMs, 'expires_after_ms' => $expiryMs] = $options;
        unset($options['run_at'], $options['delay_ms'], $options['expires_after_ms'], $options['replace']);
        $columns = implode(', ', array_keys($options));
        $values = [...array_map(fn (mixed $each) => is_array($each) ? Values::json($each) : $each, $options), ...$ids];
        $marks = fn (array $list): string => implode(', ', array_fill(0, count($list), '?'));
        $expiry = $expiryMs ? $this->sql->time($at, ($delayMs ?? 0) + $expiryMs) : 'NULL';
        $index = $this->sql->onMysql("FORCE INDEX ({$this->sql->prefix}outbox_events_id_key)"); // A scan would lock.
        $insert = "INSERT INTO @outbox_deliveries (id, event_seq, event_id, route, status, kind, transport,
              available_at, expires_at, $columns)
            SELECT id, seq, id, '@enqueue', 'pending', 'job', 'database',
              {$this->sql->time($at, $delayMs ?? 0)}, $expiry, {$marks($options)}
            FROM @outbox_events $index WHERE id IN ({$marks($ids)})";
        return isset($options['unique_key']) ? $this->sql->insertIfAbsent($insert, $values)
            : $this->sql->run($insert, $values)->rowCount() > 0;
    }
}
