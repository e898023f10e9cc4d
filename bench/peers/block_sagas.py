"""Sagas of three transactional steps in Python, beside DBOS, and beside 100,000 that sleep."""

from block import Block, Figures, Goal
from blocks import Bench
from machine import HERE, POSTRIDER, PYTHON, call, sql

OURS, THEIRS = HERE / "python/postrider_sagas.py", HERE / "python/dbos_sagas.py"
SLEEPERS = "Postrider, with 100,000 asleep"
PROGRAMS = {"Postrider": (OURS, "psycopg"), "Postrider, SQLAlchemy": (OURS, "sqlalchemy"), SLEEPERS: (OURS, "psycopg"),
            "DBOS": (THEIRS, "default"), "DBOS, tuned": (THEIRS, "tuned")}


def copy_the_sleeper(db: str, count: int) -> None:
    """Multiplies the rows that one real sleeping saga has written, as running so many would take minutes."""
    numbers = f"(SELECT n, md5(n::text)::uuid::text AS new_id FROM generate_series(1, {count}) AS n) AS copies"

    def copies(table: str, changes: str) -> str:
        return (f"INSERT INTO {table} SELECT copy.* FROM {table} AS t, {numbers},"
                f" jsonb_populate_record(t, jsonb_build_object({changes})) AS copy")

    sql(db, copies("saga_instances", "'id', new_id, 'saga_key', n"), copies("saga_barrier", "'saga_id', new_id"),
        copies("saga_history", "'instance_id', new_id"),
        "SELECT count(*) FROM postrider_enqueue_jobs((SELECT jsonb_agg(jsonb_build_object('payload',"
        f" jsonb_build_object('id', new_id, 'timer', 2)::text)) FROM {numbers}),"
        """ '{"job": "saga.sleeper", "delay_ms": 2592000000}')""", "VACUUM ANALYZE")


def sagas(bench: Bench, name: str) -> Figures:
    """One thread starts the sagas, each with its own commit. The clock runs until the last has finished."""
    (program, mode), count = PROGRAMS[name], bench.size(600)

    def fill(db: str) -> None:
        sql(db, "CREATE TABLE effects (n integer)")
        if program == OURS:
            call(POSTRIDER, "migrate", "--store", db)
        if name == SLEEPERS:
            call(PYTHON, OURS, "sleep", db, 0)
            copy_the_sleeper(db, bench.size(100000))

    with bench.fresh(bench.template(("sagas", program, name == SLEEPERS), fill)) as (db, _):
        seconds = float(call(PYTHON, program, mode, db, count, timeout=120).splitlines()[-1])
        effects = int(sql(db, "SELECT count(*) FROM effects WHERE n > 0"))
    return {"per_s": count / seconds, "missing": max(3 * count - effects, 0), "repeated": max(effects - 3 * count, 0)}


BLOCKS = [Block("sagas", list(PROGRAMS), sagas, goals=[
    Goal("sagas of three steps", "per_s", "Postrider", ["DBOS", "DBOS, tuned"]),
    Goal("sagas of three steps", "per_s", "Postrider, SQLAlchemy", ["DBOS", "DBOS, tuned"], "1.2 or more"),
    Goal("sagas of three steps", "per_s", SLEEPERS, ["Postrider"], "0.9 or more")])]
