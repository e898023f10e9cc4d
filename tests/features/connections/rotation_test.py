"""A password in a file changes under load, the server ends its sessions, and nothing is restarted."""

import contextlib
import os
import pathlib
import subprocess

import administered
import pymysql
import own_servers as servers
from broker_clusters import KafkaCluster
from own_servers import BUILD, PATIENCE, SOURCE, eventually, need, running

PASSWORDS = ["c4n4ry one", "c4n4ry/two@:%", "c4n4ry three"]
SECRET = "${file:password}"


class Rotation:
    """A subclass has `prepare`, `change_password` and `end_sessions`."""

    def save_password(self, password):
        (self.folder / "new").write_text(f"{password}\n")
        (self.folder / "new").rename(self.folder / "password")

    def await_a_job(self, daemons, number):
        self.cli("job", "enqueue", "ship", "--queue", "parcels", "--payload", str(number))
        if any("worker" in daemon.args for daemon in daemons):
            eventually(lambda: number in self.delivered("jobs.jsonl"))

    def test_a_password_is_rotated_under_load_without_a_restart(self):
        self.save_password(PASSWORDS[0])
        daemons = [self.start(*words) for words in self.prepare()]
        with self.writing():
            # A process whose first login is refused exits, so each must be at work before the change.
            self.await_a_new_event()
            self.await_a_job(daemons, 1)
            self.change_password(PASSWORDS[1])
            self.save_password(PASSWORDS[1])
            self.end_sessions()
            self.await_a_new_event()

            # This time the file lags behind, and is empty for a while.
            self.change_password(PASSWORDS[2])
            (self.folder / "password").write_text("")
            refusals = daemons[0].log().count("auth_failed")
            self.end_sessions()
            eventually(lambda: daemons[0].log().count("auth_failed") > refusals)
            (self.folder / "password").write_text(PASSWORDS[2])
            self.await_a_new_event()
        self.assert_all_arrive_in_order(self.written)
        self.await_a_job(daemons, 2)
        self.assertEqual(self.sql.count("outbox_deliveries WHERE status = 'failed'"), 0)
        for daemon in daemons:
            self.assertIsNone(daemon.poll(), daemon.log())


RELAY = ["relay", "--loop"]
WORKER = ["worker", "--queue", "parcels", "--exec", "sh", "-c", "cat >> jobs.jsonl"]
RECEIVER = ["receive", "--consumer", "c", "--from-queue", "rotation", "--concurrency", "1",
            "--exec", "sh", "-c", "cat >> out.jsonl"]
RECEIVER_PACE = 0.3  # It starts a shell for each message, and has to keep up on a busy machine.


class Postgres(Rotation, administered.Administered):
    def prepare(self):
        self.use(self.enterContext(servers.Postgres(self.enterContext(servers.database_server("postgres")))))
        rules = pathlib.Path(self.sql.run("SHOW hba_file")[0][0])
        rules.write_text("host all rotated 127.0.0.1/32 scram-sha-256\n" + rules.read_text())
        self.sql.run(f"CREATE ROLE rotated LOGIN SUPERUSER PASSWORD '{PASSWORDS[0]}'")
        self.addCleanup(self.sql.run, "DROP ROLE rotated")
        self.sql.run("SELECT pg_reload_conf()")
        self.set_up(self.database.url(f"rotated:{SECRET}"))
        return [RELAY, WORKER]

    def change_password(self, password):
        self.sql.run(f"ALTER ROLE rotated PASSWORD '{password}'")

    def end_sessions(self):
        self.sql.run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotated'")


class Mysql(Rotation, administered.OnMysql):
    USER = f"rotated_{os.getpid()}"

    def prepare(self):
        self.sql.run(f"CREATE USER {self.USER} IDENTIFIED BY '{PASSWORDS[0]}'")
        self.addCleanup(self.sql.run, f"DROP USER {self.USER}")
        self.sql.run(f"GRANT ALL ON {self.database.name}.* TO {self.USER}")
        self.set_up(self.database.url(f"{self.USER}:{SECRET}") + "?tls=required")
        return [RELAY, WORKER]

    def change_password(self, password):
        self.sql.run(f"ALTER USER {self.USER} IDENTIFIED BY '{password}'")

    def end_sessions(self):
        for session, in self.sql.run(f"SELECT id FROM information_schema.processlist WHERE user = '{self.USER}'"):
            with contextlib.suppress(pymysql.Error):  # It may have ended by itself.
                self.sql.run(f"KILL {session}")


