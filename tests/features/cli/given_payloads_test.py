"""Every command that takes a payload stores it as valid JSON, or says why it cannot."""

import json

from harness import Deployment

MIB = 2**20
PAYLOAD_COMMANDS = (("emit", "--type", "a"), ("job", "enqueue", "book"),
                    ("schedule", "set", "book", "--cron", "@yearly"))
NOT_JSON = (b"c4n4ry", b"{c4n4ry}", b"{} c4n4ry", b"{}\0c4n4ry", b'"caf\xe9"', b"\xef\xbb\xbf" * 2 + b"{}",
            '{"id":1}'.encode("utf-16"), '{"id":1}'.encode("utf-16-be"), "1".encode("utf-16-le"))


class GivenPayloads(Deployment):
    def file_with(self, content: bytes) -> str:
        (self.folder / "given").write_bytes(content)
        return "@given"

    def payloads(self) -> list[bytes]:
        rows = self.sql("SELECT CAST(coalesce(payload, payload_bytes) AS BLOB) FROM outbox_events ORDER BY seq")
        return [payload for payload, in rows]

    def test_what_is_not_json_is_refused_without_being_quoted(self) -> None:
        options = [(*command, "--payload") for command in (*PAYLOAD_COMMANDS, ("route", "test", "orders", "--send"))]
        for words in (*options, ("job", "enqueue", "book", "--payloads")):
            for content in NOT_JSON:
                with self.subTest(words=words, content=content):
                    message = self.cli(*words, self.file_with(content), code=65)
                    self.assertRegex(message, r"not valid JSON at byte \d+.*UTF-8")
                    self.assertNotIn("c4n4ry", message)
        self.assertIn("not valid JSON", self.cli("emit", "--type", "a", "--payload", self.file_with(b""), code=65))
        self.assertIn("range of a double", self.cli("emit", "--type", "a", "--payload", "1e999", code=65))
        self.assertEqual(self.payloads() + self.receiver.accepted, [])

    def test_a_byte_order_mark_is_not_stored(self) -> None:
        given = self.file_with('{"id":1}\r\n'.encode("utf-8-sig"))
        for command in PAYLOAD_COMMANDS:
            self.cli(*command, "--payload", given)
        self.cli("schedule", "run", "book")
        self.cli("job", "enqueue", "book", "--payloads", given)
        self.assertEqual(self.payloads(), [b'{"id":1}\r\n'] * 3 + [b'{"id":1}'])

    def test_only_the_content_type_decides_whether_a_payload_is_checked(self) -> None:
        emit = "emit", "--type", "a", "--payload", self.file_with(content := "plain".encode("utf-8-sig"))
        for content_type in ("Application/JSON; charset=utf-8", "application/problem+json"):
            self.assertIn("another content type", self.cli(*emit, "--content-type", content_type, code=65))
        self.cli(*emit, "--content-type", "text/plain")
        self.assertEqual(self.payloads(), [content])

    def test_the_api_and_the_configuration_refuse_plain_text(self) -> None:
        api = self.start("relay", "--loop")
        for answer in (api.post("events/emit", type="a", payload="word"),
                       api.post("jobs/enqueue", name="a", payload="word")):
            self.assertEqual(answer.status, 422)
            self.assertIn("not valid JSON", answer.text)
        self.configure('[[schedules]]\nname = "a"\ncron = "@daily"\ntype = "a"\npayload = "word"')
        self.assertIn("payload: it is not valid JSON", self.cli("config", "check", code=78))

    def test_the_limit_applies_to_each_line_of_a_batch(self) -> None:
        largest = json.dumps("x" * (MIB - 2)).encode()
        enqueue = "job", "enqueue", "book", "--payloads"
        message = self.cli(*enqueue, self.file_with(b"1\n\n" + largest + b" \n"), code=65)
        self.assertIn("line 3 of --payloads: it is longer than 1048576 bytes", message)
        self.assertIn("line 1 of --payloads: it is longer", self.cli(*enqueue, "@/dev/zero", code=65))
        for unreadable in ("@missing", "@."):
            self.assertIn("cannot be read", self.cli(*enqueue, unreadable, code=74))
        self.assertIn("Split the file", self.cli(*enqueue, self.file_with(b"1\n" * 100_001), code=65))

        self.cli(*enqueue, self.file_with(b"\xef\xbb\xbf" + largest + b"\r\n" + largest))

        self.assertEqual([payload == largest for payload in self.payloads()], [True, True])
