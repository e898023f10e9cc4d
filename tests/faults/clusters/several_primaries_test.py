"""Relays, workers and writers on different nodes, which share no locks."""

import shutil
import subprocess
import sys

import database_clusters as clusters
import pymysql
from cluster_case import JOB_ROUTE, MULTI_PRIMARY, ClusterCase
from own_servers import PATIENCE, SOURCE, need

UNROUTED = "outbox_events WHERE routed_at IS NULL"
FAIL_THEN_RETURN = r"""
import json, sys
print('\x1e{"type": "hello", "protocol": 1}')
answers = [{"outcome": "fail"}, {"outcome": "done", "result": "7"}]
for frame in map(json.loads, sys.stdin):
    if frame["type"] == "run":
        print("\x1e" + json.dumps({"type": "result", "id": frame["id"], **answers.pop(0)}))
"""
MIGRATE_IN_JAVA = """
class Migrate {
  public static void main(String[] urls) throws Exception {
    new io.postrider.Postrider().migrate(java.sql.DriverManager.getConnection(urls[0]));
  }
}
"""


class SeveralPrimaries(ClusterCase):
    def test_a_standby_on_another_node_waits_until_the_owner_has_died(self) -> None:
        owner, standby = self.start_relay(0), self.start_relay(1)
        for number in range(10):
            self.write(number)
            self.until(lambda: self.sql.count(UNROUTED) == 0)
        self.assertNotIn("lease_gained", standby.log())
        # A relay of version 0.3.0 would take a lease that names a lock.
        self.assertEqual(self.sql.count("outbox_partitions WHERE session_lock IS NOT NULL"), 0)
        owner.kill()
        self.daemons.remove(owner)
        self.write(10)
        self.until(lambda: self.sql.count(UNROUTED) == 0)
        self.assertEqual(self.delivered(), list(range(11)))

    def use_empty_database(self) -> None:
        self.database = self.cluster.DATABASE(self.cluster.ports[0]).__enter__()
        for node in range(self.cluster.SIZE):
            self.cluster.await_answer(node, f"SELECT count(*) FROM information_schema.schemata "
                                            f"WHERE schema_name = '{self.database.name}'", 1)

    def test_migrations_on_two_nodes_take_turns(self) -> None:
        self.use_empty_database()
        for migration in [self.start("migrate", "--store", self.url(node)) for node in (0, 1)]:
            self.assertEqual(migration.wait(2 * PATIENCE), 0, migration.log())
        self.assertEqual(self.enterContext(self.session(1)).count("postrider_migration_lock"), 0)

    def test_a_lease_that_names_a_lock_of_another_node_is_respected(self) -> None:
        self.sql.run("UPDATE outbox_partitions SET owner = 'older', token = 1, session_lock = 7, "
                     "owner_version = oldest_version, signed_token = 1, "
                     "leased_until = utc_timestamp() + INTERVAL 5 MINUTE WHERE `partition` < 8")
        self.start_relay(1)
        self.assertEqual(self.sql.count("outbox_partitions WHERE owner = 'older'"), 8)

    def test_sharing_relays_keep_the_order_of_events_from_all_nodes(self) -> None:
        self.set_up(self.url(0), relay="share = true")
        sessions = [self.enterContext(self.session(node)) for node in range(3)]
        for node in (0, 0, 1):
            self.start_relay(node)
        for number in range(60):
            self.write(number, session=sessions[number // 2 % 3])
        self.assert_all_arrive_in_order(60)
        self.assertEqual(len(self.delivered()), 60)

    def test_workers_on_all_nodes_run_each_job_once_and_a_serial_key_in_order(self) -> None:
        self.set_up(self.url(0), JOB_ROUTE)
        self.cli("queue", "pause", "default")
        for number in range(100, 110):
            self.cli("job", "enqueue", "book", "--payload", str(number), "--serial-key", "one")
        self.write(*range(100))
        self.start_relay(0)
        for node in range(3):
            self.start_worker(node)
        self.cli("queue", "resume", "default")
        self.until(lambda: self.sql.count("outbox_deliveries WHERE kind = 'job' AND status = 'completed'") == 110)
        self.assertEqual(sorted(self.delivered("jobs")), list(range(110)))
        self.assertEqual([each for each in self.delivered("jobs") if each >= 100], list(range(100, 110)))


class Galera(SeveralPrimaries):
    cluster = clusters.Galera()

    def test_of_two_writers_on_different_nodes_one_repeats_as_doctor_says(self) -> None:
        self.start_relay(2)
        slow = self.enterContext(self.session(1))
        slow.run("BEGIN")
        self.write(1, session=slow)
        self.write(0)
        with self.assertRaisesRegex(pymysql.OperationalError, "1213"):
            slow.run("COMMIT")
        self.write(1, session=slow)
        self.assert_all_arrive_in_order(2)
        self.assertIn("galera_cluster", self.findings())

    def test_an_event_that_has_been_overtaken_in_its_aggregate_cannot_commit(self) -> None:
        self.write(0)  # From now on, writers only lock the aggregate's row.
        slow = self.enterContext(self.session(1))
        slow.run("BEGIN")
        self.write(9, session=slow)
        self.write(3, 6)
        with self.assertRaisesRegex(pymysql.OperationalError, "1213"):
            slow.run("COMMIT")
        self.write(9, session=slow)
        self.cli("relay", "--drain")
        self.assertEqual(self.delivered(), [0, 3, 6, 9])

    def test_java_applications_that_start_on_all_nodes_apply_each_step_once(self) -> None:
        (self.folder / "Migrate.java").write_text(MIGRATE_IN_JAVA)
        subprocess.run([need("javac"), "-encoding", "UTF-8", "-sourcepath", SOURCE / "clients/java/core/src/main/java",
                        "-d", ".", "Migrate.java"], cwd=self.folder, check=True)
        shutil.copytree(SOURCE / "clients/python/postrider/_schema", self.folder / "io/postrider/schema")
        self.use_empty_database()
        applications = [self.start("-cp", ".:/usr/share/java/mariadb-java-client.jar", "Migrate",
                                   f"jdbc:mariadb://127.0.0.1:{port}/{self.database.name}?user=app", program="java")
                        for port in self.cluster.ports]
        for application in applications:
            self.assertEqual(application.wait(2 * PATIENCE), 0, application.log())
        sql = self.enterContext(self.session(1))
        self.assertEqual(sum(each.log().count("Applying step") for each in applications),
                         sql.count("postrider_schema WHERE number <> 0"))
        self.assertEqual(sql.count("postrider_migration_lock"), 0)

    def test_daemons_leave_a_node_that_is_out_of_service(self) -> None:
        self.set_up(self.url(0), JOB_ROUTE)
        self.start_relay(2, 0)
        self.start_worker(2, 0)
        administrator = self.enterContext(self.session(2))
        administrator.run("SET GLOBAL wsrep_reject_queries = 'ALL'")
        self.addCleanup(administrator.run, "SET GLOBAL wsrep_reject_queries = 'NONE'")
        self.write(0)
        self.until(lambda: self.delivered("jobs") == [0])


class Group(SeveralPrimaries):
    cluster = clusters.Group(MULTI_PRIMARY, "enforce-update-everywhere-checks=ON")

    def test_a_late_commit_between_the_numbers_of_another_node_keeps_its_place(self) -> None:
        relay = self.start_relay(0)
        self.write(1)
        slow = self.enterContext(self.session(1))
        slow.run("BEGIN")
        self.write(0, session=slow)
        self.write(*(number for number in range(2, 600) if number % 3))
        self.until(lambda: self.sql.count(UNROUTED) == 0)
        self.write(*range(3, 600, 3), session=slow)
        slow.run("COMMIT")
        self.assert_all_arrive_in_order(600)
        self.assertEqual(len(self.delivered()), 600)
        self.assertNotIn("position_corrected", relay.log())
        self.until(lambda: self.sql.count("outbox_partitions WHERE length(mark) > 100") == 0)

    def test_jobs_end_although_the_group_refuses_their_results_and_failures(self) -> None:
        self.start_daemon("worker", (1,), "--queue", "default", "--stdio", sys.executable, "-uc", FAIL_THEN_RETURN)
        for status in ("failed", "completed"):
            self.cli("job", "enqueue", "book", "--payload", "1")
            self.until(lambda status=status: self.sql.count(f"outbox_deliveries WHERE status = '{status}'"))
        self.assertEqual(self.sql.count("outbox_deliveries WHERE failure_code = 'result_not_stored'"), 1)
        self.assertLessEqual({"multi_primary", "cascades_refused"}, self.findings())

    def test_a_refused_schedule_names_the_setting_and_delays_no_event(self) -> None:
        self.set_up(self.url(0), '[[schedules]]\nname = "tick"\ncron = "* * * * *"\ntype = "a.tick"')
        relay = self.start_relay(0)
        self.until(lambda: self.sql.count("outbox_schedules"))
        self.sql.run("UPDATE outbox_schedules SET decided_until = decided_until - INTERVAL 1 MINUTE")
        self.until(lambda: "group_replication_enforce_update_everywhere_checks" in relay.log())
        self.write(0)
        self.until(lambda: self.delivered() == [0])
