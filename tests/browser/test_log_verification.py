"""The verification page passes valid entries and fails each forgery at the right step.

The tests alter the real server's responses in transit, never the application's code.
"""

from __future__ import annotations

import functools
import hashlib
import http.server
import json
import threading
import zipfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from verification.verifying.bench import LogBuilder
from verification.witnessing.test_key_rotation import forge_with_retired_key, rotate

from micro_projects.disclosure.browser_verification import assets as browser_verification_assets
from micro_projects.kernel.tlog import cosignature, merkle, note, tiles
from micro_projects.kernel.tlog.checkpoint import Checkpoint
from micro_projects.kernel.tlog.checkpoint import parse as checkpoint_of
from support import axe

if TYPE_CHECKING:
    from flask import Flask
    from playwright.sync_api import Browser, Page, Route

    from micro_projects.demo.founding import Founded

pytestmark = [pytest.mark.browser, pytest.mark.slow, pytest.mark.founded]

POSTED = {"board": "公告栏", "notice": "FT-LH-2026-D1", "photo": "0" * 64, "sheet": "0" * 64}
REDACTION = {
    "ground": "personal",
    "log": "QH",
    "offices": ["officer", "district"],
    "parts": ["name-1"],
    "redaction": "QH-1-R1",
    "reference": "个人信息保护法第四十七条",
}
Answers = dict[str, Callable[[bytes], "bytes | None"]]
"""What comes instead of the answer to a path; None: not there."""


class World:
    """The log as the server shows it, and what can be forged with a key.

    Signed at the sizes `old`, `printed` (when the sheet was) and `now`; the entry `picked` is on the sheet and has a
    photo, of the entry `cut` a part is withheld.
    """

    def __init__(self, app: Flask, first: int) -> None:
        self.app = app
        self.old, self.printed, self.now = first + 6, first + 9, first + 12
        self.picked, self.cut = first + 2, first + 3

    def read(self) -> None:
        """What the server says of it, once it is all there."""
        self.form = json.loads(self.get(f"/disclosures/QH/{self.picked}.json"))
        self.entries = [
            json.loads(self.get(f"/disclosures/QH/{n}.json"))["entry"].encode() for n in range(self.now)
        ]
        self.key = note.parse_key(self.get("/log/QH/key").decode().strip())
        self.origin = self.key.name

    def get(self, path: str) -> bytes:
        client = self.app.test_client()
        client.inspect = path != "/check.html"  # type: ignore[attr-defined]  # its script and style are inside it
        answer = client.get(path)
        assert answer.status_code == 200, path
        body: bytes = answer.data
        return body

    def paper(self, index: int | None = None) -> str:
        """The fragment of a sheet printed when the log had `printed` entries."""
        content = json.loads(self.entries[self.picked if index is None else index])["content"].removeprefix(
            "sha256:"
        )
        root = merkle.root_of(map(merkle.leaf_hash, self.entries[: self.printed]))
        return browser_verification_assets.fragment(
            bytes.fromhex(content), self.printed, root, self.key.public
        )

    def signer(self) -> note.Signer:
        """The log's own: an operator who cheats has it."""
        from micro_projects.disclosure.signing import keys as signing_keys

        return signing_keys.signers(self.app.extensions["settings"].keys, "QH")[0]

    def forged(self, entries: list[bytes], signer: note.Signer) -> Answers:
        """A whole other log, in itself without a fault."""
        leaves = [merkle.leaf_hash(entry) for entry in entries]
        root, read = merkle.root_of(leaves), reader(leaves)
        text = Checkpoint(self.origin, len(entries), root).text()
        proof = [one.hex() for one in merkle.inclusion_proof(self.picked, len(entries), read)]
        whole = {
            "log": "QH",
            "index": self.picked,
            "size": len(entries),
            "leaf": leaves[self.picked].hex(),
            "proof": proof,
        }
        steps = [one.hex() for one in merkle.consistency_proof(self.printed, len(entries), read)]
        return {
            "/log/QH/checkpoint": lambda _: note.sign(text, [signer]).encode(),
            "/log/QH/key": lambda _: (signer.line + "\n").encode(),
            "/log/QH/proof/inclusion": lambda _: json.dumps(whole).encode(),
            "/log/QH/proof/consistency": lambda _: json.dumps({"proof": steps}).encode(),
        }

    def bundle(self, path: Path) -> None:
        """What somebody saved: an evidence bundle's files of this log, as docs/reference/evidence-bundle.md lays them out."""
        with zipfile.ZipFile(path, "w", zipfile.ZIP_STORED) as packed:
            for name in ("checkpoint", "key"):
                packed.writestr(f"logs/QH/{name}", self.get(f"/log/QH/{name}"))
            for tile in (tile.path for tile in tiles.all_tiles(self.now)):
                packed.writestr(f"logs/QH/{tile}", self.get(f"/log/QH/{tile}"))
            for index in range(self.now):
                form = json.loads(self.get(f"/disclosures/QH/{index}.json"))
                for name, part in form["parts"].items():
                    if part and "file" in part:
                        body = self.get(f"/disclosures/QH/{index}/parts/{name}")
                        part["file"] = f"parts/{index}/{name}"
                        packed.writestr(f"logs/QH/{part['file']}", body)
                packed.writestr(f"logs/QH/disclosures/{index}.json", json.dumps(form, ensure_ascii=False))
                proof = self.get(f"/log/QH/proof/inclusion?index={index}&size={self.now}")
                packed.writestr(f"logs/QH/proofs/{index}.json", proof)


