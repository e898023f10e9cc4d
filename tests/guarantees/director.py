"""The server that every handler and destination of a cell asks what to do with an item."""

import contextlib
import http.server
import json
import socket
import threading
from collections.abc import Callable

DONE, ERROR, FAIL, CRASH, HANG = "done", "error", "fail", "crash", "hang"


def is_open(connection: socket.socket) -> bool:
    """A handler that has stopped or crashed has closed its connection."""
    try:
        return connection.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT) != b""
    except BlockingIOError:
        return True
    except OSError:
        return False


class Director(http.server.ThreadingHTTPServer):
    """A handler sends `GET /ITEM`, and a route posts the item. The body of the response is the action."""

    request_queue_size = 64

    def __init__(self, crash_sender: Callable[[], None]) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.crash_sender = crash_sender
        self.started: list[str] = []  # one entry for each attempt
        self.finished: list[str] = []  # one entry for each attempt that was told DONE
        self._actions: dict[str, str] = {}
        self._hanging: dict[socket.socket, str] = {}
        self._changed = threading.Condition()
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.heal()
        self.shutdown()
        self.server_close()

    def tell(self, action: str, *items: str) -> None:
        """It also applies to the attempts that hang now. The default action is DONE."""
        with self._changed:
            self._actions |= dict.fromkeys(items, action)
            self._changed.notify_all()

    def heal(self) -> None:
        self.tell(DONE, *self._actions)

    def is_sound(self, item: str) -> bool:
        return self._actions.get(item, DONE) == DONE

    def hanging(self) -> list[str]:
        with self._changed:
            return [item for connection, item in self._hanging.items() if is_open(connection)]

    def decide(self, item: str, connection: socket.socket) -> str:
        with self._changed:
            self.started.append(item)
            self._hanging[connection] = item
            self._changed.wait_for(lambda: self._actions.get(item) != HANG)
            del self._hanging[connection]
            action = self._actions.get(item, DONE)
            if action == DONE and is_open(connection):
                self.finished.append(item)
            return action


class Request(http.server.BaseHTTPRequestHandler):
    server: Director

    def do_GET(self) -> None:
        self.answer(self.server.decide(self.path[1:], self.connection))

    def do_POST(self) -> None:
        action = self.server.decide(json.loads(self.rfile.read(int(self.headers["Content-Length"]))), self.connection)
        if action == CRASH:  # A destination cannot crash its relay, so this stands for a bug in the publisher.
            self.server.crash_sender()
        else:
            self.answer(action)

    def answer(self, action: str) -> None:
        status = {FAIL: "400 Bad Request", ERROR: "503 Service Unavailable"}.get(action, "200 OK")
        with contextlib.suppress(OSError):
            self.wfile.write(f"HTTP/1.0 {status}\r\nContent-Length: {len(action)}\r\n\r\n{action}".encode())
