import sqlite3

import postrider

postrider.migrate("sqlite:app.db")  # creates Postrider's tables
worker = postrider.Worker()

@worker.job("welcome")
def welcome(job: postrider.Attempt) -> None:
    print("Welcome,", job.payload["name"])

with sqlite3.connect("app.db") as db:  # the user and the job commit together, or not at all
    db.execute("CREATE TABLE IF NOT EXISTS users (name TEXT)")
    db.execute("INSERT INTO users VALUES ('Ada')")
    postrider.enqueue(db, "welcome", {"name": "Ada"})

worker.work("sqlite:app.db", idle_timeout=1)  # without the timeout, it runs until Ctrl-C
