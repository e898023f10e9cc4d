"""`postrider receive` in front of each broker, with that broker's usual Python client as the producer."""

import base64
import hashlib
import json
import os
import socket
import subprocess
import textwrap
import urllib.request

from receive_test import STDIO, ReceiveTest, run
from support import BUILD, PROGRAM, SOURCE, TIMEOUT


def python_of(name):
    return subprocess.run([SOURCE / "scripts/fetch-venv", name, "--where"], stdout=subprocess.PIPE, text=True,
                          check=False).stdout.strip()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return probe.getsockname()[1]


def former_hash(kind, payload):
    """The content hash that version 0.1 gave to a message without an aggregate and a content type."""
    return hashlib.sha256(f"{len(kind)}:{kind}-0:1:0{len(payload)}:{payload}".encode()).digest()


class ProducerTest(ReceiveTest):
    """A subclass sets `url`, and has `PRELUDE`, the code that connects its client."""

    def setUp(self):
        self.python = python_of("producers")
        if not self.python:
            (self.fail if "CI" in os.environ else self.skipTest)("run: scripts/fetch-venv producers")
        super().setUp()

    def produce(self, code):
        program = f"URL = {self.url!r}\n{textwrap.dedent(self.PRELUDE)}\n{textwrap.dedent(code)}"
        subprocess.run([self.python, "-W", "ignore", "-c", program], check=True, env=self.environment, timeout=TIMEOUT)

    def receive(self, queue, *words):
        self.metrics = f"http://127.0.0.1:{free_port()}"
        self.environment["POSTRIDER_METRICS_WORKER_LISTEN"] = self.metrics.removeprefix("http://")
        return self.spawn(PROGRAM, "receive", "--from", self.url, *(["--from-queue", queue] if queue else []),
                          "--consumer", "billing", *words, *STDIO)

    def events(self, count):
        """Returns what the handler has seen, once that is `count` events with their receipts."""
        self.eventually(lambda: len(self.attempts()) >= count and not self.stored("pending"))
        self.assertEqual(len(self.attempts()), count)
        return [each["event"] for each in self.attempts()]

    def add_former_receipt(self, message_id, kind, payload):
        self.sql("INSERT INTO inbox_receipts (consumer, source, message_id, content_hash) "
                 "VALUES ('billing', 'default', ?, ?)", message_id, former_hash(kind, payload))

    def check_header_id(self, queue, send):
        """`send` is the code of a function that sends a body with headers, neither keyed nor typed."""
        uuid, former_uuid = (f"0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c2{digit}" for digit in "12")
        for message_id in ("old", former_uuid):
            self.add_former_receipt(message_id, "", "handled by 0.1")
        self.produce(f"""
            send = {send}
            for id in ("old", {former_uuid!r}):
                send("handled by 0.1", id=id)
            for trace in "12":
                send("debezium", id={uuid!r}, traceparent=trace)
            send("debezium", id={uuid!r}, task="another")
            for body, task in [("a", "mail"), ("a", "ship"), ("b", "mail"), ("a", "mail")]:
                send(body, id="7", task=task)""")
        receiver = self.receive(queue, "--concurrency", "1")

        self.eventually(lambda: len(self.stored("failed")) == 2)
        self.assertEqual(sorted((each["id"], each["payload"], each["headers"].get("task")) for each in self.events(4)),
                         [(uuid, "debezium", None), ("7", "a", "mail"), ("7", "a", "ship"), ("7", "b", "mail")])
        self.assertEqual(sorted((each["message_id"], each["failure_code"]) for each in self.stored()),
                         [(uuid, "content_conflict"), ("7", "content_conflict")])
        self.assertEqual(receiver.stop(), 0)
        self.cli("inbox", "discard", "--all", "--yes")

    def metric(self, name):
        try:
            with urllib.request.urlopen(self.metrics + "/metrics", timeout=TIMEOUT) as response:
                lines = response.read().decode().splitlines()
        except OSError:
            return None
        return next((float(line.split()[-1]) for line in lines if line.startswith(f"postrider_{name}")), None)

    def await_lag(self, lag):
        self.eventually(lambda: self.metric("receiver_lag_messages") == lag)

    def await_vanished(self, receiver, count):
        record = self.await_record(receiver, "delivery_failed")
        self.assertEqual((record["code"], record["rows"]), ("vanished", count))
        self.eventually(lambda: self.metric("receiver_vanished_total") == count)
        self.eventually(lambda: [each["state"] for each in self.cli_json("inbox", "status")["receivers"]]
                        == ["lost_messages"])
        self.cli("check", code=1)
        self.assertIn(f"before they were handled, {count} since", self.cli("status"))


