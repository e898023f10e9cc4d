"""Runs the tests of the Spring Boot starter, which are in java/src/test, and uses the jars from another project."""

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import contract_test
from contract_test import BUILD, HERE, KIND, SOURCE, WORK

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
BUILT = WORK / "java/tests/clients/java/target"


def server_url():
    port = (BUILD / "tests/servers" / KIND / "address").read_text().split()[-1]
    return f"postgresql://postgres@127.0.0.1:{port}" if KIND == "postgres" else f"{KIND}://tester@127.0.0.1:{port}"


def temporary_folder(test):
    return pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))


def start_broker(test, name):
    """Returns its URL."""
    script, folder = SOURCE / "scripts/servers" / name, temporary_folder(test) / name
    environment = os.environ | {"POSTRIDER_BUILD_DIR": str(BUILD)}
    url = subprocess.check_output([script, "start", folder], env=environment, text=True).split()[0]
    test.addCleanup(subprocess.run, [script, "stop", folder], env=environment, check=True)
    return url


def run_junit(*classes, libraries=BUILT / "classpath", **variables):
    subprocess.run([*JAVA, "-cp", f"{BUILT}/test-classes:{libraries.read_text()}",
                    "org.junit.platform.console.ConsoleLauncher", "execute", "--disable-ansi-colors",
                    "--fail-if-no-tests", *(f"--select-class=starter.{name}" for name in classes)], timeout=500,
                   env=os.environ | {"JAVA_TEST_SERVER": server_url(), "LC_ALL": "C.UTF-8"} | variables, check=True)


class Starter(unittest.TestCase):
    def test_the_outbox_and_the_inbox_follow_springs_transactions(self):
        # The tests without a server need one run, and only MySQL's driver lets a connection choose its character set.
        run_junit("TransactionsTest", "WithoutServerTest" if KIND == "postgres" else "CharacterSetTest")


class Migrations(unittest.TestCase):
    def test_the_jar_creates_and_upgrades_the_tables(self):
        run_junit("MigrationsTest")


class Listeners(unittest.TestCase):
    def test_listeners_on_spring_boot_4_and_everything_on_spring_boot_3(self):
        brokers = {f"JAVA_TEST_{name.upper()}": start_broker(self, name) for name in ("kafka", "rabbitmq")}
        with self.subTest("Spring Boot 4"):
            run_junit("RefusedListenersTest", "BrokersTest", **brokers)
        folder, project = temporary_folder(self), "tests/clients/java/boot3"
        subprocess.run([SOURCE / "scripts/build-java", folder, "clients/java", project], check=True)
        run_junit("TransactionsTest", "WithoutServerTest", "MigrationsTest", "RefusedListenersTest", "BrokersTest",
                  libraries=folder / project / "target/classpath", **brokers)


class Outside(unittest.TestCase):
    def test_a_new_project_needs_one_dependency_and_its_data_source(self):
        folder = temporary_folder(self)
        # Maven's cache is borrowed, so that it neither has the jars already nor keeps them.
        cache, repository = pathlib.Path.home() / ".m2/repository", folder / "repository"
        (repository / "io").mkdir(parents=True)
        for entry in (*cache.iterdir(), *(cache / "io").iterdir()):
            if entry not in (cache / "io", cache / "io/postrider"):
                (repository / entry.relative_to(cache)).symlink_to(entry)
        subprocess.run([SOURCE / "scripts/build-java-client", repository], check=True)
        shutil.copytree(HERE / "java/outside", folder / "app")
        subprocess.run(["mvn", "--batch-mode", "--quiet", f"-Dmaven.repo.local={repository}", "package"],
                       cwd=folder / "app", env=os.environ | {"MAVEN_OPTS": " ".join(JAVA[1:])}, check=True)

        database = contract_test.Database(migrated=False)
        name = database.url.replace("postgres@", "")
        subprocess.run([*JAVA, "-jar", folder / "app/target/app-1.jar", f"--spring.datasource.url=jdbc:{name}",
                        "--spring.datasource.username=postgres"], check=True)
        relayed = subprocess.check_output([BUILD / "bin/postrider", "relay", f"--store={database.url}", "--to=stdout:"],
                                          text=True)
        self.assertIn(r'"payload":"{\"id\":1,\"item\":\"lamp\"}"', relayed)
