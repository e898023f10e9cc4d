"""An SMTP server for tests: aiosmtpd, with Python's own mail parser behind it.

    smtp_server.py PORT FOLDER [NAME=VALUE ...]

It appends each accepted mail to FOLDER/mails as a line of JSON. The settings:

    starttls=1, smtps=1   require TLS, with certificate=FILE and key=FILE
    password=SECRET       require the login of the user relay@shop.example
    token=TOKEN           with password: also offer XOAUTH2, and GSSAPI and NTLM, which never succeed
    ascii=1               do not offer SMTPUTF8
    size=BYTES            refuse larger mails
    per_connection=N      answer 421 after N mails on one connection
    brief=1               record only subject and text, which is quicker

Addresses script the replies: rcpt-550@… is refused with 550, data-451@… gets 451 after the content,
and cut@… loses its connection after the mail was stored. The sender from-553@… is refused with 553.
While the file FOLDER/frozen exists, a mail is stored and not confirmed.
"""

import asyncio
import base64
import email
import email.policy
import json
import logging
import pathlib
import socket
import ssl
import sys

from aiosmtpd.smtp import SMTP, AuthResult

PORT, FOLDER = int(sys.argv[1]), pathlib.Path(sys.argv[2])
SETTINGS = dict(word.split("=", 1) for word in sys.argv[3:])


def scripted(stage, address):
    """Returns the refusal that `address` asks for. It quotes the address, as real servers do."""
    if address.startswith(f"{stage}-"):
        code = address.removeprefix(f"{stage}-")[:3]
        return f"{code} {code[0]}.1.1 <{address}> c4n4ry"
    return None


def bytes_of(part):
    return part.get_payload(0).as_bytes() if part.is_multipart() else part.get_payload(decode=True)


def describe(content):
    if "brief" in SETTINGS:
        mail = email.message_from_bytes(content)
        return {"subject": mail["Subject"], "text": mail.get_payload(decode=True).decode()}
    mail = email.message_from_string(content.decode(), policy=email.policy.default)
    bodies = {kind: mail.get_body((kind,)) for kind in ("plain", "html")}
    return {
        "raw": content.decode(),
        "headers": {name: str(value) for name, value in mail.items()},
        "header_names": mail.keys(),
        "subject": mail["Subject"],
        "message_id": mail["Message-ID"],
        "date": mail["Date"].datetime.timestamp(),
        "addresses": {
            name: [[one.display_name, one.addr_spec] for one in mail[name].addresses]
            for name in ("From", "To", "Cc", "Reply-To")
            if name in mail
        },
        "bodies": {kind: part.get_content() for kind, part in bodies.items() if part},
        "attachments": [
            [part.get_filename(), part.get_content_type(), bytes_of(part).hex()]
            for part in mail.iter_attachments()
        ],
        "defects": [repr(defect) for part in mail.walk() for defect in part.defects],
    }


class Handler:
    async def handle_MAIL(self, server, session, envelope, address, options):
        session.mails = getattr(session, "mails", 0) + 1
        if session.mails > int(SETTINGS.get("per_connection", sys.maxsize)):
            return "421 too many mails on this connection"
        envelope.mail_from = address
        envelope.mail_options.extend(options)
        return scripted("from", address) or "250 OK"

    async def handle_RCPT(self, server, session, envelope, address, options):
        envelope.rcpt_tos.append(address)
        return scripted("rcpt", address) or "250 OK"

    async def handle_DATA(self, server, session, envelope):
        if refusal := scripted("data", envelope.rcpt_tos[0]):
            return refusal
        record = describe(envelope.content) | {
            "sender": envelope.mail_from,
            "recipients": envelope.rcpt_tos,
            "ehlo": session.host_name,
            "client_port": session.peer[1],
            "tls": server.transport.get_extra_info("ssl_object") is not None,
        }
        with open(FOLDER / "mails", "a") as mails:
            print(json.dumps(record), file=mails)
        if envelope.rcpt_tos[0].startswith("cut@"):
            server.transport.abort()
        while (FOLDER / "frozen").exists():
            await asyncio.sleep(0.01)
        return "250 OK"


class Server(SMTP):
    def data_received(self, data):
        # A proxy holds back the final dot until the content is acknowledged, 40 ms later.
        connection = self.transport.get_extra_info("socket")
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        super().data_received(data)


class ProviderServer(Server):
    async def auth_XOAUTH2(self, _, arguments):
        given = base64.b64decode(arguments[1]) if arguments[1:] else await self.challenge_auth("")
        expected = f"user=relay@shop.example\1auth=Bearer {SETTINGS['token']}\1\1"
        return AuthResult(success=given == expected.encode(), handled=False)

    async def auth_GSSAPI(self, *_):
        return AuthResult(success=False, handled=False)

    auth_NTLM = auth_GSSAPI


def authenticate(server, session, envelope, mechanism, login):
    expected = (b"relay@shop.example", SETTINGS["password"].encode())
    return AuthResult(success=(login.login, login.password) == expected, handled=False)


async def main():
    logging.disable(logging.CRITICAL)
    tls = None
    if "certificate" in SETTINGS:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(SETTINGS["certificate"], SETTINGS["key"])
    starttls, login = "starttls" in SETTINGS, "password" in SETTINGS
    server = await asyncio.get_running_loop().create_server(
        lambda: (ProviderServer if "token" in SETTINGS else Server)(
            Handler(),
            hostname="mail.test",
            enable_SMTPUTF8="ascii" not in SETTINGS,
            data_size_limit=int(SETTINGS.get("size", 100_000_000)),
            tls_context=tls if starttls else None,
            require_starttls=starttls,
            auth_required=login,
            auth_require_tls=starttls or not login,  # Without a password it offers no AUTH.
            authenticator=authenticate if login else None,
        ),
        "127.0.0.1",
        PORT,
        ssl=None if starttls else tls,
    )
    print("ready", flush=True)
    await server.serve_forever()


asyncio.run(main())