class Redis(ProducerTest):
    PRELUDE = "import redis; r = redis.from_url(URL)"

    def setUp(self):
        super().setUp()
        self.url = self.start_server("redis")
        self.produce("r.xgroup_create('orders', 'billing', '0', mkstream=True)")

    def test_different_messages_are_never_taken_for_one(self):
        self.produce("""
            for status in ("placed", "paid"):
                r.xadd("orders", {"id": 4711, "status": status})
                r.xadd("orders", {"payload": "take one"})
                r.xadd("orders", {"postrider-id": "reused", "status": status})
            for source in ("/a", "/b", "/a"):
                r.xadd("orders", {"ce_specversion": "1.0", "ce_source": source, "ce_id": 1, "payload": "open"})
            for _ in range(2):
                r.xadd("orders", {"key": "7", "value": "[]", "ID": "debezium-1"})
            r.xadd("orders", {'{"id":7}': "[1]"})""")
        self.receive("orders", "--concurrency", "1")

        events = self.events(9)
        self.assertEqual([each["headers"]["status"] for each in events if "id" in each["headers"]], ["placed", "paid"])
        self.assertEqual(events[0]["id"], "orders:" + events[0]["properties"]["entry_id"])
        self.assertEqual([each["receipt"]["source"] for each in self.attempts() if each["event"]["id"] == "1"],
                         ["default#/a", "default#/b"])
        self.assertEqual([(each["topic"], each["aggregate_id"], each["payload"]) for each in events[-2:]],
                         [("orders", "7", "[]"), ("orders", '{"id":7}', "[1]")])
        self.assertEqual([each["failure_code"] for each in self.stored()], ["content_conflict"])

    def test_binary_and_repeated_fields_reach_the_handler_also_in_a_retry(self):
        self.produce(r"""
            r.execute_command("XADD", "orders", "*", "payload", '{"retries": 1}', "data", b"\x89\0", b"\xff", "x",
                              "item", "a", "item", "b", "item#2", "c", "item", "d")""")
        self.receive("orders", "--retry-delays", "10ms")

        for event in self.events(2):
            self.assertEqual(event["headers"], {"item": "a", "item#2": "c", "item#3": "b", "item#4": "d"})
            self.assertEqual([event["properties"][f"header_base64.{name}"] for name in ("data", "hex:ff")],
                             ["iQA=", "eA=="])

    def test_the_receipts_of_version_0_1_stop_their_duplicates_and_nothing_else(self):
        for message_id, kind, payload in [("1", "door.opened", "open"), ("e-1", "", "paid"), ("4711", "", "")]:
            self.add_former_receipt(message_id, kind, payload)
        self.produce("""
            for payload in ("open", "ajar"):
                r.xadd("orders", {"ce_source": payload, "ce_id": 1, "ce_type": "door.opened", "payload": payload})
            r.xadd("orders", {"id": "e-1", "payload": "paid"})
            r.xadd("orders", {"id": 4711, "status": "shipped"})""")
        self.receive("orders", "--concurrency", "1")

        self.assertEqual([each["payload"] for each in self.events(2)], ["ajar", ""])

    def test_each_message_gets_a_receipt_whether_or_not_its_handler_writes_one(self):
        self.produce("""
            for receipt in ("true", "true", "true", "false", "false", "true"):
                r.xadd("orders", {"payload": '{"receipt": %s}' % receipt})""")
        self.receive("orders", "--concurrency", "1")

        self.eventually(lambda: self.count("inbox_receipts") == 6)
        self.events(6)

    def test_settings_say_where_id_type_and_key_are(self):
        self.produce("""
            for number in (1, 1, 2):
                r.xadd("orders", {"Kind": "order.paid", "payload": '{"meta": {"id": %d}, "order": "7"}' % number})
            r.xadd("orders", {"payload": "no JSON"})""")
        self.receive("orders", "--id-from", "json:/meta/id", "--type-from", "header:kind,topic",
                     "--key-from", "json:/order")

        self.assertEqual([(each["id"], each["type"], each["aggregate_id"]) for each in self.events(2)],
                         [("1", "order.paid", "7"), ("2", "order.paid", "7")])
        self.assertIn("id_from", self.eventually(self.stored)[0]["failure_detail"])

    def test_entries_that_are_trimmed_while_they_wait_in_the_receiver_are_handled(self):
        self.produce("for n in range(4): r.xadd('orders', {'payload': '{\"until\": \"go\"}'}, id=f'10-{n}')")
        self.environment["POSTRIDER_RECEIVE_TAKEOVER_AFTER"] = "2s"
        self.receive("orders", "--concurrency", "1")
        self.produce("""
            import time
            while r.xpending("orders", "billing")["pending"] < 4:
                time.sleep(0.05)
            r.xtrim("orders", maxlen=0, approximate=False)
            while r.xpending("orders", "billing")["pending"]:
                time.sleep(0.05)
            time.sleep(1)  # two renewals""")
        (self.folder / "go").touch()

        self.assertEqual([each["id"] for each in self.events(4)], [f"orders:10-{n}" for n in range(4)])

    def test_lag_trimmed_entries_and_a_missing_stream_are_seen(self):
        self.produce("for _ in range(5): r.xadd('orders', {'payload': '{\"until\": \"go\"}'})")
        receiver = self.receive("orders", "--prefetch", "1")
        self.await_lag(4)
        self.produce("r.xtrim('orders', maxlen=1, approximate=False)")
        (self.folder / "go").touch()
        self.await_vanished(receiver, 3)
        self.await_lag(0)

        self.produce("r.delete('orders')")

        self.eventually(lambda: self.metric("receiver_source_up") == 0)
        with self.assertRaisesRegex(OSError, "503"):
            urllib.request.urlopen(self.metrics + "/readyz", timeout=TIMEOUT)
        self.eventually(lambda: self.cli_json("inbox", "status")["receivers"][0]["state"] == "down")
        self.assertEqual(len(receiver.records("delivery_failed")), 1)


