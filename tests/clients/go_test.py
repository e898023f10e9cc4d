"""Runs the Go client's own tests. `prepare` has compiled all but those of Observability."""

import os
import subprocess
import unittest

import contract_test
from contract_test import HERE, PREFIX, SCHEMA, WORK


def run(*command, cwd, **variables):
    subprocess.run(command, cwd=cwd, check=True, env=os.environ | variables)


class Api(unittest.TestCase):
    def test_the_api_on_the_database_that_client_store_chooses(self):
        run(WORK / "api.test", "-test.timeout=8m", cwd=HERE / "go/api", ACTOR_STORE=contract_test.Database().url,
            ACTOR_SCHEMA=SCHEMA, ACTOR_PREFIX=PREFIX)


class HowTo(unittest.TestCase):
    def test_the_code_of_the_guides(self):
        run(WORK / "how_to.test", "-test.timeout=8m", cwd=WORK)


class Observability(unittest.TestCase):
    def test_opentelemetry_and_sentry(self):
        run("go", "test", "-count=1", "-vet=off", "./observability", cwd=HERE / "go")
