"""Runs examples/php outside the checkout, with the package of `make dist` and the commands of its guide."""

import contextlib
import datetime
import getpass
import grp
import hashlib
import json
import os
import shutil
import subprocess

import application
from harness import BUILD, DIST, PATIENCE, SOURCE, Client, eventually, need
from own_servers import free_port
from pages import shown

GUIDE = "docs/integrations/php.md"
RELEASE_OF_THE_CLASS = "2883c26d"
PRELUDE = "require 'vendor/autoload.php'; require 'database.php'; $pdo = connect(); $postrider = new Postrider($pdo);"
WRITES = ["$postrider->emit('payment.received', 1, ['account', 1]);", "$postrider->enqueue('book', 1);"]
MESSAGE = "['receipt' => ['book', 'queue:ledger', '1'], 'hash' => hash('sha256', '%s')]"
# Each ends a handler after its insert and before its commit.
FAILURES = {
    "memory": "ini_set('memory_limit', '8M'); for ($all = [];;) { $all = [$all, random_bytes(99)]; }",
    "recursion": "ini_set('memory_limit', '8M'); function deeper() { deeper(); } deeper();",
    "shown": "ini_set('display_errors', '1'); ini_set('memory_limit', '8M'); str_repeat('x', 1 << 25);",
    "exception": "throw new Exception('no');",
    "die": "die('no');",
    "redirect": "header('Location: /login'); exit;",
    "error_page": "set_exception_handler(fn () => header('HTTP/1.1 200 OK')); throw new Exception('no');",
    "finished": "http_response_code(200); PHP_SAPI === 'cli' || fastcgi_finish_request(); exit;",
}
CRASH_ONCE = """if (json_decode($message['body'])->id %% 4 === %d && @mkdir("crash-{$message['hash']}")) {
    posix_kill(getpid(), 9);
}"""