def reader(leaves: list[bytes]) -> merkle.Read:
    """The complete nodes over `leaves`."""
    nodes: dict[tuple[int, int], bytes] = {}
    for index, leaf in enumerate(leaves):
        for level, at, made in merkle.appended(index, leaf, lambda a, b: nodes[a, b]):
            nodes[level, at] = made
    return lambda level, index: nodes[level, index]


@pytest.fixture
def world(app: Flask, founded: Founded) -> World:
    """A log signed at three sizes; one part of an entry is withheld."""
    from micro_projects.disclosure.log.models import ContentPart
    from micro_projects.disclosure.log.writer import current_log, disclose
    from micro_projects.disclosure.signing.signer import sign_due
    from micro_projects.extensions import db
    from micro_projects.web.i18n.messages import build_message
    from micro_projects.web.transactions import begin_write

    with app.app_context():
        place = founded.place()
        where = {"place_id": place.id, "path": place.path}
        photo = {"photo-1": ("image/jpeg", bytes(range(256)) * 20), "name-1": ("text/plain", "王某".encode())}
        made = World(app, current_log().size)
        while (size := current_log().size) < made.now:
            with begin_write() as now:
                if size == made.now - 1:
                    facts = REDACTION | {"index": made.cut, "appeal_until": now.isoformat()}
                    disclose("redaction", build_message("遮盖了一个名字"), **where, at=now, facts=facts)
                    cut = db.session.get_one(ContentPart, (current_log().id, made.cut, "name-1"))
                    cut.salt = cut.body = None
                else:
                    disclose(
                        "notice.posted",
                        build_message("第%(n)s句话", n=size),
                        **where,
                        at=now,
                        facts=POSTED,
                        attachments=photo,
                    )
            if current_log().size in (made.old, made.printed, made.now):
                db.session.commit()
                assert sign_due(app) == 1
        db.session.remove()
    made.read()
    return made


def tamper(page: Page, answers: Answers) -> None:
    """Change answers on their way."""

    def change(path: str, route: Route) -> None:
        real = route.fetch(timeout=60_000)
        body = answers[path](real.body())
        route.fulfill(status=404 if body is None else 200, body=body or b"", content_type="text/plain")

    page.unroute_all()
    for path in answers:
        page.route(lambda url, path=path: url.split("?")[0].endswith(path), functools.partial(change, path))


def checked(page: Page, address: str) -> tuple[str, dict[str, str]]:
    """The verdict and each step's state, once the check is over; nothing was green before it had begun."""
    page.goto("about:blank")
    page.goto(address, wait_until="commit")
    return done(page)


def done(page: Page) -> tuple[str, dict[str, str]]:
    verdict = page.wait_for_selector("[data-done]", timeout=60_000).get_attribute("data-done")
    states = page.eval_on_selector_all(
        "[data-step]", "all => all.map(e => [e.dataset.step, e.dataset.state])"
    )
    return str(verdict), dict(states)


def wrong(states: dict[str, str]) -> set[str]:
    return {step for step, state in states.items() if state == "bad"}


def in_json(**changes: Any) -> Callable[[bytes], bytes]:
    return lambda body: json.dumps(json.loads(body) | changes, ensure_ascii=False).encode()


def test_matching_printout_verifies_and_page_is_accessible(page: Page, world: World) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    verdict, states = checked(page, f"/v/QH/{world.picked}#{world.paper()}")
    assert verdict == "same"
    assert states.pop("witnessed") == "open"
    assert set(states.values()) == {"good"}
    assert len(states) == 9
    text = page.inner_text("main")
    assert "内容一致，未被改动" in text
    assert f"第{world.picked}句话" in page.inner_text(".check-text")
    page.locator("[data-step=signed] summary").click()
    assert "浏览器自带" in page.inner_text("[data-step=signed]")
    assert world.key.public.hex() in page.inner_text("[data-step=signed]")
    for step in page.locator("[data-step] summary").all():
        step.click()
    assert axe.find_problems(page) == []

    page.emulate_media(color_scheme="dark")
    assert axe.find_problems(page) == []
    page.context.add_cookies([{"name": "lang", "value": "en", "url": page.url.split("/v/")[0]}])
    verdict, _ = checked(page, f"/v/QH/{world.picked}")
    assert verdict == "noPaper"
    english_text = page.evaluate(
        """() => { const main = document.querySelector("main").cloneNode(true);
        main.querySelectorAll("[lang=zh-CN], dd").forEach((one) => one.remove()); return main.textContent }"""
    )
    assert "cannot be checked without its QR code" in english_text
    assert not [letter for letter in english_text if "\u3400" <= letter <= "\u9fff" or letter in "，。：；"]
    page.emulate_media(color_scheme="light")
    assert axe.find_problems(page) == []


