<?php

declare(strict_types=1);

namespace Postrider\Internal;

use Postrider\Exception\NoTransaction;
use Postrider\Exception\SchemaOutdated;

/** Runs statements, in which @ before a name stands for the schema and the prefix. */
final class Sql
{
    private const LOCKING = '/^(INSERT|UPDATE|DELETE|SELECT.* (FOR UPDATE|LOCK IN SHARE MODE)$)/s';
    /** SQLite has no code for a missing object. The last message is that of Postrider's functions. */
    private const MISSING_MESSAGE = '/^no such (table|column)|^table \S+ has no column|There is no option \w/';
    /** Saves the round trips that prepare and deallocate a statement. The attribute's name depends on PHP's version. */
    private const PGSQL_DISABLE_PREPARES = 1000;

    public readonly bool $isPostgres;
    public readonly bool $isMysql;
    public readonly string $schema;
    public readonly string $prefix;
    private int $savepoints = 0;

    public function __construct(public readonly \PDO $pdo, string $prefix)
    {
        $driver = $pdo->getAttribute(\PDO::ATTR_DRIVER_NAME);
        Values::check(in_array($driver, ['pgsql', 'mysql', 'sqlite']), "Use pgsql, mysql or sqlite, not $driver.");
        [$this->isPostgres, $this->isMysql] = [$driver === 'pgsql', $driver === 'mysql'];
        $isValid = preg_match('/^(?:(\w+)\.)?(\w*)$/D', $this->isPostgres ? strtolower($prefix) : $prefix, $parts);
        Values::check($isValid === 1, 'Write the prefix as "schema." or "prefix_".');
        [, $this->schema, $this->prefix] = $parts;
    }

    public function requireExceptions(): void
    {
        $throws = $this->pdo->getAttribute(\PDO::ATTR_ERRMODE) === \PDO::ERRMODE_EXCEPTION;
        Values::check($throws, 'Set PDO::ATTR_ERRMODE to PDO::ERRMODE_EXCEPTION, or a failed write goes unnoticed.');
    }

    public function requireTransaction(): void
    {
        $this->requireExceptions();
        if ($this->isMysql) {
            // This query also updates inTransaction(), which does not notice that a deadlock has rolled back.
            $charset = $this->value('SELECT @@character_set_client');
            Values::check(str_starts_with($charset, 'utf8'), 'Connect to MySQL with charset=utf8mb4.');
        }
        if (!($this->isPostgres || $this->isMysql ? $this->pdo->inTransaction() : $this->inSqliteTransaction())) {
            throw new NoTransaction('No transaction is open. Call Postrider in the one that changes your data.');
        }
    }

    /** @param array<string|int|null|array{bytes: string}> $values */
    public function run(string $sql, array $values = []): \PDOStatement
    {
        $schema = $this->schema === '' ? '' : ($this->isMysql ? "`$this->schema`." : "\"$this->schema\".");
        if ($this->isMysql && preg_match(self::LOCKING, $sql) === 1) {
            $sql = $this->snapshotIsolationOff() . $sql;
        }
        $sql = preg_replace('/(?<=\s)@(?=\w)/', $schema . $this->prefix, $sql);
        try {
            $statement = $this->pdo->prepare($sql, $this->isPostgres ? [self::PGSQL_DISABLE_PREPARES => true] : []);
            foreach (array_values($values) as $index => $value) {
                $type = is_array($value) ? \PDO::PARAM_LOB : (is_int($value) ? \PDO::PARAM_INT : \PDO::PARAM_STR);
                $statement->bindValue($index + 1, is_array($value) ? $value['bytes'] : $value, $type);
            }
            $statement->execute();
            return $statement;
        } catch (\PDOException $error) {
            $isMissing = self::hasCode($error, ErrorCodes::MISSING_OBJECT)
                || preg_match(self::MISSING_MESSAGE, $error->errorInfo[2] ?? '') === 1;
            throw $isMissing ? new SchemaOutdated($error) : $error;
        }
    }

    /**
     * @param list<string|int|null> $values
     * @return list<list<mixed>>
     */
    public function rows(string $sql, array $values = []): array
    {
        $plain = fn (mixed $value): mixed => is_resource($value) ? stream_get_contents($value) : $value;
        $rows = $this->run($sql, $values)->fetchAll(\PDO::FETCH_NUM);
        return array_map(fn (array $row): array => array_map($plain, $row), $rows);
    }

