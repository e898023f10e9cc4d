"""Sagas of three transactional steps in C++ and Python, beside DBOS, and beside 100,000 that sleep."""

from block import Block, Figures, Goal
from blocks import Bench, analyze
from machine import HERE, POSTRIDER, PYTHON, Words, call, sql
from production import Production, on_both_databases

OURS, THEIRS = HERE / "python/postrider_sagas.py", HERE / "python/dbos_sagas.py"
SLEEPERS = "Postrider, with 100,000 asleep"
CPP, PSYCOPG, SQLALCHEMY = "Postrider, C++", "Postrider, psycopg", "Postrider, SQLAlchemy"
DBOS = ["DBOS, tuned", "DBOS"]
PROGRAMS: dict[str, Words] = {
    CPP: [POSTRIDER.parents[1] / "bench/bench-app-sagas"], PSYCOPG: [PYTHON, OURS, "psycopg"],
    SQLALCHEMY: [PYTHON, OURS, "sqlalchemy"], SLEEPERS: [PYTHON, OURS, "psycopg"],
    "DBOS": [PYTHON, THEIRS, "default"], "DBOS, tuned": [PYTHON, THEIRS, "tuned"]}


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
        """ '{"job": "saga.sleeper", "delay_ms": 2592000000}')""")
    analyze(db)


def sagas(bench: Bench, name: str) -> Figures:
    """Each saga starts with its own commit. The clock runs until the last has finished."""
    count = bench.size(600)
    starters = 4 if isinstance(bench, Production) else 1  # One thread's commits would be the limit there.

    def fill(db: str) -> None:
        sql(db, "CREATE TABLE effects (n integer)")
        if name not in DBOS:
            call(POSTRIDER, "migrate", "--store", db)
        if name == SLEEPERS:
            call(PYTHON, OURS, "sleep", db, 0, 1)
            copy_the_sleeper(db, bench.size(100000))

    with bench.fresh(bench.template(("sagas", name in DBOS, name == SLEEPERS), fill)) as (db, _):
        seconds = float(call(*PROGRAMS[name], db, count, starters, timeout=120).splitlines()[-1])
        effects = int(sql(db, "SELECT count(*) FROM effects WHERE n > 0"))
    return {"per_s": count / seconds, "missing": max(3 * count - effects, 0), "repeated": max(effects - 3 * count, 0)}


BLOCKS = [
    *on_both_databases("sagas", [CPP, PSYCOPG, SQLALCHEMY, *DBOS], sagas, once=[PSYCOPG, "DBOS"], goals=[
        Goal("sagas of three steps", "per_s", CPP, DBOS, "4 or more"),
        Goal("sagas of three steps", "per_s", PSYCOPG, DBOS),
        Goal("sagas of three steps", "per_s", SQLALCHEMY, DBOS, "1.5 or more")]),
    Block("sleeping_sagas", [PSYCOPG, SLEEPERS], sagas, goals=[
        Goal("sagas of three steps", "per_s", SLEEPERS, [PSYCOPG], "0.9 or more")]),
]