def ways_of_cheating(world: World) -> dict[str, tuple[Answers, set[str]]]:
    """What is answered instead, and which steps must say so."""
    here, form = f"/disclosures/QH/{world.picked}.json", world.form
    entry, text = form["entry"], form["parts"]["text"]
    head = world.get("/log/QH/checkpoint").decode()
    line = note.split(head)[1][0]
    broken = line._replace(signature=line.signature[:-1] + bytes([line.signature[-1] ^ 1])).line
    old = world.get(f"/log/QH/checkpoint?size={world.old}")
    own, stranger = world.signer(), note.Signer(world.origin, b"a stranger's seed, 32 bytes long")
    forged = [*world.entries[:2], world.entries[2].replace(b'"kind":"', b'"kind":"x'), *world.entries[3:]]
    changed = entry.replace("notice.posted", "notice.lied")
    next_one = world.get(f"/disclosures/QH/{world.picked + 1}.json")

    def after(_: bytes) -> bytes | None:
        return in_json(index=world.picked)(next_one)

    return {
        "changed entry": ({here: in_json(entry=changed)}, {"leaf", "included"}),
        "entry written otherwise": ({here: in_json(entry=entry + " ")}, {"entry", "leaf", "included"}),
        "changed text": (
            {here: in_json(parts=form["parts"] | {"text": text | {"text": "第五句话"}})},
            {"parts"},
        ),
        "changed photo": (
            {f"/disclosures/QH/{world.picked}/parts/photo-1": lambda body: body[:-1] + b"?"},
            {"parts"},
        ),
        "part left out": (
            {here: in_json(parts={k: v for k, v in form["parts"].items() if k != "photo-1"})},
            {"parts"},
        ),
        "changed manifest": (
            {here: in_json(manifest=form["manifest"].replace('"v":1', '"v":2'))},
            {"content"},
        ),
        "entry not given": ({here: lambda _: None}, {"paper_content"}),
        "entries reordered": ({here: after}, {"paper_content", "parts", "leaf", "included"}),
        "entry removed, all signed again": (
            world.forged(world.entries[:2] + world.entries[3:], own) | {here: after},
            {"paper_content", "parts", "paper_log"},
        ),
        "forked log, all signed again": (world.forged(forged, own), {"paper_log"}),
        "forked log under another key": (world.forged(forged, stranger), {"paper_key", "paper_log"}),
        "other key": (world.forged(world.entries, stranger), {"paper_key"}),
        "wrong signature": (
            {"/log/QH/checkpoint": lambda _: (note.split(head)[0] + "\n" + broken).encode()},
            {"signed"},
        ),
        "old checkpoint replayed": (
            {"/log/QH/checkpoint": lambda _: old},
            {"paper_log"},
        ),
        "another log's checkpoint": (
            {"/log/QH/checkpoint": lambda body: body.replace(b"/log/QH", b"/log/QI")},
            {"signed", "paper_key"},
        ),
        "not the format": ({"/log/QH/checkpoint": lambda _: b"hello"}, {"leaf"}),
    }


def test_each_tampering_fails_expected_verification_step(page: Page, world: World) -> None:
    found = {}
    for what, (answers, steps) in ways_of_cheating(world).items():
        tamper(page, answers)
        verdict, states = checked(page, f"/v/QH/{world.picked}#{world.paper()}")
        if verdict != "different" or wrong(states) != steps:
            found[what] = (verdict, wrong(states), steps)
        assert "内容不一致" in page.inner_text(".verdict") or what in found
    assert not found


def test_unverifiable_steps_stay_undecided(page: Page, world: World) -> None:
    paper = world.paper()
    tamper(page, {})
    page.route("**/log/QH/key", lambda route: route.abort())
    verdict, states = checked(page, f"/v/QH/{world.picked}#{paper}")
    assert (verdict, wrong(states)) == ("undecided", set())
    assert states["signed"] == states["paper_key"] == "open"

    tamper(page, {})
    verdict, states = checked(page, f"/v/QH/{world.picked}#{paper[:-9]}")
    assert verdict == "broken"
    assert states["paper_content"] == states["paper_log"] == "open"
    assert wrong(states) == set()

    form = json.loads(world.get(f"/disclosures/QH/{world.cut}.json"))
    assert form["parts"]["name-1"] is None
    verdict, states = checked(page, f"/v/QH/{world.cut}#{world.paper(world.cut)}")
    assert (verdict, wrong(states)) == ("same", set())
    assert states["parts"] == "open"
    page.locator("[data-step=parts] summary").click()
    text = page.inner_text("[data-step=parts]")
    assert "已按规定遮盖" in text
    assert f"公开日志QH第{world.now - 1}条" in text
    assert "含个人信息 · 个人信息保护法第四十七条" in text

    verdict, states = checked(page, f"/v/QH/{world.now + 5}")
    assert (verdict, wrong(states)) == ("undecided", set())

    tamper(page, {"/log/QH/checkpoint": lambda _: None})
    verdict, states = checked(page, f"/v/QH/{world.picked}")
    assert (verdict, wrong(states)) == ("undecided", set())
    assert checked(page, f"/v/QH/{world.picked}#{paper}")[0] == "different"


