"""The reference, man pages, completion and the course, in the programs that read them."""

import re

from harness import BUILD, SOURCE, UPDATE_GOLDEN, Deployment, need

GENERATOR = BUILD / "src/program/postrider-manual"
DEBIAN = SOURCE / "packaging/debian"
COMPLETIONS = {
    "postrider doc": "doctor",
    "postrider dead ret": "retry",
    "postrider saga retry ID --dry": "--dry-run",
    "postrider relay --loop --log-level war": "warning",
    "postrider status --config postrider.t": "postrider.toml",
}
# zsh completes only on a terminal. Tab completes, and Ctrl-A leads to the start of the line.
ZSH = r"""
    zmodload zsh/zpty
    zpty shell zsh -f
    zpty -w shell 'bindkey -e; fpath+=$PWD; autoload compinit; compinit -u -D'
    for line; do zpty -w shell $line$'\t\C-a>>completed echo '; done
    zpty -w shell exit
    zpty -r shell >/dev/null
    cat completed
    """


class Manual(Deployment):
    def setUp(self):
        super().setUp()
        self.environment |= {"PATH": f"{BUILD}/bin:{SOURCE}/build/python/bin:/usr/bin:/bin", "HOME": str(self.folder),
                             "TERM": "xterm"}

    def test_the_reference_is_current(self):
        self.run_program(GENERATOR, "markdown", self.folder)
        page, generated = SOURCE / "docs/reference/configuration.md", (self.folder / "configuration.md").read_text()
        if UPDATE_GOLDEN:
            page.write_text(generated)
        self.assertTrue(page.read_text() == generated, f"{page} is out of date; run `make reference`")

    def test_the_reference_lists_each_error_code_with_its_exit_code(self):
        numbers = dict(re.findall(r"(\w+) = (\d+),", (SOURCE / "src/cli/exit_code.hpp").read_text()))
        groups = re.findall(r"(?s)(case .*?)return ExitCode::(\w+);", (SOURCE / "src/cli/exit_code.cpp").read_text())
        expected = {code: numbers[name] for cases, name in groups for code in re.findall(r"ErrorCode::(\w+)", cases)}
        page = (SOURCE / "docs/reference/errors.md").read_text()

        self.assertIn("config_invalid", expected)
        self.assertEqual(dict(re.findall(r"(?m)^\| `(\w+)` \| (\d+) ", page)), expected)

    def test_man_pages_render_without_warnings_and_say_what_the_help_says(self):
        def render(*pages):
            return self.run_program("sh", "-c", '"$@" 2>&1', "-", need("groff"), "-Kutf8", "-man", "-ww",
                                    "-Tutf8", "-P-cbou", *pages)
        self.run_program(GENERATOR, "man", ".")

        self.assertEqual(render("-z", *self.folder.glob("man?/*")), "")
        self.assertIn("postrider-dead(1)", render("man1/postrider.1"))
        self.assertIn("POSTRIDER_RELAY_BATCH", render("man5/postrider.toml.5"))
        page = render("man1/postrider-saga-answer.1")
        self.assertIn("[OPTIONS] id step outcome", page)
        for text in re.findall(r"(?m)^  (--\S+|postrider .*)", self.cli("saga", "answer", "--help")):
            self.assertIn(text, page)

    def test_zsh_completes_commands_options_choices_and_files(self):
        (self.folder / "_postrider").symlink_to(DEBIAN / "completion.zsh")
        lines = self.run_program(need("zsh"), "-fc", ZSH, "zsh", *COMPLETIONS).splitlines()
        self.assertEqual([line.split()[-1] for line in lines], list(COMPLETIONS.values()))

    def test_fish_completes_commands_options_choices_and_files(self):
        script = "source $argv[1]; for line in $argv[2..]; complete -C $line; end"
        lines = self.run_program(need("fish"), "--no-config", "-c", script,
                                 DEBIAN / "completion.fish", *COMPLETIONS).splitlines()
        self.assertEqual([line.split()[0] for line in lines], list(COMPLETIONS.values()))

    def test_the_course_prints_what_it_says(self):
        course = (SOURCE / "docs/start/course.md").read_text()
        script, printed = ("".join(re.findall(f"(?s)```{kind}\n(.*?)```", course)) for kind in ("bash", "text"))
        self.assertEqual(self.run_program("bash", "-ec", f"exec 2>&1; mkdir empty; cd empty\n{script}"), printed)
