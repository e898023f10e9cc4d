"""What only the PHP client has. contract_test.py has the setup."""

import json
import os
import subprocess
import unittest

import contract_test
from contract_test import DIALECT, HERE, PREFIX, SCHEMA, Database, Fixture
from harness import PATIENCE

PRELUDE = f"""require '{HERE}/php/connection.php'; $pdo = connect(); $postrider = new Postrider($pdo, prefix());
    class Hidden {{ private int $order = 17; }}"""
MIGRATE = "array_map($pdo->exec(...), $postrider->migrationSql());"
EVENT = json.dumps({"id": "1", "type": "a", "content_type": "application/json", "payload": "[17]"})


def setUpModule() -> None:
    contract_test.setUpModule()


class Api(Fixture, unittest.TestCase):
    def php(self, script: str, code: int = 0, **variables: str) -> str:
        store = {"ACTOR_STORE": contract_test.db.url, "ACTOR_SCHEMA": SCHEMA, "ACTOR_PREFIX": PREFIX}
        done = subprocess.run(["php", "-r", PRELUDE + script], env=os.environ | store | variables, input=EVENT,
                              capture_output=True, text=True, timeout=3 * PATIENCE, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_an_object_that_would_be_stored_empty_is_refused(self) -> None:
        for payload in ("new Hidden()", "['a' => (object) ['b' => new class extends Hidden {}]]", "fn () => 1",
                        "new class { protected $a = 1; }", "(fn () => yield 1)()",
                        "new class implements JsonSerializable { function jsonSerialize(): array"
                        " { return [new Hidden()]; } }"):
            with self.subTest(payload):
                self.assertIn("implement JsonSerializable", self.php(f"$postrider->enqueue('a', {payload});", 255))

    def test_other_payloads_are_stored_as_json_encode_writes_them(self) -> None:
        expected = self.php("""enum Size: string { case Large = 'l'; }
            $payload = [new stdClass(), new ArrayObject(), new ArrayObject(['a' => 1]), Size::Large, new DateTime(),
                null, '{}', new class extends Hidden { public $a = 1; },
                new class extends Hidden implements JsonSerializable { function jsonSerialize(): int { return 1; } }];
            $pdo->exec('BEGIN');
            $postrider->emit('a', $payload);
            $pdo->exec('COMMIT');
            echo json_encode($payload);""")
        self.assertEqual([json.loads(payload) for payload, in self.events("payload")], [json.loads(expected)])

    def test_a_renamed_consumer_shares_the_receipts_of_its_first_name(self) -> None:
        self.assertEqual(self.php("""$pdo->exec('BEGIN');
            foreach ([['1', 'old', ''], ['1', 'new', 'old'], ['2', 'new', 'old'], ['2', 'old', '']] as [$id, $a, $b]) {
                $message = Postrider::readVerifiedWebhook('{}', ['Webhook-Id' => $id], $a, renamedFrom: $b);
                $postrider->once($message, fn () => print("$a $id;"));
            }"""), "old 1;new 2;")

    def test_mistakes_are_explained(self) -> None:
        for call, message in {
                "enqueue('a', 1, uniqeKey: 1)": "Unknown named parameter $uniqeKey",
                "enqueue('a', 1, delay: NAN)": "The delay must be",
                "enqueue('a', 1, hooks: ['failed' => 'b'])": "The hooks are",
                "emit('a', [], contentType: 'text/plain')": "pass a string",
                "emit('a', '{', contentType: 'application/json')": "Syntax error",
                "emitMany([new Postrider\\Job('a', 1)])": "must be a Postrider\\Event",
                "emitMany([new Postrider\\Event('a', 1, idempotencyKey: 'k')])": "cannot have an idempotency key",
                "once([], fn () => 1)": "Postrider::read()",
                "emit('a', $pdo->exec('ROLLBACK'))": "No transaction is open"}.items():
            with self.subTest(call):
                self.assertIn(message, self.php(f"$pdo->beginTransaction(); $postrider->{call};", 255))

    def test_record_tells_events_from_jobs_and_leaves_out_what_was_skipped_or_rolled_back(self) -> None:
        written = json.loads(self.php("""echo json_encode($postrider->record(function () use ($pdo, $postrider) {
            foreach (['rollBack', 'commit'] as $end) {
                $pdo->beginTransaction();
                $postrider->emitMany([]);
                $postrider->emit($end, 'é', ['order', 0], contentType: 'text/plain');
                $plain = new Postrider\\Job('plain', [1], headers: ['b']);
                $unique = new Postrider\\Job('unique', null, 'mail', uniqueKey: 0);
                $postrider->enqueueMany([$plain, $unique, $unique, $plain]);
                $pdo->$end();
            }
        }));"""))
        self.assertEqual([(each.pop("id"),) for each in written["events"] + written["jobs"]], self.events())
        plain = {"name": "plain", "payload": [1], "headers": ["b"], "queue": "default"}
        self.assertEqual(written, {
            "events": [{"name": "commit", "payload": "é", "headers": [], "aggregate": ["order", "0"]}],
            "jobs": [plain, {"name": "unique", "payload": None, "headers": [], "queue": "mail"}, plain]})

    def test_a_command_succeeds_only_if_the_handler_of_its_name_returns(self) -> None:
        for handlers, code, said in (
                ("['*' => fn () => die(), 'a' => fn ($message) => print($message['body'])]", 0, "[17]"),
                ("['b' => fn () => 1]", 75, 'handler has the name "a"'), ("die('loading')", 75, "loading"),
                ("['a' => fn () => exit(0)]", 75, ""), ("1", 75, "must return the handlers"),
                ("['a' => fn () => yield]", 75, "generator"),
                ("['a' => fn () => throw new Postrider\\Exception\\PermanentFailure()]", 75, '"outcome":"fail"')):
            with self.subTest(handlers):
                self.assertIn(said, self.php(f"Postrider\\Handlers::exec(fn () => {handlers});", code,
                                             POSTRIDER_JOB="a", POSTRIDER_RESULT_FD="1"))

    def test_the_migration_continues_that_of_the_program_and_refuses_foreign_tables_and_newer_steps(self) -> None:
        db = Database("older", migrated=False)
        db.sql("CREATE TABLE own_outbox_events (id integer)")
        self.assertIn("give Postrider a prefix",
                      self.php(MIGRATE, 255, ACTOR_STORE=db.url, ACTOR_SCHEMA="", ACTOR_PREFIX="own_"))
        db.cli("migrate", "--to-step=23")
        self.assertEqual(self.php(MIGRATE + "echo count($postrider->migrationSql());", ACTOR_STORE=db.url), "0")
        db.cli("job", "enqueue", "a")
        db.sql("UPDATE @postrider_schema SET number = 999, name = 'future >=99.0.0' WHERE number = 30")
        self.assertIn("Upgrade", self.php(MIGRATE, 255, ACTOR_STORE=db.url))

    if DIALECT == "sqlite":
        def test_the_migration_runs_a_step_that_rebuilds_a_table_and_those_before_it(self) -> None:
            db, objects = Database("rebuilt"), "SELECT type, name FROM sqlite_master ORDER BY name"
            expected = db.sql(objects)
            db.cli("migrate", "--down-to=0", "--yes")
            db.cli("migrate", "--to-step=36")
            self.assertNotEqual(db.sql(objects), expected)
            self.php(MIGRATE, ACTOR_STORE=db.url)
            self.assertEqual(db.sql(objects), expected)

    def test_the_migration_restores_the_records_after_a_truncation(self) -> None:
        db = Database("truncated", migrated=False)
        rows = ("SELECT number, name FROM @postrider_schema WHERE number <> 0 ORDER BY number",
                "SELECT substr(name, 37), plain_steps FROM @postrider_schema WHERE number = 0",
                "SELECT count(*) FROM @outbox_partitions")
        db.cli("migrate")
        expected = list(map(db.sql, rows))
        both = ("postrider_schema", "outbox_partitions")
        for schema, tables in (None, both), (None, both[:1]), (34, both):
            with self.subTest(schema=schema, tables=tables):
                if schema:
                    db.cli("migrate", "--down-to=0", "--yes")
                    db.cli("migrate", f"--to-step={schema}")
                for table in (*tables, "outbox_store_names"):
                    db.sql(f"TRUNCATE @{table} CASCADE" if DIALECT == "postgres" else f"DELETE FROM @{table}")
                self.assertEqual(self.php(MIGRATE + "echo count($postrider->migrationSql());", ACTOR_STORE=db.url), "0")
                self.assertEqual(list(map(db.sql, rows)), expected)
        db.cli("job", "enqueue", "a")

    if DIALECT == "mysql":
        def test_the_inbox_needs_no_privilege_to_update(self) -> None:
            db, user = contract_test.db, f"php_{os.getpid()}"
            db.sql(f"CREATE USER {user}@'127.0.0.1'")
            self.addCleanup(db.sql, f"DROP USER {user}@'127.0.0.1'")
            db.sql(f"GRANT SELECT, INSERT ON @inbox_receipts TO {user}@'127.0.0.1'")
            once = "$postrider->once(['receipt' => ['a', 'b', 'c'], 'hash' => hash('sha256', '')], fn () => print(1));"
            self.assertEqual(self.php("$pdo->beginTransaction();" + once * 2,
                                      ACTOR_STORE=db.url.replace("tester", user)), "1")
