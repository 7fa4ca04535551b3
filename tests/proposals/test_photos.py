"""Pictures beside a proposal: up to six, by its author, until the ballot is frozen; a draft's are not public."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from PIL import Image

from makers import conditions
from makers.proposals import Story
from micro_projects.community.files.models import File
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.proposal.moving import transition_proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = pytest.mark.founded


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def picture(shade: int) -> tuple[BytesIO, str]:
    buffer = BytesIO()
    Image.new("RGB", (80, 60), (shade, 90, 90)).save(buffer, "JPEG")
    buffer.seek(0)
    return buffer, "坏了.jpg"


def add(client: Client, code: str, shade: int = 1, shows: str = "") -> int:
    data = {"photo": picture(shade), "shows": shows}
    return client.post(f"/proposals/{code}/photos", data=data).status_code


def shown(client: Client, path: str) -> list[str]:
    return re.findall(r"/files/([\w-]+)/480", client.get(path).text)


def test_they_are_public_with_the_proposal_and_stand_where_it_stands(story: Story, client: Client) -> None:
    draft = story.draft()
    sign_in(client, "resident01")
    assert add(client, draft.code, shows="井盖缺了一角") == 303
    (token, *_) = shown(client, f"/proposals/{draft.code}")
    stranger = client.application.test_client()
    assert stranger.get(f"/files/{token}/480").status_code == 404
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), draft, now)
    assert client.post(f"/proposals/{draft.code}/submit").status_code == 303
    code = "FT-LH-2026-001"
    assert stranger.get(f"/files/{token}/480").mimetype == "image/jpeg"
    assert "井盖缺了一角" in client.get(f"/proposals/{code}").text
    assert shown(client, "/c/FT-LH/2026/proposals") == [token]


def test_six_at_most_and_only_the_authors(story: Story, client: Client) -> None:
    code = story.submitted().code
    sign_in(client, "resident02")
    assert add(client, code) == 403
    sign_in(client, "resident01")
    assert [add(client, code, shade) for shade in range(7)] == [303] * 6 + [422]
    page = client.get(f"/proposals/{code}/photos").text
    (first, *_) = re.findall(r'action="([^"]+/remove)"', page)
    assert client.post(first).status_code == 303
    assert client.post(first).status_code == 404
    assert add(client, code, 9) == 303


def test_one_that_was_taken_away_is_not_at_its_address_either(story: Story, client: Client) -> None:
    code, stranger = story.submitted().code, client.application.test_client()
    sign_in(client, "resident01")
    assert [add(client, code, shade) for shade in (1, 2)] == [303, 303]
    tokens = list(dict.fromkeys(shown(client, f"/proposals/{code}")))
    client.post(re.findall(r'action="([^"]+/remove)"', client.get(f"/proposals/{code}/photos").text)[0])
    assert [stranger.get(f"/files/{token}/480").status_code for token in tokens] == [404, 200]


def test_what_is_no_photo_is_refused_and_nothing_is_kept(story: Story, client: Client) -> None:
    code = story.submitted().code
    sign_in(client, "resident01")
    refused = client.post(f"/proposals/{code}/photos", data={"photo": (BytesIO(b"MZ nothing"), "a.jpg")})
    assert refused.status_code == 422
    assert client.post(f"/proposals/{code}/photos", data={}).status_code == 422
    assert shown(client, f"/proposals/{code}") == []


@pytest.mark.parametrize(("step", "status"), [("defer", 303), ("ballot", 409)])
def test_they_are_changed_until_the_ballot(story: Story, client: Client, step: str, status: int) -> None:
    proposal = story.advanced(days=20)
    sign_in(client, "resident01")
    assert add(client, proposal.code) == 303
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
        transition_proposal(proposal, step, by=CLOCK_ACTOR, at=now)
    assert add(client, proposal.code, 2) == status


def test_the_author_opens_what_a_worker_put_beside_her_draft(story: Story, client: Client) -> None:
    draft = story.draft()
    sign_in(client, "worker1")
    assert add(client, draft.code) == 303
    (token, *_) = shown(client, f"/proposals/{draft.code}")
    for login, status in (("resident01", 200), ("resident02", 404)):
        sign_in(client, login)
        assert client.get(f"/files/{token}/480").status_code == status


def test_but_no_signed_paper_that_the_office_keeps_about_it(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        file = db.session.get_one(File, conditions.consent(story.as_("worker1"), proposal, now).file_id)
        at = f"/files/{file.token}/{480 if file.is_photo else 'document'}"
    sign_in(client, "resident01")
    assert client.get(at).status_code == 404