def test_new_log_key_requires_handover_from_printed_key(page: Page, world: World) -> None:
    paper = world.paper()
    successor = note.Signer(world.origin, b"the log's next seed, 32 bytes!!!")
    answers = world.forged(world.entries, successor)
    then = world.get(f"/log/QH/checkpoint?size={world.printed}")
    tamper(page, answers)
    page.route(f"**/log/QH/checkpoint?size={world.printed}", lambda route: route.fulfill(body=then))
    page.route(f"**/log/QH/key?size={world.printed}", lambda route: route.fulfill(body=world.key.line + "\n"))
    verdict, states = checked(page, f"/v/QH/{world.picked}#{paper}")
    assert (verdict, wrong(states)) == ("different", {"paper_key"})
    tamper(page, answers | {"/log/QH/handovers": lambda _: None})
    verdict, states = checked(page, f"/v/QH/{world.picked}#{paper}")
    assert (verdict, states["paper_key"]) == ("undecided", "open")

    with world.app.app_context():
        rotate(world.app)
        rotate(world.app)
    tamper(page, {})
    verdict, states = checked(page, f"/v/QH/{world.picked}#{paper}")
    assert (verdict, states["paper_key"], wrong(states)) == ("same", "open", set())
    text, newest = note.split(world.get("/log/QH/checkpoint"))[0], world.get("/log/QH/key").strip()
    named: Answers = {
        "/log/QH/checkpoint": lambda _: note.sign(text, [successor]).encode(),
        "/log/QH/key": lambda _: successor.line.encode(),
        "/log/QH/handovers": lambda body: body.replace(newest, successor.line.encode()),
    }
    tamper(page, named)
    assert wrong(checked(page, f"/v/QH/{world.picked}#{paper}")[1]) == {"paper_key"}


def test_handover_to_older_key_is_rejected(page: Page, world: World) -> None:
    with world.app.app_context():
        rotate(world.app)
        rotate(world.app)
        changes = forge_with_retired_key(world.app, 2)[1]
    head = checkpoint_of(note.split(world.get("/log/QH/checkpoint"))[0])
    key = note.parse_key(world.get("/log/QH/key").decode().strip())
    content = bytes.fromhex(json.loads(world.entries[world.picked])["content"][7:])
    address = f"/v/QH/{world.picked}#{browser_verification_assets.fragment(content, head.size, head.root, key.public)}"
    tamper(page, {path: lambda _, given=given: given for path, given in changes.items()})
    assert wrong(checked(page, address)[1]) == {"paper_key"}


def test_bundle_with_handovers_verifies_after_key_rotation(world: World, saved: Saved) -> None:
    with world.app.app_context():
        rotate(world.app)
    world.now = int(world.get("/log/QH/checkpoint").split(b"\n")[1])
    world.bundle(saved.packed)
    assert saved.given(saved.packed, saved.paper)[0] == "undecided"
    bundle = added(saved, {"logs/QH/handovers.json": world.get("/log/QH/handovers").decode()})
    assert saved.given(bundle, saved.paper)[0] == "same"


def test_superseded_log_verifies_and_links_to_successor(page: Page, world: World) -> None:
    """A sheet from before a loss: everything holds, and one grey line shows the way on."""
    logs = [
        {"id": "QH", "current": False, "successor": "QH-2"},
        {"id": "QH-2", "current": True, "successor": None},
    ]
    tamper(page, {"/log": lambda _: json.dumps(logs).encode()})
    verdict, states = checked(page, f"/v/QH/{world.picked}#{world.paper()}")
    assert (verdict, wrong(states)) == ("same", set())
    way = page.locator(".check-succeeded a")
    assert "本日志（QH）的后续记录已转至QH-2" in way.inner_text()
    assert way.get_attribute("href") == "/log/QH-2"
    assert axe.find_problems(page) == []
    tamper(page, {"/log": lambda _: b"no list"})
    assert checked(page, f"/v/QH/{world.picked}#{world.paper()}")[0] == "same"
    assert page.locator(".check-succeeded").count() == 0


def test_verifier_falls_back_to_bundled_ed25519(page: Page, world: World) -> None:
    page.add_init_script(
        """const known = globalThis.SubtleCrypto?.prototype.importKey;
        if (known) SubtleCrypto.prototype.importKey = function (format, key, algorithm, ...rest) {
          if ((algorithm.name ?? algorithm) === "Ed25519") return Promise.reject(new DOMException("", "NotSupportedError"));
          return known.call(this, format, key, algorithm, ...rest);
        };"""
    )
    verdict, states = checked(page, f"/v/QH/{world.picked}#{world.paper()}")
    assert (verdict, wrong(states)) == ("same", set())
    page.locator("[data-step=signed] summary").click()
    assert "本页自带" in page.inner_text("[data-step=signed]")
    head = world.get("/log/QH/checkpoint")
    tamper(
        page,
        {
            "/log/QH/checkpoint": lambda _: head.replace(
                f"\n{world.now}\n".encode(), f"\n{world.now + 1}\n".encode()
            )
        },
    )
    verdict, states = checked(page, f"/v/QH/{world.picked}#{world.paper()}")
    assert verdict == "different"
    assert "signed" in wrong(states)


def test_without_scripts_the_page_says_how_to_check_otherwise(
    browser: Browser, live_server: str, world: World
) -> None:
    context = browser.new_context(base_url=live_server, java_script_enabled=False)
    context.set_default_timeout(60_000)
    page = context.new_page()
    page.goto(f"/v/QH/{world.picked}#{world.paper()}")
    assert "浏览器已禁用脚本" in page.inner_text("main")
    assert not page.locator("[data-state], .verdict").count()
    page.get_by_role("link", name="自行与公示单比对").click()
    assert page.url.endswith(f"/disclosures/QH/{world.picked}")
    context.close()


@pytest.fixture
def elsewhere(tmp_path: Path) -> Iterator[str]:
    """Another server that hosts the one file."""
    (tmp_path / "hosted").mkdir()
    (tmp_path / "hosted" / "check.html").write_bytes(browser_verification_assets.page_bytes())
    handler = functools.partial(Quiet, directory=str(tmp_path / "hosted"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}/check.html"
        server.shutdown()


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *args: Any) -> None:
        """Nothing is printed."""


