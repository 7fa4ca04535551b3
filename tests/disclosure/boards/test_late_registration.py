"""A posting, or a check of the letter box, that is registered days after it happened."""

from datetime import datetime
from io import BytesIO

import pytest
from PIL import Image
from sqlalchemy import select
from verification.verifying.conftest import run_verifier

from builders.page_navigation import Person, published_facts
from builders.resolving import read_open_data_table
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.extensions import db
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.reports.compliance.notice_queries import load_notices
from micro_projects.reports.scope import load_scope
from micro_projects.verification.evidence import bundle
from micro_projects.web.formatting import ZONE

pytestmark = [pytest.mark.founded, pytest.mark.not_posted, pytest.mark.integration]
CODE = "FT-LH-2026-C1"
"""Published on Monday 2 March. It must hang by Tuesday night, and ends with Monday 9 March."""
PAGE = f"/notices/{CODE}"
SAVE, CONFIRM = "登记已张贴并公开", "确认已按时张贴"


def move_to(story, day: str) -> None:
    story.at(f"2026-{day}T10:00+08:00")
    story.tick()
    while make_due(story.app):
        pass


def build_photo() -> dict[str, object]:
    photo = BytesIO()
    Image.new("RGB", (64, 48), "white").save(photo, "JPEG")
    return {"photo": (BytesIO(photo.getvalue()), "board.jpg"), "photo_alt": "东门公告栏"}


def register(story, typed_on: str, posted_on: str = "03-02", *, has_photo: bool = True, status: int = 200):
    move_to(story, typed_on)
    typed = {"posted_on": f"2026-{posted_on}", **(build_photo() if has_photo else {})}
    return Person(story.app, "worker1").press(f"{PAGE}/report", SAVE, status, **typed)


def read_end() -> str:
    db.session.rollback()
    return f"{queries.notice(CODE).ends_at.astimezone(ZONE):%m-%d}"


def count_punctual() -> int:
    db.session.rollback()
    return indicator_queries.of_year(2026)[0].figures.counts["notices_in_time"]


def is_released() -> bool:
    db.session.rollback()
    return all(subject.released_at for subject in queries.subjects(queries.notice(CODE).id))


@pytest.mark.each_database
def test_a_punctual_posting_registered_a_week_late_restarts_nothing_once_confirmed(story):
    page = register(story, "03-09")
    assert "3月2日" in page.text.partition("张贴日期")[2][:20]
    assert "录入）" in page.text
    assert CONFIRM not in page.text
    move_to(story, "03-12")
    story.at("2026-03-12T13:00+08:00")
    story.tick()
    assert not is_released()
    colleague = Person(story.app, "finance")
    assert "证明公示已按时张贴" in colleague.open("/desk").text
    assert count_punctual() == 0
    colleague.press(PAGE, CONFIRM)
    story.tick()
    assert count_punctual() == 1
    assert (read_end(), is_released(), published_facts("notice.extended")) == ("03-10", True, [])
    assert read_open_data_table("notices.csv")[0]["board_posted_at"].startswith("2026-03-02")
    assert "证明公示已按时张贴" not in colleague.open("/desk").text


def test_nobody_is_blamed_while_the_confirmation_is_awaited(story):
    def list_failures() -> list[str]:
        db.session.rollback()
        _notices, failures = load_notices(load_scope("FT-LH", 2026), {}, story.clock.now())
        return [failure.label for failure in failures]

    register(story, "03-04")
    assert list_failures() == []
    assert db.session.scalar(select(Notification.person_id).filter_by(url=f"{PAGE}#postings").limit(1))
    move_to(story, "03-13")
    assert list_failures() == ["张贴登记过晚"]


def test_a_posting_without_a_photo_is_warned_of_and_recorded_only_once(story):
    move_to(story, "03-04")
    worker = Person(story.app, "worker1")
    form = worker.open(f"{PAGE}/report").form("/report")
    worker.client.confirms = False
    assert (
        "还缺张贴照片"
        in worker.client.post(form.action, data={**form.values, "posted_on": "2026-03-02"}).text
    )
    assert "无须再次登记" in register(story, "03-04", has_photo=False).text
    assert f"{PAGE}/report" not in worker.client.get("/desk").text


def test_an_announced_extension_stays_but_blames_nobody(story):
    move_to(story, "03-10")
    register(story, "03-11")
    page = Person(story.app, "moderator").press(PAGE, CONFIRM)
    assert read_end() == "03-17"
    assert "事后证明公示已按时张贴" in page.text
    assert "须换贴" not in page.text


@pytest.mark.parametrize(("typed_on", "ends_on"), [("03-04", "03-12"), ("03-09", "03-20")])
def test_without_a_second_person_the_period_runs_in_full(story, tmp_path, typed_on, ends_on):
    register(story, typed_on)
    move_to(story, "03-13")
    assert read_end() == ends_on
    (tmp_path / "b.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run_verifier(tmp_path / "b.zip")[1]["findings"] == []


@pytest.mark.parametrize("lacking", ["photo", "punctuality", "no report"])
def test_a_posting_that_cannot_be_proven_restarts_the_period_at_once(story, lacking):
    if lacking == "no report":
        move_to(story, "03-05")
        Person(story.app, "resident01").press(PAGE, "我去看过，公告栏上没有")
    register(story, "03-06", "03-04" if lacking == "punctuality" else "03-02", has_photo=lacking != "photo")
    assert read_end() == "03-14"
    assert CONFIRM not in Person(story.app, "finance").open(PAGE).text


def test_neither_the_typist_nor_anybody_after_a_report_of_a_missing_sheet_can_confirm(story):
    register(story, "03-06")
    colleague = Person(story.app, "finance")
    form = colleague.open(PAGE).form("/confirm")
    worker = Person(story.app, "worker1")
    assert worker.client.post(f"{PAGE}/postings/1/confirm").refusal == "own_posting"
    Person(story.app, "resident01").press(f"{PAGE}/down", "向社区工作者反映", what="gone")
    worker.press(PAGE, "确认公示仍在张贴且字迹清晰")
    assert colleague.client.post(form.action, data=form.values).refusal == "sheet_reported_missing"


def test_a_paper_that_hung_before_publication_keeps_its_day_and_shortens_nothing(story):
    assert "不能晚于今天" in register(story, "03-02", "03-03", status=422).text
    assert "早于网上发布" in register(story, "03-02", "02-23", has_photo=False).text
    assert read_end() == "03-10"


def test_the_letter_box_is_checked_on_its_own_day_but_never_before_the_end(story):
    register(story, "03-02")
    move_to(story, "03-17")
    worker, button = Person(story.app, "worker1"), "确认意见箱内无未登记来信"
    assert "须在公示期满后核对" in worker.press(PAGE, button, 422, checked_on="2026-03-09").text
    assert "录入）" in worker.press(PAGE, button, checked_on="2026-03-10").text
    db.session.rollback()
    assert queries.notice(CODE).box_checked_at == datetime(2026, 3, 10, 23, 59, 59, tzinfo=ZONE)
