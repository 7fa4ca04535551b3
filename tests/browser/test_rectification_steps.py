"""The steps in the auditor's and officer's guides work in a browser, and the bundle check detects tampering."""

import json
from base64 import b64decode
from datetime import timedelta
from hashlib import sha256
from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from builders.forged_pages import forge_page
from builders.pictures import PDF, picture
from builders.projects import Works
from micro_projects.deliberation.moderation import post_queries, review_actions
from micro_projects.disclosure.browser_verification import assets
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.verification.evidence import bundle
from micro_projects.web.transactions import begin_write
from micro_projects.web.zip_stream import zipped
from support.browser import expect_new_page
from support.guides import FOLDER, Reader

pytestmark = [pytest.mark.founded, pytest.mark.browser]


@pytest.fixture
def works(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    return works.to_execution().verified(1).paid("milestone", 3_000, 1)


def make_bundle(works):
    db.session.rollback()
    sign_due(works.app)
    return b"".join(bundle.make(works.code))


def check_bundle(page, content, address=""):
    page.goto("/evidence/check")
    page.fill("#address", address)
    page.set_input_files(
        "#bundle", {"name": "evidence.zip", "mimeType": "application/zip", "buffer": content}
    )
    result = page.wait_for_selector("[data-done]")
    return result.get_attribute("data-done"), result.inner_text()


def repack(files, *, rewrite_manifest=True):
    files = {path: body for path, body in files.items() if body is not None}
    if rewrite_manifest:
        manifest = json.loads(files.pop("manifest.json"))
        manifest["files"] = {path: sha256(body).hexdigest() for path, body in files.items()}
        files["manifest.json"] = json.dumps(manifest).encode()
    return b"".join(zipped(files.items()))


def test_browser_accepts_signed_masked_copies_and_no_others(page, live_server, works):
    with begin_write() as now:
        key = post_queries.get_post("project", works.project.id).key
        review_actions.hide_at_once(works.as_("moderator"), key, "advertising", "是广告。", now)
    content = make_bundle(works)
    assert "签名条目未被改动" in check_bundle(page, content)[1]
    with ZipFile(BytesIO(content)) as archive:
        files = {name: archive.read(name) for name in archive.namelist()}
    forms = {
        path: json.loads(body)
        for path, body in files.items()
        if b'"masked":{' in body and "/disclosures/" in path
    }
    path, form = next((path, form) for path, form in forms.items() if "text" in form["masked"])
    page.goto(f"/v/QH/{form['index']}")
    page.get_by_text("替代副本已签名").first.wait_for(state="attached")
    form["masked"]["text"]["salt"] = "0" * 64
    assert check_bundle(page, repack(files | {path: json.dumps(form).encode()}))[0] == "bad"


def answer_with_photo_despite_reload_and_back(reader, url):
    """The answer goes to an address that accepts only POST."""
    page, photo = reader.page, {"name": "a.jpg", "mimeType": "image/jpeg", "buffer": picture()}
    page.fill("[name=text]", "同意分两次退回。")
    page.fill("[name=alt]", "现场的六张座椅")
    page.set_input_files("[name=photo]", photo)
    reader.submit()
    assert (page.reload().status, page.url) == (200, reader.server + url)
    assert page.input_value("[name=text]") == "同意分两次退回。"
    page.set_input_files("[name=photo]", photo)
    reader.submit()
    with expect_new_page(page):
        page.evaluate("() => { setTimeout(() => history.back()) }")
    assert page.input_value("[name=text]") == "同意分两次退回。"
    assert page.get_attribute("[data-upload]", "data-form-page") == url
    reader.submit()
    reader.submit()
    assert page.get_by_alt_text("现场的六张座椅").count() == 1


@pytest.mark.parametrize("language", ["zh", "en"] if FOLDER else ["zh"])
def test_finding_is_raised_answered_and_partly_recovered_in_browser(page, live_server, works, language):
    reader, url = Reader(page, live_server, language), f"/findings/{works.code}-F1"
    reader.open_as("auditor", f"/findings/new/project/{works.code}")
    page.check("[name=severity][value=defect]")
    page.fill(
        "[name=text]",
        "按八张座椅付款，现场只有六张。" if language == "zh" else "Paid for eight benches; found six.",
    )
    page.fill("[name=amount]", "1200")
    page.select_option("[name=office]", "contractor")
    page.click("#terms summary")
    page.check("[name=others][value=finance]")
    page.fill("[name=deadline]", str(works.today() + timedelta(days=3)))
    page.set_input_files("[name=document1]", {"name": "a.pdf", "mimeType": "application/pdf", "buffer": PDF})
    reader.check_accessibility()
    reader.submit()
    reader.submit()
    assert "F1 附件1" in page.inner_text("main")

    reader.open_as("contractor1", url)
    answer_with_photo_despite_reload_and_back(reader, url)
    works.pass_days(5)
    reader.open_as("finance", url)
    page.fill("[name=amount]", "800")
    page.fill("[name=reference]", "HD20260418")
    reader.inspect("finding-recovery", "#recovery", 520)
    reader.submit("#recovery button")
    reader.submit()

    reader.open_as("officer", "/desk")
    page.click(f"main a[href='{url}']")
    page.wait_for_load_state()
    assert "¥400.00" in page.inner_text("main dl")
    reader.check_accessibility()
    page.set_viewport_size({"width": 1280, "height": 800})
    page.locator(".nav a[href$='/objections']:visible").click()
    page.click("a[href='/reports/findings']:visible")
    page.wait_for_load_state()
    assert "¥800.00" in page.inner_text("main table")
    page.set_viewport_size({"width": 1100, "height": 800})
    assert page.locator(".register td:has(.status)").bounding_box()["width"] >= 140
    reader.inspect("finding-register", ".register", 1100)
    verdict = "签名条目未被改动" if language == "zh" else "signed entries are unchanged"
    assert verdict in check_bundle(page, make_bundle(works))[1]
    reader.check_accessibility()


def test_the_bundle_check_accepts_redactions_and_detects_changes(page, live_server, works):
    with begin_write() as now:
        entry = db.session.scalars(db.select(LogEntry).filter_by(kind="money.pay")).one()
        log = db.session.get_one(Log, entry.log_id)
        request = redaction_actions.request(
            works.as_("officer"), entry, log, ["person-1"], "personal", "第四十七条", now
        )
        redaction_actions.confirm(works.as_("district"), request, log, now)
    content = make_bundle(works)
    with ZipFile(BytesIO(content)) as archive:
        files = {path: archive.read(path) for path in archive.namelist()}
    folder = f"logs/{log.code}"
    path, checkpoint = f"{folder}/disclosures/{entry.index}.json", f"{folder}/checkpoint"
    form = json.loads(files[path])
    state, text = check_bundle(page, content)
    assert (state, "签名条目未被改动" in text) == ("open", True), text
    state, forged = check_bundle(page, repack(files | {"index.html": forge_page(files["index.html"])}))
    assert (state, "未经认证" in forged, "核对通过" in forged) == ("open", True, False), forged
    assert f"公开条目{sum('/disclosures/' in name for name in files)}条，其中1条有遮盖" in text
    assert "尚未得到证实" in text

    _, size, root = files[checkpoint].split(b"\n")[:3]
    genuine = {
        "content": sha256(form["manifest"].encode()).digest(),
        "size": int(size),
        "root": b64decode(root),
        "public": b64decode(files[f"{folder}/key"].split(b"+", 2)[2])[1:],
    }
    for other, message in (
        ({}, "公钥相符"),
        ({"public": bytes(32)}, "签名公钥与公示单上的不一致"),
        ({"root": bytes(32)}, "已被改写或替换"),
    ):
        address = assets.address(live_server, log.code, entry.index, **genuine | other)
        assert message in check_bundle(page, content, address)[1]
    assert "地址不完整" in check_bundle(page, content, address[:-5])[1]

    for change, message in (
        ({path: files[path].replace(works.code.encode(), b"FT-LH-2026-999")}, path),
        ({path: json.dumps(form | {"parts": form["parts"] | {"text": None}}).encode()}, "不能视为按规定遮盖"),
        ({f"{folder}/proofs/{entry.index}.json": None}, "缺少文件"),
        ({checkpoint: b"x" + files[checkpoint]}, "签名无效"),
        ({"index.html": files["index.html"].replace(b"16,000.00", b"15,000.00")}, "index.html"),
        ({"index.html": files["index.html"].replace(b"page-revision", b"other")}, "冒充较早版本"),
    ):
        assert files | change != files
        state, text = check_bundle(page, repack(files | change))
        assert (state, message in text) == ("bad", True), (message, text)
    text = check_bundle(page, repack(files | {"<b>extra": b"", "check.html": b""}, rewrite_manifest=False))[1]
    assert "<b>extra 该文件不在文件清单中" in text
    assert "check.html 文件与清单" in text

    extended = BytesIO(content)
    with ZipFile(extended, "a", ZIP_DEFLATED) as archive:
        archive.writestr("note.txt", "compressed")
    for unreadable in (b"", content[:5000], extended.getvalue()):
        assert "无法读取该证据包" in check_bundle(page, unreadable)[1]