def test_verifier_works_from_another_host(page: Page, live_server: str, world: World, elsewhere: str) -> None:
    page.set_viewport_size({"width": 390, "height": 844})
    assert world.get("/check.html") == browser_verification_assets.page_bytes()
    page.goto(elsewhere)
    page.get_by_label("公示单二维码中的网址").fill("hello")
    page.get_by_role("button", name="开始核对").click()
    assert page.get_by_role("alert").is_visible()
    page.get_by_label("公示单二维码中的网址").fill(f"{live_server}/v/QH/{world.picked}#{world.paper()}")
    page.get_by_role("button", name="开始核对").click()
    verdict, states = done(page)
    assert (verdict, wrong(states)) == ("same", set())
    assert axe.find_problems(page) == []
    page.get_by_role("button", name="English").click()
    page.get_by_text("The content matches and has not been changed.").wait_for()
    assert axe.find_problems(page) == []
    page.goto("about:blank")
    page.goto(f"{elsewhere}#{live_server}/v/QH/{world.picked}#{world.paper()}")
    assert done(page)[0] == "same"


@dataclass
class Saved:
    """A copy of the page on the disk, without a network, and a bundle to give it."""

    page: Page
    world: World
    folder: Path
    asked: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        (self.folder / "check.html").write_bytes(browser_verification_assets.page_bytes())
        self.world.bundle(self.packed)
        self.page.context.set_offline(True)
        self.page.on("request", lambda request: self.asked.append(request.url))

    @property
    def packed(self) -> Path:
        return self.folder / "bundle.zip"

    @property
    def paper(self) -> str:
        return f"https://gone.example/v/QH/{self.world.picked}#{self.world.paper()}"

    def given(
        self, path: Path, address: str = "", witnesses: str = "", beside: Path | None = None
    ) -> tuple[str, dict[str, str]]:
        page = self.page
        page.goto("about:blank")
        page.goto((self.folder / "check.html").as_uri())
        page.set_input_files("#files", [path, beside] if beside else path)
        page.locator("[data-count]:not(:text-is('0'))").wait_for()
        page.fill("#address", address)
        page.fill("#witnesses", witnesses)
        if not address:
            page.select_option("#entry", f"/v/QH/{self.world.picked}")
        page.click("form button[type=submit]")
        return done(page)


@pytest.fixture
def saved(page: Page, world: World, tmp_path: Path) -> Iterator[Saved]:
    made = Saved(page, world, tmp_path)
    yield made
    assert all(url.startswith(("file:", "about:")) for url in made.asked), made.asked


def test_a_saved_copy_checks_a_saved_bundle_without_a_network(page: Page, world: World, saved: Saved) -> None:
    packed, paper = saved.packed, saved.paper
    verdict, states = saved.given(packed, paper)
    assert (verdict, wrong(states)) == ("same", set())
    assert saved.given(packed)[0] == "noPaper"
    cut = saved.given(packed, f"https://gone.example/v/QH/{world.cut}#{world.paper(world.cut)}")
    assert cut[0] == "same"
    page.locator("[data-step=parts] summary").click()
    assert f"公开日志QH第{world.now - 1}条" in page.inner_text("[data-step=parts]")

    # each file of the check with one byte changed
    for name, step in {
        f"logs/QH/disclosures/{world.picked}.json": None,
        f"logs/QH/parts/{world.picked}/photo-1": "parts",
        f"logs/QH/proofs/{world.picked}.json": None,
        f"logs/QH/tile/0/000.p/{world.now}": "paper_log",
        "logs/QH/checkpoint": None,
    }.items():
        verdict, states = saved.given(flipped(packed, saved.folder / "flipped.zip", name), paper)
        assert verdict == "different", name
        assert step is None or wrong(states) == {step}


def emptied(world: World) -> bytes:
    """The disclosure `cut` with nothing left to read, as if all of it had been withheld."""
    form = json.loads(world.get(f"/disclosures/QH/{world.cut}.json"))
    return json.dumps(form | {"parts": dict.fromkeys(form["parts"])}, ensure_ascii=False).encode()


def test_withheld_part_without_signed_redaction_fails(page: Page, world: World) -> None:
    form, last = f"/disclosures/QH/{world.cut}.json", world.now - 1
    names = json.loads(emptied(world))["parts"]
    every = {"log": "QH", "index": world.cut, "parts": {name: {"log": "QH", "index": last} for name in names}}
    redaction = json.loads(world.get(f"/disclosures/QH/{last}.json"))
    facts = redaction["parts"]["facts"]
    lied = json.dumps(json.loads(facts["text"]) | {"parts": list(names)})
    made_up = redaction | {"parts": redaction["parts"] | {"facts": facts | {"text": lied}}}
    ways: dict[str, Answers] = {
        "none is named": {form: lambda _: emptied(world), "/withheld.json": in_json(parts={})},
        "it names another part": {
            form: lambda _: emptied(world),
            "/withheld.json": lambda _: json.dumps(every).encode(),
        },
        "it was made up": {
            form: lambda _: emptied(world),
            "/withheld.json": lambda _: json.dumps(every).encode(),
            f"/disclosures/QH/{last}.json": lambda _: json.dumps(made_up, ensure_ascii=False).encode(),
        },
    }
    address = f"/v/QH/{world.cut}#{world.paper(world.cut)}"
    tamper(page, {})
    assert checked(page, address)[0] == "same"  # one part, withheld by a redaction of the log
    for what, answers in ways.items():
        tamper(page, answers)
        verdict, states = checked(page, address)
        assert (verdict, wrong(states)) == ("different", {"parts"}), what


