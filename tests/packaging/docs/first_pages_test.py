"""Runs the pages that a new user follows. A new block on one of them is run, or it fails a test."""

import ast
import json
import os
import re
import shlex
import shutil
import unittest

import application
from harness import BUILD, SOURCE, eventually
from pages import Block, Reader, blocks_of, shown

README, START, DJANGO = "README.md", "docs/start/first-steps.md", "examples/python/django_rabbitmq/README.md"
EXISTING, INSTALL = "docs/integrations/orms.md", "docs/start/install.md"
POLLER, TUTORIAL = "docs/migrate/poller.md", "docs/start/first-job.md"
DEPLOY = "docs/operate/deploy-application.md"

# Blocks that need a package or a toolchain, by their beginning, with the test that reads and runs each.
ELSEWHERE = {
    README: {
        "make demo": "packaging/docs/first_pages_test.py test_the_make_targets_of_the_readme_exist",
        "cp -r": "packaging/docs/first_pages_test.py test_the_readmes_project_is_configured_outside_the_checkout",
        "Confirmed order": "features/app/first_app_test.py "
                           "test_each_start_confirms_its_order_and_writes_one_invoice",
        "make dist": "clients/examples_test.py test_the_wheel_runs_the_job_of_its_readme",
    },
    EXISTING: {
        "postrider migrate --print > shop/": "features/adoption/python_recipes_test.py test_django",
        "postrider migrate --print > migrations/versions/":
            "features/adoption/python_recipes_test.py test_sqlalchemy_with_alembic",
        "postrider migrate --print > migrations/001": "features/adoption/other_recipes_test.py test_knex",
        "postrider migrate --write": "features/adoption/other_recipes_test.py test_jdbc_with_flyway",
        "postrider migrate && go": "features/adoption/other_recipes_test.py test_pgx",
        "postrider migrate && php": "features/adoption/other_recipes_test.py test_pdo",
    },
    INSTALL: {
        "sudo mkdir": "packaging/fresh_debian_test.py follow_the_manual",
        "sudo apt install": "packaging/fresh_debian_test.py follow_the_manual",
        "docker load": "packaging/dist_test.py test_the_image_runs_the_quick_start_as_an_ordinary_user",
    },
}
# The tests have no container engine, and docs/reference/platforms.md says so.
NEED_CONTAINERS = ("export COMPOSE_FILE",)


def blocks_to_follow(page):
    return [block for block in blocks_of(page) if not block.text.startswith(tuple(ELSEWHERE.get(page, ())))]


def tutorial_parts():
    """Returns the blocks for SQLite, and those that move the shop to PostgreSQL."""
    blocks = blocks_of(TUTORIAL)
    [move] = [number for number, block in enumerate(blocks) if "import psycopg" in block.text]
    return blocks[:move], blocks[move:]


class Following:
    def reader(self, sql_shell=None):
        """Starts in an empty folder, with the program and the Python client installed."""
        self.home = self.folder / "empty"
        self.home.mkdir()
        shutil.copytree(SOURCE / "clients/python/postrider", self.folder / "client/postrider")
        # Without cached bytecode, each start of Django takes a second longer.
        unset = ("POSTRIDER_STORE", "DATABASE_URL", "PYTHONDONTWRITEBYTECODE")
        inherited = {name: value for name, value in self.environment.items() if name not in unset}
        return Reader(self, self.home, inherited | {
            "PATH": f"{BUILD}/bin:{SOURCE}/build/recipes-python/bin:/usr/bin:/bin",
            "PYTHONPATH": str(self.folder / "client"),
            "PGHOST": str(self.folder),  # A page that forgets its URL must not reach the machine's own server.
            "POSTRIDER_ADMIN_LISTEN": "127.0.0.1:0",
            "POSTRIDER_RELAY_PROBE_MAX": "200ms",
        }, sql_shell)

    def payloads(self):
        lines = (self.home / "events.jsonl").read_text().split("\n")[:-1]
        return [json.loads(line)["payload"] for line in lines]


