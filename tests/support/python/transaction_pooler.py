"""PgBouncer in transaction mode, before a PostgreSQL server of the tests."""

import contextlib
import os
import socket
import subprocess

from harness import eventually, need


@contextlib.contextmanager
def transaction_pooler(server_port, folder):
    """Yields its port."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    (folder / "pool.ini").write_text(
        f"[databases]\n* = host=127.0.0.1 port={server_port} user=postgres\n[pgbouncer]\n"
        f"listen_addr = 127.0.0.1\nlisten_port = {port}\nunix_socket_dir =\nauth_type = any\n"
        "pool_mode = transaction\ndefault_pool_size = 4\n")

    def listens():
        with socket.socket() as line:
            return line.connect_ex(("127.0.0.1", port)) == 0

    user = ["-u", "nobody"] if os.geteuid() == 0 else []
    with subprocess.Popen([need("/usr/sbin/pgbouncer"), *user, "pool.ini"], cwd=folder,
                          stderr=subprocess.DEVNULL) as pooler:
        try:
            eventually(listens)
            yield port
        finally:
            pooler.terminate()
