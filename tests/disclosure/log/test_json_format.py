"""An entry's JSON, manifest and parts are identical alone, in a batch and on repeated requests."""

from __future__ import annotations

import hashlib
import json

import pytest

from micro_projects.community.places.models import Place
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log import entry_json, writer
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.work_counter import count_calls

FACTS = {"cycle": "FT-LH-2026", "silent": False, "text": ""}
PHOTO = b"\xff\xd8 not really a picture"


def _disclose(founded, n: int, **more) -> int:
    with begin_write() as now:
        place: Place = founded.place()
        entry = writer.disclose(
            "deliberation.agenda_opinion",
            build_message(f"第{n}句话"),
            place_id=place.id,
            path=place.path,
            at=now,
            **{"facts": FACTS} | more,
        )
        return entry.index


@pytest.fixture
def index(inside, founded) -> int:
    return _disclose(founded, 1, facts=FACTS, attachments={"photo-1": ("image/jpeg", PHOTO)})


def _assert_hashes_match(form: dict, fetch) -> None:
    """What docs/reference/log-format.md promises of a form, from the bytes alone."""
    entry = json.loads(form["entry"])
    assert entry["content"] == "sha256:" + hashlib.sha256(form["manifest"].encode()).hexdigest()
    lines = json.loads(form["manifest"])["parts"]
    assert [line["name"] for line in lines] == list(form["parts"])
    for line in lines:
        part = form["parts"][line["name"]]
        body = part["text"].encode() if "text" in part else fetch(part["file"])
        assert (part["media"], part["size"]) == (line["media"], len(body))
        assert hashlib.sha256(bytes.fromhex(part["salt"]) + body).hexdigest() == line["hash"]


@pytest.mark.founded
def test_entry_json_is_same_alone_and_in_batch(index, client):
    address = f"/disclosures/QH/{index}"
    got = client.get(address + ".json")
    form = json.loads(got.data)
    assert (form["log"], form["index"]) == ("QH", index)
    _assert_hashes_match(form, lambda file: client.get(f"{address}/{file}").data)
    lines = client.get("/disclosures/QH/batch/0.jsonl").data.splitlines()
    assert lines[index] == got.data
    assert [json.loads(line)["index"] for line in lines] == list(range(index + 1))


@pytest.mark.founded
def test_entry_json_supports_cors_and_conditional_requests(index, client, founded):
    for address in (f"{index}.json", "batch/0.jsonl", f"{index}/parts/photo-1"):
        got = client.get(f"/disclosures/QH/{address}")
        assert got.headers["Access-Control-Allow-Origin"] == "*"
        again = client.get(f"/disclosures/QH/{address}", headers={"If-None-Match": got.headers["ETag"]})
        assert (again.status_code, again.data) == (304, b"")
    old = client.get("/disclosures/QH/batch/0.jsonl").headers["ETag"]
    _disclose(founded, 2)
    assert client.get("/disclosures/QH/batch/0.jsonl").headers["ETag"] != old


@pytest.mark.founded
def test_cached_batch_is_not_rebuilt(index, client):
    got = client.get("/disclosures/QH/batch/0.jsonl")
    assert got.content_length == len(got.data), "one that is cut off is not taken for a short one"
    with count_calls() as ran:
        again = client.get("/disclosures/QH/batch/0.jsonl", headers={"If-None-Match": got.headers["ETag"]})
    assert (again.status_code, ran[entry_json.serialise_entry.__code__]) == (304, 0)


@pytest.mark.founded
def test_entries_beyond_log_end_are_not_served(index, client):
    assert client.get("/disclosures/QH/batch/1.jsonl").status_code == 404
    assert client.get(f"/disclosures/QH/{index + 1}.json").status_code == 404
    assert client.get(f"/disclosures/QH/{index}/parts/none").status_code == 404


@pytest.mark.founded
def test_user_text_is_stored_as_separate_part(inside, founded, client):
    index = _disclose(founded, 1, facts=FACTS | {"text": mark_user_text("路灯坏了")})
    form = json.loads(client.get(f"/disclosures/QH/{index}.json").data)
    _assert_hashes_match(form, None)
    assert json.loads(form["parts"]["facts"]["text"]) == FACTS | {"text": {"part": "said-1"}}
    assert form["parts"]["said-1"]["text"] == "路灯坏了"
    assert "路灯坏了" in client.get(f"/disclosures/QH/{index}").text


def test_splitting_into_parts_round_trips():
    original = {
        "paid": {"by": mark_person_name("张三"), "fen": 3},
        "comments": [{"text": mark_user_text("路灯坏了")}, {"text": mark_user_text("")}],
    }
    facts, parts = redactable_parts.take_apart(original)
    assert facts == {
        "paid": {"by": {"part": "person-1"}, "fen": 3},
        "comments": [{"text": {"part": "said-1"}}, {"text": ""}],
    }
    assert parts == {"person-1": "张三", "said-1": "路灯坏了"}
    assert redactable_parts.put_together(facts, parts) == original
    withheld = redactable_parts.put_together(facts, {"said-1": "路灯坏了"})
    assert withheld["paid"]["by"] is redactable_parts.WITHHELD


@pytest.mark.played
def test_years_disclosures_keep_names_and_user_text_in_separate_parts(client):
    """Payments, comments and texts: the facts alone name nobody and quote nobody."""
    forms = [json.loads(line) for line in client.get("/disclosures/QH/batch/0.jsonl").data.splitlines()]
    kinds = {json.loads(form["entry"])["kind"]: form for form in forms}
    paid = json.loads(kinds["money.pay"]["parts"]["facts"]["text"])
    assert set(paid["released_by"]) == set(paid["verified_by"]) == {"part"}
    listed = json.loads(kinds["notice.D2"]["parts"]["facts"]["text"])["proposals"]
    assert all(set(proposal["text"]["problem"]) == {"part"} for proposal in listed)
    assert all(set(comment["text"]) == {"part"} for proposal in listed for comment in proposal["comments"])
    for form in forms:
        _assert_hashes_match(
            form, lambda file, at=form["index"]: client.get(f"/disclosures/QH/{at}/{file}").data
        )
