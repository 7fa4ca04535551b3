"""Retake the README's pictures from a fresh demo, in both languages.

    .venv/bin/python scripts/pictures.py          all of them
    .venv/bin/python scripts/pictures.py table    only these: home resident auditor moderator table dossier

It needs `make setup-test`, Chromium and, for the table and the dossier, LibreOffice.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tempfile
from base64 import b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from io import BytesIO
from pathlib import Path

import httpx
import pypdfium2
from check_demo import check, check_workers_story, find_free_port, submit, wait_until_ready
from lxml import html
from PIL import Image, ImageOps
lazy from playwright.sync_api import Page, sync_playwright

ROOT = Path(__file__).resolve().parent.parent
SUFFIXES = {"en": ".png", "zh": ".zh-CN.png"}
BROWSERS = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
BROWSER_ARGUMENTS = [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
]
SETTLED_PROJECT = "/projects/FT-LH-2026-001"
CAPTIONS = {
    "table": {
        "en": (
            "The sub-district's own Excel table, uploaded once",
            "Filled in for any month, with one click",
        ),
        "zh": ("街道自己的 Excel 表，上传一次", "每月点一下，下载填好的表"),
    },
    "dossier": {
        "en": (
            "The Word form, filled in and ready to sign",
            "The dossier: one PDF with notices, signed papers and photos",
        ),
        "zh": ("填好的 Word 单据，打印即可签字", "项目档案：公示、签字单据和照片合成一份 PDF"),
    },
}
BOARD = """<style>
body {{ margin: 0; font: 30px "Noto Sans CJK SC", sans-serif; color: #174a7c }}
main {{ display: grid; gap: 24px; box-sizing: border-box; padding: 28px 40px 40px; background: #eaf0f6 }}
p {{ margin: 0 0 12px }}
img {{ display: block; box-sizing: border-box; width: 100%; border: 1px solid #c9d3dd }}
b {{ place-self: center; line-height: 1 }}
.table section:first-child img {{ width: 55% }}
.table b {{ display: none }}
.dossier {{ grid-template-columns: 620px auto 1fr; gap: 16px }}
.dossier section:last-child div {{ display: grid; grid-template-columns: repeat(3, 1fr); gap: 16px }}
</style>
<main class="{name}">
<section><p>{0}</p>{before}</section><b>▶</b><section><p>{1}</p><div>{after}</div></section>
</main>"""


@contextmanager
def serve_demo() -> Iterator[httpx.Client]:
    port = find_free_port()
    client = httpx.Client(
        base_url=f"http://127.0.0.1:{port}", follow_redirects=True, timeout=300, trust_env=False
    )
    with tempfile.TemporaryDirectory() as home:
        settings = {"DEMO": "1", "HOME": home, "PORT": str(port), "LISTEN": "127.0.0.1"}
        environment = os.environ | {f"MICRO_PROJECTS_{name}": value for name, value in settings.items()}
        command = [sys.executable, str(ROOT / "scripts/console.py"), "serve"]
        with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL) as server, client:
            try:
                check(wait_until_ready(client, server), "the demo is ready")
                yield client
            finally:
                server.terminate()


def save(screenshot: bytes, path: str, language: str) -> None:
    image = Image.open(BytesIO(screenshot)).convert("RGB").quantize(128, dither=Image.Dither.NONE)
    image.save(ROOT / "docs" / f"{path}{SUFFIXES[language]}", optimize=True)
    print(f"docs/{path}{SUFFIXES[language]}", flush=True)


def photograph(page: Page, path: str, width: int, height: int, tick: int = 0) -> None:
    """Save the open page in each language, without the demo's bars and with its first `tick` boxes ticked."""
    page.set_viewport_size({"width": width, "height": height})
    for language in SUFFIXES:
        page.context.add_cookies([{"name": "lang", "value": language, "domain": "127.0.0.1", "path": "/"}])
        page.reload()
        for box in page.get_by_role("checkbox").all()[:tick]:
            box.check()
        page.locator(".demo, .demo-story").evaluate_all("bars => bars.forEach((bar) => bar.remove())")
        page.evaluate("document.activeElement.blur(); scrollTo(0, 0)")
        page.mouse.move(0, 0)
        save(page.screenshot(), path, language)


def enter(page: Page, role: str) -> None:
    page.goto("/")
    with page.expect_navigation():
        page.click(f".demo [value={role}]")


def convert_to_pdf(document: bytes, suffix: str) -> pypdfium2.PdfDocument:
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder, f"document{suffix}")
        source.write_bytes(document)
        profile = f"-env:UserInstallation={Path(folder, 'profile').as_uri()}"
        command = ["soffice", profile, "--headless", "--convert-to", "pdf", "--outdir", folder, str(source)]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        return pypdfium2.PdfDocument(source.with_suffix(".pdf").read_bytes())


def draw(sheet: pypdfium2.PdfPage, *, is_cropped: bool = False) -> str:
    """Return a PDF's page as an HTML image."""
    image, file = sheet.render(scale=3 if is_cropped else 2).to_pil().convert("RGB"), BytesIO()
    if is_cropped:
        image = ImageOps.expand(image.crop(ImageOps.invert(image).getbbox()), 50, "white")
    image.save(file, "PNG")
    return f'<img src="data:image/png;base64,{b64encode(file.getvalue()).decode()}">'


def compose(page: Page, name: str, before: str, after: str) -> None:
    page.goto("about:blank")
    page.set_viewport_size({"width": 1720, "height": 1000})
    for language, captions in CAPTIONS[name].items():
        page.set_content(BOARD.format(*captions, name=name, before=before, after=after))
        save(page.locator("main").screenshot(), f"pictures/{name}", language)


def take_home(page: Page, _client: httpx.Client) -> None:
    page.goto("/")
    photograph(page, "pictures/home", 1280, 900)


def take_resident(page: Page, _client: httpx.Client) -> None:
    enter(page, "resident")
    photograph(page, "pictures/resident", 390, 844, tick=2)


def take_auditor(page: Page, _client: httpx.Client) -> None:
    enter(page, "auditor")
    page.goto("/audit?year=2025")
    photograph(page, "guides/pictures/auditor", 1040, 975)


def take_moderator(page: Page, _client: httpx.Client) -> None:
    enter(page, "moderator")
    for action in ("/open", "/call"):
        page.click(f"form[action$='{action}']:not([data-new]) .button:is([data-main-action] *)")
    page.click("form:not([data-new]) button[name=choice][value=others]")
    page.locator(".voter.is-yes").first.wait_for()
    photograph(page, "guides/pictures/moderator", 1040, 975)


def take_table(page: Page, client: httpx.Client) -> None:
    tables = client.get("/demo/blank-table.xlsx").content, check_workers_story(client)
    blank, filled = (draw(convert_to_pdf(table, ".xlsx")[0], is_cropped=True) for table in tables)
    compose(page, "table", blank, filled)


def choose_pages(dossier: pypdfium2.PdfDocument) -> list[pypdfium2.PdfPage]:
    """Return the cover, the contents, two signed sheets around a notice, and the photos."""
    images = {sheet: [*sheet.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_IMAGE])] for sheet in dossier}
    sizes = {sheet: found[0].get_px_size() for sheet, found in images.items() if len(found) == 1}
    signed = [sheet for sheet, (width, height) in sizes.items() if height > width]
    photos = max(images, key=lambda sheet: len(images[sheet]))
    notice = next(sheet for sheet in images if re.search("关于.+公示", sheet.get_textpage().get_text_range()))
    return [dossier[0], dossier[1], signed[0], notice, signed[-1], photos]


def take_dossier(page: Page, client: httpx.Client) -> None:
    submit(client, client.get("/"), "[.//*[@name='demo_role']]", demo_role="worker")
    dossier = pypdfium2.PdfDocument(client.get(f"{SETTLED_PROJECT}/dossier.pdf?scans=1").content)
    form = client.get(f"{SETTLED_PROJECT}/papers/forms/application")
    printed = submit(client, form, "[.//*[@value='print']]", button="print")
    url = html.fromstring(printed.text).xpath("//main//a[contains(@href, '/file?')]/@href")[0]
    application = convert_to_pdf(client.get(url).content, ".docx")
    compose(page, "dossier", draw(application[0]), "".join(map(draw, choose_pages(dossier))))


PICTURES = {
    "home": take_home,
    "resident": take_resident,
    "auditor": take_auditor,
    "moderator": take_moderator,
    "table": take_table,
    "dossier": take_dossier,
}
"""In this order, because the later ones change the demo."""


def main(names: list[str]) -> None:
    if set(names) - PICTURES.keys():
        sys.exit(__doc__)
    chosen = [name for name in PICTURES if name in names or not names]
    executable = next(filter(None, map(shutil.which, BROWSERS)), None)
    check(executable, "Chromium is installed")
    if CAPTIONS.keys() & chosen:
        check(shutil.which("soffice"), "LibreOffice is installed")
    with serve_demo() as client, sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=executable, args=BROWSER_ARGUMENTS)
        for name in chosen:
            with browser.new_context(base_url=str(client.base_url)) as context:
                context.set_default_timeout(120_000)
                PICTURES[name](context.new_page(), client)


if __name__ == "__main__":
    main(sys.argv[1:])