class Rabbitmq(Rotation, administered.OnSqlite):
    WRITE_INTERVAL = RECEIVER_PACE

    def ask(self, *words):
        return subprocess.run([BUILD / "tests/rabbitmq-supervisor", "ask", BUILD / "tests/servers/rabbitmq", *words],
                              capture_output=True, text=True, timeout=PATIENCE, check=True).stdout

    def evaluate(self, code):
        self.ask("control", "eval", f'U = <<"rotated">>, By = <<"test">>, {code}.')

    def prepare(self):
        queue = 'rabbit_misc:r(<<"/">>, queue, <<"rotation">>)'
        self.evaluate(f'rabbit_auth_backend_internal:add_user(U, <<"{PASSWORDS[0]}">>, By), All = <<".*">>, '
                      'rabbit_auth_backend_internal:set_permissions(U, <<"/">>, All, All, All, By), '
                      f"rabbit_amqqueue:declare({queue}, true, false, [], none, By)")
        self.addCleanup(self.evaluate, f"rabbit_auth_backend_internal:delete_user(U, By), {{ok, Q}} = "
                                       f"rabbit_amqqueue:lookup({queue}), rabbit_amqqueue:delete(Q, false, false, By)")
        url = f"amqp://rotated:{SECRET}@127.0.0.1:{self.ask('ports').split()[0]}"
        self.ROUTE = f'to = "{url}"\namqp.routing_key = "rotation"'
        self.set_up(self.database.url(), f'[receive]\nfrom = "{url}"')
        return [RELAY, RECEIVER]

    def change_password(self, password):
        self.evaluate(f'rabbit_auth_backend_internal:change_password(U, <<"{password}">>, By)')

    def end_sessions(self):
        self.ask("control", "close_all_user_connections", "rotated", "rotation")


class Kafka(Rotation, administered.OnSqlite):
    """The broker ends each session after ten seconds, unless its client logs in again.

    A receiver that is cut off stays in its group until `takeover_after`, so that has to be shorter.
    """

    WRITE_INTERVAL = RECEIVER_PACE

    def java(self, *words):
        jars = subprocess.check_output([SOURCE / "scripts/fetch-kafka", "--where"], text=True).strip()
        return [need("java"), *KafkaCluster.JAVA, "-cp", f"{jars}/*", *words]

    def run_tool(self, *words):
        subprocess.run(self.java(*words), cwd=self.folder, capture_output=True, timeout=3 * PATIENCE, check=True)

    def prepare(self):
        port, self.inner, controller = (self.enterContext(servers.free_port()) for _ in range(3))
        (self.folder / "settings").write_text(f"""
            process.roles=broker,controller
            node.id=1
            log.dirs={self.folder}/kafka
            controller.quorum.voters=1@127.0.0.1:{controller}
            controller.listener.names=CONTROLLER
            listeners=SASL_PLAINTEXT://127.0.0.1:{port},PLAINTEXT://127.0.0.1:{self.inner},CONTROLLER://127.0.0.1:{controller}
            listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
            sasl.enabled.mechanisms=SCRAM-SHA-512
            listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config=\\
              org.apache.kafka.common.security.scram.ScramLoginModule required;
            connections.max.reauth.ms=10000
            group.min.session.timeout.ms=1000
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            group.initial.rebalance.delay.ms=0
            """)
        self.run_tool("kafka.tools.StorageTool", "format", "-t", "cG9zdHJpZGVyLXRlc3RzLg", "-c", "settings")
        self.enterContext(running(*self.java("kafka.Kafka", "settings"), cwd=self.folder, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL))
        self.change_password(PASSWORDS[0])
        eventually(lambda: '"leader":1' in subprocess.run(
            [need("kcat"), "-b", f"127.0.0.1:{self.inner}", "-t", "rotation", "-L", "-J", "-X",
             "allow.auto.create.topics=true"], capture_output=True, text=True, check=False).stdout, 0.5)
        url = f"kafka://127.0.0.1:{port}"
        self.ROUTE = (f'to = "{url}"\ntimeout = "10s"\n'
                      f'kafka = {{topic = "rotation", username = "rotated", password = "{SECRET}"}}')
        self.set_up(self.database.url(),
                    f'[receive]\nfrom = "{url}"\ntakeover_after = "3s"\n'
                    f'kafka_username = "rotated"\nkafka_password = "{SECRET}"')
        return [RELAY, RECEIVER]

    def change_password(self, password):
        self.run_tool("kafka.admin.ConfigCommand", "--bootstrap-server", f"127.0.0.1:{self.inner}", "--alter",
                      "--entity-type", "users", "--entity-name", "rotated",
                      "--add-config", f"SCRAM-SHA-512=[password={password}]")

    def end_sessions(self):
        pass
