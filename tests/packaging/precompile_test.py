"""Precompiled headers after an upgrade of the system, in a tiny project with a system header of its own."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import SOURCE, need

PROJECT = f"""
    cmake_minimum_required(VERSION 4.4)
    project(tiny CXX)
    include("{SOURCE}/cmake/Precompile.cmake")
    include_directories(SYSTEM "a system")
    add_library(shared OBJECT empty.cpp)
    postrider_precompile_headers(shared <packaged.h>)
    target_compile_options(shared PRIVATE "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
    add_executable(program main.cpp)
    target_precompile_headers(program REUSE_FROM shared)
    """
PACKAGE_TIME = 1_600_000_000


class Upgrade(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "CMakeLists.txt").write_text(PROJECT)
        (self.folder / "empty.cpp").touch()
        (self.folder / "main.cpp").write_text("int main() { return packaged; }\n")
        (self.folder / "a system").mkdir()

    def install(self, name: str, text: str) -> None:
        """Does what dpkg does: the file gets the time of its package, and is renamed into its place."""
        new = self.folder / "a system" / f"{name}.dpkg-new"
        new.write_text(text)
        os.utime(new, (PACKAGE_TIME, PACKAGE_TIME))
        new.replace(new.with_name(name))

    def run_tool(self, *command: str) -> str:
        # Without CCACHE_DEPEND, ccache takes headers that differ only in comments for equal.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("CCACHE_")}
        environment |= {"CCACHE_DIR": str(self.folder / "ccache"), "CCACHE_SLOPPINESS": "pch_defines,time_macros"}
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def check_upgrades(self, compiler: str, *launcher: str) -> None:
        self.run_tool("cmake", "-S.", "-Bbuild", "-GNinja", f"-DCMAKE_CXX_COMPILER={compiler}",
                      f"-DCMAKE_CXX_COMPILER_LAUNCHER={';'.join((*launcher, need('ccache')))}")
        for value, comment in ((1, ""), (2, ""), (2, "// Only this is new."), (1, "")):
            self.install("packaged.h", f"#pragma once\nconstexpr int packaged = {value}; {comment}\n")
            self.run_tool("ninja", "-Cbuild")
            self.assertEqual(subprocess.call([self.folder / "build/program"]), value)
        self.assertIn("no work to do", self.run_tool("ninja", "-Cbuild"))

        self.install("unrelated.h", "")
        self.assertNotIn("Building", self.run_tool("ninja", "-Cbuild"))
        self.assertIn("no work to do", self.run_tool("ninja", "-Cbuild"))

    def test_gcc_compiles_the_new_header(self) -> None:
        self.check_upgrades(need("g++"))

    def test_clang_compiles_the_new_header(self) -> None:
        self.check_upgrades(need("clang++-22"))

    def test_clang_in_the_place_of_gcc_compiles_the_new_header(self) -> None:
        self.check_upgrades(need("g++"), str(SOURCE / "cmake/clang-for-tests"), need("clang++-22"), need("g++"))
