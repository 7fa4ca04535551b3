"""Pages explain that an objection holds a proposal, and why it was deferred."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from flask import g

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.objections.actions import ObjectionInput, file_objection
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal import deferrals, page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.web.transactions import begin_write
from support.statements import PROPOSAL, record_statements

pytestmark = pytest.mark.integration


def object_to(story, proposal, kind, who="resident20"):
    """Somebody objects to a proposal's notice; the objection's code."""
    notice = log_queries.newest(proposal.id, kind)[0]
    with begin_write() as now:
        content = ObjectionInput(proposal.ref, "没有征求三号楼的意见。")
        return file_objection(story.actor(who), notice, content, now).code


def lede(client, address, lang="zh"):
    """The first sentence of a page, as read."""
    g.pop("language", None)  # the test's own context outlives the request
    page = client.get(address, headers={"Accept-Language": lang}).get_data(as_text=True)
    return re.sub(
        r"<[^>]+>", "", re.search(r'<p (?:id="status-sentence"|class="lede")>(.*?)</p>', page, re.S)[1]
    ).strip()


def test_proposal_summary_mentions_objection_holding_it(story, client):
    story.open_cycle()
    early = story.propose("晾衣架", 20_000)
    story.disclose("D1", [early])
    object_to(story, early, "D1")
    assert lede(client, f"/proposals/{early.code}") == (
        "有异议尚未办结，暂时不能进入商议：街道应于2026年3月5日 周四 24:00前受理，并按时限答复。"
    )


def test_proposal_kept_off_ballot_by_objection_shows_reason(story, client):
    story.open_cycle()
    held, _free = story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    address, code = f"/proposals/{held.code}", object_to(story, held, "D2")
    assert lede(client, address).startswith("商议已结束，但有异议尚未办结，暂时不能列入投票：街道应于")
    assert "on the ballot while an objection is open. The objection must be acknowledged by" in lede(
        client, address, "en"
    )

    story.freeze()
    assert lede(client, address).startswith("已顺延，且有异议尚未办结：")
    why = f"确定投票名单时，异议{code}尚未办结，提案因此顺延。"
    assert why in client.get(address).get_data(as_text=True)
    assert lede(client, f"{address}/conditions") == f"四项条件均已具备。{why}"
    assert "was still open when the ballot was finalised" in lede(client, f"{address}/conditions", "en")


@pytest.mark.each_database
def test_deferred_proposals_show_their_own_reasons_within_query_budget(story, client):
    story.open_cycle()
    lacking = story.advance({"晾衣架": 20_000}, ("risk", "legality"))[0]
    held, _free = story.advance({"长者饭堂": 60_000, "夜间照明": 45_000})
    codes = [object_to(story, held, "D2", who) for who in ("resident20", "resident21")]
    story.freeze()
    for proposal, why in (
        (held, f"异议{'、'.join(codes)}尚未办结，提案因此顺延。"),
        (lacking, "提案因此顺延。尚缺："),
    ):
        address = f"/proposals/{proposal.code}"
        assert why in client.get(address).text
        with record_statements() as asked:
            client.get(address)
        assert len(asked) <= PROPOSAL


@pytest.mark.each_database
def test_deferral_reason_uses_latest_deliberation_notice_at_time_of_deferral(story):
    def step(name, *those):
        story.to(story.clock.now() + timedelta(minutes=1))
        with begin_write() as now:
            for proposal in those:
                audit_trail.apply_transition(proposal, MACHINE, name, by=CLOCK_ACTOR, at=now)

    def reasons():
        return [
            deferrals.explain_deferral(page_queries.load_proposal_page(proposal.code)).msgid
            for proposal in every
        ]

    story.open_cycle()
    every = story.advance({"晾衣架": 20_000, "长者饭堂": 60_000, "夜间照明": 45_000}, ("risk",))
    _lacking, noticed_again, voted_again = every
    story.wait_for("D2", every)
    story.disclose("D2", [noticed_again])
    step("defer", *every)
    assert reasons() == [deferrals.INCOMPLETE, deferrals.ON_NOTICE, deferrals.INCOMPLETE]
    step("advance", voted_again)
    step("defer", voted_again)
    object_to(story, noticed_again, "D2")  # too late to be why
    assert reasons() == [deferrals.INCOMPLETE, deferrals.ON_NOTICE, deferrals.ON_NOTICE]


def test_deferred_proposal_lists_its_missing_conditions(story, client):
    story.open_cycle()
    story.advance({"夜间照明": 45_000})
    late = story.advance({"长者饭堂": 60_000}, ("risk", "legality"))[0]
    story.freeze()
    page = client.get(f"/proposals/{late.code}").get_data(as_text=True)
    assert "提案因此顺延。尚缺：场地产权方书面同意、后续维护承诺。" in page
    story.to(story.round.opens_at)
    story.cast_many([story.codes] * 16)
    story.close()
    story.adopt()
    page = client.get(f"/proposals/{late.code}").get_data(as_text=True)
    assert ("本批次表决已结束" in page, "可再交付表决" in page) == (True, False)


def test_selected_proposal_summary_mentions_open_objection(voting, client):
    story = voting
    code = story.codes[0]
    story.cast_many([[code]] * 16)
    story.close()
    story.adopt()
    object_to(story, proposal_queries.by_code(code), "D3")
    assert lede(client, f"/proposals/{code}").startswith(
        "已入选，但有异议尚未办结，街道暂时不能审定：街道应于"
    )


def test_conditions_page_does_not_promise_past_freeze_date(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000}, ("risk",))
    address = f"/c/FT-LH/{story.year}/conditions"
    assert "投票名单最早于" in lede(client, address)
    story.to(story.clock.now() + timedelta(days=60))
    assert "后，一旦有提案条件齐备，即确定投票名单" in lede(client, address)


def test_ballot_freezes_early_when_all_conditions_are_met_as_page_says(story, client):
    story.open_cycle()
    story.advance({"长者饭堂": 60_000})
    assert "如全部齐备，可提前确定" in lede(client, f"/c/FT-LH/{story.year}/conditions")
    day = condition_queries.freeze_by(story.cycle)
    assert story.freeze().state_since < day
