"""An HTTP endpoint that keeps every request, also those that it refuses."""

import collections
import json

from harness import Receiver

Request = collections.namedtuple("Request", "path headers body status")


class Recorder(Receiver):
    class Handler(Receiver.Handler):
        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            status = self.server.status
            self.server.requests.append(Request(self.path, self.headers, body, status))
            self.answer(status)

    def __init__(self):
        self.requests = []
        super().__init__()

    def documents(self):
        """The accepted bodies, as JSON."""
        return [json.loads(request.body) for request in self.requests if request.status == self.ACCEPT]