def test_bundle_with_emptied_disclosure_fails(world: World, saved: Saved) -> None:
    name = f"logs/QH/disclosures/{world.cut}.json"
    forged = replaced(saved.packed, saved.folder / "emptied.zip", name, emptied(world))
    address = f"https://gone.example/v/QH/{world.cut}#{world.paper(world.cut)}"
    assert saved.given(forged, address)[0] == "undecided"  # single files: the redaction may be elsewhere
    with zipfile.ZipFile(forged, "a") as packed:
        packed.writestr("manifest.json", "{}")
    verdict, states = saved.given(forged, address)
    assert (verdict, wrong(states)) == ("different", {"parts"})


def test_bundle_with_altered_index_or_ledger_fails(world: World, saved: Saved) -> None:
    """What people read there of this entry is held against the signed original, whatever the manifest says."""
    way = f"logs/QH/disclosures/{world.picked}.json"
    original = json.loads(world.get(f"/disclosures/QH/{world.picked}.json"))["parts"]["text"]["text"]
    page = f'<ol><li><a href="{way}">{world.picked}</a><p>{original}</p></li></ol>'
    head = "number,from_account,to_account,amount_cny,disclosure\r\n"
    ways = {
        "as it is": (page, head, "same"),
        "another sentence": (page.replace(original, f"不是{original[:2]}"), head, "different"),
        "an amount beside it": (page.replace("</p>", "</p>¥96,031.00"), head, "different"),
        "left out": ("<ol></ol>", head, "different"),
        "a posting": (page, f"{head}1,contracted,paid,96031.00,QH-{world.picked}\r\n", "different"),
    }
    for what, (html, table, verdict) in ways.items():
        forged = saved.folder / "forged.zip"
        forged.write_bytes(saved.packed.read_bytes())
        with zipfile.ZipFile(forged, "a") as packed:
            for name, text in (("index.html", html), ("data/ledger.csv", table), ("manifest.json", "{}")):
                packed.writestr(name, text)
        found, states = saved.given(forged, saved.paper)
        assert (found, wrong(states)) == (verdict, {"parts"} if verdict == "different" else set()), what


def test_offline_verifier_checks_supplied_witness_keys(page: Page, world: World, saved: Saved) -> None:
    page.add_init_script("delete DataView.prototype.getBigUint64")  # as on iOS 14
    packed, paper = saved.packed, saved.paper
    signed = world.get("/log/QH/checkpoint").decode()
    text, seed = note.split(signed)[0], b"a witness's seed, 32 bytes long!"
    lines = cosignature.sign(text, "witness.example/w", seed, 1_800_000_000)
    seen = saved.folder / "bundle.zip.cosignatures"
    seen.write_text(lines)
    key = cosignature.Verifier("witness.example/w", note.public_of(seed)).line
    assert saved.given(packed, paper, beside=seen)[1]["witnessed"] == "open"
    verdict, states = saved.given(packed, paper, key, seen)
    assert (verdict, states["witnessed"]) == ("same", "good")
    assert "2027-01-15T08:00:00Z" in page.text_content("[data-step=witnessed]")
    late = cosignature.sign(text, "witness.example/w", seed, 1_800_000_001)
    first, second = note.parse_signature(lines.strip()), note.parse_signature(late.strip())
    lied = first._replace(
        signature=second.signature[:8] + first.signature[8:]
    ).line  # another time, the same signature
    seen = replaced(packed, saved.folder / "lied.zip", "logs/QH/checkpoint", (signed + lied).encode())
    assert wrong(saved.given(seen, paper, key)[1]) == {"witnessed"}


def added(saved: Saved, files: dict[str, str]) -> Path:
    """The bundle with more in it."""
    made = saved.folder / "more.zip"
    made.write_bytes(saved.packed.read_bytes())
    with zipfile.ZipFile(made, "a") as packed:
        for name, text in files.items():
            packed.writestr(name, text)
    return made


def form_of(log: str, index: int, kind: str, **facts: Any) -> dict[str, str]:
    """As much of a disclosure as is read of one that is not the one checked."""
    parts = {"facts": {"text": json.dumps(facts)}}
    form = {"log": log, "index": index, "entry": json.dumps({"kind": kind}), "parts": parts}
    return {f"logs/{log}/disclosures/{index}.json": json.dumps(form)}


def test_unpacked_bundle_with_altered_index_fails(page: Page, saved: Saved) -> None:
    with zipfile.ZipFile(added(saved, {"index.html": "<ol></ol>", "manifest.json": "{}"})) as packed:
        packed.extractall(saved.folder / "unpacked")
    page.goto((saved.folder / "check.html").as_uri())
    page.set_input_files("[name=folder]", saved.folder / "unpacked")
    page.locator("[data-count]:not(:text-is('0'))").wait_for()
    page.fill("#address", saved.paper)
    page.click("form button[type=submit]")
    verdict, states = done(page)
    assert (verdict, wrong(states)) == ("different", {"parts"})