class Php:
    EVENTS = 'events = ["payment.*"]'

    def setUp(self):
        need("composer")
        super().setUp()
        shutil.copytree(SOURCE / "examples/php", self.folder, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("vendor", "composer.lock"))
        for statement in (self.folder / "schema.sql").read_text().split(";")[:-1]:
            self.sql(statement)
        self.environment.setdefault("POSTRIDER_STORE", f"sqlite:{self.folder}/app.db")
        self.environment |= {"LEDGER_DATABASE": self.environment["POSTRIDER_STORE"], "JOB_TOKEN": "c4n4ry",
                             "PATH": f"{BUILD}/bin:{self.environment['PATH']}:/usr/sbin"}
        self.web = f"127.0.0.1:{self.enterContext(free_port())}"
        self.install()

    def install(self) -> None:
        self.environment |= {"COMPOSER_HOME": f"{self.folder}/composer", "COMPOSER_NO_INTERACTION": "1",
                             "COMPOSER_CACHE_DIR": f"{self.folder}/composer/cache", "COMPOSER_NO_AUDIT": "1"}
        self.edit("composer.json", {"{": '{"repositories": {"packagist": false},'})
        self.run_program("sh", "-ec", shown(GUIDE, "composer").replace("/path/to/build/dist", str(DIST)))

    def php(self, script, code=0):
        return self.run_program("php", "-r", PRELUDE + script, code=code)

    def count(self, rows):
        return self.sql(f"SELECT count(*) FROM {rows}")[0][0]

    def edit(self, name, changes):
        text = (self.folder / name).read_text()
        for old, new in changes.items():
            self.assertIn(old, text)
            text = text.replace(old, new)
        (self.folder / name).write_text(text)

    def around_the_commit(self, before, after=""):
        self.edit("handlers.php", {"$pdo->commit();": f"{before}\n$pdo->commit();\n{after}"})

    def background(self, command):
        """SIGTERM ends it, so that it ends its children too."""
        process = self.spawn("sh", "-c", f"exec {command}", stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait, PATIENCE)
        self.addCleanup(process.terminate)

    def start_fpm(self):
        self.edit("fpm-pool.conf", {
            "[jobs]": f"[global]\nerror_log = {self.folder}/fpm.log\n[jobs]", "/run/php": str(self.folder),
            "group = www-data": f"group = {grp.getgrgid(os.getgid()).gr_name}", "www-data": getpass.getuser(),
            "php_admin_flag": "php_flag"})  # One of the failures turns display_errors on.
        self.edit("nginx-site.conf", {"127.0.0.1:8081": self.web, "/run/php": str(self.folder),
                                      "/srv/ledger": str(self.folder)})
        folders = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "fastcgi", "proxy", "scgi", "uwsgi"))
        (self.folder / "nginx.conf").write_text(f"""daemon off; master_process off; pid nginx.pid; events {{}}
            http {{ access_log off; {folders} include nginx-site.conf; }}""")
        version = self.php("echo PHP_MAJOR_VERSION, '.', PHP_MINOR_VERSION;")
        self.background(f"php-fpm{version} --nodaemonize --allow-to-run-as-root --fpm-config fpm-pool.conf")
        self.background(f"nginx -e stderr -p {self.folder} -c nginx.conf")

        def refuses_a_wrong_token():
            with contextlib.suppress(ConnectionError):
                return Client(f"http://{self.web}", "wrong").post("/jobs").status == 401
            return False
        eventually(refuses_a_wrong_token)

    def start_worker(self, over_http):
        """Returns the flags with which it calls the handler."""
        if over_http:
            self.start_fpm()
        worker = "postrider worker --queue ledger "
        command = shown(GUIDE, worker + ("--concurrency" if over_http else "--exec"))
        command = command.replace("127.0.0.1:8081", self.web)
        self.background(command)
        return command.removeprefix(worker)

    def run_ledger(self, over_http):
        """A quarter of the handlers is killed before the commit, and a quarter after it."""
        self.around_the_commit(CRASH_ONCE % 0, CRASH_ONCE % 1)
        payments = [(number, 100 + number) for number in range(12)]
        for number, cents in payments:
            writer = ("pay.php", "pay_laravel.php", "pay_doctrine.php")[number % 3]
            self.run_program("php", writer, str(number), ("ada", "zoë 🐘")[number % 2], str(cents))
        flags = self.start_worker(over_http)
        receiver = f"127.0.0.1:{self.enterContext(free_port())}"
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        self.background(f"postrider receive --listen {receiver} --consumer bank {flags}")
        self.configure(f"""[[routes]]
            name = "bank"
            to = "http://{receiver}"
            http = {{ secrets = ["${{HOOK_SECRET}}"], plain_http = true, allow = ["127.0.0.1"] }}""")
        self.background("postrider relay --loop")

        eventually(lambda: self.count("outbox_deliveries WHERE job = 'book' AND status = 'completed'") == 12)
        eventually(lambda: self.count("statements") >= 12 and not self.count("inbox_messages"))
        for table in ("bookings", "statements"):
            self.assertEqual(self.sql(f"SELECT payment, cents FROM {table} ORDER BY payment"), payments)
        self.assertEqual(len(list(self.folder.glob("crash-*"))), 12)
        self.assertEqual(self.count("inbox_receipts"), 24)  # The receiver found the handler's receipts.
        self.assertEqual([json.loads(event["payload"])["id"] for event in self.delivered()
                          if event["aggregate_id"] == "zoë 🐘"], list(range(1, 12, 2)))

    def fail_in_every_way(self, over_http):
        """The jobs have a timeout of an hour, so only a reported failure ends their attempts."""
        cases = "".join(f"case '{name}': {code}\nbreak;" for name, code in FAILURES.items())
        cases += "default: throw new Postrider\\Exception\\PermanentFailure('no');"
        self.around_the_commit(f"switch (json_decode($message['body'])->way) {{ {cases} }}")
        ids = {name: self.php(f"""$pdo->beginTransaction();
            echo $postrider->enqueue('book', ['id' => 1, 'cents' => 1, 'way' => '{name}'], 'ledger',
                timeout: 3600, retryDelays: [1]);
            $pdo->commit();""") for name in [*FAILURES, "permanent"]}
        self.start_worker(over_http)
        eventually(lambda: not self.count("outbox_deliveries WHERE status IN ('pending', 'dispatched')"))
        self.assertEqual(
            self.sql("SELECT status, attempts, failure_code FROM outbox_deliveries WHERE id = ?", ids.pop("permanent")),
            [("failed", 1, "http_422" if over_http else "permanent_failure")])
        for name, job in ids.items():
            [(*state, code)] = self.sql(
                "SELECT status, attempts, failure_code FROM outbox_deliveries WHERE id = ?", job)
            self.assertEqual(state, ["failed", 2], name)
            self.assertIn(code, ["http_500"] if over_http else ["exit_75", "exit_255"], name)
        self.assertEqual((self.count("bookings"), self.count("inbox_receipts")), (0, 0))
        errors = self.cli_json("job", "errors", ids["exception"])["errors"]
        self.assertEqual({each["message"] for each in errors}, {"Exception: no"})
        if not over_http:
            self.assertIn("Allowed memory size", self.cli("job", "errors", ids["memory"]))

    def test_commands_book_each_payment_once_through_crashes(self):
        self.run_ledger(over_http=False)

    def test_fpm_books_each_payment_once_through_crashes(self):
        self.run_ledger(over_http=True)

    def test_a_command_that_runs_out_of_memory_or_ends_early_fails_at_once(self):
        self.fail_in_every_way(over_http=False)

    def test_a_request_that_runs_out_of_memory_or_ends_early_fails_at_once(self):
        self.fail_in_every_way(over_http=True)

    def test_the_first_commands_of_the_guide_deliver_an_event_and_the_receipt_follows_the_contract(self):
        (self.folder / "postrider.toml").unlink()
        self.run_program("sh", "-ec", shown(GUIDE, "export"))
        payload = '{"id":1,"account":"ada","cents":2500}'
        self.assertEqual(json.loads((self.folder / "events.jsonl").read_text())["payload"], payload)
        self.configure()
        self.start_worker(over_http=False)
        [(*names, digest)] = eventually(lambda: self.sql("SELECT consumer, source, content_hash FROM inbox_receipts"))
        self.assertEqual(names, ["book", "queue:ledger"])
        self.assertEqual(bytes(digest), hashlib.sha256(f"4:book-16:application/json1:037:{payload}".encode()).digest())

    def test_nothing_is_written_without_a_commit(self):
        for write in [*WRITES, f"$postrider->once({MESSAGE}, fn () => 1);"]:
            self.assertIn("No transaction is open", self.php(write, code=255))
            self.php(f"$pdo->beginTransaction(); {write} $pdo->rollBack();")
        for writer in ("pay_laravel.php", "pay_doctrine.php"):
            self.edit(writer, {"'ledger');": "'ledger'); throw new Exception('declined');"})
            self.assertIn("declined", self.run_program("php", writer, "1", "ada", "1", code=255))
        self.assertEqual([self.count(table) for table in ("outbox_events", "inbox_receipts", "payments")], [0, 0, 0])

    def test_mistakes_are_explained(self):
        for script, message in {
                "$postrider->emit('a', 1, ['account', null]);": "[type, id]",
                "$postrider->emit('a', 1, headers: ['tenant' => 7]);": "must be a string",
                "$postrider->emit('a', chr(255));": "Malformed UTF-8",
                "$postrider->enqueue('App\\Book', 1);": "Name the job",
                "$postrider->enqueue('book', 1, 'Ledger');": "Name the queue",
                "$postrider->enqueue('book', 1, retryDelays: [0]);": "A retry delay must be",
                "$pdo->setAttribute(PDO::ATTR_ERRMODE, PDO::ERRMODE_SILENT);" + WRITES[0]: "ERRMODE_EXCEPTION",
                f"$postrider->once({MESSAGE}, $pdo->rollBack(...));": "ended inside the handler",
                "".join(f"$postrider->once({MESSAGE % text}, fn () => 1);" for text in "ab"): "other content",
                **self.MISTAKES}.items():
            with self.subTest(script):
                self.assertIn(message, self.php("$pdo->beginTransaction();" + script, code=255))

    def test_a_prefix_headers_and_a_delay_are_applied(self):
        self.environment["POSTRIDER_PREFIX"] = "pr_"
        self.cli("migrate")
        self.php("""$postrider = new Postrider($pdo, 'pr_');
            $pdo->beginTransaction();
            $postrider->emit('payment.received', 1.0, headers: ['tenant' => 'zoë']);
            $postrider->enqueue('book', 1, delay: 3600);
            $pdo->commit();""")
        [event] = self.relay(None)
        self.assertEqual((event["payload"], event["headers"]), ("1.0", {"tenant": "zoë"}))
        [(created, due)] = self.sql("""SELECT e.created_at, d.available_at
            FROM pr_outbox_deliveries AS d JOIN pr_outbox_events AS e ON e.seq = d.event_seq WHERE d.job = 'book'""")
        created, due = (datetime.datetime.fromisoformat(str(time)) for time in (created, due))
        self.assertAlmostEqual((due - created).total_seconds(), 3600, delta=PATIENCE)

    def test_laravel_and_doctrine_create_the_tables_also_after_migrate_fresh(self) -> None:
        shutil.copy(self.folder / "pay_laravel.php", self.folder / "fresh.php")
        self.edit("fresh.php", {"foreach": "DB::schema()->dropAllTables(); exit; foreach",
                                "['charset'": "['schema' => 'public', 'charset'"})
        for writer in ("pay_laravel.php", "pay_doctrine.php"):
            self.run_program("php", "fresh.php", "0", "", "0")
            self.sql("CREATE TABLE payments (id integer, account text, cents integer)")
            self.run_program("php", writer, "1", writer, "1")
            self.assertEqual(self.relay("aggregate_id"), [writer])


