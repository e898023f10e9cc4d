"""How the program is built, and of what."""

import json
import re
import subprocess
import unittest

from harness import BUILD, SOURCE, need

PROGRAM = BUILD / "bin/postrider"


def output_of(*words):
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout


class Build(unittest.TestCase):
    def test_each_control_of_the_manual_has_a_test(self):
        manual = (SOURCE / "docs/internals/controls.md").read_text()
        tests = "".join(path.read_text() for path in SOURCE.glob("tests/**/*_test.py"))
        for number in range(1, 41):
            self.assertTrue(re.search(rf"^\| (S\d+, )?S{number}\b", manual, re.M), number)
            self.assertTrue(re.search(rf"def test\w*_S{number}_", tests), number)

    def test_S33_the_program_is_hardened(self):
        elf = output_of(need("readelf"), "--wide", "--program-headers", "--dynamic", "--dyn-syms", PROGRAM)
        for protection, pattern in {"position independence": r"FLAGS_1.* PIE",
                                    "read-only relocations": r"GNU_RELRO",
                                    "binding at the start": r"FLAGS_1.* NOW",
                                    "a stack that cannot be executed": r"GNU_STACK.* RW +0",
                                    "stack protector": r"__stack_chk_fail"}.items():
            self.assertTrue(re.search(pattern, elf), protection)
        self.assertNotRegex(elf, r"TEXTREL|LOAD.* RWE")

    def test_S34_the_bill_of_materials_has_every_linked_library_with_its_version(self):
        need("dpkg-query")
        components = json.loads(output_of(SOURCE / "scripts/sbom", PROGRAM))["components"]

        files = {each["value"] for component in components for each in component["properties"]}
        linked = re.findall(r"NEEDED.*\[(lib.+)\]", output_of(need("readelf"), "--dynamic", PROGRAM))
        self.assertLessEqual({*linked, "json.hpp"}, files)
        for component in components:
            self.assertRegex(component["purl"], r"^pkg:\w+/.+@\d")

    def test_S34_neither_configuring_nor_building_the_program_downloads_anything(self):
        scripts = [SOURCE / "CMakeLists.txt", *SOURCE.glob("cmake/*"), *SOURCE.glob("src/**/CMakeLists.txt")]
        for script in filter(lambda path: path.is_file(), scripts):
            self.assertNotRegex(script.read_text(), r"FetchContent_|ExternalProject_|file\(DOWNLOAD", script)
        commands = output_of(need("ninja"), "-C", BUILD, "-t", "commands", "postrider")
        self.assertEqual(re.findall(r"(?:^|&& )(?:\S*/)?(curl|wget|git|npm|npx|mvn|pip3?) ", commands, re.M), [])
