"""The documentation site builds without a warning, fits a phone, and answers a newcomer's searches."""

import functools
import http.server
import re
import subprocess
import threading

from browser import Browser, By, Keys
from harness import BUILD, SOURCE, eventually

SITE = SOURCE / "build/docs/site"
# What a newcomer types, and the pages that answer it.
QUESTIONS = {
    "how do I retry a failed job": ["jobs/retry"],
    "run a job every night": ["jobs/schedules"],
    "send events to kafka": ["integrations/kafka"],
    "is delivery exactly once": ["start/guarantees"],
    "why is my event stuck": ["operate/runbooks"],
    "unit test a job": ["jobs/test"],
    "deploy on kubernetes": ["operate/kubernetes"],
    "does it work on mac": ["start/laptop", "start/install"],
    "replace celery": ["migrate/celery"],
    "undo a step when a saga fails": ["sagas/failures", "sagas/write"],
    # Others type only keywords.
    "install": ["start/install"],
    "retry a failed job": ["jobs/retry", "operate/runbooks", "operate/workers"],
    "cron schedule": ["jobs/schedules"],
    "django": ["integrations/django"],
    "kafka sasl login": ["integrations/kafka"],
    "dead letter": ["operate/runbooks", "start/concepts"],
    "migrate from debezium": ["migrate/debezium"],
    "duplicate messages": ["events/receive", "events/other-producers", "start/guarantees"],
    "prometheus metrics": ["operate/monitoring"],
    "delete old events": ["operate/retention"],
}
SHOWN = "jobs/run", "reference/configuration", "reference/python", "reference/typescript", "reference/go"
REFERENCES = {
    "cpp": "add enqueue cancel_job set_schedule JobOptions claim start_saga Statements",
    "python": "enqueue cancel_job set_schedule JobOptions inbox receive start_saga signal sleep run_saga",
    "typescript": "enqueue cancelJob setSchedule JobOptions inbox receive startSaga signal sleep runSaga",
    "go": "Client.Enqueue Client.CancelJob JobOptions Inbox Worker.Receive Client.StartSaga SagaDefinition.New RunSaga",
}


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(Browser):
    @classmethod
    def setUpClass(cls):
        subprocess.run([SOURCE / "scripts/build-docs", BUILD], check=True)
        super().setUpClass()
        handler = functools.partial(Quiet, directory=SITE)
        server = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.shutdown)
        cls.site = f"http://127.0.0.1:{server.server_port}/"

    def test_each_question_finds_its_answer_among_the_first_three_results(self):
        def results():
            return self.evaluate(
                "[...document.querySelectorAll('.md-search-result__item > a:first-child')].map(a => a.href)")

        def ask(text):
            """Enters the text at once, so that there are no results for its first letters."""
            self.browser.execute_script("arguments[0].value = arguments[1]", field, text)
            field.send_keys(Keys.END)

        self.use_screen(1440, 900, "light")
        self.browser.get(self.site)
        field = self.browser.find_element(By.NAME, "query")
        field.click()
        for question, pages in QUESTIONS.items():
            with self.subTest(question):
                ask("")
                eventually(lambda: not results())
                ask(question)
                links = eventually(results)
                self.assertTrue(any(f"{page}/" in link for page in pages for link in links[:3]), links[:5])
        self.screenshot("site-search-1440")

    def test_the_reference_of_each_client_covers_jobs_the_inbox_and_sagas(self):
        for client, names in REFERENCES.items():
            page = (SITE / f"docs/reference/{client}/index.html").read_text()
            headings = {re.sub(r"<[^>]*>|&para;|\(\)", "", each).split()[0]
                        for each in re.findall(r"(?s)<h[2-4] .*?</h[2-4]>", page)}
            self.assertEqual(set(names.split()) - headings, set(), client)

    def test_the_page_of_commands_has_their_options(self):
        page = (SITE / "docs/reference/commands/index.html").read_text()
        self.assertRegex(page, r'(?s)<h2 id="job-retry">((?!<h2).)*--yes')

    def test_examples_have_a_tab_for_each_language(self):
        for page in "events/write", "jobs/run", "jobs/retry", "jobs/cancel", "jobs/timeout":
            tabs = re.findall(r'<label for="__tabbed_1_\d">([\w+]+)', (SITE / f"docs/{page}/index.html").read_text())
            self.assertEqual(tabs, ["C++", "Python", "TypeScript", "Go", "SQL"], page)

    def test_pages_fit_a_wide_and_a_narrow_screen(self):
        for width, height, scheme in (1440, 900, "light"), (390, 844, "dark"):
            self.use_screen(width, height, scheme)
            for page in "", *(f"docs/{name}/" for name in SHOWN):
                self.browser.get(self.site + page)
                self.assertLessEqual(self.evaluate("document.documentElement.scrollWidth"), width)
                name = page.strip("/").rpartition("/")[2] or "home"
                self.screenshot(f"site-{name}-{width}")
