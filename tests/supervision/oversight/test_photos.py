"""Dated photos with one line: who posts them, where they appear, and how they are hidden."""

from __future__ import annotations

from io import BytesIO

import pytest

from builders.oversight import SupervisionScenario
from builders.pictures import picture
from micro_projects.deliberation.moderation.rules import PostKey
from micro_projects.execution.project.photo_queries import load_photos
from micro_projects.portal.oversight_posts import find_oversight
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.oversight import queries
from micro_projects.supervision.oversight.visits.photo_queries import list_dated_photos
from support.founded import PASSWORD

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LINE = "坡道已浇好，下周装扶手"


def sign_in(client, login: str) -> None:
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def post(works: SupervisionScenario, client, **values):
    data = {"photo": (BytesIO(picture()), "a.jpg"), "text": LINE, "shows": "progress"}
    data |= {"happened_on": works.today().isoformat(), **values}
    return client.post(f"/projects/{works.code}/photos/new", data=data, content_type="multipart/form-data")


def test_staff_and_supervisors_post_photos_that_count_as_no_visit(works: SupervisionScenario, client) -> None:
    works.drawn()
    page = f"/projects/{works.code}"
    for login, shows in (("worker1", "before"), (works.seated()[0], "after"), ("worker1", "progress")):
        sign_in(client, login)
        assert f"{page}/photos/new" in client.get(page).text
        assert post(works, client, shows=shows).status_code == 303
    progress, after, before = list_dated_photos(works.project.id)
    assert load_photos([works.project.id])[works.project.id] == (before.file, after.file, progress.file)
    assert queries.visits(works.project.id) == []
    oversight = [
        find_oversight(PostKey("inspection", queries.inspection(photo.code).id), works.project.born_at)
        for photo in (before, after)
    ]
    assert [bool(found) for found in oversight] == [False, True]

    sign_in(client, "resident20")
    assert post(works, client).status_code == 403
    assert f"{page}/photos/new" not in client.get(page).text
    for url in (page, f"{page}/photos", f"/inspections/{after.code}", f"/pass-on/photo/{after.code}"):
        assert LINE in client.get(url).text, url
    cards = client.get("/c/FT-LH/projects").text
    assert before.file.token in cards
    assert after.file.token in cards
    assert client.get(f"/pass-on/photo/{after.code}.png").mimetype == "image/png"


def test_photo_with_impossible_day_is_refused_and_hidden_one_leaves_every_page(
    works: SupervisionScenario, client
) -> None:
    works.born()
    sign_in(client, "worker1")
    assert post(works, client, happened_on="2031-01-01").refusal == "real_day_ahead"
    assert post(works, client, happened_on="2006-03-02").refusal == "real_day_early"
    assert post(works, client, text="").status_code == 422
    post(works, client, shows="after")
    [photo] = list_dated_photos(works.project.id)
    token = photo.file.token
    assert token in client.get(f"/api/v1/projects/{works.code}/progress").text

    sign_in(client, "officer")
    hide = f"/words/inspection.{queries.inspection(photo.code).id}/hide"
    assert client.post(hide, data={"ground": "personal", "reason": "拍到了住户的门牌"}).status_code == 303
    leads = evaluate_flags([works.project.path], works.now).flags
    assert not [row for flag in leads for row in flag.rows if "被隐藏" in row.sentence]
    client.post("/sign-out")
    for url in (f"/projects/{works.code}", f"/projects/{works.code}/photos", "/c/FT-LH/projects", "/"):
        page = client.get(url).text
        assert LINE not in page, url
        assert token not in page, url
    assert LINE not in client.get(f"/inspections/{photo.code}").text
    assert client.get(f"/pass-on/photo/{photo.code}").status_code == 404
