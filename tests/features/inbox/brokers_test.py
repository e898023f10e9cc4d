"""A relay, a real broker and `postrider receive`, which is killed on the way."""

import json
import socket
import subprocess
import urllib.parse

from receive_test import STDIO, OnMariadb, OnPostgres, ReceiveTest, run
from support import BUILD, PROGRAM, TIMEOUT

QUEUE = "receive_orders"


class EveryBroker:
    """A subclass has `prepare`, which returns the broker's URL and the further keys of its route."""

    TAKEOVER = "1s"

    def send(self, numbers):
        events = [{"type": "order.placed", "aggregate_type": "order", "aggregate_id": str(number % 3),
                   "payload": json.dumps({"number": number, "receipt": number != 4, "retries": int(number == 4)}
                                         | ({"until": "killed"} if number == 9 else {}))} for number in numbers]
        for event in events:
            self.sql(f"INSERT INTO outbox_events ({', '.join(event)}) VALUES (?, ?, ?, ?)", *event.values())
        self.cli("relay", "--drain", "--config", self.folder / "relay.toml")

    def numbers(self):
        return [json.loads(each["event"]["payload"])["number"] for each in self.attempts()]

    def test_every_message_is_handled_in_order_across_a_kill(self):
        url, keys = self.prepare()
        (self.folder / "relay.toml").write_text(f'[[routes]]\nname = "out"\nevents = ["*"]\nto = "{url}"\n{keys}\n')
        self.environment["POSTRIDER_RECEIVE_TAKEOVER_AFTER"] = self.TAKEOVER
        command = [PROGRAM, "receive", "--from", url, "--from-queue", QUEUE, "--consumer", "billing",
                   "--retry-delays", "10ms,10ms,10ms", *STDIO]
        self.send(range(30))
        first = self.spawn(*command)
        others = "SELECT count(*) FROM inbox_receipts"
        self.eventually(lambda: 9 in self.numbers() and self.sql(others)[0][0] == 23)

        first.kill()
        (self.folder / "killed").touch()
        second = self.spawn(*command)

        self.eventually(lambda: self.sql(others)[0][0] == 30)
        self.await_empty_inbox()
        self.assertEqual(second.stop(), 0)
        expected = sorted([*range(30), 4, 9])
        for aggregate in range(3):
            self.assertEqual([each for each in self.numbers() if each % 3 == aggregate],
                             [each for each in expected if each % 3 == aggregate])


class Redis(EveryBroker, ReceiveTest):
    def prepare(self):
        self.url = self.start_server("redis")
        run("redis-cli", "-u", self.url, "XGROUP", "CREATE", QUEUE, "billing", "0", "MKSTREAM")
        return self.url, f'redis.stream = "{QUEUE}"'

    def test_an_undecodable_message_is_a_dead_letter_and_the_next_one_is_handled(self):
        self.prepare()
        run("redis-cli", "-u", self.url, "XADD", QUEUE, "*", "postrider-aggregate-version", "x", "payload", "{}")
        run("redis-cli", "-u", self.url, "XADD", QUEUE, "*", "postrider-id", "m", "payload", "{}")
        self.spawn(PROGRAM, "receive", "--from", self.url, "--from-queue", QUEUE, "--consumer", "billing", *STDIO)

        self.assertEqual(self.eventually(self.attempted), ["m"])
        self.assertEqual(self.eventually(lambda: self.stored("failed"))[0]["failure_code"], "undecodable")


class Nats(EveryBroker, ReceiveTest):
    def ask(self, url, subject, request):
        body, address = json.dumps(request), urllib.parse.urlsplit(url)
        with socket.create_connection((address.hostname, address.port), TIMEOUT) as line, line.makefile() as lines:
            line.sendall(f'CONNECT {{"verbose":false}}\r\nSUB answer 1\r\n'
                         f"PUB $JS.API.{subject} answer {len(body)}\r\n{body}\r\n".encode())
            self.assertNotIn("error", next(json.loads(each) for each in lines if each.startswith("{")))

    def prepare(self):
        url = self.start_server("nats")
        self.ask(url, f"STREAM.CREATE.{QUEUE}", {"name": QUEUE, "subjects": ["order.>"]})
        self.ask(url, f"CONSUMER.DURABLE.CREATE.{QUEUE}.billing", {"stream_name": QUEUE, "config": {
            "durable_name": "billing", "ack_policy": "explicit", "ack_wait": 3_000_000_000}})
        return url, 'nats.subject = "{type}"'