class Coverage(unittest.TestCase):
    def test_each_block_that_is_left_to_another_test_is_read_by_that_test(self):
        for page, tests in ELSEWHERE.items():
            for beginning, test in tests.items():
                with self.subTest(page=page, beginning=beginning):
                    shown(page, beginning)
                    file, name = test.split()
                    [function] = [node for node in ast.walk(ast.parse((SOURCE / "tests" / file).read_text()))
                                  if isinstance(node, ast.FunctionDef) and node.name == name]
                    self.assertIn(repr(beginning), ast.unparse(function))

    def test_the_page_on_installing_has_no_other_blocks(self):
        self.assertEqual([block.text for block in blocks_to_follow(INSTALL)],
                         [shown(INSTALL, beginning) for beginning in NEED_CONTAINERS])

    def test_the_make_targets_of_the_readme_exist(self):
        commands = [line.partition("#")[0].strip() for line in shown(README, "make demo").splitlines()]
        self.assertEqual(commands, ["make demo", "make test"])
        targets = set(re.findall(r"(?m)(?:^|`)make (\w+)", (SOURCE / README).read_text()))
        self.assertTrue(targets)
        self.assertLessEqual(targets, set(re.findall(r"(?m)^(\w+):", (SOURCE / "Makefile").read_text())))


class OnSqlite(Following, application.Sqlite):
    def test_the_readme(self):
        reader = self.reader("sqlite3 -bail app.db")
        # scripts/lint-docs compares the C++ and the demo's output with their tested sources.
        reader.follow([block for block in blocks_to_follow(README) if not block.has_source])
        self.assertEqual(sorted(json.loads(payload)["id"] for payload in self.payloads()), [1, 2])
        reader.run("postrider check; postrider doctor --strict")

    def test_the_first_job_and_subscribers_and_their_deployment(self):
        reader = self.reader()
        reader.follow(tutorial_parts()[0], {"python3 shop.py": "python3 -u shop.py > printed"})
        reader.run("cat printed", "Confirmed order 1")
        reader.run("kill %1; wait")
        reader.follow(blocks_of(DEPLOY), {"python3 shop.py": "python3 shop.py 2> worker.log &"})
        reader.run("python3 -c 'import shop; shop.place(2)'")
        reader.run("sqlite3 -cmd '.timeout 60000' app.db 'SELECT count(*), sum(id) FROM invoices'", "2|3")
        reader.run("postrider check; postrider doctor --strict")

    def test_the_commands_and_settings_with_which_the_guides_begin(self):
        reader = self.reader()
        reader.follow(blocks_of("docs/operate/configuration.md")[:1])
        reader.run("postrider migrate; sed -i '/^store = /!d' postrider.toml")
        for page in "events/route", "jobs/hooks", "operate/retention":
            reader.run(f"cat >> postrider.toml <<'END'\n{blocks_of(f'docs/{page}.md')[0].text}END\n")
        reader.run("postrider config check")
        reader.run("postrider emit --type order.placed --aggregate order/1 --header region=uk --header tenant=a")
        reader.run("postrider emit --type order.paid; postrider relay")
        self.assertEqual(json.loads((self.home / "europe.jsonl").read_text())["type"], "order.placed")
        reader.run("postrider job list", "write_invoice")

    def test_a_binary_payload(self):
        self.reader().follow(blocks_to_follow("docs/events/avro-protobuf.md"))

    def test_getting_started(self):
        reader = self.reader()
        reader.follow(blocks_to_follow(START), {"postrider dashboard &": "postrider dashboard > link &"})
        self.assertEqual(len(self.payloads()), 1)
        self.assertIn("/#token=", eventually((self.home / "link").read_text))
        reader.run("postrider check; postrider doctor --strict")

    def test_a_failing_command_or_an_unknown_block_fails_the_page(self):
        reader = self.reader()
        for language, text in (("bash", "false\ntrue\n"), ("bash", "false | cat\n"), ("bash", "false && true\n"),
                               ("bash", "if\n"), ("python", "import missing\n"), ("text", "a\n"), ("go", "a\n")):
            with self.subTest(text), self.assertRaisesRegex(AssertionError, "page.md:1"):
                reader.follow([Block(language, text, "page.md:1")])

    def test_init_warns_when_its_file_hides_database_url(self):
        reader = self.reader()
        self.assertNotIn("DATABASE_URL", reader.run("postrider init"))
        reader.run("export DATABASE_URL=sqlite:shop.db")
        self.assertNotIn("DATABASE_URL", reader.run("postrider init --force --store sqlite:other.db"))
        self.assertIn("DATABASE_URL is ignored", reader.run("postrider init --force"))
        reader.run("sed -i '/^store = /d' postrider.toml; postrider migrate; test -f shop.db")

    def test_the_client_writes_decimals_uuids_and_times_as_strings(self):
        reader = self.reader()
        reader.run("postrider init; postrider migrate")
        reader.follow([Block("python", """if True:
            import datetime, decimal, sqlite3, unittest, uuid, postrider
            with sqlite3.connect("app.db") as db:
                db.execute("BEGIN")
                postrider.emit(db, "a", [decimal.Decimal("0.10"), uuid.UUID(int=1), datetime.date(2020, 1, 2),
                                         datetime.datetime(2020, 1, 2, 3, tzinfo=datetime.UTC), datetime.time(4)])
                unittest.TestCase().assertRaisesRegex(TypeError, "type set", postrider.emit, db, "a", {1})
""", "")])
        reader.run("postrider relay")
        self.assertEqual(list(map(json.loads, self.payloads())), [
            ["0.10", "00000000-0000-0000-0000-000000000001", "2020-01-02", "2020-01-02T03:00:00+00:00", "04:00:00"]])


