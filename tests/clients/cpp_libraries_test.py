"""The C++ client with other libraries and both compilers. contract_test.py has the setup."""

import os
import pathlib
import subprocess
import unittest
import urllib.parse

import contract_test
from contract_test import DIALECT, HERE, PREFIX, SCHEMA, Fixture
from harness import BUILD, SOURCE, need

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", "~/.cache")).expanduser() / "postrider"
FLAGS = ["-std=c++23", "-Wall", "-Wextra", "-Wconversion", "-Wshadow", "-Werror",
         f"-I{SOURCE}/include", f"-I{SOURCE}/tests"]
FOLDERS = "client store/postgres store/mariadb store/sqlite store/adoption store/sql store/common values base"


def setUpModule():
    global db
    subprocess.run([SOURCE / "scripts/install-deps", "cpp-libraries"], check=True)
    contract_test.setUpModule()
    db = contract_test.db


def run(*words):
    return subprocess.check_output(words, text=True)


def from_conda_forge(package, *options):
    folder = CACHE / package.replace("=", "-")
    if not (folder / "complete").exists():
        run(need("micromamba"), "create", "-qy", "-p", folder, "-c", "conda-forge", *options, package)
        (folder / "complete").touch()
    return folder


def system_includes(*modules):
    return [flag.replace("-I", "-isystem") for flag in run("pkg-config", "--cflags", *modules).split()]


class WithProgram(Fixture):
    def check_program(self, name, flags, libraries):
        program, url = db.folder / name, urllib.parse.urlsplit(db.url)
        run("g++", *FLAGS, *flags, "-fPIC", "-c", HERE / f"cpp/libraries/{name}.cpp", "-o", f"{program}.o")
        archives = [BUILD / f"src/{folder}/libpostrider_{folder.replace('/', '_')}.a" for folder in FOLDERS.split()]
        run("g++", f"{program}.o", "-o", program, *archives, *libraries,
            *run("pkg-config", "--libs", "libpq", "libmariadb", "sqlite3", "fmt", "openssl").split())
        after_commit = run(program, DIALECT, SCHEMA, PREFIX, url.path[1:] if url.port else url.path, str(url.port or 0))
        self.assertEqual(after_commit, "no_transaction")
        self.assertEqual(self.events("type, payload"),
                         [("order.placed", '{"id":2}')] * 2 + [("ship", '{"id":2}')] * 3 + [("report", "{}")])
        self.assertEqual(db.sql("SELECT count(*) FROM @outbox_deliveries"), [(4,)])


class Handles(WithProgram, unittest.TestCase):
    def test_soci_shares_its_transaction(self):
        self.check_program("with_soci", system_includes("libpq", "libmariadb"),
                           [f"-lsoci_{part}" for part in ("core", "postgresql", "mysql", "sqlite3")])

    def test_qt_shares_its_transaction(self):
        self.check_program("with_qt", system_includes("Qt6Sql"), ["-lQt6Sql", "-lQt6Core"])


class Versions(WithProgram, unittest.TestCase):
    def test_each_major_version_of_libpqxx_shares_its_transaction(self):
        self.check_program("with_pqxx", [], ["-lpqxx"])
        for version in ("7.10.5", "8.0.1"):
            with self.subTest(version):
                self.setUp()
                folder = from_conda_forge(f"libpqxx={version}", "--no-deps")
                self.check_program("with_pqxx", ["-isystem", folder / "include"], [
                    folder / "lib/libpqxx.so", f"-Wl,-rpath,{folder}/lib"])

    def test_all_headers_compile_after_qt_with_both_compilers(self):
        headers = [file for file in (SOURCE / "include").rglob("*.hpp") if "conformance" not in file.name]
        source = db.folder / "headers.cpp"
        source.write_text("".join(f"#include <{name}>\n" for name in (
            "QObject", *headers, "clients/cpp/libraries/orders.hpp")) + "class Window { public slots: void show(); };")
        pqxx = from_conda_forge("libpqxx=8.0.1", "--no-deps") / "include"
        gcc = pathlib.Path(run("g++", "-print-libgcc-file-name")).parent  # Clang would take Debian's older library.
        for compiler in ([need("g++")], [need("clang++-22"), f"--gcc-install-dir={gcc}"]):
            with self.subTest(compiler[0]):
                run(*compiler, *FLAGS, "-fPIC", "-fsyntax-only", *system_includes("Qt6Core"), "-isystem", pqxx, source)
