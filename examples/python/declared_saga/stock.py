#!/usr/bin/env python3
"""A participant without C++: the stock service of sagas.toml, behind a webhook.

    STOCK_TOKEN=… PARTICIPANT_TOKEN=… stock.py stock.db PORT http://127.0.0.1:7678

An HTTP route brings it the commands stock.*, with the header "Authorization: Bearer STOCK_TOKEN".
It commits effect and barrier together, posts its reply to the orchestrator's admin API, and only
then answers the webhook. So it needs no outbox: after a crash the command comes again, and the
barrier repeats the reply.
"""

import hmac
import http.server
import json
import os
import sqlite3
import sys
import urllib.request

MOST_BODY_BYTES = 1 << 20
SCHEMA = """
    CREATE TABLE IF NOT EXISTS movements (items INTEGER NOT NULL);
    CREATE TABLE IF NOT EXISTS barrier (saga_id, step, state NOT NULL, PRIMARY KEY (saga_id, step));
"""


def reserve(db, order, state):
    """Returns the new state of the barrier, and the reply."""
    if state is None:
        [(in_stock,)] = db.execute("SELECT 100 + total(items) FROM movements")
        state = "done" if 0 < order["items"] <= in_stock else "out_of_stock"
        if state == "done":
            db.execute("INSERT INTO movements VALUES (?)", [-order["items"]])
    return state, {"answer": "ok"} if state == "done" else {"answer": "refused", "code": state}


def release(db, order, state):
    """An undo that comes first does nothing, but its state bars the action."""
    if state == "done":
        db.execute("INSERT INTO movements VALUES (?)", [order["items"]])
    return "undone", {"answer": "ok"}


def pass_barrier(db, headers, order):
    handler = {"stock.reserve": reserve, "stock.release": release}[headers["postrider-type"]]
    step = [headers["saga-id"], headers["saga-step"]]
    with db:
        db.execute("BEGIN IMMEDIATE")
        row = db.execute("SELECT state FROM barrier WHERE saga_id = ? AND step = ?", step).fetchone()
        state, reply = handler(db, order, row and row[0])
        db.execute("REPLACE INTO barrier VALUES (?, ?, ?)", [*step, state])
    return reply


def post_reply(orchestrator, headers, reply):
    request = urllib.request.Request(
        f"{orchestrator}/api/v1/sagas/{headers['saga-id']}/replies",
        json.dumps(reply | {"command_id": headers["saga-command-id"]}).encode(),
        {"Content-Type": "application/json",
         "Authorization": f"Bearer {os.environ['PARTICIPANT_TOKEN']}"})
    urllib.request.urlopen(request, timeout=20).close()


class Webhook(http.server.BaseHTTPRequestHandler):
    timeout = 20

    def do_POST(self):
        self.send_response(self.take_command())
        self.end_headers()

    def take_command(self):
        expected = f"Bearer {os.environ['STOCK_TOKEN']}"
        if not hmac.compare_digest(self.headers.get("Authorization", "").encode(), expected.encode()):
            return 401
        try:
            body = self.rfile.read(min(int(self.headers["Content-Length"]), MOST_BODY_BYTES))
            reply = pass_barrier(self.server.db, self.headers, json.loads(body))
            post_reply(self.server.orchestrator, self.headers, reply)
        except (KeyError, TypeError, ValueError):
            return 422
        except (OSError, sqlite3.Error):
            return 503
        return 204


def main(database, port, orchestrator):
    server = http.server.HTTPServer(("127.0.0.1", int(port)), Webhook)
    server.orchestrator, server.db = orchestrator, sqlite3.connect(database)
    server.db.executescript(SCHEMA)
    print(f"listening on http://127.0.0.1:{server.server_port}", file=sys.stderr)
    server.serve_forever()


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