class Nats(ProducerTest):
    PRELUDE = """
        import asyncio, json, nats
        wait = asyncio.new_event_loop().run_until_complete
        connection = wait(nats.connect(URL))
        js = connection.jetstream()"""

    def setUp(self):
        super().setUp()
        self.url = self.start_server("nats")
        self.produce("""
            wait(js.add_stream(name="SHOP", subjects=["shop.>"], duplicate_window=0.1))
            config = dict(durable_name="billing", ack_policy="explicit", max_batch=3, max_expires=500_000_000)
            wait(connection.request("$JS.API.CONSUMER.DURABLE.CREATE.SHOP.billing",
                                    json.dumps(dict(stream_name="SHOP", config=config)).encode()))""")

    def test_ids_subjects_and_the_limits_of_the_consumer(self):
        self.produce("""
            for _ in range(2):
                wait(js.publish("shop.order.paid", b"[]", headers={"Nats-Msg-Id": "paid-1"}))
                wait(asyncio.sleep(0.3))
            for _ in range(20):
                wait(js.publish("shop.stock.taken", b"[]"))""")
        self.receive("SHOP", "--type-from", "topic", "--concurrency", "1")

        events = self.events(21)
        self.assertEqual((events[0]["id"], events[0]["type"]), ("paid-1", "shop.order.paid"))
        self.assertEqual((events[-1]["topic"], events[-1]["properties"]["stream"]), ("shop.stock.taken", "SHOP"))

    def test_only_the_header_id_of_debezium_is_the_id_of_a_message(self):
        self.produce("""
            wait(js.update_stream(name="SHOP", subjects=["shop.>", "outbox.event.>"], duplicate_window=0.1))
            user, event, routed = (f"0199c3a0-52a0-7b3e-9c55-0d4e8a7b6c2{digit}" for digit in "123")
            for n in "12":
                wait(js.publish("shop.x", b"plain", headers={"id": "7"}))
                wait(js.publish("shop.x", b"own id", headers={"id": user, "Nats-Msg-Id": n}))
                wait(js.publish("shop.x", b"uuid", headers={"id": event}))
                wait(js.publish("shop.x", b"routed", headers={"id": routed, "Nats-Msg-Id": f"{routed}:{n}:shop.x"}))
                wait(js.publish("outbox.event.order", b"number", headers={"id": "8"}))
            wait(js.publish("shop.x", b"z"))""")
        self.receive("SHOP", "--concurrency", "1")

        self.assertEqual(sorted(each["payload"] for each in self.events(8)),
                         ["number", "own id", "own id", "plain", "plain", "routed", "uuid", "z"])

    def test_a_repeated_header_keeps_all_values(self):
        self.produce(r"""
            import socket, urllib.parse
            headers = b"NATS/1.0\r\nitem: a\r\nitem: b\r\n\r\n"
            with socket.create_connection(("127.0.0.1", urllib.parse.urlsplit(URL).port)) as raw:
                raw.sendall(b'CONNECT {"headers":true,"verbose":false}\r\nHPUB shop.x %d %d\r\n%s\r\nPING\r\n'
                            % (len(headers), len(headers), headers))
                assert b"PONG\r\n" in raw.makefile("rb")""")
        self.receive("SHOP")

        self.assertEqual(self.events(1)[0]["headers"], {"item": "a", "item#2": "b"})

    def test_too_short_an_ack_wait_is_explained(self):
        self.produce("wait(js.add_consumer('SHOP', durable_name='hasty', ack_policy='explicit', ack_wait=2))")
        receiver = self.receive("SHOP", "--group", "hasty")

        self.assertIn("at least 3000 ms", self.await_record(receiver, "source_failed")["detail"])

    def test_a_stop_loses_no_message_that_is_delivered_only_once(self):
        self.produce("""
            wait(js.add_consumer("SHOP", durable_name="once", ack_policy="explicit", max_deliver=1))
            wait(js.publish("shop.x", b'{"until": "go"}', headers={"Nats-Msg-Id": "0"}))""")
        self.environment["POSTRIDER_WORKER_GRACE"] = "10ms"
        words = ("SHOP", "--group", "once", "--key-from", "topic", "--concurrency", "1")
        receiver = self.receive(*words)
        self.eventually(self.attempts)
        # The only lane is busy, so these wait in memory.
        self.produce("""
            progress_of_the_last = wait(connection.subscribe("$JS.ACK.SHOP.once.1.4.>"))
            for number in range(1, 4):
                wait(js.publish("shop.x", b"{}", headers={"Nats-Msg-Id": str(number)}))
            wait(progress_of_the_last.next_msg(timeout=None))""")
        self.assertEqual(receiver.stop(), 0)
        self.assertEqual(len(self.stored()), 4)
        (self.folder / "go").touch()
        self.receive(*words)

        self.await_empty_inbox()
        self.assertEqual(list(dict.fromkeys(self.attempted())), ["0", "1", "2", "3"])

    def test_lag_and_deleted_messages_are_seen(self):
        self.produce("for _ in range(5): wait(js.publish('shop.x', b'{\"until\": \"go\"}'))")
        receiver = self.receive("SHOP", "--prefetch", "1")
        self.await_lag(4)
        self.produce("for sequence in (2, 3): wait(js.delete_msg('SHOP', sequence))")
        (self.folder / "go").touch()

        self.await_vanished(receiver, 2)


