"""The npm package in the module systems, compilers and bundlers that applications use."""

import shutil

from examples_test import BUILD, WORK, EmptyFolder

MIGRATE = 'import { migrate } from "postrider";\nmigrate("sqlite:app.db").then(() => console.log("migrated"));\n'


class Tools(EmptyFolder):
    def setUp(self):
        super().setUp()
        shutil.copytree(WORK / "node_modules/postrider", self.folder / "node_modules/postrider")
        (self.folder / "node_modules/@types").symlink_to(WORK / "node_modules/@types")

    def test_require_and_import_get_the_same_classes(self):
        """Like Jest, Node.js before 20.19 cannot require an ES module."""
        (self.folder / "app.cjs").write_text("""
            const { Retry } = require("postrider");
            const { assertEvents } = require("postrider/testing");
            import("postrider").then((imported) => console.log(imported.Retry === Retry, typeof assertEvents));""")
        self.environment["NODE_OPTIONS"] = " ".join(
            {"--no-experimental-require-module"} & set(self.run_program("node", "--help").split()))
        self.assertEqual(self.run_program("node", "app.cjs"), "true function\n")

    def test_a_bundle_finds_the_program_in_the_package(self):
        program = self.folder / "node_modules/postrider/program/bin/postrider"
        program.parent.mkdir(parents=True)
        program.symlink_to(BUILD / "bin/postrider")
        del self.environment["POSTRIDER"]
        (self.folder / "app.js").write_text(MIGRATE)
        for kind, output in (("cjs", "out/app.cjs"), ("esm", "out/app.mjs")):
            with self.subTest(kind):
                self.run_program(WORK / "node_modules/esbuild/bin/esbuild", "app.js", "--bundle", "--minify",
                                 "--platform=node", f"--format={kind}", f"--outfile={output}", "--log-level=error")
                self.assertEqual(self.run_program("node", output), "migrated\n")

    def test_adapters_that_are_written_in_place_compile_in_a_strict_commonjs_project(self):
        (self.folder / "app.ts").write_text("""
            import { emit, inbox, type Queryable } from "postrider";
            import { assertEvents } from "postrider/testing";
            declare function select(sql: string, values: unknown[]): Promise<object[]>;
            const id: Promise<string> = emit({ dialect: "mysql", query: (sql, values) => select(sql, values) }, "a");
            void assertEvents({ dialect: "sqlite", query: (sql, values) => select(sql, values) }, [], () => id);
            inbox<Queryable>((body) => body({ dialect: "postgres", query: (sql, values) => select(sql, values) }),
              (job, tx) => emit(tx, job.type));""")
        self.run_program("node", WORK / "node_modules/typescript/bin/tsc", "app.ts", "--noEmit", "--strict",
                         "--target", "es2025", "--module", "commonjs", "--types", "node", "--skipLibCheck")
