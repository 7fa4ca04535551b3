"""A batch under rules that are already in effect is logged, and starts without posting or waiting."""

import io
from dataclasses import replace

import pytest

from builders.batches import open_batch, propose
from builders.cycles import opened
from builders.page_navigation import Person
from builders.proposals import OTHER, Story
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.disclosure.notices.ruleset_reuse import check_skipped_periods
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.drawings import read_cycle
from support.integrity_checks import findings
from support.statements import SIGNED_IN, record_statements

pytestmark = pytest.mark.founded
NOTICE = "FT-LH-2026B2-C1"
RULES = Ruleset().for_new_batch()


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded)


def test_repeated_batch_takes_proposals_at_once_and_verifies(story, tmp_path):
    story.begin(RULES).pass_days(30)
    pooled, visits = propose(story), Visits(story.app, story.clock)
    assert "无需再次表决和张贴，也无需等待" in visits.sees("worker1", "/c/FT-LH/2026/batches/new")
    second = open_batch(story)
    assert propose(second, OTHER, "resident02").code == "FT-LH-2026B2-001"
    assert read_cycle(visits.opens("", "/c/FT-LH/2026B2").html).startswith("now")
    assert "已经生效的公示FT-LH-2026-C1" in visits.sees("", f"/notices/{NOTICE}")
    assert "第2批的规则和日程" in visits.sees("", "/c/FT-LH/notices")
    assert "第2批的规则和日程" not in visits.sees("", "/c/FT-LH/notices?batch=2026")
    assert NOTICE not in visits.sees("worker1", "/desk")
    story.pass_days(1)
    assert pooled.cycle_id == second.cycle_id
    assert log_queries.notice(f"{open_batch(second).cycle.code}-C1").ends_at is None
    sign_due(story.app)
    make_due(story.app)
    db.session.rollback()
    assert findings() == []
    (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026B2")))
    report = verify(str(tmp_path / "bundle.zip"), to=io.StringIO())
    assert not report.faults
    # A batch's bundle does not hold the earlier batch's notice.
    assert [line.code for check, line in report.cannots if check == "period"] == ["no_earlier_rules"]


def test_rules_still_on_notice_get_a_full_period_again(story):
    story.cycle_id = opened(story.founded, story.now, RULES).id
    open_batch(story)
    assert log_queries.notice(NOTICE).ends_at is not None


@pytest.mark.parametrize("lacking", ["skip_repeated_notice", "urgent_start"])
def test_batch_that_gains_a_rule_gets_a_period_and_doctor_finds_a_skipped_one(story, lacking):
    story.begin(replace(RULES, **{lacking: False})).pass_days(30)
    assert "公示期满后，项目库" in Visits(story.app, story.clock).sees("worker1", "/c/FT-LH/2026/batches/new")
    cycle = open_batch(story).cycle
    assert cycle.pack == RULES
    assert log_queries.notice(NOTICE).ends_at is not None
    with begin_write() as now:
        summary = build_message("测试公示")
        post_notice(CLOCK_ACTOR, "C1", cycle.subject, [cycle.ref], summary, now, facts={}, with_period=False)
    assert [finding.what for finding in check_skipped_periods()] == [
        f"notice {NOTICE}.2 has no period, but its rules needed one"
    ]


@pytest.mark.integration
def test_planning_and_posting_forms_stay_within_the_query_budget(story):
    worker = Person(story.begin(RULES).app, "worker1")
    counts = {}
    for url in ("/c/FT-LH/cycles/new", "/c/FT-LH/2026/batches/new", "/notices/FT-LH-2026-C1/report"):
        worker.open(url)
        with record_statements() as statements:
            worker.open(url)
        counts[url] = len(statements)
    assert max(counts.values()) <= SIGNED_IN, counts