class Rabbitmq(ProducerTest):
    PRELUDE = """
        import pika
        channel = pika.BlockingConnection(pika.URLParameters(URL)).channel()
        channel.confirm_delivery()"""

    def setUp(self):
        super().setUp()
        port = run(BUILD / "tests/rabbitmq-supervisor", "ask", BUILD / "tests/servers/rabbitmq", "ports").split()[0]
        self.url = f"amqp://127.0.0.1:{port}"
        self.produce("channel.queue_declare('pika', durable=True); channel.queue_bind('pika', 'amq.topic', 'order.*')")
        self.addCleanup(self.produce, "channel.queue_delete('pika')")

    def test_properties_lag_and_messages_without_an_id(self):
        self.produce("""
            properties = pika.BasicProperties(message_id="1", correlation_id="request-42", timestamp=7)
            channel.basic_publish("amq.topic", "order.paid", b'{"until": "go"}', properties)
            for _ in range(2):
                channel.basic_publish("amq.topic", "order.placed", b"equal")""")
        self.receive("pika", "--prefetch", "1")
        self.await_lag(2)
        (self.folder / "go").touch()

        self.eventually(lambda: len(self.stored("failed")) == 2)
        self.cli("inbox", "retry", "--code", "undecodable", "--yes")
        events = self.events(3)
        self.assertEqual([each["topic"] for each in events], ["order.paid", "order.placed", "order.placed"])
        expected = {"exchange": "amq.topic", "correlation_id": "request-42", "timestamp": "7000"}
        self.assertEqual(events[0]["properties"] | expected, events[0]["properties"])

    def declare(self, queue, arguments):
        self.produce(f"channel.queue_declare({queue!r}, durable=True, arguments={arguments!r})")
        self.addCleanup(self.produce, f"channel.queue_delete({queue!r})")

    def test_the_header_id_drops_no_other_message(self):
        self.check_header_id("pika", "lambda body, **headers: channel.basic_publish("
                                     "'', 'pika', body, pika.BasicProperties(headers=headers))")

    def test_one_id_under_two_routing_keys_is_a_conflict(self):
        self.produce("""
            for key in ("order.paid", "order.paid", "order.cancelled"):
                channel.basic_publish("amq.topic", key, b"7", pika.BasicProperties(message_id="1"))""")
        self.receive("pika", "--concurrency", "1")

        self.assertEqual([each["failure_code"] for each in self.eventually(self.stored)], ["content_conflict"])
        self.assertEqual(self.events(1)[0]["topic"], "order.paid")

    def test_headers_of_every_type_and_beyond_the_frame_size_arrive(self):
        self.declare("pika-delay", {"x-message-ttl": 0, "x-dead-letter-exchange": "",
                                    "x-dead-letter-routing-key": "pika"})
        self.produce(r"""
            import decimal
            headers = {"table": {"list": [1, "x", None]}, "price": decimal.Decimal("-12.5"), "postrider-id": "1",
                       "x-stream-offset": 3}
            channel.basic_publish("", "pika", b"", pika.BasicProperties(
                message_id="", correlation_id=b"\xff", headers=headers))
            channel.basic_publish("", "pika-delay", b"", pika.BasicProperties(
                message_id="2", headers={"trace": "x" * 130_950}))""")
        self.receive("pika")

        typed, large = sorted(self.events(2), key=lambda each: each["id"])
        self.assertEqual(typed["headers"], {"table": '{"list":[1,"x",null]}', "price": "-12.5", "x-stream-offset": "3"})
        self.assertEqual((typed["id"], typed["properties"]["correlation_id_base64"]), ("1", "/w=="))
        self.assertEqual(json.loads(large["headers"]["x-death"])[0]["reason"], "expired")

    def test_a_stream_is_refused(self):
        self.declare("pika-stream", {"x-queue-type": "stream"})
        receiver = self.receive("pika-stream")

        def refusal():
            self.produce("channel.basic_publish('', 'pika-stream', b'', pika.BasicProperties(message_id='1'))")
            return "is a stream" in receiver.output()

        self.eventually(refusal)
        self.assertEqual(self.attempts(), [])

    def test_messages_that_only_waited_do_not_reach_the_delivery_limit(self):
        self.declare("pika-quorum", {"x-queue-type": "quorum", "x-delivery-limit": 1})
        self.produce("""
            for number in range(10):
                channel.basic_publish("", "pika-quorum", b'{"until": "go"}', pika.BasicProperties(
                    message_id=str(number), headers={"postrider-aggregate-type": "a", "postrider-aggregate-id": "1"}))
            for method, _, _ in channel.consume("pika-quorum"):
                if method.delivery_tag == 10:
                    break
            channel.connection.close()""")
        self.environment["POSTRIDER_WORKER_GRACE"] = "10ms"
        receiver = self.receive("pika-quorum")
        self.eventually(lambda: len(self.stored()) == 10)
        receiver.stop()
        (self.folder / "go").touch()
        self.receive("pika-quorum")

        self.await_empty_inbox()
        self.assertEqual(list(dict.fromkeys(self.attempted())), [str(number) for number in range(10)])


