"""SQS, SNS and STS for tests: moto, with its checks of signatures and policies switched on.

    aws_server.py PORT

Run it with the Python of scripts/fetch-moto. It adds the limits of the real services that moto does
not enforce, keeps connections alive, and plays the container's credential endpoint at /container.
A test steers it with POST /control/NAME, where NAME is a method of `Control` and the body has its
arguments as JSON.
"""

import base64
import datetime
import functools
import http.server
import json
import os
import re
import select
import sys
import threading
import time
import urllib.parse

os.environ |= {"AWS_EC2_METADATA_DISABLED": "true", "INITIAL_NO_AUTH_ACTION_COUNT": "0"}

import flask  # noqa: E402
import moto.sns.models  # noqa: E402
import moto.sqs.models  # noqa: E402
import werkzeug.test  # noqa: E402
from moto.core.authorization import ActionAuthenticatorMixin  # noqa: E402
from moto.iam.models import iam_backends  # noqa: E402
from moto.server import create_backend_app  # noqa: E402
from moto.sts.models import sts_backends  # noqa: E402

ACCOUNT, REGION = "123456789012", "eu-west-1"
ROLE = f"arn:aws:iam::{ACCOUNT}:role/relay"
TOKEN = "c4n4ry-token"  # of the web identity, and of the container's endpoint
SECRET = "c4n4ry/secret+key"
MAX_BYTES = 1 << 20
TEXT = re.compile("[\t\n\r\x20-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]+")
ATTRIBUTE_NAME = re.compile(r"(?!aws\.|amazon\.)(?=.{1,256}$)[\w-]+(\.[\w-]+)*", re.ASCII | re.IGNORECASE)
GROUP_ID = re.compile("[!-~]{1,128}")

IAM, STS = iam_backends[ACCOUNT]["aws"], sts_backends[ACCOUNT]["aws"]
SQS, SNS = moto.sqs.models.sqs_backends[ACCOUNT][REGION], moto.sns.models.sns_backends[ACCOUNT][REGION]
APPS = {name: create_backend_app(name) for name in ("sqs", "sns", "sts")}


def policy(*actions):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": actions, "Resource": "*"}]})


def avoid_quadratic_time():
    """For each message that it is sent, moto would read all messages of the queue several times."""
    models = moto.sqs.models
    for suffix in ("", "_delayed", "_not_visible"):
        setattr(models.Queue, f"approximate_number_of_messages{suffix}", 0)
    models.camelcase_to_underscores = functools.cache(models.camelcase_to_underscores)
    add_unless_duplicate, seen = models.Queue.add_message, set()

    def add_message(queue, message):
        if (key := (queue.name, message.deduplication_id)) in seen:
            add_unless_duplicate(queue, message)
        else:
            seen.add(key)
            with queue._messages_lock:
                queue._messages.append(message)
                queue._messages_lock.notify_all()

    models.Queue.add_message = add_message


def set_up():
    for key_id, actions in {"AKIAEVERYTHING": ["sqs:*", "sns:*"], "AKIAROTATED": ["sqs:*", "sns:*"],
                            "AKIASENDONLY": ["sqs:SendMessage*"], "AKIANOTHING": ["s3:*"]}.items():
        IAM.create_user(REGION, key_id)
        IAM.put_user_policy(key_id, "policy", policy(*actions))
        key = IAM.create_access_key(key_id)
        key.access_key_id, key.secret_access_key = key_id, SECRET
    IAM.create_role("relay", "{}", "/", None, "", [], None)
    IAM.put_role_policy("relay", "policy", policy("sqs:*", "sns:*"))
    moto.sns.models.MAXIMUM_MESSAGE_LENGTH = MAX_BYTES  # as on a topic with the largest MaximumMessageSize

    avoid_quadratic_time()
    check = ActionAuthenticatorMixin._authenticate_and_authorize_action

    def check_as_sent(self, *arguments, **named):
        """moto would encode a form anew, and wants a signature even on the one request that has none."""
        self.raw_body = flask.request.environ["sent_body"]
        if self._get_action() != "AssumeRoleWithWebIdentity":
            check(self, *arguments, **named)

    ActionAuthenticatorMixin._authenticate_and_authorize_action = check_as_sent


