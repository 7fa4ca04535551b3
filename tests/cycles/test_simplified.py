"""The simplified procedure: its rules, the single entry, short notices and the limit."""

from dataclasses import asdict, replace
from datetime import timedelta

import pytest

from builders import conditions
from builders.objections import Objecting, latest_notice
from builders.proposals import OTHER
from builders.simplified import TEA, Batch
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import notice_period
from micro_projects.cycles.presets import PRESETS, build_ruleset
from micro_projects.cycles.ruleset import validation
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.cycles.ruleset.groups.simplified import SIMPLIFIED
from micro_projects.deliberation.council.convening import agenda_additions, rescheduling
from micro_projects.deliberation.council.convening.actions import due_motions
from micro_projects.deliberation.discussion.amendments.actions import amend
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.kernel import canonical
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.audits.flags.limit_rules import Part, find_split
from micro_projects.web.transactions import begin_write


@pytest.fixture
def batch(app, clock, founded, inside):
    return Batch(app, clock, founded).begin(replace(build_ruleset(), open_discussion=False))


def lasts(notice, days):
    return notice.ends_at == notice_period(notice.posted_at, days, place_queries.calendar()).ends


def test_rules_frozen_without_the_procedure_keep_their_bytes_and_meaning():
    added = {entry.name for entry in SIMPLIFIED.entries} | {
        "committee_proposals",
        "evaluation_by_roll",
        "evaluation_for_all",
        "negative_list",
        "posting_photo_optional",
        "prior_review_body",
        "skip_repeated_notice",
        "supervisor_panel",
        "urgent_start",
        "streamlined",
        "no_objection_box",
    }
    stored = canonical.dump({name: value for name, value in asdict(Ruleset()).items() if name not in added})
    ruleset = Ruleset.thawed(stored)
    assert ruleset.frozen() == stored
    assert not ruleset.is_small(Money.yuan(100))
    assert not ruleset.by_kind


@pytest.mark.parametrize("preset", PRESETS)
@pytest.mark.parametrize("yuan", [10_000, 2_000_000])
def test_presets_are_valid_for_small_and_large_budgets(preset, yuan):
    ruleset = build_ruleset(preset, Money.yuan(yuan))
    assert validation.faults(ruleset) == []
    assert Ruleset.thawed(ruleset.frozen()) == ruleset


def test_the_limit_is_disclosed_and_inclusive():
    ruleset = build_ruleset()
    assert canonical.load(ruleset.frozen())["simplified_limit"] == 20_000_00
    assert [ruleset.is_small(Money(fen)) for fen in (0, 20_000_00, 20_000_01)] == [False, True, False]


@pytest.mark.parametrize(
    ("title", "author", "yuan", "flagged"),
    [
        ("长者茶话会（下）", 2, 9_000, True),
        ("购买点心", 1, 9_000, True),
        ("购买点心", 2, 9_000, False),
        ("长者茶话会（下）", 2, 8_000, False),
    ],
)
def test_related_proposals_are_flagged_only_above_the_limit(title, author, yuan, flagged):
    first = Part("1", "长者茶话会（上）", 1, "活动室", Money.yuan(12_000), Money.yuan(20_000))
    second = first._replace(code="2", title=title, author_id=author, cost=Money.yuan(yuan))
    assert bool(find_split(first, [first, second])) == flagged


