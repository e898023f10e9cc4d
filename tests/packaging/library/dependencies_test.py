"""How a parent project's build finds the libraries that Postrider uses. Projects are only configured."""

import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import SOURCE

NO_PKG_CONFIG = "-DPKG_CONFIG_EXECUTABLE=/bin/false"
UNUSED = [f"-DPOSTRIDER_WITH_{name}=OFF" for name in ("MARIADB", "KAFKA", "NATS", "REDIS", "RABBITMQ", "HTTP")]


def without(*packages: str) -> list[str]:
    return [f"-DCMAKE_DISABLE_FIND_PACKAGE_{package}=ON" for package in packages]


class Dependencies(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "main.cpp").write_text("int main() {}\n")

    def configure(self, component: str, *options: str, before: str = "", after: str = "", status: int = 0) -> str:
        """Returns CMake's output on one line."""
        (self.folder / "CMakeLists.txt").write_text(f"""
            cmake_minimum_required(VERSION 4.4)
            project(mine LANGUAGES CXX)
            {before}
            add_subdirectory("{SOURCE}" postrider)
            {after}
            add_executable(mine main.cpp)
            target_link_libraries(mine PRIVATE postrider::{component})
            """)
        command = ["cmake", "-S.", "-Bbuild", "-GNinja", *UNUSED, *options]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def compile_command(self, library: str) -> str:
        units = json.loads(subprocess.check_output(["ninja", "-C", self.folder / "build", "-t", "compdb"]))
        return next(str(unit["command"]) for unit in units
                    if f"postrider_{library}.dir" in unit["output"] and unit["output"].endswith(".o"))

    def test_cmake_packages_are_enough_and_their_targets_stay_out_of_the_parent(self) -> None:
        own = "add_library(own INTERFACE)\nadd_library(SQLite::SQLite3 ALIAS own)"
        self.configure("app_sqlite", NO_PKG_CONFIG, after=own)
        self.assertIn("libsqlite3.so", (self.folder / "build/build.ninja").read_text())

    def test_pkg_config_is_the_last_resort(self) -> None:
        self.configure("app_postgres", *without("PostgreSQL", "tomlplusplus", "prometheus-cpp", "nlohmann_json"))
        self.assertIn("postgresql", self.compile_command("store_postgres"))

    def test_the_headers_of_utfcpp_need_no_package(self) -> None:
        shutil.copytree("/usr/include/utf8cpp", self.folder / "include")
        self.configure("sqlite", *without("utf8cpp"), f"-DCMAKE_PREFIX_PATH={self.folder}")
        self.assertIn(f"{self.folder}/include", self.compile_command("base"))

    def test_a_library_that_the_parent_builds_comes_first(self) -> None:
        own = """add_library(own STATIC main.cpp)
            target_compile_definitions(own PUBLIC OWN_SQLITE)
            add_library(SQLite::SQLite3 ALIAS own)"""
        self.configure("sqlite", before=own)
        self.assertIn("-DOWN_SQLITE", self.compile_command("store_sqlite"))
        self.assertNotIn("libsqlite3.so", (self.folder / "build/build.ninja").read_text())

    def test_the_parent_may_build_abseil_before_or_after_postrider(self) -> None:
        own = """add_library(own STATIC main.cpp)
            target_compile_definitions(own PUBLIC OWN_ABSEIL)
            add_library(absl::time ALIAS own)"""
        self.configure("relay", before=own)
        self.assertIn("-DOWN_ABSEIL", self.compile_command("schedule"))
        self.assertNotIn("libabsl_time.so", (self.folder / "build/build.ninja").read_text())
        self.configure("relay", after=own)

    def test_the_parent_may_give_aliases_to_imported_libraries(self) -> None:
        aliases = """find_package(PkgConfig REQUIRED)
            pkg_check_modules(SQLITE REQUIRED IMPORTED_TARGET GLOBAL sqlite3)
            add_library(SQLite::SQLite3 ALIAS PkgConfig::SQLITE)
            pkg_check_modules(PQ REQUIRED IMPORTED_TARGET libpq)
            add_library(own::pq ALIAS PkgConfig::PQ)
            add_library(PostgreSQL::PostgreSQL INTERFACE IMPORTED)
            target_link_libraries(PostgreSQL::PostgreSQL INTERFACE own::pq)"""
        self.assertRegex(self.configure("sqlite", before=aliases), "POSTGRES: ON.*SQLITE: ON")

    def test_the_modules_the_variables_and_the_files_of_the_parent_stay_its_own(self) -> None:
        for name in [*(module.name for module in SOURCE.glob("cmake/*.cmake")), "GNUInstallDirs.cmake"]:
            (self.folder / name).write_text(f'message(FATAL_ERROR "The {name} of the parent was loaded.")')
        self.configure("app_sqlite", before='list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}")')
        self.assertNotRegex((self.folder / "build/CMakeCache.txt").read_text(),
                            "CMAKE_PROJECT_VERSION|CMAKE_INSTALL_LIBDIR")
        self.assertFalse((self.folder / "build/compile_commands.json").exists())

    def test_a_writer_needs_neither_boost_nor_time_zones(self) -> None:
        output = self.configure("postgres", NO_PKG_CONFIG, *without("Boost", "absl"))
        self.assertRegex(output, r"APP: OFF \(not found: Boost.*libabsl-dev")

    def test_one_message_names_all_that_is_missing(self) -> None:
        missing = without("fmt", "nlohmann_json", "tomlplusplus", "prometheus-cpp")
        output = self.configure("app_sqlite", NO_PKG_CONFIG, *missing, status=1)
        self.assertRegex(output, "Libraries not found: fmt.*nlohmann_json.*tomlplusplus.*prometheus-cpp")

    def test_the_headers_of_mariadb_may_be_under_mysql(self) -> None:
        shutil.copytree("/usr/include/mariadb", self.folder / "include/mysql")
        (self.folder / "unofficial-libmariadb-config.cmake").write_text(f"""
            add_library(unofficial::libmariadb INTERFACE IMPORTED)
            target_include_directories(unofficial::libmariadb INTERFACE "{self.folder}/include")
            target_link_libraries(unofficial::libmariadb INTERFACE mariadb)
            """)
        self.configure("mariadb", "-DPOSTRIDER_WITH_MARIADB=ON", f"-DCMAKE_PREFIX_PATH={self.folder}")
        self.assertIn(f"{self.folder}/include/mysql", self.compile_command("store_mariadb"))
