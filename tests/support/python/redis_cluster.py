"""A Redis Cluster of three shards on loopback, with the streams of a `BrokerLedger`."""

import contextlib
import subprocess
from collections.abc import Iterator
from typing import Any

import redis

from own_servers import PATIENCE, ProgramTest, eventually, free_port, need, running

STREAMS = "b", "c", "a"  # one for each shard
SLOTS = (0, 5460), (5461, 10922), (10923, 16383)
# These are the permissions that the manual lists.
USER = ("user app on >c4n4ry ~* +xadd +info +multi +exec +wait +select +type +eval +xread +xreadgroup +xack +xpending"
        " +xclaim +xautoclaim +xinfo +xgroup +asking +cluster|shards")


class RedisNode:
    def __init__(self, test: ProgramTest, settings: str) -> None:
        self.port, self.bus = test.enterContext(free_port()), test.enterContext(free_port())
        self.url = f"redis://app:c4n4ry@127.0.0.1:{self.port}"
        folder = test.folder / str(self.port)
        folder.mkdir()
        (folder / "redis.conf").write_text(
            f'bind 127.0.0.1\nport {self.port}\ncluster-enabled yes\ncluster-port {self.bus}\nsave ""\n'
            f"appendonly yes\nrepl-diskless-sync-delay 0\ncluster-allow-replica-migration no\n{USER}\n{settings}\n")
        self.process = test.enterContext(
            running(need("redis-server"), "./redis.conf", cwd=folder, stdout=subprocess.DEVNULL))
        self.client = test.enterContext(
            redis.Redis("127.0.0.1", self.port, decode_responses=True, socket_timeout=PATIENCE))
        self.client.response_callbacks.clear()
        self.id = eventually(lambda: self.attempt("CLUSTER", "MYID"))

    def call(self, *words: str | int) -> Any:
        return self.client.execute_command(*words)

    def attempt(self, *words: str | int) -> Any:
        with contextlib.suppress(redis.RedisError):
            return self.call(*words)
        return None


class RedisCluster:
    """The stream of the jobs begins on the first shard."""

    def __init__(self, test: ProgramTest, replicas: int = 0, settings: str = "") -> None:
        """The first `replicas` shards have one replica each."""
        self.nodes = [RedisNode(test, settings) for _ in range(len(SLOTS) + replicas)]
        self.primaries, self.replicas = self.nodes[:len(SLOTS)], self.nodes[len(SLOTS):]
        jobs = self.nodes[0].call("CLUSTER", "KEYSLOT", "parcels")
        for epoch, (node, (first, last)) in enumerate(zip(self.primaries, SLOTS, strict=True), 1):
            node.call("CLUSTER", "SET-CONFIG-EPOCH", epoch)
            node.call("CLUSTER", "ADDSLOTS", *(slot for slot in range(first, last + 1) if slot != jobs))
        self.nodes[0].call("CLUSTER", "ADDSLOTS", jobs)
        for place, node in enumerate(self.nodes):
            for other in self.nodes[:place]:
                node.call("CLUSTER", "MEET", "127.0.0.1", other.port, other.bus)
        eventually(lambda: all("cluster_state:ok" in node.call("CLUSTER", "INFO") for node in self.nodes), 0.1)
        for replica, primary in zip(self.replicas, self.primaries, strict=False):
            replica.call("CLUSTER", "REPLICATE", primary.id)
        eventually(lambda: all("master_link_status:up" in node.call("INFO") for node in self.replicas)
                   and all(node.call("CLUSTER", "NODES").count("slave") == replicas for node in self.nodes), 0.1)
        for node, stream in zip(self.primaries, STREAMS, strict=True):
            node.call("XGROUP", "CREATE", stream, "billing", 0, "MKSTREAM")
        self.nodes[0].call("XGROUP", "CREATE", "parcels", "workers", 0, "MKSTREAM")

    @contextlib.contextmanager
    def migrating(self, stream: str, source: RedisNode, target: RedisNode) -> Iterator[None]:
        """`source` answers ASK for the stream during the block, and MOVED after it."""
        slot = source.call("CLUSTER", "KEYSLOT", stream)
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.id)
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.id)
        source.call("MIGRATE", "127.0.0.1", target.port, stream, 0, 1000 * PATIENCE)
        yield
        for node in (target, source, *self.primaries):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target.id)
