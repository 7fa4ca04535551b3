"""A preview shows exactly what the action then publishes."""

from __future__ import annotations

from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import func, select

from builders.pictures import picture
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.inbox.models import Notification
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Log, LogEntry, PostingReport
from micro_projects.disclosure.notices import actions, preview_page
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web import preview
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.pending_disclosure import WouldPublish
from micro_projects.web.preview import BACK, SEEN, WANTED, digest_of
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]

ANSWER = {"outcome": "rejected", "answer": "查过三家报价，估价合理。"}


@pytest.fixture
def case(story):
    """An objection its handler has taken up."""
    story.code = story.post("D1", story.subjects(2))
    details = ObjectionInput(None, "写错了")
    filed = story.do(objection_actions.file_objection, "resident01", story.notice(story.code), details)
    login = next(n for n in ("officer", "officer2") if story.actor(n).id == filed.handler_id)
    story.do(objection_decision_actions.acknowledge, login, filed)
    story.handler, story.objection = login, filed.code
    story.clock.forward(timedelta(minutes=3))
    return story


@pytest.fixture
def reader(client):
    """Somebody who stays on the page that shows."""
    client.confirms = False
    return client


def sheet_made(story):
    """Signed, and the sheet printed: before that nothing can be reported hung."""
    sign_due(story.app)
    make_due(story.app)
    db.session.rollback()


def sign_in(client, login):
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def counts():
    return [db.session.scalar(select(func.count()).select_from(t)) for t in (LogEntry, Notification)]


def parse_preview(answer):
    """The page and its form."""
    page = Page(answer.request.url, answer.status_code, answer.get_data(as_text=True))
    return page, next((form for form in page.forms if SEEN in form.offered), None)


def test_objection_answer_is_published_exactly_as_previewed(case, reader):
    sign_in(reader, case.handler)
    before = counts()
    page, form = parse_preview(reader.post(f"/objections/{case.objection}/decide", data=ANSWER))
    assert page.heading == "公开前请确认"
    assert ANSWER["answer"] in page.text
    assert "24:00" in page.text  # until when one may appeal
    assert counts() == before
    assert db.session.scalars(select(Objection.state)).all() == ["acknowledged"]
    done = reader.post(form.action, data=form.values)
    assert done.status_code == 303
    entry = db.session.scalars(select(LogEntry).order_by(LogEntry.index.desc())).first()
    assert entry.kind == "objection.decided"
    disclosed = {p.name: p.body for p in queries.parts(entry)}
    assert disclosed["answer"].decode() == ANSWER["answer"]
    assert disclosed["text"].decode() in page.text


def test_input_changed_after_preview_is_previewed_again(case, reader):
    sign_in(reader, case.handler)
    _, form = parse_preview(reader.post(f"/objections/{case.objection}/decide", data=ANSWER))
    page, second = parse_preview(reader.post(form.action, data={**form.values, "answer": "另一份答复。"}))
    assert "拟公开的内容有变化" in page.text
    assert "另一份答复。" in page.text
    assert second.values[SEEN] != form.values[SEEN]
    assert db.session.scalars(select(Objection.state)).all() == ["acknowledged"]
    assert reader.post(second.action, data=second.values).status_code == 303


def test_state_changed_after_preview_is_previewed_again(case, reader):
    """The day is over: the time to appeal would end later than was shown."""
    sign_in(reader, case.handler)
    _, form = parse_preview(reader.post(f"/objections/{case.objection}/decide", data=ANSWER))
    case.clock.forward(timedelta(days=1))
    page, second = parse_preview(reader.post(form.action, data=form.values))
    assert "拟公开的内容有变化" in page.text
    assert reader.post(second.action, data=second.values).status_code == 303


def test_preview_remains_valid_seconds_later(case, reader):
    sign_in(reader, case.handler)
    _, form = parse_preview(reader.post(f"/objections/{case.objection}/decide", data=ANSWER))
    case.clock.forward(timedelta(minutes=7))
    assert reader.post(form.action, data=form.values).status_code == 303


def test_going_back_keeps_what_was_typed_and_publishes_nothing(case, reader):
    sign_in(reader, case.handler)
    before = counts()
    _, form = parse_preview(reader.post(f"/objections/{case.objection}/decide", data=ANSWER))
    back = reader.post(form.action, data={**form.values, BACK: "1"})
    assert back.status_code == 200
    page, again = parse_preview(back)
    assert again is None
    assert page.form("/decide").values["answer"].strip() == ANSWER["answer"]
    assert "尚未公开" in page.text
    assert counts() == before


def test_unauthorized_action_is_refused_before_preview(case, reader):
    sign_in(reader, "resident02")
    answer = reader.post(f"/objections/{case.objection}/decide", data=ANSWER)
    assert answer.status_code == 403
    assert SEEN not in answer.get_data(as_text=True)


def test_posting_takes_one_submission_and_a_second_click_adds_nothing(case, reader):
    sheet_made(case)
    sign_in(reader, "worker1")
    url = f"/notices/{case.code}/report"
    values = Page(url, 200, reader.get(url).text).form("/report").values
    for board, status in (("东门 13800138000", 422), ("东门", 303), ("东门", 303)):
        sent = {"board": board, "photo": (BytesIO(picture()), "p.jpg"), "photo_alt": "公告栏全景"}
        assert reader.post(url, data=values | sent).status_code == status
    boards = select(PostingReport.board).where(PostingReport.file_id.is_not(None))
    assert db.session.scalars(boards).all() == ["东门"]


