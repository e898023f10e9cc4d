"""A store's identity: who gets one, and what it does to adopted rows and tasks. sagas/code tests the keys of sagas."""

import json
import sys
import uuid
from typing import Any

import administered
from harness import SOURCE
from own_servers import PATIENCE, Redis, eventually, free_port

sys.path.append(str(SOURCE / "clients/python"))
from postrider import _schema  # noqa: E402

ROW = "INSERT INTO old_outbox VALUES (1, 'a.b', '7', 0)"


class EveryDatabase:
    def identity(self, *words: str) -> dict[str, Any]:
        return json.loads(self.cli("identity", *words, "--format=json"))

    def recreate_at(self, schema: int) -> None:
        self.cli("migrate", "--down-to=0", "--yes")
        self.cli("migrate", f"--to-step={schema}")

    def test_only_a_new_store_has_its_identity_in_its_keys(self) -> None:
        found = [self.identity()]
        self.cli("migrate", "--down-to=39")
        self.cli("migrate")
        self.assertEqual([self.identity()], found)

        self.recreate_at(26)
        self.assertIn("postrider migrate", self.cli("identity", code=78))
        self.cli("migrate")
        found.append(self.identity())
        for is_used in False, True:
            self.recreate_at(26)
            if is_used:
                self.write(1)
            _schema.apply(self.sql.connection, self.DIALECT, "", "")
            found.append(self.identity())
        self.assertEqual([each["enabled"] for each in found], [True, False, True, False])
        self.assertEqual(len({uuid.UUID(each["id"]) for each in found}), 4)

        self.assertEqual(self.identity("enable"), found[-1] | {"enabled": True})
        self.assertEqual(self.identity("renew", "--id", found[0]["id"].upper())["id"], found[0]["id"])
        self.assertIn(f"was {found[-1]['id']}", self.cli("audit", "--format=json"))
        for words in (["renew", "--id=north"], ["enable", "--id", found[0]["id"]], ["--with-adoptions"]):
            self.cli("identity", *words, code=64)

    def test_a_used_store_keeps_the_suffix_of_its_steps_which_routes_need_not_name(self) -> None:
        self.assertEqual(self.identity()["step_header"], "plain")
        self.set_up(self.database.url(), 'match_headers = ["saga-step=pay"]')
        self.recreate_at(28)
        for number, step in enumerate(("pay", f"pay@{uuid.uuid4()}", "pay@home", f"repay@{uuid.uuid4()}")):
            self.sql.run("INSERT INTO outbox_events (type, payload, headers)"
                         f" VALUES ('a.b', '{number}', '{json.dumps({'saga-step': step})}')")
        self.cli("migrate")
        self.assertEqual(self.identity()["step_header"], "qualified")
        self.cli("relay")
        self.assertEqual(self.delivered(), [0, 1])

    def adopt(self, *words: str) -> None:
        self.cli("migrate", "--adopt=old_outbox", "--with-rows", "--yes", *words)

    def id_of_the_row(self) -> str:
        self.sql.run("UPDATE old_outbox SET sent = 0")
        (self.folder / "out.jsonl").write_text("")
        self.cli("relay", "--drain")
        return json.loads((self.folder / "out.jsonl").read_text())["id"]

    def test_an_adoption_keeps_its_ids_until_it_is_told_otherwise(self) -> None:
        self.sql.run("CREATE TABLE old_outbox (id bigint PRIMARY KEY, type text, payload text, sent smallint)")
        self.sql.run(ROW)
        self.identity("disable")
        self.adopt()
        ids = [self.id_of_the_row()]
        self.assertEqual(len(self.identity("enable")["earlier_adoptions"]), 1)
        self.adopt("--map=header.a=id")
        self.assertEqual(self.id_of_the_row(), ids[-1])

        self.cli("migrate", "--release=old_outbox")
        self.adopt()
        ids.append(self.id_of_the_row())
        self.assertIn("--with-adoptions", self.cli("identity", "renew"))
        self.adopt("--map=header.a=const:é")
        self.assertEqual(self.id_of_the_row(), ids[-1])
        self.identity("enable", "--with-adoptions")
        ids.append(self.id_of_the_row())

        self.sql.run("DELETE FROM old_outbox")  # as in a template
        self.identity("renew")
        self.sql.run(ROW)
        ids.append(self.id_of_the_row())
        self.assertEqual(len(set(ids)), 4)
        self.identity("disable", "--with-adoptions")
        self.assertEqual(self.id_of_the_row(), ids[0])

    def test_a_worker_leaves_the_task_of_another_store_and_stops(self) -> None:
        broker = self.enterContext(Redis(self.folder, self.enterContext(free_port())))
        queue, url = broker.client, f"redis://127.0.0.1:{broker.port}"
        queue.xgroup_create("parcels", "workers", "0", mkstream=True)
        self.set_up(self.database.url(), f"""
            [[routes]]
            name = "ship"
            events = ["parcel"]
            job = "ship"
            queue = "parcels"
            to = "{url}"
            [worker]
            from = "{url}"
            from_queue = "parcels"
            """)

        def send_task(*store: str) -> dict[str, str]:
            self.cli("emit", "--type=parcel", "--payload=1", *store)
            self.cli("relay", *store)
            return queue.xrevrange("parcels", count=1)[0][1]

        # No other store waits for a repeated task from before a renewal, for one that a restore has
        # taken back, or for one that has timed out.
        task = send_task()
        renewed = self.identity("renew", "--open-work=keep")["id"]
        lost = {"outbox_delivery_id": str(uuid.uuid4())}
        for fields in ({"outbox_dispatch_id": str(uuid.uuid4())}, lost | {"outbox_store": renewed},
                       lost | {"outbox_timeout_at": "2020-01-01T00:00:00.000000Z"}):
            queue.xadd("parcels", task | {"payload": json.dumps(json.loads(task["payload"]) | fields)})
        worker = self.start("worker", "--exec", "true")
        eventually(lambda: self.sql.count("outbox_deliveries WHERE status = 'completed'"))
        eventually(lambda: [queue.xinfo_groups("parcels")[0][name] for name in ("lag", "pending")] == [0, 0])

        other = "--store=sqlite:other.db"
        self.cli("migrate", other)
        foreign = self.identity("disable", other)["id"]
        send_task(other)
        self.assertEqual(worker.wait(PATIENCE), 78, worker.log())
        self.assertIn(f"another store, {foreign}", worker.log())
        self.assertEqual(queue.xpending("parcels", "workers")["pending"], 1)