class OnSqlite(Php, application.Sqlite):
    MISTAKES = {}


class PhpOnServer(Php):
    def test_the_ledger_of_the_released_class_runs_with_the_package(self) -> None:
        self.run_program("git", "-C", SOURCE, "archive", f"--output={self.folder}/released.tar",
                         f"{RELEASE_OF_THE_CLASS}:examples/php")
        self.run_program("tar", "-xf", "released.tar")
        (self.folder / "Postrider.php").write_text("<?php require __DIR__ . '/vendor/autoload.php';")
        self.run_ledger(over_http=False)

    def test_writers_of_one_aggregate_wait_for_each_other(self):
        self.assertRegex(self.php(f"""$pdo->beginTransaction(); {WRITES[0]}
            $postrider = new Postrider($other = connect());
            $other->exec('{self.SHORT_LOCK_WAIT}');
            $other->beginTransaction(); {WRITES[0]}""", code=255), "(?i)lock (wait )?timeout")


class OnPostgres(PhpOnServer, application.Postgres):
    MISTAKES = {f"""$postrider->once({MESSAGE}, function () use ($pdo) {{
        try {{ $pdo->exec('SELECT 1 / 0'); }} catch (PDOException) {{}}
    }});""": "transaction is aborted"}


class PhpOnMysql(PhpOnServer):
    MISTAKES = {"$pdo->exec('SET NAMES latin1');" + WRITES[0]: "charset=utf8mb4"}

    def setUp(self):
        super().setUp()
        self.sql("ALTER TABLE payments CONVERT TO CHARACTER SET utf8mb4")  # The server has another default.

    def test_nothing_is_written_after_a_deadlock_that_was_caught(self):
        other = self.writer()
        other.execute("BEGIN")
        # The server rolls back the transaction that has written less.
        other.executemany("INSERT INTO payments VALUES (%s, 'ada', 1)", range(2, 50))
        php = self.spawn("php", "-r", PRELUDE + """$pdo->beginTransaction();
            $pdo->exec("INSERT INTO payments VALUES (1, 'ada', 1)");
            touch('locked');
            try { $pdo->exec("INSERT INTO payments VALUES (2, 'ada', 1)"); } catch (PDOException) {}
            """ + WRITES[1], stderr=subprocess.PIPE)
        eventually((self.folder / "locked").exists)
        other.execute("INSERT INTO payments VALUES (1, 'ada', 1)")
        self.assertIn(b"No transaction is open", php.communicate(timeout=PATIENCE)[1])
        self.assertEqual(self.count("outbox_events"), 0)


class OnMysql(PhpOnMysql, application.Mysql):
    pass


class OnMariadb(PhpOnMysql, application.Mariadb):
    pass
