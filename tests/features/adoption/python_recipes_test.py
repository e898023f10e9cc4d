"""The recipes for Django and SQLAlchemy."""

import os
import unittest

import application
from harness import SOURCE
from recipes import Recipes

ALEMBIC = "postrider migrate --print > migrations/versions/"


class PythonRecipes(Recipes):
    def setUp(self):
        if not (SOURCE / "build/recipes-python/installed").exists():
            raise (AssertionError if os.environ.get("CI") else unittest.SkipTest)("run scripts/fetch-recipes")
        super().setUp()

    def test_django(self):
        self.follow("django", self.url("postgres"), "postrider migrate --print > shop/")

    def test_sqlalchemy_with_alembic(self):
        self.follow("sqlalchemy", self.url("postgresql+psycopg"), "postrider migrate --print > migrations/versions/")


class OnSqlite(PythonRecipes, application.Sqlite):
    def url(self, _scheme):
        return f"sqlite:///{self.folder}/app.db"


class OnPostgres(PythonRecipes, application.Postgres):
    def url(self, scheme):
        return f"{scheme}://{self.OWNER}@{self.address()}"

    def test_alembic_with_asyncpg(self):
        self.follow("sqlalchemy", self.url("postgresql+psycopg"), ALEMBIC, self.url("postgresql+asyncpg"))


class WithPymysql(PythonRecipes):
    test_django = None  # Its recipe has no driver for these servers.

    def url(self, _scheme):
        return f"mysql+pymysql://{self.OWNER}@{self.address()}"


class OnMariadb(WithPymysql, application.Mariadb):
    pass


class OnMysql(WithPymysql, application.Mysql):
    pass