def sns_entries(form):
    """The entries of PublishBatch, in the shape of SendMessageBatch."""
    entries = []
    while (prefix := f"PublishBatchRequestEntries.member.{len(entries) + 1}.") + "Id" in form:
        attributes = {}
        while (name := f"{prefix}MessageAttributes.entry.{len(attributes) + 1}.") + "Name" in form:
            attributes[form[name + "Name"]] = {"StringValue": form.get(name + "Value.StringValue", "")}
        entries.append({"MessageBody": form.get(prefix + "Message", ""), "MessageAttributes": attributes,
                        "MessageGroupId": form.get(prefix + "MessageGroupId", "none")})
    return entries


def broken_limit(entries):
    """The error code with which the real services refuse these entries, if any."""
    total = 0
    for entry in entries:
        attributes = {name: each["StringValue"] for name, each in entry.get("MessageAttributes", {}).items()}
        if not all(TEXT.fullmatch(text) for text in [entry["MessageBody"], *attributes.values()]):
            return "InvalidMessageContents"
        if (len(attributes) > 10 or not all(map(ATTRIBUTE_NAME.fullmatch, attributes))
                or not GROUP_ID.fullmatch(entry.get("MessageGroupId", "none"))):
            return "InvalidParameterValue"
        total += len((entry["MessageBody"] + "".join(f"{n}String{v}" for n, v in attributes.items())).encode())
    return "BatchRequestTooLong" if total > Control.max_bytes else None


def describe(message):
    """A stored message, and its content as docs/integrations/aws.md tells a consumer to decode it."""
    attributes = {name: each["StringValue"] for name, each in message.message_attributes.items()}
    headers = dict(attributes)
    body = message.body
    payload = {None: body.encode, "empty": bytes, "base64": lambda: base64.b64decode(body)}[
        headers.pop("postrider-encoding", None)]()
    headers |= json.loads(headers.pop("postrider-headers", "{}"))
    return {"attributes": list(attributes), "headers": headers, "payload": base64.b64encode(payload).decode(),
            "group": message.group_id, "deduplication_id": message.deduplication_id}


def free_message_groups(queue):
    """Frees each group whose messages have all timed out, and tells whether a message is available.

    moto frees them one by one, and so would deliver the last message of a group first.
    """
    held = {message.group_id for message in queue.pending_messages if not message.visible}
    if queue.fifo_queue and any(each.visible and each.group_id in held for each in queue.pending_messages):
        return False
    queue.pending_messages.difference_update([each for each in queue.pending_messages if each.visible])
    return any(not queue.fifo_queue or message.group_id not in held for message in queue.messages)


class Control:
    scripted, log, lifetime, max_bytes = [], [], 3600, MAX_BYTES

    @staticmethod
    def create(name, topic=False, raw=True):
        """Creates a queue, and with `topic` a topic of the same name that feeds it. Resets the rest."""
        Control.scripted, Control.log, Control.lifetime, Control.max_bytes = [], [], 3600, MAX_BYTES
        fifo = name.endswith(".fifo")
        queue = SQS.create_queue(name, **({"FifoQueue": "true"} if fifo else {}))
        if topic:
            arn = SNS.create_topic(name, {"FifoTopic": "true"} if fifo else {}).arn
            subscription = SNS.subscribe(arn, queue.queue_arn, "sqs")
            SNS.set_subscription_attributes(subscription.arn, "RawMessageDelivery", str(raw).lower())

    @staticmethod
    def messages(name):
        return [describe(message) for message in list(SQS.get_queue(name)._messages)]

    @staticmethod
    def set(**settings):
        """`scripted`: [status, body] for the next requests. `lifetime`: of credentials, in seconds."""
        for name, value in settings.items():
            setattr(Control, name, value)

    @staticmethod
    def requests():
        return Control.log