def test_printout_predating_key_rotation_is_undecided_offline(world: World, saved: Saved) -> None:
    old = saved.paper.replace(browser_verification_assets.fingerprint(world.key.public), "ab" * 16)
    assert wrong(saved.given(saved.packed, old)[1]) == {"paper_key"}
    verdict, states = saved.given(added(saved, form_of("QH", world.now, "log.key_added")), old)
    assert (verdict, states["paper_key"], wrong(states)) == ("undecided", "open", set())


def test_successor_log_cosignature_does_not_fail_predecessor(saved: Saved) -> None:
    text, seed = Checkpoint("x/log/QH-2", 1, bytes(32)).text(), b"a witness's seed, 32 bytes long!"
    seen = saved.folder / "more.zip.cosignatures"
    seen.write_text(cosignature.sign(text, "witness.example/w", seed, 1_800_000_000))
    key = cosignature.Verifier("witness.example/w", note.public_of(seed)).line
    both = added(saved, form_of("QH-2", 0, "log.begun", predecessor="QH"))
    verdict, states = saved.given(both, saved.paper, key, seen)
    assert (verdict, states["witnessed"]) == ("same", "open")


def test_overturned_redaction_does_not_justify_withheld_part(world: World, saved: Saved) -> None:
    appeal = form_of("QH", world.now, "redaction.appeal_decided", redaction="QH-1-R1", upheld=True)
    address = f"https://gone.example/v/QH/{world.cut}#{world.paper(world.cut)}"
    assert wrong(saved.given(added(saved, appeal | {"manifest.json": "{}"}), address)[1]) == {"parts"}


def test_unsigned_entry_of_superseded_log_is_shown_as_never_signed(page: Page, world: World) -> None:
    old = world.get(f"/log/QH/checkpoint?size={world.old}")
    logs = json.dumps([{"id": "QH", "successor": "QH-2"}]).encode()
    tamper(page, {"/log": lambda _: logs, "/log/QH/checkpoint": lambda _: old})
    assert checked(page, f"/v/QH/{world.old}")[0] == "undecided"
    assert "不会补签" in page.inner_text("[data-step=leaf]")
    tamper(page, {"/log": lambda _: logs, "/log/QH/checkpoint": lambda _: None})
    assert checked(page, f"/v/QH/{world.old}")[0] == "undecided"
    assert "不会补签" in page.inner_text("[data-step=leaf]")


def test_printout_of_unsigned_entry_in_superseded_log_is_undecided(page: Page, world: World) -> None:
    last = world.get(f"/log/QH/checkpoint?size={world.printed}")
    address = f"/v/QH/{world.printed}#{world.paper(world.printed)}"
    logs = json.dumps([{"id": "QH", "successor": "QH-2"}]).encode()
    tamper(page, {"/log": lambda _: logs, "/log/QH/checkpoint": lambda _: last})
    verdict, states = checked(page, address)
    assert (verdict, states["paper_content"], states["paper_log"]) == ("undecided", "good", "good")
    tamper(page, {})
    assert wrong(checked(page, address)[1]) == {"paper_log"}


def test_redaction_signed_by_another_log_is_undecided(world: World, saved: Saved) -> None:
    """Anybody can begin another log with a key of their own."""
    other = LogBuilder("QH-2", (note.Signer("example.org/log/QH-2", bytes(32)),))
    name = f"logs/QH/disclosures/{world.picked}.json"
    facts = REDACTION | {"index": world.picked, "parts": ["text"]}
    other.add("redaction", facts, "place:QH", "2026-12-02T09:00:00+08:00")
    files = {path: body.decode() for path, body in other.files().items() if "/tile/" not in path}
    more = added(saved, {path: text for path, text in files.items() if path.startswith("logs/")})
    form = json.dumps(world.form | {"parts": world.form["parts"] | {"text": None}}).encode()
    verdict, states = saved.given(replaced(more, saved.folder / "forged.zip", name, form), saved.paper)
    assert (verdict, wrong(states)) == ("undecided", set())
    assert "公开日志QH-2第0条" in (saved.page.text_content("[data-step=parts]") or "")


def test_witness_with_colliding_key_id_is_not_trusted(
    page: Page, world: World, elsewhere: str, live_server: str
) -> None:
    """An id has four bytes: names can be tried until it fits."""
    seed = bytes(32)
    named = cosignature.Verifier("witness.example/1644", note.public_of(bytes(31) + b"\x01"))
    server_witness = cosignature.Verifier("server.example/8655", note.public_of(seed))
    assert named.key_hash == server_witness.key_hash
    signed = world.get("/log/QH/checkpoint").decode()
    line = cosignature.sign(note.split(signed)[0], server_witness.name, seed, 1_800_000_000)
    answers: Answers = {
        "/log/QH/checkpoint": lambda _: (signed + line).encode(),
        "/log/QH/witnesses": lambda _: server_witness.line.encode(),
    }
    tamper(page, answers)
    page.goto(elsewhere)
    page.fill("#address", f"{live_server}/v/QH/{world.picked}#{world.paper()}")
    page.fill("#witnesses", named.line)
    page.click("form button[type=submit]")
    verdict, states = done(page)
    assert (verdict, states["witnessed"]) == ("same", "open")


def flipped(packed: Path, made: Path, name: str) -> Path:
    with zipfile.ZipFile(packed) as source:
        body = bytearray(source.read(name))
    middle = len(body) // 2
    while not chr(body[middle]).isalnum() and len(body) < 5000:
        middle += 1
    body[middle] ^= 1
    return replaced(packed, made, name, bytes(body))


