"""scripts/lint-new on a small repository: it judges new files, and only those."""

import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from harness import SOURCE, need

# A file of each linter, with the words of the finding.
FAULTY = {
    "src/a.cpp": ("int BadName() { return 0; }\n", "readability-identifier-naming"),
    "src/a.py": ("import os\n", "F401"),
    "src/b.py": ("def untyped(value):\n    return value\n", "no-untyped-def"),
    "scripts/a": ("#!/bin/sh\necho $1\n", "SC2086"),
}
# Their tools are large downloads, so they are tried by `make test-full` only.
FAULTY_ELSEWHERE = {
    "web/a.js": ("undeclared();\n", "no-undef"),
    "client/a.ts": ('export const count: number = "1";\n', "TS2322"),
    "go/go.mod": ("module example\n\ngo 1.27\n", ""),
    "go/a.go": ('package a\n\nimport "fmt"\n\nfunc A() { fmt.Printf("%d", "1") }\n', "wrong type string"),
    "go/b.go": ("package a\nfunc  B() {}\n", "gofmt"),
    "php/a.php": ("<?php\n\necho 1 +;\n", "Generic.PHP.Syntax"),
}


class Lint(unittest.TestCase):
    def setUp(self):
        need("clang-tidy-22")
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(SOURCE / ".clang-tidy", self.root)
        self.write({".gitignore": ("build\n", ""), "build/lint/compile_commands.json": (json.dumps(
            [{"file": f"{self.root}/src/a.cpp", "command": "c++ -o a.dir/a.o -c src/a.cpp"}]), "")})
        self.git("init")

    def git(self, *words):
        subprocess.run([need("git"), "-c", "user.name=test", "-c", "user.email=test@example.invalid", *words],
                       cwd=self.root, capture_output=True, check=True)

    def write(self, files):
        for name, (text, _) in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)

    def release(self):
        self.git("add", "--all")
        self.git("commit", "--no-gpg-sign", "--message=release")

    def lint(self):
        return subprocess.run([SOURCE / "scripts/lint-new", "--root", self.root, "--since", "HEAD"],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def assert_each_is_found(self, files):
        self.release()
        self.write(files)
        done = self.lint()
        self.assertEqual(done.returncode, 1, done.stdout)
        for _, finding in files.values():
            self.assertIn(finding, done.stdout)

    def test_faults_in_new_cpp_python_and_shell_files_are_found(self):
        self.assert_each_is_found(FAULTY)

    def test_cpp_files_are_read_together_unless_their_private_names_clash(self):
        self.release()
        private = "namespace {{\nconstexpr int {} = 1;\n}}\nint {}() {{ return 1; }}\nint main() {{}}\n"
        self.write({f"{folder}/a.cpp": (private.format(constant, function), "") for folder, constant, function in (
            ("one", "same", "FirstName"), ("two", "same", "SecondName"), ("zero", "other", "ThirdName"))})
        done = self.lint()
        self.assertIn("2 of 2 checks failed", done.stdout)
        self.assertNotIn("redefinition", done.stdout)
        for function in "FirstName", "SecondName", "ThirdName":
            self.assertIn(f"invalid case style for function '{function}'", done.stdout)

    def test_older_files_and_moved_ones_are_left_alone_and_tests_need_no_types(self):
        self.write(FAULTY)
        self.release()
        self.git("mv", "src/a.py", "src/moved.py")
        self.write({"tests/c.py": ("def without_types(first, second):\n    return first + second\n", "")})
        done = self.lint()
        self.assertEqual((done.returncode, done.stdout), (0, "lint-new: 1 new files, 0 of 1 checks failed\n"))


class OtherLanguages(Lint):
    def test_faults_in_new_javascript_typescript_and_go_files_are_found(self):
        self.assert_each_is_found(FAULTY_ELSEWHERE)
