<?php

declare(strict_types=1);

namespace Postrider\Internal;

use Postrider\Exception\ContentConflict;
use Postrider\Exception\NoTransaction;
use Postrider\Exception\PartlyCommitted;

/** Stores a receipt, and keeps a handler from committing it as finished before the work is. */
final class Inbox
{
    private const KEY = 'WHERE consumer = ? AND source = ? AND message_id = ?';
    private const UNFINISHED = '0000000000000000000000000000000000000000000000000000000000000000';
    /** Marks a receipt whose handler went on after the end of its transaction, and may have committed since. */
    private const ENDED = 'ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff';
    private const INSERT = 'INSERT INTO @inbox_receipts (consumer, source, message_id, content_hash) VALUES (?, ?, ?, ';
    private const SQLITE_ERROR = 1;

    /** @var array<string, string> The trace context of the message whose handler runs. */
    public static array $trace = [];
    /** The aggregate that the jobs of that handler inherit, so that `postrider erase` finds them. */
    public static ?string $cause = null;
    private static int $guards = 0;

    public function __construct(private readonly Sql $sql)
    {
    }

    /** @param array{receipt: list<string>, hash: string, event?: array<string, mixed>} $message */
    public function once(array $message, callable $work): bool
    {
        Values::check(isset($message['receipt'][2], $message['hash']), 'Pass the result of Postrider::read().');
        $key = array_map(fn ($part) => Values::name('A consumer, source or id', $part ?? ''), $message['receipt']);
        $hash = $this->sql->hash($message['hash']);
        $isMarked = $this->mayMarkUnfinished();
        $insert = self::INSERT . ($isMarked ? $this->sql->hash(self::UNFINISHED) : $hash) . ')';
        if (!$this->sql->insertIfAbsent($insert, $key)) {
            [$stored] = $this->sql->existing('SELECT content_hash FROM @inbox_receipts ' . self::KEY, $key);
            return match (bin2hex($stored)) {
                $message['hash'] => false,
                self::UNFINISHED => throw new PartlyCommitted('An earlier attempt committed in the middle of its'
                    . ' handler. Check its work, delete its row in inbox_receipts, and retry.'),
                self::ENDED => throw new NoTransaction('An earlier attempt went on after the end of its transaction,'
                    . ' and may have committed. Check its work, delete its row in inbox_receipts, and retry.'),
                default => throw new ContentConflict('A message with this id but other content was already processed.'),
            };
        }
        $outer = [self::$trace, self::$cause];
        self::$cause = isset($message['event']['aggregate_type'], $message['event']['aggregate_id'])
            ? "{$message['event']['aggregate_type']}/{$message['event']['aggregate_id']}"
            : $message['event']['headers']['postrider-cause'] ?? null;
        self::$trace = array_intersect_key($message['event']['headers'] ?? [], ['traceparent' => 0, 'tracestate' => 0]);
        try {
            // Postrider repeats only what it has delivered. The caller who has built a message decides for itself.
            $this->guard($work, function () use ($message, $key): void {
                if (isset($message['event'])) {
                    $this->preventRepetition($key);
                }
            });
        } finally {
            [self::$trace, self::$cause] = $outer;
        }
        if ($isMarked) {
            $this->sql->run("UPDATE @inbox_receipts SET content_hash = $hash " . self::KEY, $key);
        }
        return true;
    }

    /** Only PostgreSQL can refuse a handler's commit. A MySQL user may lack the privilege to remove the mark. */
    private function mayMarkUnfinished(): bool
    {
        try {
            if ($this->sql->isMysql) {
                $this->sql->run('UPDATE @inbox_receipts SET content_hash = content_hash WHERE false LIMIT 1');
            }
            return !$this->sql->isPostgres;
        } catch (\PDOException $error) {
            return Sql::hasCode($error, ErrorCodes::DENIED_ON_MYSQL) ? false : throw $error;
        }
    }

    /** Throws if the transaction has ended during $work, because PDO's commit() could then succeed in vain. */
    private function guard(callable $work, callable $onEnded): void
    {
        $name = 'postrider_inbox_' . ++self::$guards;
        // PostgreSQL runs the query of a held cursor at COMMIT, and this query fails.
        $this->sql->pdo->exec(!$this->sql->isPostgres ? "SAVEPOINT $name" : "DECLARE $name CURSOR WITH HOLD FOR
            SELECT current_setting('A handler must not commit the transaction that Postrider has given it')");
        try {
            $work();
        } catch (NoTransaction $refusal) {
            $probe = $this->sql->isPostgres ? "MOVE 0 IN $name" : "RELEASE SAVEPOINT $name";
            if ($this->lacksGuard($this->errorOf($probe))) {
                $onEnded();
            }
            throw $refusal;
        }
        $this->sql->requireExceptions();
        try {
            $this->sql->pdo->exec($this->sql->isPostgres ? "CLOSE $name" : "RELEASE SAVEPOINT $name");
        } catch (\PDOException $error) {
            $advice = 'The transaction has ended inside the handler. Let database errors propagate, and do not commit.';
            if (!$this->lacksGuard($error)) {
                throw $error;
            }
            $onEnded();
            throw new NoTransaction($advice, 0, $error);
        }
    }

    /** Takes the error of a statement that uses the guard. SQLite has only its general code for a missing savepoint. */
    private function lacksGuard(?\PDOException $error): bool
    {
        return $error !== null && ($this->sql->isPostgres || $this->sql->isMysql
            ? Sql::hasCode($error, ErrorCodes::LOST_GUARD) : ($error->errorInfo[1] ?? null) === self::SQLITE_ERROR);
    }

    /**
     * Commits a receipt that keeps the handler from running again, because its later statements may be stored.
     *
     * @param list<string> $key
     */
    private function preventRepetition(array $key): void
    {
        $looksOpen = $this->sql->pdo->inTransaction();
        $this->errorOf('ROLLBACK');
        $this->sql->insertIfAbsent(self::INSERT . $this->sql->hash(self::ENDED) . ')', $key);
        $this->errorOf('COMMIT');
        if ($looksOpen) {
            $this->errorOf('BEGIN'); // The caller will roll it back.
        }
    }

    private function errorOf(string $statement): ?\PDOException
    {
        try {
            $this->sql->pdo->exec($statement);
            return null;
        } catch (\PDOException $error) {
            return $error;
        }
    }
}