def replaced(packed: Path, made: Path, name: str, body: bytes) -> Path:
    with zipfile.ZipFile(packed) as source, zipfile.ZipFile(made, "w", zipfile.ZIP_STORED) as target:
        for one in source.namelist():
            target.writestr(one, body if one == name else source.read(one))
    return made


TREES = """async ({ included, extended, tiles, sizes }) => {
          const { isIncluded, isExtension, rootFromTiles } = await import("/static/js/checking/merkle.js");
          const { unhex, hex } = await import("/static/js/checking/bytes.js");
          const bad = [];
          const other = (proof) => proof.map((one, n) => (n === proof.length - 1 ? one.map((b) => b ^ 1) : one));
          for (const [leaf, index, size, proof, root] of included) {
            const given = [unhex(leaf), index, size, proof.map((one) => unhex(one)), unhex(root)];
            if (!(await isIncluded(...given))) bad.push(["included", index, size]);
            if (proof.length && await isIncluded(given[0], index, size, other(given[3]), given[4])) bad.push(["flipped", index, size]);
            if (await isIncluded(given[0], index, size, given[3].concat([given[0]]), given[4])) bad.push(["longer", index, size]);
            if (size > 1 && await isIncluded(given[0], (index + 1) % size, size, given[3], given[4])) bad.push(["moved", index, size]);
          }
          for (const [old, oldRoot, size, root, proof] of extended) {
            const given = [old, unhex(oldRoot), size, unhex(root), proof.map((one) => unhex(one))];
            if (!(await isExtension(...given))) bad.push(["extended", old, size]);
            if (old < size && await isExtension(old, given[3], size, given[3], given[4])) bad.push(["other root", old, size]);
            if (proof.length && await isExtension(...given.slice(0, 4), other(given[4]))) bad.push(["flipped proof", old, size]);
          }
          const tile = (level, number) => unhex(tiles[`${level}/${number}`]);
          const roots = [];
          for (const size of sizes) roots.push(hex(await rootFromTiles(size, tile)));
          return { bad, roots };
        }"""
"""Every proof as it is and changed; roots out of tiles."""


def test_javascript_merkle_proofs_match_python(page: Page, live_server: str) -> None:
    page.goto("/check.html")
    sizes = 33
    leaves = [hashlib.sha256(bytes([n])).digest() for n in range(sizes)]
    read = reader(leaves)
    roots = [merkle.root(n, read).hex() for n in range(sizes + 1)]
    hexed = lambda proof: [one.hex() for one in proof]  # noqa: E731
    included = [
        [leaves[i].hex(), i, n, hexed(merkle.inclusion_proof(i, n, read)), roots[n]]
        for n in range(1, sizes + 1)
        for i in range(n)
    ]
    extended = [
        [old, roots[old], new, roots[new], hexed(merkle.consistency_proof(old, new, read))]
        for new in range(1, sizes + 1)
        for old in range(1, new + 1)
    ]
    many = [hashlib.sha256(n.to_bytes(4, "big")).digest() for n in range(600)]
    read_many = reader(many)
    row = [read_many(8, n) for n in range(2)]
    rows = {"0/0": many[:256], "0/1": many[256:512], "0/2": many[512:], "1/0": row}
    page.goto("/v/QH/0")
    result = page.evaluate(
        TREES,
        {
            "included": included,
            "extended": extended,
            "tiles": {name: b"".join(hashes).hex() for name, hashes in rows.items()},
            "sizes": [1, 2, 255, 256, 257, 512, 600],
        },
    )
    assert result["bad"] == []
    assert result["roots"] == [merkle.root(n, read_many).hex() for n in (1, 2, 255, 256, 257, 512, 600)]


def test_the_script_takes_canonical_entries_only(page: Page, live_server: str) -> None:
    page.goto("/v/QH/0")
    entry = '{"content":"c","issued_at":"t","kind":"k","place":"p","reason_code":null,"subject":"字","supersedes":7,"v":1}'
    wrongly = [
        entry.replace("7", "7.0"),
        entry.replace("7", "7e0"),
        entry.replace("7", "9007199254740992"),
        entry.replace('"v":1', '"v":1,"v":1'),
        entry.replace("字", "\\u5b57"),
        entry.replace("字", "e\u0301"),
        entry.replace(',"v":1', ""),
        entry.replace('"v":1', '"v":1,"w":1'),
        '{"v":1,' + entry[1:].replace(',"v":1', ""),
        entry.replace("字", "字" * 22000),
        entry + "\n",
        "[]",
    ]
    taken = page.evaluate(
        """async (texts) => {
          const { entryOf } = await import("/static/js/checking/entry.js");
          return texts.map((text) => { try { entryOf(text); return true } catch { return false } });
        }""",
        [entry, *wrongly],
    )
    assert taken == [True] + [False] * len(wrongly)


def test_the_script_chooses_singular_or_plural(page: Page, live_server: str) -> None:
    page.goto("/v/QH/0")
    one, two = page.evaluate(
        """async (words) => {
          const { Showing } = await import("/static/js/checking/showing.js");
          const showing = new Showing(null, words);
          return [1, 2].map((n) => Object.keys(words).map((key) => showing.say(key, { n })).join(" "));
        }""",
        browser_verification_assets.get_messages("en"),
    )
    assert "1 entry" in one
    assert "2 entries" in two
    assert "{" not in one
