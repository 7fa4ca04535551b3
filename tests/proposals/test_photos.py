"""Pictures beside a proposal: up to six, by its author, until the ballot is frozen; a draft's are not public."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from PIL import Image

from builders import conditions
from builders.proposals import Story
from micro_projects.community.files.models import File
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.proposal.transitions import transition_proposal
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


def upload_photo(client: Client, code: str, shade: int = 1, shows: str = "") -> int:
    data = {"photo": picture(shade), "shows": shows}
    return client.post(f"/proposals/{code}/photos", data=data).status_code


def photo_tokens(client: Client, path: str) -> list[str]:
    return re.findall(r"/files/([\w-]+)/480", client.get(path).text)


def test_draft_photos_become_public_on_submission(story: Story, client: Client) -> None:
    draft = story.draft()
    sign_in(client, "resident01")
    assert upload_photo(client, draft.code, shows="井盖缺了一角") == 303
    (token, *_) = photo_tokens(client, f"/proposals/{draft.code}")
    stranger = client.application.test_client()
    assert stranger.get(f"/files/{token}/480").status_code == 404
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), draft, now)
    assert client.post(f"/proposals/{draft.code}/submit").status_code == 303
    code = "FT-LH-2026-001"
    assert stranger.get(f"/files/{token}/480").mimetype == "image/jpeg"
    assert "井盖缺了一角" in client.get(f"/proposals/{code}").text
    assert photo_tokens(client, "/c/FT-LH/2026/proposals") == [token]


def test_photos_are_limited_to_six_and_refused_from_other_residents(story: Story, client: Client) -> None:
    code = story.submitted().code
    sign_in(client, "resident02")
    assert upload_photo(client, code) == 403
    sign_in(client, "resident01")
    assert [upload_photo(client, code, shade) for shade in range(7)] == [303] * 6 + [422]
    page = client.get(f"/proposals/{code}/photos").text
    (first, *_) = re.findall(r'action="([^"]+/remove)"', page)
    assert client.post(first).status_code == 303
    assert client.post(first).status_code == 404
    assert upload_photo(client, code, 9) == 303


def test_removed_photo_url_returns_404(story: Story, client: Client) -> None:
    code, stranger = story.submitted().code, client.application.test_client()
    sign_in(client, "resident01")
    assert [upload_photo(client, code, shade) for shade in (1, 2)] == [303, 303]
    tokens = list(dict.fromkeys(photo_tokens(client, f"/proposals/{code}")))
    client.post(re.findall(r'action="([^"]+/remove)"', client.get(f"/proposals/{code}/photos").text)[0])
    assert [stranger.get(f"/files/{token}/480").status_code for token in tokens] == [404, 200]


def test_invalid_photo_upload_is_refused_and_not_stored(story: Story, client: Client) -> None:
    code = story.submitted().code
    sign_in(client, "resident01")
    refused = client.post(f"/proposals/{code}/photos", data={"photo": (BytesIO(b"MZ nothing"), "a.jpg")})
    assert refused.status_code == 422
    assert client.post(f"/proposals/{code}/photos", data={}).status_code == 422
    assert photo_tokens(client, f"/proposals/{code}") == []


@pytest.mark.parametrize(("step", "status"), [("defer", 303), ("ballot", 409)])
def test_photos_can_be_added_only_until_proposal_is_on_ballot(
    story: Story, client: Client, step: str, status: int
) -> None:
    proposal = story.advanced(days=20)
    sign_in(client, "resident01")
    assert upload_photo(client, proposal.code) == 303
    with begin_write() as now:
        conditions.meet(story.as_("officer"), proposal, now)
        transition_proposal(proposal, step, by=CLOCK_ACTOR, at=now)
    assert upload_photo(client, proposal.code, 2) == status


def test_author_can_view_photo_added_to_draft_by_worker(story: Story, client: Client) -> None:
    draft = story.draft()
    sign_in(client, "worker1")
    assert upload_photo(client, draft.code) == 303
    (token, *_) = photo_tokens(client, f"/proposals/{draft.code}")
    for login, status in (("resident01", 200), ("resident02", 404)):
        sign_in(client, login)
        assert client.get(f"/files/{token}/480").status_code == status


def test_author_cannot_open_signed_consent_document(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        file = db.session.get_one(File, conditions.consent(story.as_("worker1"), proposal, now).file_id)
        at = f"/files/{file.token}/{480 if file.is_photo else 'document'}"
    sign_in(client, "resident01")
    assert client.get(at).status_code == 404