@pytest.mark.founded
class TestInACommunity:
    def test_the_first_cycle_is_offered_the_simplified_procedure(self, app, clock, founded, inside):
        html = Objecting(Batch(app, clock, founded)).browser("moderator").get("/c/FT-LH/cycles/new").text
        assert Page("/", 200, html).form("/cycles/new").values["procedure"] == "simplified"

    def test_one_form_records_screening_feasibility_and_price(self, batch, client):
        proposal, users = batch.seconded(TEA), Objecting(batch)
        url, typed = f"/proposals/{proposal.code}/screening", {"passed": "yes", "reason": "已询价。"}
        assert "核定价格" in users.browser("officer").get(url).text
        assert "已询价。" in users.sends("officer", url, 422, **typed, price="0")
        assert proposal.state == "seconded"
        users.sends("officer", url, **typed, price="5800")
        given = opinion_queries.get_current_opinions(proposal)
        assert (proposal.state, given.feasible, given.price) == ("screened_in", True, Money.yuan(5_800))
        assert "简易程序" in client.get(f"/proposals/{proposal.code}").text

    def test_the_price_decides_the_procedure_and_the_notice_period(self, batch, client):
        small = batch.review(OTHER, price=Money.yuan(9_000))
        large = batch.review(TEA, "resident02", price=Money.yuan(21_000))
        batch.close_window()
        assert lasts(latest_notice(small, "D1"), 3)
        assert lasts(latest_notice(large, "D1"), 5)
        assert opinion_queries.get_current_opinions(large).assessed is None
        assert "仅提案征集日期适用于简易程序项目" in client.get("/c/FT-LH/2026").text
        assert "超过简易程序限额¥20,000，按一般程序办理" in client.get(f"/proposals/{large.code}").text
        assert "超过简易程序限额" not in client.get(f"/proposals/{small.code}").text
        assert [motion.due.code for motion in due_motions(small.place_id, batch.now)] == [small.code]

    def test_conditions_pages_give_only_the_simplified_deadline(self, batch, client):
        small = batch.review(OTHER, price=Money.yuan(9_000))
        batch.close_window()
        batch.clear_notice(small, "D1")
        for url in (f"/proposals/{small.code}/conditions", "/c/FT-LH/2026/conditions"):
            page = client.get(url).text
            assert ("商议公开期满前备齐" in page, "25 个工作日" in page) == (True, False)

    def test_a_session_is_called_during_the_notice_but_cannot_vote_before_it_clears(self, batch):
        batch.review()
        batch.close_window()
        council = batch.council
        with pytest.raises(Refused, match="session_before_notice"):
            council.convene(days=3)
        session = council.convene(days=5)
        assert [paper.changed for paper in agenda_additions.papers(session, batch.now)] == [False]
        with pytest.raises(Refused, match="session_before_notice"), begin_write() as now:
            rescheduling.move(council.moderator, session, now + timedelta(days=3), "二楼", "", "提前", now)
        council.open()
        council.tick()  # nobody has checked the objection box
        with pytest.raises(Refused, match="item_not_ready"):
            council.open_item()

    @pytest.mark.parametrize("cause", ["price", "amendment"])
    def test_a_proposal_that_outgrows_the_limit_gets_the_standard_notice(self, batch, cause):
        proposal, cost = batch.review(), Money.yuan(25_000)
        batch.close_window()
        batch.clear_notice(proposal, "D1")
        with begin_write() as now:
            if cause == "price":
                conditions.give_opinions(batch.as_("officer"), proposal, cost, now)
            else:
                amend(batch.as_("resident01"), proposal, replace(TEA, estimate=cost), now)
        assert not proposal.simplified
        assert lasts(latest_notice(proposal, "D1"), 5)
        assert "procedure.changed" in [entry.kind for entry in entries_of(proposal.ref)]
        assert due_motions(proposal.place_id, batch.now) == []

    def test_splitting_is_shown_to_the_public_and_the_auditor(self, batch, client):
        first = batch.review()
        assert "是否属于同一事项" not in client.get(f"/proposals/{first.code}").text
        batch.review(replace(TEA, title="长者茶话会（下半年）"), "resident02", price=Money.yuan(15_000))
        assert "合计¥21,000" in client.get(f"/proposals/{first.code}").text
        rows = {flag.check.code: flag.rows for flag in evaluate_flags([first.path], batch.now).flags}
        assert [row.total for row in rows["limit_split"]] == [Money.yuan(21_000)]