class Kafka(ProducerTest):
    PRELUDE = """
        import atexit
        from confluent_kafka import Producer, TopicPartition
        from confluent_kafka.admin import AdminClient, NewTopic
        settings = {"bootstrap.servers": URL.removeprefix("kafka://"), "log_level": 0}
        admin, producer = AdminClient(settings), Producer(settings)
        atexit.register(producer.flush)"""

    def test_keys_cloudevents_debezium_deleted_records_and_a_rebalance(self):
        """One test, because starting the broker takes longer than any of its parts."""
        self.url = self.start_server("kafka")
        self.produce("""
            topics = [NewTopic(name, 1, 1) for name in ("orders", "ids", "replaced", "atomic")]
            for created in admin.create_topics([*topics, NewTopic("steps", 2, 1)]).values():
                created.result()""")
        for part in (self.check_layouts, self.check_deleted_records, self.check_ids, self.check_replaced_topic,
                     self.check_transactions_and_new_partitions, self.check_rebalance):
            part()
            (self.folder / "attempts").unlink()

    def check_layouts(self):
        self.produce(r"""
            from cloudevents.core.bindings.kafka import to_binary_event, to_structured_event
            from cloudevents.core.v1.event import CloudEvent
            producer.produce("orders", b"[]", (7).to_bytes(8, "big"))
            producer.produce("orders", b"[]", b'{"schema":"%s"}' % (b"x" * 300), headers={"id": "debezium-1"})
            producer.produce("orders", None, b"7", headers=[("item", "a"), ("item", "b"), ("item", "c")])
            a, b, c = (CloudEvent({"id": "1", "source": source, "type": "order.paid", "specversion": "1.0"}, {"n": 7})
                       for source in ("/a", "/b", "/c"))
            for message in [*map(to_structured_event, (a, b, a)), to_binary_event(c)]:
                producer.produce("orders", message.value, message.key, headers=list(message.headers.items()))""")
        receiver = self.receive("orders", "--concurrency", "1")
        events = self.events(6)
        self.assertEqual(receiver.stop(), 0)

        by_offset = {int(each["properties"]["offset"]): each for each in events}
        self.assertEqual(sorted(by_offset), [0, 1, 2, 3, 4, 6])
        self.assertTrue(by_offset[0]["id"].startswith("orders:0:0:"))
        self.assertEqual(base64.b64decode(by_offset[0]["properties"]["key_base64"]), (7).to_bytes(8, "big"))
        self.assertEqual((by_offset[1]["id"], by_offset[1]["aggregate_id"][:7]), ("debezium-1", "sha256:"))
        self.assertEqual(by_offset[2]["properties"]["tombstone"], "true")
        self.assertEqual(by_offset[2]["headers"], {"item#1": "a", "item#2": "b", "item": "c"})
        self.assertEqual((by_offset[3]["type"], json.loads(by_offset[3]["payload"])["source"]), ("order.paid", "/a"))

    def check_deleted_records(self):
        self.produce("""
            for _ in range(6):
                producer.produce("orders", b'{"until": "go"}', b"key")
            producer.flush()
            for deleted in admin.delete_records([TopicPartition("orders", 0, 10)]).values():
                deleted.result()""")
        receiver = self.receive("orders")
        self.await_vanished(receiver, 3)
        (self.folder / "go").touch()
        self.events(3)
        self.await_lag(0)
        self.assertEqual(receiver.stop(), 0)

    def check_ids(self):
        self.check_header_id("ids", "lambda body, **headers: producer.produce('ids', body, headers=headers)")

    def check_replaced_topic(self):
        self.produce("for _ in range(3): producer.produce('replaced', b'old')")
        # Freed memory is overwritten, so that a librdkafka that keeps the old topic's entry always crashes.
        self.environment["GLIBC_TUNABLES"] = "glibc.malloc.tcache_count=0:glibc.malloc.perturb=165"
        receiver = self.receive("replaced", "--group", "replaced")
        self.events(3)
        # The receiver is frozen, so that it sees neither the missing topic nor the short log.
        self.produce(f"""
            import os, signal, time
            time.sleep(2)
            os.kill({receiver.popen.pid}, signal.SIGSTOP)
            try:
                admin.delete_topics(["replaced"])["replaced"].result()
                admin.create_topics([NewTopic("replaced", 1, 1)])["replaced"].result()
                producer = Producer(settings)
                for number in range(5):
                    producer.produce("replaced", str(number))
                producer.flush()
            finally:
                os.kill({receiver.popen.pid}, signal.SIGCONT)""")

        self.assertEqual(sorted(each["payload"] for each in self.events(8)[3:]), list("01234"))
        self.assertEqual(receiver.stop(), 0)

    def check_transactions_and_new_partitions(self):
        self.produce("""
            atomic = Producer(settings | {"transactional.id": "shop"})
            atomic.init_transactions()
            for body, end in [("committed", atomic.commit_transaction), ("aborted", atomic.abort_transaction)]:
                atomic.begin_transaction()
                atomic.produce("atomic", body)
                atomic.flush()
                end()""")
        receiver = self.receive("atomic", "--group", "atomic")
        self.events(1)
        self.await_lag(0)
        self.produce("""
            from confluent_kafka.admin import NewPartitions
            admin.create_partitions([NewPartitions("atomic", 2)])["atomic"].result()
            while len(producer.list_topics("atomic").topics["atomic"].partitions) < 2:
                pass
            producer.produce("atomic", "added", partition=1)""")

        self.assertEqual([each["payload"] for each in self.events(2)], ["committed", "added"])
        self.assertEqual(receiver.stop(), 0)

    def check_rebalance(self):
        def send(*steps):
            self.produce(f"""
                for order in range(2):
                    for step, payload in {steps!r}:
                        producer.produce("steps", payload, str(order), partition=order,
                                         headers={{"id": f"{{order}}-{{step}}"}})""")

        send(("first", "{}"))
        self.receive("steps", "--group", "steps")
        self.events(2)
        send(("placed", '{"until": "rebalancing"}'), ("cancelled", "{}"))
        self.eventually(lambda: len(self.attempts()) == 4)
        self.receive("steps", "--group", "steps")
        # The group must still wait for the first member after two of its heartbeats.
        self.produce("""
            import time
            def state():
                return admin.describe_consumer_groups(["steps"])["steps"].result().state.name
            while state() != "PREPARING_REBALANCING":
                time.sleep(0.05)
            time.sleep(3.5)
            assert state() == "PREPARING_REBALANCING" """)
        (self.folder / "rebalancing").touch()

        self.assertEqual(sorted((each["id"] for each in self.events(6)), key=lambda each: each[0]),
                         [f"{order}-{step}" for order in "01" for step in ("first", "placed", "cancelled")])


