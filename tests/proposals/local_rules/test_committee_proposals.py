"""The residents' committee proposes in its own name."""

import pytest

from builders.batches import open_batch
from builders.local_rules import LocalBatch
from micro_projects.community.people.actions import add_role_holding
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.actions import withdraw
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_proposal_is_labelled_skips_seconding_and_belongs_to_every_member(batch, client):
    assert "以居委会名义提出" in batch.read("committee", "/c/FT-LH/2026/proposals/new")
    seats = batch.propose_as_committee()
    url = f"/proposals/{seats.code}"
    assert (seats.state, seats.seconds, queries.submitted_by(seats.author_id, batch.cycle_id)) == (
        "seconded",
        0,
        0,
    )
    for page in (url, f"{url}/receipt", "/c/FT-LH/2026/proposals"):
        assert "居委会提案" in batch.read("committee", page)
    assert "居民委员会" in client.get(f"{url}/versions").text
    resource = client.get(f"/api/v1{url}").json
    assert (resource["author"], resource["by_committee"]) == ("居民委员会", True)
    batch.send("resident40", f"{url}/withdraw", 403)
    with begin_write() as now:
        colleague = batch.as_("resident40")
        add_role_holding(CLOCK_ACTOR, batch.cycle.place_id, colleague.id, "committee", now.date(), None, now)
    batch.send("resident40", f"{url}/withdraw")
    assert seats.state == "withdrawn"


def test_others_cannot_use_the_committees_name(batch):
    for login in ("resident01", "worker1"):
        assert read_refusal(batch.propose_as_committee(login, 422)) == "not_for_committee"


def test_committee_proposes_whatever_the_stored_rules_say(app, clock, founded, inside):
    batch = LocalBatch(app, clock, founded).begin()
    assert not batch.cycle.pack.committee_proposals
    assert batch.propose_as_committee().by_committee


def test_pooled_proposal_enters_the_next_batch_without_seconders(batch):
    batch.close_window()
    seats = batch.propose_as_committee()
    assert "已存入项目库等待下一批" in batch.read("committee", f"/proposals/{seats.code}")
    open_batch(batch)
    batch.pass_days(2)
    assert (seats.code, seats.state) == ("FT-LH-2026B2-001", "seconded")
    assert findings() == []


def test_a_successor_withdraws_the_committees_proposal_as_its_author(batch):
    seats = batch.propose_as_committee()
    with begin_write() as now:
        since = now.astimezone(ZONE).date()
        add_role_holding(
            CLOCK_ACTOR, seats.place_id, batch.as_("resident20").id, "committee", since, None, now
        )
    with begin_write() as now:
        withdraw(batch.as_("resident20"), seats, now)
    assert "提案人已经撤回" in batch.read("committee", f"/proposals/{seats.code}")