def test_uploaded_photo_survives_preview(case, reader):
    sheet_made(case)
    sign_in(reader, "worker1")
    sent = {"board": "东门公告栏", "photo": (BytesIO(picture()), "p.jpg"), "photo_alt": "公告栏全景"}
    page, form = parse_preview(reader.post(f"/notices/{case.code}/report", data=sent | {WANTED: "1"}))
    assert "东门公告栏" in page.text
    assert db.session.scalars(select(File.id)).all() == []
    assert reader.post(form.action, data=form.values).status_code == 303
    row = db.session.scalars(select(PostingReport).where(PostingReport.file_id.is_not(None))).one()
    kept = db.session.get_one(File, row.file_id)
    assert reader.get(f"/files/{kept.token}/960").status_code == 200


def test_double_submit_keeps_evidence(case, reader):
    """The second press does nothing; what the first one handed in stays on the disk, whatever is sent again."""
    sheet_made(case)
    sign_in(reader, "worker1")
    sent = {"board": "东门公告栏", "photo": (BytesIO(picture()), "p.jpg"), "photo_alt": "公告栏全景"}
    _, form = parse_preview(reader.post(f"/notices/{case.code}/report", data=sent | {WANTED: "1"}))
    assert reader.post(form.action, data=form.values).status_code == 303
    kept = db.session.scalars(select(File)).one()
    reports = len(db.session.scalars(select(PostingReport)).all())
    for again in (form.values, {**form.values, "board": ""}):
        assert reader.post(form.action, data=again).status_code in (303, 409, 422)
        assert reader.get(f"/files/{kept.token}/960").status_code == 200
    assert len(db.session.scalars(select(PostingReport)).all()) == reports


def test_photo_cleaned_up_during_preview_must_be_uploaded_again(case, reader):
    """A form that is shown again renews its signature; the sweep goes by the day on which the photo came."""
    sheet_made(case)
    sign_in(reader, "worker1")
    sent = {"board": "东门公告栏", "photo": (BytesIO(picture()), "p.jpg"), "photo_alt": "公告栏全景"}
    _, form = parse_preview(reader.post(f"/notices/{case.code}/report", data=sent | {WANTED: "1"}))
    storage.discard_old(*storage.tokens())
    assert "请重新选择" in reader.post(form.action, data=form.values).text
    assert db.session.scalars(select(File.id)).all() == []


def test_pending_upload_cannot_be_used_by_another_user(case, reader):
    sheet_made(case)
    sign_in(reader, "worker1")
    sent = {"board": "东门公告栏", "photo": (BytesIO(picture()), "p.jpg"), "photo_alt": "公告栏全景"}
    _, form = parse_preview(reader.post(f"/notices/{case.code}/report", data=sent | {WANTED: "1"}))
    stolen = {k: v for k, v in form.values.items() if k.startswith("photo")}
    other = case.app.test_client()
    other.confirms = False
    sign_in(other, "worker2")
    other.post(f"/notices/{case.code}/report", data={"board": "西门", **stolen})
    assert db.session.scalars(select(File.id)).all() == []


def test_action_without_disclosure_skips_preview(app):
    with app.test_request_context("/", method="POST", data={}), preview.publish():
        pass


def test_preview_digest_ignores_random_draw_codes(app, clock):
    def pending_entry(codes):
        return WouldPublish(
            "lot.prepared",
            build_message(N_("抽签")),
            {"codes": codes},
            {},
            "FT-LH",
            "x:1",
            None,
            None,
            clock.now(),
        )

    assert digest_of((pending_entry(["a"]),)) == digest_of((pending_entry(["b"]),))


def test_the_digest_covers_everything_that_is_published(clock):
    at = clock.now()
    base = {
        "kind": "a.b",
        "sentence": build_message("甲"),
        "facts": {"x": 1, "at": at.isoformat()},
        "attachments": {"text": ("text/plain", b"1")},
        "place": "P",
        "subject": "s:1",
        "reason_code": None,
        "supersedes": None,
        "at": at,
    }
    changed = {
        "kind": "a.c",
        "sentence": build_message("乙"),
        "facts": {"x": 2, "at": at.isoformat()},
        "attachments": {"text": ("text/plain", b"2")},
        "place": "Q",
        "subject": "s:2",
        "reason_code": "r",
        "supersedes": 3,
    }
    digest = digest_of((WouldPublish(**base),))
    for name, value in changed.items():
        assert digest_of((WouldPublish(**(base | {name: value})),)) != digest, name
    later = at + timedelta(seconds=5)
    same = base | {"at": later, "facts": {"x": 1, "at": later.isoformat()}}
    assert digest_of((WouldPublish(**same),)) == digest


def test_preview_does_not_write_to_log(case, reader):
    size = db.session.scalar(select(Log.size))
    sign_in(reader, case.handler)
    for _ in range(3):
        reader.post(f"/objections/{case.objection}/decide", data=ANSWER)
    assert db.session.scalar(select(Log.size)) == size


@pytest.mark.parametrize(("day", "warned"), [("2026-03-02", False), ("2027-02-03", True)])
def test_notice_preview_warns_of_missing_holiday_calendar(story, day, warned):
    story.at(f"{day}T09:00+08:00")
    things, by = story.subjects(1), story.actor("worker1")
    with story.app.test_request_context(method="POST"):
        with pytest.raises(preview.PreviewRequired) as unseen, preview.publish() as now:
            actions.post_notice(
                by, "D1", story.cycle.subject, things, build_message("测试公示"), now, facts={}
            )
        page = preview_page.page(unseen.value.would, False, [])
    assert ("请先由区里的管理员导入" in page) == warned
    assert "请先由区里的管理员导入" not in page.partition('class="preview"')[2]