    /** @param list<string|int|null> $values */
    public function value(string $sql, array $values = []): mixed
    {
        return $this->rows($sql, $values)[0][0] ?? null;
    }

    /**
     * Reads the row that an insert has met, even if it is newer than MySQL's snapshot.
     *
     * @param list<string> $values
     * @return list<mixed>
     */
    public function existing(string $sql, array $values): array
    {
        return $this->rows($sql . $this->onMysql(' LOCK IN SHARE MODE'), $values)[0]
            ?? throw new \RuntimeException('Another transaction has just released the key. Roll back and repeat.');
    }

    /** @param array<string|int|null> $values */
    public function insertIfAbsent(string $insert, array $values): bool
    {
        try {
            return $this->run($insert . ($this->isMysql ? '' : ' ON CONFLICT DO NOTHING'), $values)->rowCount() > 0;
        } catch (\PDOException $error) {
            return self::hasCode($error, ErrorCodes::DUPLICATE_KEY) ? false : throw $error;
        }
    }

    /** Rolls $write back if it throws or returns false. On PostgreSQL, an error fails the whole transaction instead. */
    public function atomically(\Closure $write): mixed
    {
        if ($this->isPostgres) {
            return $write();
        }
        $savepoint = 'SAVEPOINT postrider_write_' . ++$this->savepoints;
        $this->pdo->exec($savepoint);
        try {
            $result = $write();
        } catch (\Throwable $error) {
            try {
                $this->pdo->exec("ROLLBACK TO $savepoint");
            } catch (\PDOException) {
                // The first error, such as a deadlock, has rolled back the whole transaction.
            }
            throw $error;
        }
        if ($result === false) {
            $this->pdo->exec("ROLLBACK TO $savepoint");
        }
        $this->pdo->exec("RELEASE $savepoint");
        return $result;
    }

    /** @param list<string> $codes One of the lists of ErrorCodes. */
    public static function hasCode(\PDOException $error, array $codes): bool
    {
        return array_intersect(array_slice($error->errorInfo ?? [], 0, 2), $codes) !== [];
    }

    public function onMysql(string $clause): string
    {
        return $this->isMysql ? $clause : '';
    }

    /** Returns the expression for a hash that is given in hexadecimal. */
    public function hash(string $hex): string
    {
        Values::check(preg_match('/^[\da-f]+$/D', $hex) === 1, 'The hash must be hexadecimal, in lower case.');
        return $this->isPostgres ? "decode('$hex', 'hex')" : "x'$hex'";
    }

    /** Returns MySQL's or SQLite's expression for a time after $at, which Event has formatted, or after now. */
    public function time(?string $at = null, int $laterMs = 0): string
    {
        if ($this->isMysql) {
            $start = $at ? "CAST('" . rtrim($at, 'Z') . "' AS DATETIME(6))" : 'utc_timestamp(6)';
            return "$start + INTERVAL {$laterMs}000 MICROSECOND";
        }
        return $at && !$laterMs ? "'$at'"
            : "strftime('%Y-%m-%dT%H:%M:%f', '" . ($at ?? 'now') . "', ($laterMs / 1000.0) || ' seconds') || '000Z'";
    }

    /** PDO's own answer misses both BEGIN IMMEDIATE and a rollback that an error has caused. */
    private function inSqliteTransaction(): bool
    {
        try {
            $this->pdo->exec('BEGIN; COMMIT');
            return false;
        } catch (\PDOException $error) {
            return str_contains($error->getMessage(), 'within a transaction') ?: throw $error;
        }
    }

    /**
     * Keeps MariaDB from rolling back the transaction if we lock a row that is newer than its snapshot. The
     * number is the first version with the setting in the server's series. See docs/internals/writing.md.
     */
    private function snapshotIsolationOff(): string
    {
        $version = str_replace('5.5.5-', '', (string) $this->pdo->getAttribute(\PDO::ATTR_SERVER_VERSION));
        $since = match (true) {
            str_starts_with($version, '10.11.') => 101108,
            str_starts_with($version, '11.4.') => 110402,
            default => 110501,
        };
        return "/*M!$since SET STATEMENT innodb_snapshot_isolation=0 FOR */ ";
    }
}