class Sqs(ProducerTest):
    PRELUDE = """
        import boto3, os
        sqs, sns = (boto3.client(name, endpoint_url=os.environ["AWS_ENDPOINT_URL"]) for name in ("sqs", "sns"))
        queue = sqs.create_queue(QueueName="uploads")["QueueUrl"]"""

    def test_messages_of_other_senders_and_of_sns(self):
        port = free_port()
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith("AWS_")} | {
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{port}", "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_ACCESS_KEY_ID": "test", "AWS_SECRET_ACCESS_KEY": "test", "AWS_DEFAULT_REGION": "eu-west-1",
            "AWS_CONFIG_FILE": os.devnull, "AWS_SHARED_CREDENTIALS_FILE": os.devnull}
        moto = self.spawn(python_of("moto"), "-m", "moto.server", "-H", "127.0.0.1", "-p", str(port))
        self.eventually(lambda: "Running on" in moto.output())
        self.url = "sqs://eu-west-1/123456789012/uploads"
        self.produce("""
            for _ in range(2):
                sqs.send_message(QueueUrl=queue, MessageBody="equal", MessageAttributes={
                    "id": {"DataType": "String", "StringValue": "7"},
                    "scan": {"DataType": "Binary", "BinaryValue": bytes([255])}})
            topic = sns.create_topic(Name="orders")["TopicArn"]
            sns.subscribe(TopicArn=topic, Protocol="sqs", Endpoint="arn:aws:sqs:eu-west-1:123456789012:uploads")
            sns.publish(TopicArn=topic, Message="paid", Subject="order 7")""")
        self.receive(None)

        events = sorted(self.events(3), key=lambda each: each["payload"])
        self.assertEqual([(each["payload"], each["topic"].split(":")[-1]) for each in events],
                         [("equal", "uploads"), ("equal", "uploads"), ("paid", "orders")])
        self.assertEqual(events[0]["id"], events[0]["properties"]["message_id"])
        self.assertEqual(events[0]["properties"]["header_base64.scan"], "/w==")
        self.assertEqual(events[2]["properties"]["subject"], "order 7")
        self.eventually(lambda: self.metric("receiver_lag_messages") is not None)
