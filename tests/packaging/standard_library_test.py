"""Clang on a system whose own GCC is older than the g++ in PATH, in a tiny project."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import SOURCE, need

PROJECT = f"""
    cmake_minimum_required(VERSION 4.4)
    project(tiny CXX)
    set(CMAKE_CXX_STANDARD 23)
    set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
    include("{SOURCE}/cmake/StandardLibrary.cmake")
    add_executable(program main.cpp)
    """
PROGRAM = """
    #include <vector>
    int main() {
      std::vector<int> numbers;
      numbers.append_range(std::vector{1, 2, 3});
      return numbers.back();
    }
    """


class OlderSystem(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "tiny").mkdir()
        (self.folder / "tiny/CMakeLists.txt").write_text(PROJECT)
        (self.folder / "tiny/main.cpp").write_text(PROGRAM)
        self.clang = need("clang++-22")
        if self.run_tool(self.clang, "-std=c++23", "-fsyntax-only", "tiny/main.cpp").returncode == 0:
            self.skipTest("the system's own GCC is recent")

    def run_tool(self, *command):
        # This machine may have a file that points Clang to the newer GCC.
        return subprocess.run(command, cwd=self.folder, env=os.environ | {"CLANG_NO_DEFAULT_CONFIG": "1"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def check_program(self, *options):
        for command in (["cmake", "-Bbuild", "-GNinja", *options], ["ninja", "-Cbuild"]):
            done = self.run_tool(*command)
            self.assertEqual(done.returncode, 0, done.stdout)
        self.assertEqual(subprocess.call([next(self.folder.glob("build/**/program"))]), 3)

    def test_clang_uses_the_library_of_the_newer_gcc(self):
        self.check_program("-Stiny", f"-DCMAKE_CXX_COMPILER={self.clang}")

    def test_clang_in_the_place_of_gcc_uses_its_library(self):
        gcc = need("g++")
        self.check_program("-Stiny", f"-DCMAKE_CXX_COMPILER={gcc}",
                           f"-DCMAKE_CXX_COMPILER_LAUNCHER={SOURCE}/cmake/clang-for-tests;{self.clang};{gcc}")

    def test_a_parent_project_is_told_which_flag_it_needs(self):
        (self.folder / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 4.4)\nproject(parent CXX)\nadd_subdirectory(tiny)\n")
        refused = self.run_tool("cmake", "-S.", "-Bbuild", "-GNinja", f"-DCMAKE_CXX_COMPILER={self.clang}")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("--gcc-install-dir=FOLDER", refused.stdout)

        folder = Path(self.run_tool("g++", "-print-libgcc-file-name").stdout).parent
        self.check_program("-S.", f"-DCMAKE_CXX_FLAGS=--gcc-install-dir={folder}")