class Integrations(Following, application.Sqlite):
    def test_the_configuration_of_each_database_and_destination_is_valid(self):
        reader = self.reader()
        for name in "aws file http kafka mail mysql nats postgres rabbitmq redis sqlite telegram".split():
            text = blocks_of(f"docs/integrations/{name}.md")[0].text
            secret = ("123456:" if name == "telegram" else "whsec_") + "A" * 32
            variables = " ".join(f"{each}={secret}" for each in re.findall(r"\$\{(\w+)", text))
            (self.home / "postrider.toml").write_text(text)
            reader.run(f"{variables} DATABASE_URL=sqlite:app.db postrider config check", place=name)

    def test_the_readmes_project_is_configured_outside_the_checkout(self):
        """package.the_program_of_the_readme builds and runs the same project."""
        copy, configure, _, _ = shown(README, "cp -r").splitlines()
        self.reader().run(f"export HOME=$PWD PATH={shlex.quote(os.environ['PATH'])}; cd {shlex.quote(str(SOURCE))}\n"
                          f"{copy}\n{configure}")


class WithPostgres(Following, application.Postgres):
    def setUp(self):
        super().setUp()
        self.cli("migrate", "--down-to", "0", "--yes")
        self.own_database = {"postgresql://app@localhost/shop": self.environment["POSTRIDER_STORE"]}


