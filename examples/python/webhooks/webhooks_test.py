"""Run these with `python -m unittest webhooks_test`. They connect only to their own server."""

import asyncio
import collections
import contextlib
import os
import socket
import ssl
import subprocess
import tempfile
import unittest
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime
from unittest import mock

import public_http
from public_http import NotDelivered, is_public, post, seconds_to_wait
from sqlalchemy import delete, text, update
from sqlalchemy.ext.asyncio import create_async_engine
from standardwebhooks import Webhook
from webhooks import Base, Endpoint, sessions, worker

import postrider
from postrider.testing import arun_jobs, create_tables

OLD_SECRET, NEW_SECRET = "whsec_" + "A" * 32, "whsec_" + "B" * 32


class Addresses(unittest.TestCase):
    def test_only_public_addresses_pass(self) -> None:
        private = """0.0.0.0 127.0.0.1 10.0.0.1 172.16.0.1 192.168.0.1 169.254.0.1 100.64.0.1 192.0.0.99 224.0.0.1
                     :: ::1 fe80::1 fd00::1 ff0e::1 ::ffff:10.0.0.1 64:ff9b::10.0.0.1 2002:a00:1:: 2001::1""".split()
        public = ["172.32.0.1", "2a00::1"]
        self.assertEqual(list(filter(is_public, private + public)), public)


class RetryAfter(unittest.TestCase):
    def test_it_is_a_number_or_a_date_and_at_most_a_day(self) -> None:
        for header, seconds in {"120": 120, "9" * 400: 86400, "Fri, 31 Dec 9999 23:59:59 GMT": 86400, "": 0, "-5": 0,
                                "nan": 0, "²": 0, "soon": 0, "Sun Nov  6 08:49:37 1994": 0}.items():
            self.assertEqual(seconds_to_wait(header), seconds, header)
        in_an_hour = format_datetime(datetime.now(UTC) + timedelta(hours=1), usegmt=True)
        self.assertAlmostEqual(seconds_to_wait(in_an_hour), 3600, delta=300)


