"""Runs a program of examples/python/shop_saga on PostgreSQL. The arguments are its file and its own."""

import os
import runpy
import sqlite3
import sys

import psycopg


class Cursor(psycopg.Cursor):
    def execute(self, query, params=None, **options):
        return super().execute(query.replace("?", "%s").replace("BEGIN IMMEDIATE", "SELECT 1"), params, **options)


def connect(file, sqlite_connect=sqlite3.connect, **options):
    if file == "shop.db":
        return psycopg.connect(os.environ["POSTRIDER_STORE"], cursor_factory=Cursor)
    return sqlite_connect(file, **options)


sqlite3.connect = connect
del sys.argv[0]
sys.path.insert(0, "")
runpy.run_path(sys.argv[0], run_name="__main__")
