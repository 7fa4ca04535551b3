"""Walk a resident's main path through a new demo in Debian's WebKit, the engine of every iPhone; exit 1 on a failure.

    sh scripts/system_packages.sh browser webkit
    xvfb-run -a .venv/bin/python scripts/check_webkit.py

Playwright cannot drive this build, so the walk uses Selenium. Its mouse clicks can miss, so scripts do the clicking.
"""

from __future__ import annotations

import io
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from urllib.parse import urljoin

import httpx
from check_demo import check, find_free_port, wait_until_ready
from PIL import Image
from selenium.common import WebDriverException
from selenium.webdriver import WebKitGTK, WebKitGTKOptions, WebKitGTKService
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.select import Select
from selenium.webdriver.support.wait import WebDriverWait

_WAIT_SECONDS = 60
_NARROWEST = 447
_WECHAT = (
    "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) "
    "Mobile/15E148 MicroMessenger/8.0.49 Language/zh_CN"
)
# The driver passes on no console output, so errors are kept across pages. It cannot listen while a page loads.
_LISTEN = """
const keep = (event) => (sessionStorage.errors = (sessionStorage.errors || "") + (event.message || event.reason));
addEventListener("error", keep);
addEventListener("unhandledrejection", keep);
"""


class _Phone:
    """The browser, which checks each page that it reaches."""

    def __init__(self, driver: WebKitGTK, origin: str) -> None:
        self.driver = driver
        self.origin = origin

    def start_afresh(self) -> None:
        self.open("/")
        self.driver.delete_all_cookies()
        self.driver.add_cookie({"name": "lang", "value": "zh"})

    def open(self, path: str) -> None:
        self.driver.get(urljoin(self.origin, path))
        self._check_page()

    def find(self, selector: str) -> WebElement:
        return self.driver.find_element(By.CSS_SELECTOR, f"main {selector}")

    def fill(self, **values: str) -> None:
        for name, value in values.items():
            self.find(f"[name={name}]:not([type=hidden])").send_keys(value)

    def tap(self, element: WebElement) -> None:
        self.driver.execute_script("arguments[0].click()", element)

    def follow(self, element: WebElement) -> None:
        self.open(str(element.get_dom_attribute("href")))

    def press(self, label: str, expected: str) -> None:
        """Press a button and wait for its answer, which may come on the same page."""
        controls = f"//main//*[self::a or self::button][normalize-space() = '{label}']"
        self.tap(self.driver.find_element(By.XPATH, controls))
        self._wait_for("document.body.textContent.includes(arguments[0])", expected)
        self._check_page()
        print(f"ok: {label} leads to {expected}", flush=True)

    def read(self) -> str:
        return str(self.driver.execute_script("return document.querySelector('main').textContent"))

    def _wait_for(self, condition: str, *arguments: str) -> None:
        """Poll a script, which fails while one page gives way to the next."""
        wait = WebDriverWait(self.driver, _WAIT_SECONDS, ignored_exceptions=[WebDriverException])
        wait.until(
            lambda driver: driver.execute_script(f"return {condition}", *arguments),
            f"{condition} {arguments}",
        )

    def _check_page(self) -> None:
        run = self.driver.execute_script
        self._wait_for("document.readyState == 'complete'")
        errors = run(f"{_LISTEN} return sessionStorage.errors")
        is_too_wide = run("return document.documentElement.scrollWidth > innerWidth")
        if errors or is_too_wide:
            sys.exit(f"FAILED: {self.driver.current_url}: {errors or 'the page scrolls sideways'}")


def _join_and_sign_in(phone: _Phone) -> None:
    phone.start_afresh()
    phone.open("/join")
    Select(phone.find("select")).select_by_visible_text("莲花社区")
    phone.fill(name="周建国", household="3栋502")
    phone.press("提交", "撤回申请")
    phone.start_afresh()
    phone.open("/sign-in?password=1")
    phone.fill(login="resident60", password="micro-projects-demo")
    phone.press("登录", "请您投票")


def _discuss_and_propose(phone: _Phone, photo: Path) -> None:
    phone.open("/c/FT-LH/2026B3/proposals")
    phone.follow(phone.find(".card a[href^='/proposals/']"))
    phone.press("附议", "您已经附议")
    phone.find("#say textarea").send_keys("下雨天也请考虑一下。")
    phone.press("发表", "下雨天也请考虑一下。")
    phone.open("/c/FT-LH/2026B3/proposals/new")
    phone.fill(
        title="菜园旁装一个水龙头", problem="浇菜要从楼上提水。", wish="接一根水管。", location="五栋南侧菜园"
    )
    phone.fill(estimate="3000", photos=str(photo))
    phone.press("提交提案", "提案已收到")


def _vote(phone: _Phone) -> None:
    phone.open("/")
    phone.press("去投票", "下一步：核对")
    before = phone.read()
    phone.tap(phone.find(".choice input"))
    check(phone.read() != before, "the ballot's script follows a choice")
    phone.press("下一步：核对", "选票尚未提交")
    phone.press("确认投票", "您的选票已记录")


def _verify_notice(phone: _Phone) -> None:
    phone.open("/c/FT-LH/notices")
    phone.follow(phone.find("a[href^='/notices/']"))
    phone.follow(phone.find("a[href^='/v/']"))
    phone.driver.find_element(By.CSS_SELECTOR, "[data-done]")
    phone.find("[data-step=signed][data-state=good]")
    is_faultless = phone.driver.execute_script("return !document.querySelector('[data-state=bad]')")
    check(is_faultless, "the browser verifies a notice's signature")


def _write_photo(path: Path) -> None:
    """Save a photo as a phone held upright does: on its side, with the rotation in its metadata."""
    metadata = Image.Exif()
    metadata[0x0112] = 6
    content = io.BytesIO()
    Image.linear_gradient("L").resize((1600, 1200)).convert("RGB").save(content, "JPEG", exif=metadata)
    path.write_bytes(content.getvalue())


def _walk(origin: str, folder: Path) -> None:
    options = WebKitGTKOptions()
    options.binary_location = str(next(Path("/usr/lib").glob("*/webkit2gtk-4.*/MiniBrowser")))
    options.add_argument("--automation")
    options.add_argument(f"--user-agent={_WECHAT}")
    service = WebKitGTKService("/usr/bin/WebKitWebDriver", env=os.environ | {"HOME": str(folder)})
    with WebKitGTK(options, service) as driver:
        driver.implicitly_wait(_WAIT_SECONDS)
        driver.set_window_size(_NARROWEST, 900)
        phone = _Phone(driver, origin)
        _write_photo(photo := folder / "photo.jpg")
        _join_and_sign_in(phone)
        _discuss_and_propose(phone, photo)
        _vote(phone)
        _verify_notice(phone)


def main() -> None:
    """Start the demo in a temporary folder and walk through it."""
    port = find_free_port()
    origin = f"http://127.0.0.1:{port}"
    with tempfile.TemporaryDirectory() as folder:
        settings = {"HOME": f"{folder}/data", "DEMO": "1", "PORT": str(port), "LISTEN": "127.0.0.1"}
        environment = os.environ | {f"MICRO_PROJECTS_{name}": value for name, value in settings.items()}
        command = [sys.executable, str(Path(__file__).with_name("console.py")), "serve"]
        with (
            subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as server,
            httpx.Client(base_url=origin, trust_env=False) as client,
        ):
            try:
                check(wait_until_ready(client, server), "the server is ready")
                _walk(origin, Path(folder))
            finally:
                server.terminate()


if __name__ == "__main__":
    main()