class WithServer(unittest.IsolatedAsyncioTestCase):
    """The server responds with the status with which the path begins, or never if that is `hang`.

    What follows `?wait=` becomes the header Retry-After.
    """

    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().set_debug(False)
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -keyout key -out certificate -subj /CN=localhost "
                       "-addext subjectAltName=DNS:localhost".split(), cwd=self.folder, check=True, capture_output=True)
        certificate, tls = f"{self.folder}/certificate", ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, f"{self.folder}/key")
        server = await asyncio.start_server(self.respond, "127.0.0.1", 0, ssl=tls)
        self.addCleanup(server.close)
        self.host = f"localhost:{server.sockets[0].getsockname()[1]}"
        self.requests: dict[str, list[tuple[bytes, dict[str, str]]]] = collections.defaultdict(list)
        self.hung: list[asyncio.StreamWriter] = []
        self.addCleanup(self.hang_up)
        self.lookup = self.enterContext(mock.patch("socket.getaddrinfo", return_value=[
            (socket.AF_INET, socket.SOCK_STREAM, 0, "", ("127.0.0.1", 0))]))
        self.enterContext(mock.patch.multiple(public_http, TLS=ssl.create_default_context(cafile=certificate),
                                              TIMEOUT_SECONDS=55, is_public=lambda address: address == "127.0.0.1"))

    async def respond(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(asyncio.IncompleteReadError):
            first, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().splitlines()
            path = first.split()[1][1:]
            headers = {name.lower(): value for name, value in (line.split(": ", 1) for line in lines)}
            self.requests[path].append((await reader.readexactly(int(headers["content-length"])), headers))
            if path.startswith("hang"):
                return self.hung.append(writer)
            wait = path.partition("?wait=")[2]
            fields = "location: /200\r\ncontent-length: 0\r\n" + (f"retry-after: {wait}\r\n" if wait else "")
            writer.write(f"HTTP/1.1 {path[:3]} Status\r\n{fields}\r\n".encode())
        writer.close()

    def hang_up(self) -> None:
        while self.hung:
            self.hung.pop().transport.abort()


class Posting(WithServer):
    async def assert_fails(self, url: str, code: str) -> None:
        with self.assertRaisesRegex(NotDelivered, f"^{code}$"):
            await post(url, "{}", {})

    async def test_a_private_address_gets_no_request(self) -> None:
        with mock.patch.object(public_http, "is_public", is_public):
            await self.assert_fails(f"https://{self.host}/200", "private_address")
        self.assertEqual(self.requests, {})

    async def test_a_name_is_resolved_once_and_must_match_the_certificate(self) -> None:
        await post(f"https://{self.host}/200", "{}", {})
        self.assertEqual((self.lookup.call_count, self.requests["200"][0][1]["host"]), (1, self.host))
        await self.assert_fails(f"https://other.{self.host}/200", "connection_failed")

    async def test_a_redirect_is_not_followed(self) -> None:
        await self.assert_fails(f"https://{self.host}/307", "http_307")
        self.assertEqual(list(self.requests), ["307"])

    async def test_a_bad_url_is_a_failure_of_the_endpoint(self) -> None:
        for url in "", "https://", f"http://{self.host}/200", "https://localhost:port", "https://localhost:99999":
            await self.assert_fails(url, "invalid_url")
        self.lookup.assert_not_called()

    async def test_a_silent_endpoint_times_out(self) -> None:
        with mock.patch.object(public_http, "TIMEOUT_SECONDS", 0.3):  # A slow machine may not connect in that time.
            await self.assert_fails(f"https://{self.host}/hang", "(endpoint_timeout|connection_failed)")


class Delivering(WithServer):
    async def asyncSetUp(self) -> None:
        await super().asyncSetUp()
        self.url = f"sqlite+aiosqlite:///{self.folder}/app.db"
        engine = create_async_engine(self.url, connect_args={"timeout": 60})
        self.addAsyncCleanup(engine.dispose)
        async with engine.begin() as connection:
            await connection.execute(text("PRAGMA journal_mode = WAL"))
            await connection.run_sync(Base.metadata.create_all)
            await connection.run_sync(create_tables)
        sessions.configure(bind=engine)

    async def register(self, *paths: str, customer: str = "acme") -> None:
        async with sessions.begin() as db:
            db.add_all(Endpoint(customer=customer, url=f"https://{self.host}/{path}", secret=OLD_SECRET)
                       for path in paths)

    async def emit(self, *types: str) -> list[str]:
        async with sessions.begin() as db:
            return [await postrider.aemit(db, each, {"customer": "acme"}, aggregate=("order", 17)) for each in types]

    async def deliveries(self, **advance: int) -> list[object]:
        async with sessions() as db:
            runs = await arun_jobs(worker, db, advance=timedelta(**advance), raise_errors=True)
        return [run.result or run.outcome for run in runs if run.name == "webhooks:deliver"]

    def ids(self, path: str) -> list[str]:
        return [headers["webhook-id"] for _, headers in self.requests[path]]

    async def test_a_retry_has_the_same_id_and_the_current_url_and_secret(self) -> None:
        await self.register("503")
        await self.register("200/other", customer="other")
        ids = await self.emit("order.placed", "order.paid")
        self.assertEqual(await self.deliveries(), ["retry"])
        async with sessions.begin() as db:
            await db.execute(update(Endpoint).filter_by(id=1).values(url=f"https://{self.host}/200", secret=NEW_SECRET))
        self.assertEqual(await self.deliveries(minutes=1), ["delivered"] * 2)
        self.assertEqual({path: self.ids(path) for path in self.requests}, {"503": ids[:1], "200": ids})
        for path, secret in ("503", OLD_SECRET), ("200", NEW_SECRET):
            self.assertEqual(Webhook(secret).verify(*self.requests[path][0]),
                             {"type": "order.placed", "data": {"customer": "acme"}})

    async def test_the_jobs_of_a_deleted_endpoint_reach_nobody(self) -> None:
        await self.register("503")
        await self.emit("order.placed")
        await self.deliveries()
        async with sessions.begin() as db:
            await db.execute(delete(Endpoint))
        await self.register("200", customer="other")
        self.assertEqual(await self.deliveries(minutes=1), ["skipped"])

    async def test_a_dead_endpoint_is_disabled_without_a_dead_letter(self) -> None:
        await self.register("500")
        await self.emit("order.placed", "order.paid")
        self.assertEqual(await self.deliveries(hours=25), ["retry"] * 6 + ["given_up", "skipped"])
        await self.emit("order.shipped")
        self.assertEqual(await self.deliveries(), [])
        async with sessions() as db:
            self.assertEqual((await db.get_one(Endpoint, 1)).disabled_reason, "http_500")
            self.assertEqual({job.status for job in (await postrider.alist_jobs(db)).jobs}, {"completed"})

    async def test_an_endpoint_that_is_gone_is_disabled_at_once(self) -> None:
        await self.register("410")
        await self.emit("order.placed", "order.paid")
        self.assertEqual(await self.deliveries(), ["given_up", "skipped"])
        async with sessions() as db:
            self.assertEqual((await db.get_one(Endpoint, 1)).disabled_reason, "http_410")

    async def test_retry_after_postpones_a_retry_but_never_hastens_it(self) -> None:
        await self.register("429?wait=7200", "429?wait=1")
        await self.emit("order.placed")
        await self.deliveries(minutes=30)
        self.assertEqual([len(self.requests[f"429?wait={wait}"]) for wait in (7200, 1)], [1, 4])
        await self.deliveries(hours=3)
        self.assertEqual(len(self.requests["429?wait=7200"]), 2)

    async def test_five_hung_endpoints_hold_up_none_of_45_others_in_a_worker(self) -> None:
        hung, healthy = [f"hang/{n}" for n in range(5)], [f"200/{n}" for n in range(45)]
        await self.register(*hung, *healthy)
        ids = await self.emit("order.placed", "order.paid")
        self.enterContext(mock.patch.dict(os.environ, POSTRIDER_LOG_LEVEL="error"))
        working = asyncio.create_task(worker.awork(self.url))
        try:
            async with asyncio.timeout(120):
                while sum(map(len, self.requests.values())) < 5 + 2 * 45 and not working.done():
                    await asyncio.sleep(0.05)
            self.assertEqual(list(map(self.ids, hung + healthy)), [ids[:1]] * 5 + [ids] * 45)
            self.assertEqual([writer.is_closing() for writer in self.hung], [False] * 5)
        finally:
            working.cancel()
            self.hang_up()
            with contextlib.suppress(asyncio.CancelledError):
                await working
