"""Redacting a photo or document: two offices, immediate effect, appeal and destruction."""

from __future__ import annotations

import html
import io
import re
from dataclasses import replace

import pytest
from sqlalchemy import select
from supervision.audits.test_lifecycle import open_test_audit

from builders.oversight import SupervisionScenario
from builders.pictures import PDF, picture
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.app import create_app
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import integrity as file_integrity
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import DESTROYED_ALT
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.printouts import pdf_generation
from micro_projects.disclosure.redactions import integrity, queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.ops import backup
from micro_projects.proposals.photos import actions as photo_actions
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.client import read_refusal
from support.one_migration import downgrade_alone

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ALT, NOTICE = "502室的王阿婆站在旁边", "/notices/FT-LH-2026-C1"
WHY = {"ground": "personal", "reference": "第四十七条"}


@pytest.fixture
def works(inside, clock, founded) -> SupervisionScenario:
    scenario = SupervisionScenario(inside, clock, founded)
    scenario.begin()
    return scenario


@pytest.fixture
def pages(inside, clock) -> Visits:
    return Visits(inside, clock)


def token() -> str:
    db.session.rollback()
    return db.session.scalars(select(File.token).where(File.alt == ALT)).one()


def report_posting_with_photo(works: SupervisionScenario, pages: Visits) -> str:
    sign_due(works.app)
    pdf_generation.make_due(works.app)
    photo = (io.BytesIO(picture()), "b.jpg")
    pages.sends("worker1", f"{NOTICE}/report", board="公告栏", photo=photo, photo_alt=ALT)
    return token()


def request_redaction(pages: Visits, where: str) -> str:
    """From the link under the photo, on which it is ticked already."""
    (link,) = re.findall(r'href="(/files/[^"]+/withhold)"', pages.browser("officer").get(where).text)
    form = pages.browser("officer").get(html.unescape(link)).location
    assert ALT in pages.sees("officer", form)
    return pages.presses("officer", form, "/withhold", **WHY).path


def is_shown(pages: Visits, name: str, who: str = "") -> bool:
    answer = pages.browser(who).get(f"/files/{name}/960", follow_redirects=True)
    assert answer.status_code == 200
    answer.close()
    return answer.mimetype == "image/jpeg"


def findings() -> list[object]:
    db.session.rollback()
    return [
        finding
        for check in (*integrity.CHECKS, file_integrity.check_files_exist, file_integrity.check_file_hashes)
        for finding in check()
    ]