class OnPostgres(WithPostgres):
    def test_the_tutorials_shop_is_deployed(self):
        reader = self.reader()
        reader.run(f"PATH={SOURCE}/build/python/bin:$PATH")  # It has psycopg.
        reader.follow(tutorial_parts()[1] + blocks_of(DEPLOY),
                      self.own_database | {"python3 shop.py": "python3 -u shop.py > printed 2> worker.log &"})
        reader.run("python3 -c 'import shop; shop.place(1)'")
        reader.run("cat printed", "Confirmed order 1")
        eventually(lambda: self.sql("SELECT id FROM invoices") == [(1,)])
        reader.run("postrider check")

    def test_an_existing_application(self):
        reader = self.reader(f"psql -X -v ON_ERROR_STOP=1 {self.environment['POSTRIDER_STORE']}")
        # The application's table exists first. The first relay must end before the adoption.
        blocks = blocks_to_follow(EXISTING) + blocks_to_follow(POLLER)
        blocks.sort(key=lambda block: block.language != "sql")
        reader.follow(blocks, self.own_database | {
            "postrider migrate\npostrider relay --loop": "postrider migrate\npostrider relay",
            "--loop\n": "--loop &\n"})
        self.sql("INSERT INTO outbox (event_type, payload) VALUES ('order.placed', '17')")
        eventually(lambda: (self.home / "events.jsonl").exists() and self.payloads() == ["17"])

    def statements(self, page):
        [block] = [block for block in blocks_of(f"docs/{page}.md") if block.language == "sql"]
        return block.text.split(";")[:-1]

    def test_each_sql_tab_does_what_its_page_says(self):
        def jobs(page, columns):
            self.sql("DELETE FROM outbox_deliveries")
            for _ in range(2):
                self.sql(*self.statements(page))
            return {tuple(row) for row in self.sql(f"SELECT {columns} FROM outbox_deliveries")}

        self.cli("migrate")
        self.assertEqual(jobs("jobs/run", "job"), {("write_invoice",)})
        self.assertEqual(jobs("jobs/retry", "retry_delays::jsonb ->> 2"), {("600000",)})
        self.assertEqual(jobs("jobs/timeout", "timeout_ms, timeout_limit_ms"), {(30_000, 3_600_000)})
        self.assertEqual(jobs("jobs/unique", "status"), {("cancelled",), ("pending",)})

        enqueue, postpone = self.statements("jobs/cancel")
        [[job]] = self.sql(enqueue)
        self.sql(postpone.replace(":job_id", f"'{job}'"))
        [[late]] = self.sql("SELECT id FROM outbox_deliveries WHERE available_at > now() + interval '6 days'")
        self.assertEqual(late, job)

        add, remove = self.statements("jobs/schedules")
        self.sql(add)
        self.assertIn("digest:7", self.cli("schedule", "list"))
        self.sql(remove)
        self.assertNotIn("digest:7", self.cli("schedule", "list"))

        self.sql("CREATE TABLE orders (id integer, status text)")
        self.sql(";".join(self.statements("events/write")))
        self.assertEqual(self.relay("type"), ["order.paid"])


class WithRabbitmq(WithPostgres):
    def broker(self, *words):
        return self.run_program(*self.supervisor, *words)

    def reset_broker(self):
        self.broker("control", "start_app")
        self.broker("control", "eval", """
            Name = fun(Kind, Text) -> rabbit_misc:r(<<"/">>, Kind, Text) end,
            [rabbit_amqqueue:delete(Queue, false, false, <<"test">>) || Text <- [<<"billing">>, <<"refunds">>],
                {ok, Queue} <- [rabbit_amqqueue:lookup(Name(queue, Text))]],
            rabbit_exchange:delete(Name(exchange, <<"events">>), false, <<"test">>).""".replace("\n", ""))

    def test_the_django_guide(self):
        server = os.environ["POSTRIDER_TEST_RABBITMQ"]
        if not os.path.exists(server) or not (SOURCE / "build/recipes-python/installed").exists():
            raise (AssertionError if os.environ.get("CI") else unittest.SkipTest)("run `make test-deps`")
        self.supervisor = [str(BUILD / "tests/rabbitmq-supervisor"), "ask", server]
        self.broker("start")  # An earlier test may have ended while it was down.
        self.addCleanup(self.reset_broker)
        reader = self.reader()
        # The supervisor passes no standard input to rabbitmqctl.
        reader.run(f"""
            rabbitmqctl() {{
              if [ "$1" = import_definitions ]; then cat > "$PWD/input.json"; set -- "$1" "$PWD/input.json"; fi
              {shlex.join(self.supervisor)} control "$@"
            }}""")

        reader.follow(blocks_to_follow(DJANGO), self.own_database | {
            "amqp://localhost": f"amqp://127.0.0.1:{self.broker('ports').split()[0]}",
            "postrider check": "until postrider check; do sleep 0.2; done",  # The end of an outage is stored later.
            "sudo rabbitmqctl": "rabbitmqctl"})

        # The page shows the invoices, but not that the copies have arrived and that nothing is left.
        reader.run("rabbitmqctl list_queues name messages", "billing 0")
        eventually(lambda: not self.sql("SELECT id FROM inbox_messages"))
        self.assertEqual(self.cli_json("dead", "list"), [])
        self.assertEqual(reader.run("invoices"), "Ada, Bob, Cy, Dan\n")
