"""Writes an event, a job and a schedule, and runs the job with the test helpers."""

import sqlite3

import postrider
from postrider import testing

worker = postrider.Worker()
worker.job("welcome")(lambda job: print("Welcome,", job.payload))
db = sqlite3.connect(":memory:")
testing.create_tables(db)
db.execute("BEGIN")
with db, testing.assert_events(db, "user.added", "welcome"):
    postrider.emit(db, "user.added")
    postrider.enqueue(db, "welcome", "Ada")
    postrider.set_schedule(db, "nightly", "welcome", "Bob", cron="@daily")
testing.run_jobs(worker, db, raise_errors=True)