def expiration():
    at = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=Control.lifetime)
    return at.strftime("%Y-%m-%dT%H:%M:%SZ")


def error(service, code, status=400):
    if service == "sqs":
        return status, json.dumps({"__type": f"com.amazonaws.sqs#{code}", "message": "c4n4ry"})
    return status, f"<ErrorResponse><Error><Code>{code}</Code><Message>c4n4ry</Message></Error></ErrorResponse>"


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    moto_lock = threading.RLock()  # moto's queues are not thread-safe

    def do_GET(self):
        Control.log.append({"action": "container"})
        if self.path != "/container" or self.headers["Authorization"] != TOKEN:
            return self.answer(401, "")
        role = STS.assume_role(REGION, "task", ROLE, None, 3600, None)
        return self.answer(200, json.dumps({"AccessKeyId": role.access_key_id, "Token": role.session_token,
                                            "SecretAccessKey": role.secret_access_key, "Expiration": expiration()}))

    def do_POST(self):
        body = self.rfile.read(length := int(self.headers["Content-Length"]))
        if len(body) < length:
            self.close_connection = True
        elif self.path.startswith("/control/"):
            self.answer(200, json.dumps(getattr(Control, self.path.removeprefix("/control/"))(**json.loads(body))))
        else:
            self.answer(*self.serve(body))

    def serve(self, body):
        credential = re.search(r"Credential=(\w+)/\d+/[\w-]+/(\w+)/", self.headers.get("Authorization", ""))
        key_id, service = credential.groups() if credential else ("", "sts")
        if service == "sqs":
            action = self.headers["X-Amz-Target"].removeprefix("AmazonSQS.")
            entries = json.loads(body)["Entries"] if action == "SendMessageBatch" else []
        else:
            form = dict(urllib.parse.parse_qsl(body.decode(), max_num_fields=None))
            action, entries = form["Action"], sns_entries(form)
            if service == "sts" and form["WebIdentityToken"] != TOKEN:
                return error(service, "InvalidIdentityToken")
        Control.log.append({"action": action, "key": key_id, "entries": len(entries)})
        if Control.scripted and entries:
            return Control.scripted.pop(0)
        if code := broken_limit(entries):
            return error(service, code)
        return self.long_poll(body) if action == "ReceiveMessage" else self.ask_moto(service, body, body)

    def ask_moto(self, service, body, sent_body):
        with self.moto_lock:
            response = werkzeug.test.Client(APPS[service], use_cookies=False).post(
                self.path, base_url=f"http://{self.headers['Host']}", headers=self.headers.items(), data=body,
                environ_overrides={"sent_body": sent_body})
        return response.status_code, re.sub("(?<=<Expiration>)[^<]+", expiration(), response.text)

    def long_poll(self, body):
        """moto's own long poll outlives its client, and misses message groups that become free."""
        request = json.loads(body)
        queue = SQS.get_queue(request["QueueUrl"].rpartition("/")[2])
        deadline = time.monotonic() + request["WaitTimeSeconds"]
        while time.monotonic() < deadline:
            with self.moto_lock:
                if free_message_groups(queue):
                    status, text = self.ask_moto("sqs", json.dumps(request | {"WaitTimeSeconds": 0}), body)
                    if status != 200 or json.loads(text).get("Messages"):
                        return status, text
            if select.select([self.connection], [], [], 0.02)[0]:
                break
        return 200, "{}"

    def answer(self, status, text):
        body = text.encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)


set_up()
server = Server(("127.0.0.1", int(sys.argv[1])), Handler)
print(f"ready on port {server.server_port}", flush=True)
server.serve_forever()
