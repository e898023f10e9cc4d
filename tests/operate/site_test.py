"""The documentation site builds without a warning, fits a phone, and answers a newcomer's searches."""

import functools
import http.server
import subprocess
import threading
import urllib.parse

from browser import Browser
from harness import BUILD, SOURCE, eventually

# What a newcomer types, and the pages that answer it.
QUESTIONS = {
    "install": ["operate/install"],
    "retry a failed job": ["how-to/retry", "operate/runbooks", "operate/workers"],
    "cron schedule": ["operate/schedules"],
    "django": ["docs/django"],
    "kafka sasl login": ["brokers/kafka"],
    "dead letter": ["operate/runbooks", "docs/glossary"],
    "migrate from debezium": ["learn/from-debezium"],
    "duplicate messages": ["learn/consuming", "learn/received-messages", "docs/guarantees"],
    "prometheus metrics": ["operate/monitoring"],
    "delete old events": ["operate/retention"],
}


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(Browser):
    @classmethod
    def setUpClass(cls):
        subprocess.run([SOURCE / "scripts/build-docs"], check=True)
        super().setUpClass()
        handler = functools.partial(Quiet, directory=SOURCE / "build/docs/site")
        server = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        cls.addClassCleanup(server.shutdown)
        cls.site = f"http://127.0.0.1:{server.server_port}/"

    def test_each_question_finds_its_answer_among_the_first_three_results(self):
        self.use_screen(1440, 900, "light")
        for question, pages in QUESTIONS.items():
            with self.subTest(question):
                self.browser.get(f"{self.site}?q={urllib.parse.quote(question)}")
                links = eventually(lambda: self.evaluate(
                    "[...document.querySelectorAll('.md-search-result__item > a:first-child')].map(a => a.href)"))
                self.assertTrue(any(f"{page}/" in link for page in pages for link in links[:3]), links[:5])

    def test_pages_fit_a_wide_and_a_narrow_screen(self):
        for width, height, scheme in (1440, 900, "light"), (390, 844, "dark"):
            self.use_screen(width, height, scheme)
            for page in "", "docs/learn/jobs/", "docs/reference/python/", "docs/reference/go/":
                self.browser.get(self.site + page)
                self.assertLessEqual(self.evaluate("document.documentElement.scrollWidth"), width)
                name = page.strip("/").rpartition("/")[2] or "home"
                self.browser.save_screenshot(BUILD / f"screenshots/site-{name}-{width}.png")
