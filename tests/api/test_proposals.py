"""Proposing, supporting, commenting, following and reporting."""

from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import func, select

from builders.pictures import picture
from builders.proposals import TEXT
from micro_projects.api.models import ApiRequest
from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.extensions import db
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.api import IDEA
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.fast]


def count_rows(model):
    return db.session.scalar(select(func.count()).select_from(model))


def upload_photo(api):
    return api.post("/photos", data={"file": (BytesIO(picture()), "a.jpg")})["id"]


def test_a_proposal_with_a_photo_appears_on_the_pages(story, connect, client):
    api = connect("resident01")
    assert "file" in api.post("/photos", status=422, data={"file": (BytesIO(b"text"), "a.jpg")})["errors"]
    body = IDEA | {"photos": [upload_photo(api)], "estimate_fen": 123456, "kind": "works"}
    assert "photos" in connect("resident02").post("/proposals", body, 422)["errors"]
    off_map = api.send("POST", "/proposals", json=body | {"position": {"longitude": 0, "latitude": 0}})
    assert off_map.json["type"].endswith(":point_off_map")
    created = api.post("/proposals", body | {"position": {"longitude": 114.503, "latitude": 21.9065}})
    assert location_queries.newest(db.session.scalar(select(Proposal.id))).grid == "FT-LH-G1"
    assert IDEA["wish"] in client.get(created["url"]).text
    read = connect().get(f"/proposals/{created['code']}")
    assert (
        read.items() >= (IDEA | {"estimate_fen": 123456, "state": "submitted", "batch": "FT-LH-2026"}).items()
    )
    assert client.get(read["photos"][0], buffered=True).mimetype.startswith("image/")


def test_page_and_api_refuse_the_same_text_and_leave_no_draft(story, connect):
    api = connect("resident01")
    wrong = {"title": "长" * 81, "location": " ", "wish": "打13800138000", "problem": "11010519491231002X"}
    for name, value in wrong.items():
        (message,) = api.post("/proposals", IDEA | {name: value}, 422)["errors"][name]
        page = api.browser.post("/c/FT-LH/2026/proposals/new", data=IDEA | {name: value, "send": "1"})
        assert message in page.text
    over_cap = api.send("POST", "/proposals", json=IDEA | {"kind": "goods", "estimate_fen": 10**9})
    assert "cap" in over_cap.json["type"]
    assert count_rows(Proposal) == 0


def test_similar_proposals_must_be_shown_first(story, connect):
    first, api = story.submitted().code, connect("resident02")
    body = IDEA | {"title": TEXT.title, "problem": TEXT.problem}
    assert api.post("/proposals", body, 409, key="k")["similar"] == [{"code": first, "title": TEXT.title}]
    api.post("/proposals", body | {"seen": [first]}, key="k")
    assert count_rows(Proposal) == 2


@pytest.mark.each_database
def test_a_retry_writes_once_with_or_without_a_key(story, connect, clock):
    api, body = connect("resident01"), {"text": "赞成。"}
    created = api.post("/proposals", IDEA, key="k")
    retry = api.send("POST", "/proposals", "k", json=IDEA)
    assert (retry.status_code, retry.json, retry.headers["Idempotency-Replayed"]) == (201, created, "true")
    assert api.post("/proposals", IDEA | {"title": "别的"}, 422, key="k")["type"].endswith("key_reused")
    path = f"/proposals/{created['code']}/comments"
    connect("resident02").post(path, body, key="k")
    assert api.post(path, body) == api.post(path, body)
    clock.forward(timedelta(days=3))
    api.post(path, body)
    assert (count_rows(Proposal), len(api.get(path)["items"]), count_rows(ApiRequest)) == (1, 3, 1)


def test_support_and_follow(story, connect):
    code, api = story.submitted().code, connect("resident02")
    path = f"/proposals/{code}"
    api.post(f"{path}/support", {"version": 2}, 409)
    api.post(f"{path}/support", status=204)
    for following in (True, False, True):
        api.post("/me/follows", {"kind": "proposal", "code": code, "following": following}, 204)
        assert api.get(path).items() >= {"supporters": 1, "supported": True, "following": following}.items()
    assert "supported" not in connect("resident02", ["vote"]).get(path)


def test_a_draft_looks_like_an_unknown_code(story, connect):
    draft = story.draft().code
    for api in (connect(), connect("worker1"), connect("resident02")):
        assert api.get("/proposals")["items"] == []
        for path in ("/proposals/{}", "/proposals/{}/comments"):
            assert api.get(path.format(draft), 404)["type"] == api.get(path.format("draft-x"), 404)["type"]
    api.post(f"/proposals/{draft}/support", {}, 404)
    api.post("/me/follows", {"kind": "proposal", "code": draft}, 404)


def test_a_hidden_comment_loses_its_text_and_photo(story, connect, client):
    path, author, other = (
        f"/proposals/{story.submitted().code}/comments",
        *map(connect, ("resident02", "resident03")),
    )
    code = author.post(path, {"text": "他住三栋。", "stance": "against", "photo": upload_photo(author)})[
        "code"
    ]
    other.post(f"{path}/{code}/replies", {"text": "请删掉。"})
    other.post(f"{path}/{code}/reports", {"ground": "personal", "text": "有住址"}, 204)
    (before,) = other.get(path)["items"]
    assert (before["text"], before["stance"], before["replies"]) == ("他住三栋。", "against", 1)
    with begin_write() as now:
        review = db.session.scalar(select(ModerationReview))
        review_actions.decide(story.as_("moderator"), review, True, "personal", "写了别人的住址。", now)
    assert connect("moderator").get(path)["items"] == [before | {"text": None, "photo": None}]
    assert client.get(before["photo"]).status_code == 404
    assert other.get(f"{path}/{code}/replies")["items"][0]["text"] == "请删掉。"


def test_comment_list_query_count_is_constant(story, connect):
    path, counts = f"/proposals/{story.submitted().code}/comments", set()
    for n in range(1, 4):
        connect(f"resident0{n}").post(path, {"text": "赞成。"})
        with record_statements() as statements:
            assert len(connect().get(path)["items"]) == n
        counts.add(len(statements))
    assert len(counts) == 1


def test_report_with_danger_keywords_requires_danger_answer(story, connect, client):
    api, path, body = connect("resident01"), "/communities/FT-LH/reports", {"text": "墙快倒了，很危险"}
    assert set(api.post(path, body | {"grid": "x"}, 422)["errors"]) == {"grid", "dangerous"}
    grid = api.get("/communities/FT-LH")["grids"][0]["code"]
    assert body["text"] in client.get(api.post(path, body | {"grid": grid, "dangerous": True})["url"]).text
