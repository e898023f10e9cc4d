"""Reads the fenced blocks of the manual, and runs them as a reader would."""

import collections
import contextlib
import os
import pathlib
import re
import signal
import subprocess
import tempfile

from harness import PATIENCE, SOURCE, eventually, keep_log

Block = collections.namedtuple("Block", "language text place has_source", defaults=[False])
ID_OR_TIME = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+Z")


def blocks_of(page):
    text = (SOURCE / page).read_text()
    return [Block(found[2], found[3], f"{page}:{text.count(chr(10), 0, found.start()) + 1}",
                  text.endswith(" -->\n", 0, found.start()))
            for found in re.finditer(r"(?ms)^[ >]*(```+|~~~+)([^\n]*)\n(.*?)^[ >]*\1$", text)]


def shown(page, beginning):
    """Returns the text of the only block of the page that begins like this."""
    found = [block.text for block in blocks_of(page) if block.text.startswith(beginning)]
    assert len(found) == 1, f"{page} has {len(found)} blocks that begin with {beginning!r}"
    return found[0]


def contains_lines(output, expected):
    """Ids, times and the width of a table's columns may differ, and lines may be shortened at either end."""
    def normalized(text):
        return [" ".join(ID_OR_TIME.sub("*", line).split()) for line in text.splitlines()]

    lines = normalized(output)
    return all(any(wanted in line for line in lines) for wanted in normalized(expected))


class Reader:
    """Follows a page in one shell, in which variables, functions and background processes last.

    - A bash block must succeed in every command.
    - A text block is the output of the bash block before it, which is repeated until it prints that.
    - A block whose first line is a comment with a file name is saved in that file.
    - Other blocks of Python are run, and blocks of SQL are given to `sql_shell`.
    """

    def __init__(self, test, folder, environment, sql_shell):
        self.test, self.folder, self.sql_shell = test, folder, sql_shell
        self.scripts = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        self.shell = subprocess.Popen(["bash", "--norc", "-o", "pipefail"], cwd=folder, env=environment, text=True,
                                      stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, start_new_session=True)
        self.count = 0
        test.addCleanup(self.close)

    def close(self):
        try:
            self.shell.communicate("kill $(jobs -pr) 2>/dev/null; wait\n", PATIENCE)
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.shell.pid, signal.SIGKILL)
            self.shell.wait()
            keep_log(self.test, self.logs())

    def logs(self):
        return "".join(f"\n{log.name}:\n{log.read_text()}" for log in sorted(self.folder.glob("*.log")))

    def attempt(self, script):
        """Returns whether all commands succeeded, and their output."""
        self.count += 1
        path = self.scripts / str(self.count)
        path.write_text(f"trap 'result=failed' ERR\n{script}")
        self.shell.stdin.write(f"result=ok; . '{path}' </dev/null &>'{path}.out'\n"
                               f"echo $result >'{path}.new'; mv '{path}.new' '{path}.result'\n")
        self.shell.stdin.flush()
        result = path.with_suffix(".result")
        eventually(result.exists, 0.01)
        return result.read_text() == "ok\n", path.with_suffix(".out").read_text()

    def run(self, script, expected="", place=""):
        output = ""

        def has_printed():
            nonlocal output
            succeeded, output = self.attempt(script)
            assert succeeded, "a command failed"
            return contains_lines(output, expected)

        try:
            eventually(has_printed, 0.1)
        except AssertionError as error:
            self.test.fail(f"{place}: {error}\n{script}\nexpected:\n{expected}\nprinted:\n{output}{self.logs()}")
        keep_log(self.test, output)
        return output

    def follow(self, blocks, changes=None):
        """`changes` replaces what a test cannot type as it is, such as the address of a server."""
        for old, new in (changes or {}).items():
            self.test.assertTrue(any(old in block.text for block in blocks), f"no block contains {old!r}")
            blocks = [block._replace(text=block.text.replace(old, new)) for block in blocks]
        while blocks:
            block, *blocks = blocks
            has_output = block.language == "bash" and blocks and blocks[0].language == "text"
            self.run(self.script_of(block), blocks.pop(0).text if has_output else "", block.place)

    def script_of(self, block):
        if block.language == "bash":
            return block.text
        name = re.match(r"# (\S+\.\w+)\n", block.text)
        programs = {"py": "python3", "python": "python3", "sql": self.sql_shell}
        program = f"cat > {name[1]}" if name else programs.get(block.language)
        self.test.assertTrue(program, f"{block.place}: no test runs this block")
        return f"{program} <<'END_OF_BLOCK'\n{block.text}END_OF_BLOCK\n"
