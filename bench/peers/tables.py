"""Each contestant's table, and the INSERT of one event. `a` and `n` are SQL for its aggregate and its number."""

from collections.abc import Callable
from dataclasses import dataclass

BUSINESS = """CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL) WITH (fillfactor = 80);
    INSERT INTO accounts SELECT generate_series(0, 9999), 0;
    CREATE TABLE journal (id bigserial PRIMARY KEY, account int NOT NULL, amount int NOT NULL,
        at timestamptz NOT NULL DEFAULT now())"""
POLLED = """CREATE TABLE outbox (id bigserial PRIMARY KEY, aggregate_type text NOT NULL, aggregate_id text NOT NULL,
    type text NOT NULL, payload text NOT NULL, created_at timestamptz NOT NULL DEFAULT now(), sent_at timestamptz);"""


@dataclass(frozen=True)
class Table:
    ddl: str
    insert: Callable[[str, str], str]
    migrated: bool = False


def payload(a: str, n: str) -> str:
    """About 300 bytes, with the time of writing."""
    now = "(date_part('epoch', clock_timestamp()) * 1000)::bigint"
    return f"""('{{"a": ' || {a} || ', "n": ' || {n} || ', "t": ' || {now} || ', "pad": "{'x' * 246}"}}')"""


def insert_into(table: str) -> Callable[[str, str], str]:
    return lambda a, n: (f"INSERT INTO {table} (aggregate_type, aggregate_id, type, payload) "
                         f"SELECT 'order', {a}::text, 'order.paid', {payload(a, n)}")


def insert_with_id(target: str) -> Callable[[str, str], str]:
    """The id stands for a UUIDv7 that the application has made."""
    return lambda a, n: (f"INSERT INTO {target} "
                         f"SELECT lpad(to_hex({n}), 32, '0')::uuid, 'order', {a}::text, 'order.paid', {payload(a, n)}")


TABLES = {
    "poller": Table(POLLED + "CREATE INDEX ON outbox (id) WHERE sent_at IS NULL", insert_into("outbox")),
    "poller, one index": Table(POLLED, insert_into("outbox")),
    "debezium": Table("""CREATE TABLE outbox (id uuid PRIMARY KEY, aggregatetype varchar(255) NOT NULL,
        aggregateid varchar(255) NOT NULL, type varchar(255) NOT NULL, payload text);
        CREATE PUBLICATION dbz FOR TABLE outbox""", insert_with_id("outbox")),
    "postrider": Table("SELECT", insert_into("outbox_events"), migrated=True),
    "postrider direct": Table("SELECT outbox_set_insert_mode('direct')", insert_into("outbox_events"), migrated=True),
    "postrider direct, own id": Table(
        "SELECT outbox_set_insert_mode('direct')",
        insert_with_id("outbox_events (id, aggregate_type, aggregate_id, type, payload)"), migrated=True),
}
