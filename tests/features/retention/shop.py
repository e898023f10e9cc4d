"""Runs shop_app.py and a receiver of webhooks on the store of a deployment."""

import base64
import hmac
import json
import pathlib
import sys
import time

from harness import BUILD, SOURCE, Client, eventually

# It fails for good if the message says so.
HANDLER = "tee -a handled.jsonl | grep -qv undeliverable"


class Shop:
    def start_worker(self):
        self.environment.setdefault("POSTRIDER_STORE", "sqlite:app.db")
        self.environment |= {"PYTHONPATH": str(SOURCE / "clients/python"), "POSTRIDER": str(BUILD / "bin/postrider"),
                             "POSTRIDER_WORKER_POLL": "50ms"}
        self.spawn(sys.executable, "-B", pathlib.Path(__file__).with_name("shop_app.py"), stderr=None)
        eventually(lambda: self.count("outbox_route_holders WHERE route LIKE 'subscriber.%'") >= 2, 0.1)

    def start_receiver(self, consumer):
        self.environment["POSTRIDER_RECEIVE_WEBHOOK_SECRETS"] = self.environment["HOOK_SECRET"]
        return self.start("receive", "--listen", "127.0.0.1:0", "--consumer", consumer, "--exec", "sh", "-c", HANDLER)

    def post(self, receiver, message_id, customer, payload):
        key = base64.b64decode(self.environment["HOOK_SECRET"].removeprefix("whsec_"))
        now, body = str(int(time.time())), json.dumps(payload)
        signature = base64.b64encode(hmac.digest(key, f"{message_id}.{now}.{body}".encode(), "sha256")).decode()
        response = Client(receiver.started["from"]).request("POST", "/", body, {
            "webhook-id": message_id, "webhook-timestamp": now, "webhook-signature": f"v1,{signature}",
            "postrider-type": "customer.changed", "postrider-aggregate-type": "customer",
            "postrider-aggregate-id": customer})
        self.assertEqual(response.status, 200)

    def count(self, rows):
        return self.sql(f"SELECT count(*) FROM {rows}")[0][0]
