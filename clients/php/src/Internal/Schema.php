<?php

declare(strict_types=1);

namespace Postrider\Internal;

/** Chooses the statements of `postrider migrate` that a database has not run yet. */
final class Schema
{
    private const VERSION = '0.8.0';
    private const TABLE = '/CREATE TABLE (?:IF NOT EXISTS )?(?:"<schema>"\.)?<prefix>(?!postrider_schema)(\w+)/';
    private const VIEW = '/^CREATE (VIEW|TRIGGER) (IF NOT EXISTS )?("<schema>"\.)?<prefix>outbox(_insert)?\s/';
    private const OWN_ROWS = '/^(INSERT INTO|UPDATE) ("<schema>"\.)?<prefix>(postrider_schema|outbox_partitions)\s/';
    private const NEW_COLUMN = '/^ALTER TABLE <prefix>(\w+)\s+ADD COLUMN (\w+)/';

    public function __construct(private readonly Sql $sql)
    {
    }

    /** @return list<string> */
    public function missingStatements(): array
    {
        [$steps, $schema, $prefix] = [$this->steps(), $this->schema(), $this->sql->prefix];
        $present = array_column($this->sql->rows(match (true) {
            $this->sql->isPostgres => "SELECT relname FROM pg_class JOIN pg_namespace AS n ON n.oid = relnamespace
                WHERE nspname = '$schema'",
            $this->sql->isMysql => 'SELECT table_name FROM information_schema.tables WHERE table_schema = database()',
            default => 'SELECT name FROM sqlite_master',
        }), 0);
        $has = fn (string $table): bool => in_array($prefix . $table, $present, true);
        $records = $has('postrider_schema') ? $this->sql->rows('SELECT number, name FROM @postrider_schema') : [];
        $missing = $steps;
        foreach ($records as [$number, $name]) {
            unset($missing[abs((int) $number) - 1]);
            // The name of a newer step ends with the oldest version that can use it.
            if ($number > count($steps) && version_compare(explode(' >=', $name)[1] ?? '', self::VERSION, '>')) {
                throw new \RuntimeException("The schema has the step $name. Upgrade Postrider's package.");
            }
        }
        // The statements for MySQL and MariaDB can all be repeated.
        if ($has('postrider_schema') && !$this->sql->isMysql) {
            $missing = $this->withoutExistingObjects($missing, $this->lastStepWithTables($steps, $has), $has);
        }
        $statements = array_merge(...$missing);
        preg_match_all(self::TABLE, implode(';', $statements), $tables);
        if (!$has('postrider_schema') && $clash = current(array_filter($tables[1], $has))) {
            throw new \RuntimeException("The table $prefix$clash exists, but no migration of Postrider is recorded."
                . ' If the table is yours, give Postrider a prefix. Otherwise run `postrider migrate`.');
        }
        if ($has('outbox')) { // The application's own table keeps this name.
            $statements = array_values(preg_grep(self::VIEW, $statements, PREG_GREP_INVERT));
        }
        $drops = $this->sql->isPostgres && !$has('postrider_schema') ? $this->dropLeftovers($statements, $schema) : [];
        return [...$drops, ...str_replace(['<schema>', '<prefix>'], [$schema, $prefix], $statements)];
    }

    /**
     * Returns the index of the last step that has created a table, or -1. The steps after it may have run too.
     *
     * @param list<list<string>> $steps
     */
    private function lastStepWithTables(array $steps, \Closure $has): int
    {
        [$last, $known] = [-1, []];
        foreach ($steps as $index => $step) {
            preg_match_all(self::TABLE, implode(';', $step), $tables);
            $new = array_diff($tables[1], $known); // A step that rebuilds a table proves nothing.
            if (array_filter($new, $has) !== $new) {
                break;
            }
            [$last, $known] = [$new ? $index : $last, [...$known, ...$new]];
        }
        return $last;
    }

    /**
     * A schema-only dump or a truncation keeps the objects and loses their records, the partitions and the identity.
     * The steps up to $last then only add those rows. Later ones are repeated, as the program repeats them.
     *
     * @param array<int, list<string>> $missing
     * @return array<int, list<string>>
     */
    private function withoutExistingObjects(array $missing, int $last, \Closure $has): array
    {
        $isNeeded = function (string $sql) use ($has): bool {
            if (preg_match(self::OWN_ROWS, $sql, $found) && $found[3] === 'outbox_partitions') {
                return !$has('outbox_partitions') || !$this->sql->rows('SELECT 1 FROM @outbox_partitions LIMIT 1');
            }
            // SQLite has no ADD COLUMN IF NOT EXISTS. The names of PostgreSQL's tables begin with the schema.
            return !preg_match(self::NEW_COLUMN, $sql, $found) || !$this->sql->rows(
                'SELECT 1 FROM pragma_table_info(?) WHERE name = ?',
                [$this->sql->prefix . $found[1], $found[2]],
            );
        };
        foreach ($missing as $index => $step) {
            $missing[$index] = array_filter($index <= $last ? preg_grep(self::OWN_ROWS, $step) : $step, $isNeeded);
        }
        return $missing;
    }

    /**
     * Laravel's migrate:fresh drops Postrider's tables, but leaves its functions in the way of the next migration.
     *
     * @param list<string> $statements
     * @return list<string>
     */
    private function dropLeftovers(array $statements, string $schema): array
    {
        preg_match_all('/FUNCTION "<schema>"\.<prefix>(\w+)/', implode(';', $statements), $names);
        $found = $this->sql->rows("SELECT proname, p.oid::regprocedure FROM pg_proc AS p
            JOIN pg_namespace AS n ON n.oid = pronamespace WHERE nspname = ? AND proname ~ ?
            ", [$schema, "^{$this->sql->prefix}(" . implode('|', array_unique($names[1])) . ')$']);
        $areOurs = in_array("{$this->sql->prefix}postrider_enqueue", array_column($found, 0), true);
        return $areOurs ? ['DROP FUNCTION ' . implode(', ', array_column($found, 1))] : [];
    }

    /** @return list<list<string>> */
    private function steps(): array
    {
        $database = match (true) {
            $this->sql->isPostgres => 'postgres',
            // A proxy may answer a plain SELECT version() itself.
            $this->sql->isMysql => stripos($this->sql->value('SELECT (version())'), 'MariaDB') ? 'mariadb' : 'mysql',
            default => 'sqlite',
        };
        // The package has its own copy of the files that a checkout keeps with the Python client.
        $root = dirname(__DIR__, 2);
        $folder = current(array_filter(["$root/schema", "$root/../python/postrider/_schema"], 'is_dir'))
            ?: throw new \RuntimeException('This copy of Postrider lacks its SQL. Install the package of `make dist`.');
        return json_decode(file_get_contents("$folder/$database.json"), flags: JSON_THROW_ON_ERROR);
    }

    /** Returns the schema in which a write would find the tables, or in which they are to be created. */
    private function schema(): string
    {
        if (!$this->sql->isPostgres) {
            Values::check($this->sql->schema === '', 'Only PostgreSQL can migrate a schema. Use a prefix like "pr_".');
            return '';
        }
        $schema = $this->sql->schema ?: $this->sql->value("SELECT coalesce((SELECT nspname FROM pg_class AS c
            JOIN pg_namespace AS n ON n.oid = relnamespace WHERE c.oid = to_regclass(?)), current_schema(), 'public')
            ", ["{$this->sql->prefix}postrider_schema"]);
        Values::check(!strpbrk($schema, '"\'$\\@'), 'The current schema has a quote, \\, $ or @. Name another one.');
        return $schema;
    }
}