@pytest.mark.each_database
def test_finding_photo_is_redacted_alone_and_bundle_verifies(
    works: SupervisionScenario, pages: Visits, tmp_path
) -> None:
    who = works.drawn().seated()[0]
    sent = {"severity": "defect", "text": "螺丝松了", "photo": (io.BytesIO(picture()), "a.jpg"), "alt": ALT}
    finding, name = pages.sends(who, f"/findings/new/project/{works.project.code}", **sent), token()
    assert "/withhold" not in pages.browser(who).get(finding).text
    pages.sees("worker1", f"/files/{name}/withhold", 403)
    case = request_redaction(pages, finding)
    assert queries.case(case.rpartition("/")[2]).entry.kind == "finding.raised"
    assert f"/files/{name}/" in pages.browser("district").get(case).text
    assert is_shown(pages, name)
    pages.sends("district", f"{case}/confirm")
    assert not any(is_shown(pages, name, login) for login in ("", who, "officer"))
    page = pages.browser("").get(finding).text
    assert ("螺丝松了" in page, ALT in page) == (True, False)
    assert ALT not in pages.browser("").get(case).text
    entry = log_queries.entries_of(works.project.ref)[-1]
    assert "1项内容（含照片或文件）" in pages.sees("", f"/disclosures/QH/{entry.index}")
    assert (findings(), name in set(storage.tokens())) == ([], True)

    works.pass_days(20)
    assert (findings(), is_shown(pages, name)) == ([], False)
    output = io.StringIO()
    (tmp_path / "year.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(tmp_path / "year.zip")], output, output) == 3, output.getvalue()


def test_redacted_posting_photo_is_restored_on_appeal(works: SupervisionScenario, pages: Visits) -> None:
    name = report_posting_with_photo(works, pages)
    case = request_redaction(pages, NOTICE)
    pages.sends("district", f"{case}/confirm")
    assert ALT not in pages.browser("").get(NOTICE).text
    pages.sends("resident01", f"{case}/appeal", text="看不清人脸。")
    assert "data:image/jpeg" not in pages.browser("officer2").get(case).text
    assert "data:image/jpeg" in pages.sends("officer2", f"{case}/reveal", 200)
    pages.sends("officer2", f"{case}/decide", upheld="yes")
    assert is_shown(pages, name)
    assert ALT in pages.browser("").get(NOTICE).text
    assert findings() == []


def test_file_is_redacted_once_without_withholding_printouts(
    works: SupervisionScenario, pages: Visits
) -> None:
    name = report_posting_with_photo(works, pages)
    form = f"/disclosures/QH/{log_queries.notice('FT-LH-2026-C1').log_index}/withhold"
    first, second = (
        pages.sends("officer", form, parts=f"file:{name}", **WHY),
        request_redaction(pages, NOTICE),
    )
    pages.sends("district", f"{first}/confirm")
    pages.sends("district", f"{second}/confirm", 409)
    works.pass_days(20)
    assert pages.browser("").get(f"{NOTICE}.pdf").status_code == 200


def test_only_public_files_of_same_area_can_be_redacted(works, pages: Visits) -> None:
    entry = log_queries.entry_of(log_queries.notice("FT-LH-2026-C1"))
    here, above = works.founded.place(), place_queries.place("FT")
    kept = []
    for place, public in ((here, True), (here, False), (above, True)):
        ready = file_actions.prepare(io.BytesIO(PDF))
        with begin_write() as now:
            row = file_actions.attach_file(
                works.as_("officer"), ready, None, place.id, place.path, ALT, now, public=public
            )
            kept.append(row.token)
    form, address = f"/disclosures/QH/{entry.index}/withhold", f"/files/{kept[0]}/document"
    for other in kept[1:]:
        pages.sends("officer", form, 422, parts=f"file:{other}", **WHY)
    with pages.browser("").get(address) as answer:
        assert answer.headers["Cache-Control"] == "private, max-age=600"
    case = pages.sends("officer", form, parts=f"file:{kept[0]}", **WHY)
    pages.sends("district", f"{case}/confirm")
    assert pages.sees("", address, 410).refusal == "file_withheld"
    pages.sends("resident01", f"{case}/appeal", text="应当公开。")
    assert "data:application/pdf" in pages.sends("officer2", f"{case}/reveal", 200)


def test_redacted_proposal_photo_is_not_copied_and_is_later_destroyed(
    inside, clock, founded, pages: Visits
) -> None:
    story = Story(inside, clock, founded).begin()
    proposal, ready = story.submitted(), file_actions.prepare(io.BytesIO(picture()))
    with begin_write() as now:
        photo_actions.add_photo(story.as_("resident01"), proposal, ready, ALT, now)
    name = token()
    case = request_redaction(pages, f"/proposals/{proposal.code}")
    pages.sends("district", f"{case}/confirm")
    assert not is_shown(pages, name)
    assert photo_actions.copies(story.as_("resident01"), proposal) == []

    pages.days(20)
    assert (findings(), name in set(storage.tokens())) == ([], False)
    assert (file_queries.file(name).sealed_alt, is_shown(pages, name)) == ("", False)
    assert name not in [file.token for file in file_queries.list_recorded_files()]
    assert file_queries.without_row([name]) == [name]  # swept, should a back-up bring the bytes back
    assert "原文已销毁" in pages.sees("", case)
    assert name not in pages.browser("auditor").get("/audit/files").text
    pages.sends("auditor", f"/audit/files/{name}", 410, reason="核对")


@pytest.mark.each_database
def test_redacted_project_photo_is_retained_for_auditor(works: SupervisionScenario, pages: Visits) -> None:
    sent = {"severity": "defect", "text": "螺丝松了", "photo": (io.BytesIO(picture()), "a.jpg"), "alt": ALT}
    finding = pages.sends(works.drawn().seated()[0], f"/findings/new/project/{works.project.code}", **sent)
    name, case = token(), request_redaction(pages, finding)
    pages.sends("district", f"{case}/confirm")
    open_test_audit(works)
    for days in (0, 20):
        works.pass_days(days)
        listed = pages.browser("auditor").get("/audit/files").text
        assert (name in listed, works.project.code in listed, ALT in listed) == (True, True, False)
        with pages.browser("auditor").post(f"/audit/files/{name}", data={"reason": "核对"}) as answer:
            assert (answer.mimetype, answer.headers["Cache-Control"]) == ("image/jpeg", "private, no-store")
        assert not is_shown(pages, name, "auditor")
    assert queries.case(case.rpartition("/")[2]).redaction.state == "destroyed"
    assert (file_queries.without_row([name]), findings()) == ([], [])
    assert "redaction.destroyed" not in [entry.kind for entry in log_queries.entries_of(works.project.ref)]
    assert all(
        "不再恢复" in (page := pages.sees("", at)) and "已销毁" not in page for at in (case, "/redactions")
    )


def test_destroyed_file_marker_is_refused_as_description(works: SupervisionScenario, pages: Visits) -> None:
    sent = {"severity": "note", "text": "螺丝松了", "photo": (io.BytesIO(picture()), "a.jpg")}
    who, at = works.drawn().seated()[0], f"/findings/new/project/{works.project.code}"
    assert read_refusal(pages.sends(who, at, 422, alt=DESTROYED_ALT, **sent)) == "no_alt"


def test_downgrade_exposing_redacted_file_is_refused(works, pages) -> None:
    report_posting_with_photo(works, pages)
    pages.sends("district", request_redaction(pages, NOTICE) + "/confirm")
    with pytest.raises(ValueError, match="would serve again"):
        downgrade_alone("0043")


def test_old_backup_does_not_restore_redacted_file(
    works, pages, clock, tmp_path, databases, database_url
) -> None:
    stamp_newest_migration(database_url)
    name = report_posting_with_photo(works, pages)
    sign_due(works.app)
    backup.back_up(works.app, tmp_path / "copy")
    pages.sends("district", request_redaction(pages, NOTICE) + "/confirm")
    pages.days(0)
    db.session.remove()
    settings = replace(works.app.extensions["settings"], database_url=databases.bare("sqlite"))
    elsewhere = create_app(settings, clock)
    with elsewhere.app_context():
        backup.restore(elsewhere, tmp_path / "copy")
        assert file_queries.file(name).is_withheld
        db.session.remove()
        db.engine.dispose()
