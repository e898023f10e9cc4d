"""A deployment with headless Chromium. Screenshots are kept in <build>/screenshots."""

import os
import tempfile

from harness import BUILD, PATIENCE, Deployment, eventually, need

CHROMIUM, CHROMEDRIVER = need("chromium"), need("chromedriver")

from selenium import webdriver
from selenium.common import exceptions
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.common.keys import Keys

FLAGS = """--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking
    --disable-component-update --disable-sync --disable-dev-shm-usage --no-proxy-server""".split()
SCREENS = [("small", (390, 844, "dark")), ("large", (1280, 900, "light"))]


class Browser(Deployment):
    @classmethod
    def setUpClass(cls):
        home = cls.enterClassContext(tempfile.TemporaryDirectory())
        options = webdriver.ChromeOptions()
        options.binary_location = CHROMIUM
        for flag in FLAGS + (["--no-sandbox"] if os.geteuid() == 0 else []):
            options.add_argument(flag)
        options.add_argument(f"--user-data-dir={home}/profile")
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        service = Service(CHROMEDRIVER, env=os.environ | {"HOME": home, "TMPDIR": home})
        cls.addClassCleanup(eventually, lambda: not cls.processes_naming(home))
        cls.browser = cls.enterClassContext(webdriver.Chrome(service=service, options=options))
        cls.browser.set_script_timeout(PATIENCE)
        (BUILD / "screenshots").mkdir(exist_ok=True)

    @staticmethod
    def processes_naming(folder):
        """Chromium's children outlive it for a moment, and write to its profile."""
        def names_it(pid):
            try:
                with open(f"/proc/{pid}/cmdline", "rb") as file:
                    return folder.encode() in file.read()
            except OSError:
                return False
        return [pid for pid in os.listdir("/proc") if pid.isdigit() and names_it(pid)]

    def tearDown(self):
        """No script failed, and the content security policy had nothing to block."""
        self.browser.get("about:blank")
        errors = [each for each in self.browser.get_log("browser") if each["source"] != "network"]
        self.assertEqual(errors, [])

    def use_screen(self, width, height, scheme):
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})
        self.browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {
            "features": [{"name": "prefers-color-scheme", "value": scheme}]})

    def use(self, xpath, act=lambda element: None):
        """Retries: a refresh or a navigation may replace an element between finding and using."""
        def attempt():
            try:
                act(self.browser.find_element(By.XPATH, xpath))
                return True
            except exceptions.UnexpectedAlertPresentException:
                raise
            except exceptions.WebDriverException:
                return False
        eventually(attempt, interval=0.1)

    clicks = 0

    def click(self, name):
        self.clicks += 1
        self.use(f'//*[self::a or self::button or self::input][not(@disabled)]'
                 f'[.="{name}" or @aria-label="{name}"]', lambda element: element.click())

    def enter(self, label, text):
        self.use(f'//label[starts-with(., "{label}")]/input', lambda field: field.send_keys(text, Keys.ENTER))

    def search(self, text):
        """Counts as a click, because the operator has to select the field."""
        self.clicks += 1
        self.use('//form[@id="search"]/input', lambda field: field.send_keys(text, Keys.ENTER))

    def escape(self):
        self.browser.switch_to.active_element.send_keys(Keys.ESCAPE)

    def evaluate(self, expression):
        return self.browser.execute_script(f"return {expression}")

    def see(self, *texts):
        def shown():
            page = self.evaluate("document.body?.innerText ?? ''")
            return all(text in page for text in texts)
        try:
            eventually(shown, interval=0.1)
        except AssertionError:
            self.fail(f"{texts} is not on the page: {self.evaluate('document.body?.innerText')}")

    def go(self, view):
        self.click(view)
        self.use(f'//main[@aria-busy="false"]/h1[.="{view}"]')

    def open(self, daemon, role="operator"):
        self.use_screen(1280, 900, "light")
        self.browser.get(daemon.url)
        self.enter("Token", self.tokens[role])
        self.see(f"the-{role} · {role}")

    def chart_total(self, label):
        """Returns the sum of a series in the chart of jobs, or None until it is drawn."""
        return self.evaluate(f"""Object.values(Chart.instances).flatMap((chart) => chart.data.datasets)
            .find((series) => series.label === '{label}')?.data.reduce((sum, point) => sum + point.y, 0)""")

    def photograph(self, name):
        """Takes both sizes, and checks that nothing is wider than the screen."""
        for size, screen in SCREENS:
            self.use_screen(*screen)
            eventually(lambda width=screen[0]: self.evaluate("document.documentElement.scrollWidth") <= width)
            self.screenshot(f"{size}-{name}")

    def screenshot(self, name):
        self.browser.save_screenshot(str(BUILD / "screenshots" / f"{name}.png"))
