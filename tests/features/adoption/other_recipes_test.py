"""The recipes for knex, pgx, JDBC and PDO. They download their dependencies."""

import application
from harness import need
from recipes import Recipes


class JdbcRecipe(Recipes):
    def jdbc_url(self):
        return f"jdbc:{self.SCHEME}://{self.address()}?user={self.OWNER}"

    def test_jdbc_with_flyway(self):
        need("mvn")
        self.follow("jdbc", self.jdbc_url(), "postrider migrate --write")


class OnSqlite(JdbcRecipe, application.Sqlite):
    def jdbc_url(self):
        return "jdbc:sqlite:app.db"


class OnPostgres(JdbcRecipe, application.Postgres):
    def url(self):
        return f"postgresql://{self.OWNER}@{self.address()}"

    def test_knex(self):
        need("npm")
        self.follow("knex", self.url(), "postrider migrate --print > migrations/001")

    def test_pgx(self):
        need("go")
        self.follow("pgx", self.url(), "postrider migrate && go")

    def test_pdo(self):
        need("php")
        self.follow("php", self.url(), "postrider migrate && php")


class OnMariadb(JdbcRecipe, application.Mariadb):
    def jdbc_url(self):
        return super().jdbc_url() + "&sslMode=disable"


class OnMysql(JdbcRecipe, application.Mysql):
    pass