class Rabbitmq(EveryBroker, ReceiveTest):
    def prepare(self):
        ask = [BUILD / "tests/rabbitmq-supervisor", "ask", BUILD / "tests/servers/rabbitmq"]
        port = run(*ask, "ports").split()[0]
        run(*ask, "control", "eval",
            f'rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, <<"{QUEUE}">>), true, false, [], none, <<"t">>).')
        self.addCleanup(run, *ask, "control", "delete_queue", QUEUE)
        return f"amqp://127.0.0.1:{port}", f'amqp.routing_key = "{QUEUE}"'


class Kafka(EveryBroker, ReceiveTest):
    TAKEOVER = "6s"

    def prepare(self):
        return self.start_server("kafka"), f'kafka.topic = "{QUEUE}"'


class ReadAhead:
    """The receiver reads the inbox once for a batch. A transaction of Redis makes the messages arrive as one."""

    def send(self, *messages):
        commands = [f"XADD {QUEUE} * postrider-id {name} {f'ce_partitionkey {key}' if key else ''}"
                    f" payload '{json.dumps(wish)}'" for name, key, wish in messages]
        subprocess.run(["redis-cli", "-u", self.url], input="\n".join(["MULTI", *commands, "EXEC"]), text=True,
                       check=True, capture_output=True)

    def start_receiver(self):
        self.url = self.start_server("redis")
        run("redis-cli", "-u", self.url, "XGROUP", "CREATE", QUEUE, "billing", "0", "MKSTREAM")
        source = "--from", self.url, "--from-queue", QUEUE
        return self.spawn(PROGRAM, "receive", *source, "--consumer", "billing", *STDIO)

    def test_a_batch_respects_what_was_stored_before_it_and_during_it(self):
        failing, odd = {"fail_without": "fix"}, 'b{\\",ä}'
        receiver = self.start_receiver()
        self.send(("a0", "a", failing), *((f"a{n}", "a", {}) for n in range(1, 70)), ("b0", f"'{odd}'", failing),
                  ("lone", None, failing), ("c0", "c", {}), ("c1", "c", {}))
        self.eventually(lambda: (self.count("inbox_messages"), self.count("inbox_receipts")) == (72, 2))

        self.send(("a70", "a", {}), ("b1", f"'{odd}'", {}), ("lone", None, failing), ("c0", "c", {}),
                  ("c1", "c", {"other": "content"}), ("d0", "d", failing), ("d1", "d", {}), ("e0", "e", {}),
                  ("e0", "e", {}), ("e1", "e", {}))

        self.eventually(lambda: (self.count("inbox_messages"), self.count("inbox_receipts")) == (77, 4))
        self.assertEqual(receiver.stop(), 0)
        self.assertEqual(sorted(self.attempted()), ["a0", "b0", "c0", "c1", "d0", "e0", "e1", "lone"])
        self.assertEqual(self.count("inbox_messages WHERE failure_code = 'content_conflict'"), 1)


class ReadAheadOnSqlite(ReadAhead, ReceiveTest):
    def test_a_handler_whose_receipts_are_in_another_database_gets_those_of_the_receiver_too(self):
        self.start_receiver()
        self.send(*((name, "a", {"code": "receipt_written"}) for name in "xyxz"))

        self.eventually(lambda: self.count("inbox_receipts") == 3)
        self.assertEqual(self.attempted(), ["x", "y", "z"])


class ReadAheadOnPostgres(ReadAhead, OnPostgres, ReceiveTest):
    pass


class ReadAheadOnMariadb(ReadAhead, OnMariadb, ReceiveTest):
    pass


class ReadAheadOnMysql(ReadAheadOnMariadb):
    SERVER = "mysql"
