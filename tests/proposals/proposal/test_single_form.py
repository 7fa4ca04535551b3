"""Proposing in one form, fields left to staff, and support and comments from publication."""

import re
from io import BytesIO

import pytest

from builders.pictures import picture
from builders.proposals import TEXT
from builders.visitors import Visits
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel.money import Money
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal import queries
from support.client import read_refusal

pytestmark = pytest.mark.founded
NEW, CODE = "/c/FT-LH/2026/proposals/new", "FT-LH-2026-001"
PAGE = f"/proposals/{CODE}"
SHORT = {name: getattr(TEXT, name) for name in ("title", "problem", "wish", "location")} | {"send": "1"}


@pytest.fixture
def visits(story):
    return Visits(story.app, story.clock)


def make_photos(count):
    return [(BytesIO(picture(size=(400 + n, 300))), f"{n}.jpg") for n in range(count)]


def second(visits, count):
    for n in range(count):
        visits.presses(f"resident{10 + n}", PAGE, "/second")


def test_single_form_submission_publishes_proposal_with_photos(visits):
    pasted = SHORT | {"problem": "\uf06c\t晚上太黑\n\uf0d8\t老人怕摔"}
    receipt = visits.sends("resident01", NEW, **pasted, estimate="3万5", photos=make_photos(2))
    assert "¥35,000" in visits.sees("resident01", receipt)
    proposal = queries.by_code(CODE)
    assert [file.public for _, file in photo_queries.list_photos(proposal.id)] == [True, True]
    assert queries.version(proposal.id, 1).problem == "• 晚上太黑\n• 老人怕摔"


@pytest.mark.parametrize("mistake", ["estimate", "file", "length"])
def test_a_refused_form_saves_nothing_and_keeps_its_photos(story, visits, mistake):
    wrong, message = {
        "estimate": ({"estimate": "900万"}, "上限"),
        "file": ({"photos": [(BytesIO(b"text"), "bad.jpg"), *make_photos(2)]}, "bad.jpg"),
        "length": ({"problem": "长" * 3001}, "长" * 3001),
    }[mistake]
    response = visits.browser("resident01").post(NEW, data=SHORT | {"photos": make_photos(2)} | wrong)
    assert response.status_code == 422
    assert message in response.text
    assert queries.drafts_of(story.as_("resident01").id, story.cycle_id) == 0
    kept = dict(re.findall(r'name="(photos-\d-kept)" value="([^"]+)"', response.text))
    visits.sends("resident01", NEW, **SHORT, **kept)
    assert len(photo_queries.list_photos(queries.by_code(CODE).id)) == 2


def test_a_seventh_photo_is_refused(visits):
    assert "最多上传 6 张" in visits.sends("resident01", NEW, 422, **SHORT, photos=make_photos(7))


def test_confirmation_step_appears_only_for_unseen_or_own_similar_proposal(story, visits):
    story.submitted()
    assert visits.sends("resident02", NEW, **SHORT).endswith("/submit")
    assert visits.sends("resident01", NEW, **SHORT, seen=PAGE).endswith("/submit")
    assert visits.sends("resident03", NEW, **SHORT, seen=PAGE).endswith("/receipt")


def test_a_saved_draft_is_submitted_from_its_form(visits):
    draft = visits.sends("resident01", NEW, title="扶手", save="1", photos=make_photos(1))
    assert "更换照片" in visits.sees("resident01", f"{draft}/edit")
    assert visits.sends("resident01", f"{draft}/edit", **SHORT) == f"{PAGE}/receipt"


@pytest.mark.each_database
def test_screening_fills_in_kind_and_estimate_left_blank_by_author(story, visits):
    visits.sends("resident01", NEW, **SHORT)
    assert "待社区估算" in visits.sees("", PAGE)
    assert "待社区估算" in visits.sees("", "/c/FT-LH/2026/proposals")
    second(visits, 5)
    url, decision = f"{PAGE}/screening", {"passed": "yes", "reason": "要件齐全"}
    visits.presses("worker1", url, "/prepare", note="已核对", kind="goods")
    visits.sends("resident01", f"{PAGE}/correct", **SHORT | {"title": TEXT.title + "吧"}, kind="goods")
    assert read_refusal(visits.sends("officer", url, 422, **decision)) == "open_fields"
    assert "上限" in visits.sends("officer", url, 422, **decision, estimate="900万")
    visits.sends("officer", url, **decision, estimate="五千", kind="works")
    proposal = queries.by_code(CODE)
    assert (proposal.state, proposal.kind, proposal.estimate) == ("screened_in", "goods", Money.yuan(5000))
    assert queries.version(proposal.id, proposal.version).made_by == story.as_("officer").id
    assert "货物" in visits.sees("", f"{PAGE}/versions/2")


@pytest.mark.integration
def test_the_notice_lists_an_unscreened_proposal_without_a_price(story, visits):
    visits.sends("resident02", NEW, **SHORT | {"title": "没有估算的提案"})
    notice, _ = log_queries.newest(story.deliberating().id, "D1")
    page = visits.sees("", f"/notices/{notice.code}")
    assert "没有估算的提案" in page
    assert "¥0" not in page
    inbox = visits.sees("resident01", "/letters")
    assert inbox.index("请场地产权方出具书面同意") < inbox.index("须取得场地产权方的书面同意")


def test_support_and_comments_are_open_from_publication(story, visits):
    story.submitted()
    visits.presses("resident10", f"{PAGE}/discussion", "/comments", text="早该装了")
    assert "早该装了" in visits.sees("", PAGE)
    second(visits, 6)
    assert (queries.by_code(CODE).state, queries.by_code(CODE).seconds) == ("seconded", 6)
    visits.sends("resident01", f"{PAGE}/withdraw")
    visits.sends("resident20", f"{PAGE}/second", 409)
    visits.sends("resident20", f"{PAGE}/comments", 409, text="晚了")


@pytest.mark.integration
def test_a_proposal_between_batches_takes_photos_support_and_comments(visits):
    visits.days(25)
    page = visits.sends("resident01", NEW, **SHORT, photos=make_photos(1)).removesuffix("/receipt")
    visits.presses("resident10", page, "/second")
    visits.presses("resident10", f"{page}/discussion", "/comments", text="早该装了")
    proposal = queries.by_code(page.rpartition("/")[2])
    assert (proposal.state, proposal.seconds, len(photo_queries.list_photos(proposal.id))) == ("pooled", 1, 1)
    assert TEXT.title in visits.sees("worker1", "/c/FT-LH/counter/seconds")
