"""Rows come and go while the dashboard asks about a bulk change. It changes only those that it has counted."""

import json
from typing import Any

import servers
from browser import Browser
from harness import SAGA_ROUTE, Daemon, eventually


class OnSqlite(Browser):
    def enqueue(self, payloads: list[Any], *words: str) -> list[str]:
        (self.folder / "payloads").write_text("\n".join(map(json.dumps, payloads)))
        return list(self.cli("job", "enqueue", "bill", "--payloads", "@payloads", *words).split())

    def jobs(self, status: str) -> list[str]:
        return sorted(job["id"] for job in self.cli_json("job", "list", "--status", status, "--limit", "9999")["jobs"])

    def fail_jobs(self, errors: list[str]) -> list[str]:
        jobs = self.enqueue([f"|{each}|" for each in errors], "--retry-delays", "none")
        worker = self.start("worker", "--queue", "default", "--exec", "sh", "-c", "cut -d '|' -f 2; exit 1")
        eventually(lambda: set(jobs) <= set(self.jobs("failed")))
        worker.stop()
        return jobs

    def show(self, serve: Daemon, page: str) -> None:
        self.open(serve)
        self.browser.get(f"{serve.url}/#{page}")

    def test_jobs_that_arrive_after_the_count_are_not_cancelled(self) -> None:
        counted = self.enqueue([{}] * 510, "--delay", "1h")  # They need two requests.
        self.show(self.start("serve"), "jobs?status=pending")
        self.click("Cancel all matching")
        self.see("Cancel 510 jobs?")
        later = self.enqueue([{}] * 4, "--delay", "1h")
        self.cli("job", "cancel", counted[0])
        self.click("Cancel 510 jobs")

        self.see("Cancelled 509 jobs. Skipped 1 job that changed after the count.")
        self.assertEqual((self.jobs("cancelled"), self.jobs("pending")), (sorted(counted), sorted(later)))

    def test_dead_letters_that_replace_the_counted_ones_are_not_discarded(self) -> None:
        self.make_dead_letters(2)
        self.show(self.start("serve"), "dead")
        self.click("Discard all matching")
        self.see("Discard 2 dead letters?")
        self.cli("dead", "retry", "--all", "--yes")
        others = self.make_dead_letters(2)  # The retried ones fail again too.
        self.click("Discard")

        self.see("Discarded 0 dead letters. Skipped 2 dead letters that changed after the count.")
        self.assertEqual((len(others), self.cli_json("dead", "list")), (4, others))

    def test_sagas_that_begin_after_the_count_are_not_cancelled(self) -> None:
        def states() -> dict[str, str]:
            return {saga["id"]: saga["state"] for saga in self.cli_json("saga", "list")}

        self.configure(SAGA_ROUTE)
        counted = [self.start_saga(key) for key in (1, 2)]
        state = states()[counted[0]]
        self.show(self.start("serve"), f"sagas?saga=place_order&state={state}")
        self.click("Cancel all")
        self.see("Would change 2 of 2 sagas.")
        later = self.start_saga(3)
        self.enter("Reason", "out of stock")

        self.see("Changed 2 of 2 sagas.")
        self.assertEqual([saga for saga, now in states().items() if now == state], [later])

    def test_the_failed_jobs_of_one_cause_are_discarded_together(self) -> None:
        *counted, other = self.fail_jobs(["no tax number"] * 52 + ["card has expired"])
        self.show(self.start("serve"), "jobs?status=failed")
        self.use('//tr[td="52 jobs"]//button[.="Discard these"]', lambda button: button.click())
        self.see("Discard 52 jobs?")
        later = self.fail_jobs(["no tax number"])
        self.click("Discard 52 jobs")

        self.see("Discarded 52 jobs.")
        self.assertEqual((self.jobs("discarded"), self.jobs("failed")), (sorted(counted), sorted([other, *later])))


class OnPostgres(OnSqlite, servers.Postgres):
    def setUp(self) -> None:
        super().setUp()
        self.environment["POSTRIDER_RELAY_MARK"] = "cursor"


class OnMysql(OnSqlite, servers.Mysql):
    pass