class Sqlite(EveryDatabase, administered.OnSqlite):
    DIALECT = "sqlite"


class Postgres(EveryDatabase, administered.OnPostgres):
    DIALECT = "postgres"

    def test_services_with_a_role_and_a_schema_each_get_their_own_stores(self) -> None:
        by_program, by_client = (f"{self.database.name}_{number}" for number in range(2))
        for role in by_program, by_client:
            self.sql.run(f"CREATE ROLE {role} LOGIN; CREATE SCHEMA AUTHORIZATION {role}")
            self.addCleanup(self.sql.run, f"RESET ROLE; DROP OWNED BY {role} CASCADE; DROP ROLE {role}")
        self.sql.run("ALTER SCHEMA public RENAME TO first")
        self.cli("migrate", f"--store={self.database.url(by_program)}")
        self.sql.run(f"SET ROLE {by_client}")
        _schema.refuse_second_set(self.sql.run, self.DIALECT, "", "")
        _schema.apply(self.sql.connection, self.DIALECT, "", "")
        self.assertEqual(self.sql.count("pg_tables WHERE tablename = 'outbox_events'"), 3)


class Mariadb(EveryDatabase, administered.OnMariadb):
    DIALECT = "mysql"


class Mysql(EveryDatabase, administered.OnMysql):
    DIALECT = "mysql"
