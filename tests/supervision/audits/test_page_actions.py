"""Extending, returning, abandoning and following up an audit through its page."""

from __future__ import annotations

from datetime import timedelta

import pytest
from supervision.audits.test_lifecycle import open_test_audit, read_latest_log_part

from builders.oversight import SupervisionScenario
from builders.visitors import Visits
from micro_projects.community.people.actions import add_role_holding
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.supervision.audits import queries, sample_actions
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def day(works: SupervisionScenario, ahead: int) -> str:
    return (works.today() + timedelta(days=ahead)).isoformat()


def test_withdrawn_draft_report_needs_a_new_hearing(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    visits.presses("auditor", at, "/hear", draft="初稿：没有问题")
    visits.presses("officer", at, "/respond", text="同意初稿")
    stale = visits.opens("worker1", at)
    works.clock.forward(timedelta(minutes=5))
    page = visits.presses("auditor", at, "/resume")
    assert "正在审计" in page.text
    assert page.form("/hear").values["draft"].strip() == "初稿：没有问题"
    assert "报告草稿已收回" in visits.sees("worker1", "/letters")
    late = visits.presses("worker1", stale, "/respond", 409, text="我也同意")
    assert read_refusal(late) == "not_running"
    assert "我也同意" in late.text
    visits.presses("auditor", page, "/hear", draft="二稿：合同拆分了")
    assert read_refusal(visits.presses("auditor", at, "/report", 409, report="合同拆分了")) == "still_hearing"
    visits.presses("officer", at, "/respond", text="不同意二稿")
    assert "报告已公开" in visits.presses("auditor", at, "/report", report="合同拆分了").text


def test_hearing_task_is_listed_until_answered_or_expired(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    visits.presses("auditor", at, "/hear", draft="初稿：没有问题")
    assert "征求意见中" in visits.sees("auditor", "/desk")
    visits.presses("officer", at, "/respond", text="同意初稿")
    assert "提出书面意见" not in visits.sees("officer", "/desk")
    assert "提出书面意见" in visits.sees("worker1", "/desk")
    assert "审计报告待公开" in visits.sees("auditor", "/desk")
    works.pass_days(30)
    later = Visits(works.app, works.clock)
    assert "提出书面意见" not in later.sees("worker1", "/desk")
    page = later.opens("worker1", at)
    assert "初稿：没有问题" in page.text
    assert "/respond" not in page.html


def test_contracts_sharing_a_number_are_sampled_and_reported_separately(works: SupervisionScenario) -> None:
    works.drawn().registered().procuring().quoted().awarded().contracted().executing().replaced()
    with begin_write() as now:
        procurement_actions.reinvite(
            works.as_("officer"), works.project, "再邀请", now + timedelta(days=7), now
        )
    works.quoted(contractor2=16_000).awarded("contractor2").contracted()
    audit = open_test_audit(works)
    visits, at = Visits(works.app, works.clock), f"/audits/{audit.code}"
    visits.sends("auditor", f"{at}/samples", what="contracts", size="2")
    first, second = sorted(item.code for item in queries.items(audit.id))
    assert second == f"{first}#2"
    visits.sends("auditor", f"{at}/samples", what="contracts", size="1")  # one of them again
    for item in [(sampled.sample, sampled.rank) for sampled in queries.items(audit.id)]:
        with begin_write() as now:
            arguments = (works.as_("auditor"), audit, "合同", "没有签字", now)
            sample_actions.write_paper(*arguments, item=item, outcome="exception")
    visits.presses("auditor", at, "/hear", draft="初稿")
    visits.presses("officer", at, "/respond", text="同意")
    visits.presses("auditor", at, "/report", report="合同没有签字")
    assert "抽查2件，2件有例外" in read_latest_log_part("audit.reported", "text")


def test_extending_and_abandoning_an_audit_are_disclosed(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    assert read_refusal(visits.presses("auditor", at, "/extend", 422, ends=day(works, 30))) == "only_longer"
    visits.presses("auditor", at, "/hear", draft="初稿")
    assert "6月14日" in visits.presses("auditor", at, "/extend", ends=day(works, 90)).text
    assert "ends_at" in read_latest_log_part("audit.extended", "facts")
    visits.presses("auditor", at, "/resume")
    visits.presses("auditor", at, "/end", 422, reason="")
    assert "/extend" not in visits.presses("auditor", at, "/end", reason="并入区里的审计").html
    assert "已终止，不再出具报告" in visits.sees("worker1", "/letters")
    page = visits.opens("", at)
    assert "已终止，未出具报告" in page.text
    assert "并入区里的审计" in page.text


def test_follow_up_forms_and_reminders_are_separate_per_finding(works: SupervisionScenario) -> None:
    audit, who = open_test_audit(works), works.as_("auditor")
    visits, at = Visits(works.app, works.clock), f"/audits/{audit.code}"
    with begin_write() as now:
        raised = [
            finding_actions.raise_finding(who, works.cycle.subject, "note", "缺附件", now) for _ in range(3)
        ]
        finding_actions.drop(who, raised.pop(), "看错了", now)
        for target in raised:
            finding_actions.answer(works.as_("worker1"), target, "已补", now)
            finding_actions.close(who, target, "", now)
    first, second = (f"/follow-ups/{finding.code}" for finding in raised)
    stale = visits.opens("auditor", at)
    assert stale.html.count("/follow-ups/") == 2  # none for what was taken back
    assert visits.presses("auditor", at, second, 422, due="").text.count("请修改以下内容") == 1
    assert visits.presses("auditor", at, second, 422, due=day(works, 0)).text.count("须晚于今天") == 1
    for target in (first, second):
        visits.presses("auditor", at, target, due=day(works, 1))
    assert read_refusal(visits.presses("auditor", stale, first, 409, due=day(works, 2))) == "follow_set"
    assert "待后续检查" not in visits.sees("auditor", "/desk").partition("待他人办理")[0]
    visits.days(1)
    assert "已到后续检查日期" in visits.sees("auditor", "/letters")
    assert "2条发现事项待后续检查" in visits.sees("auditor", "/desk")
    look, other = (f"/looks/{follow_up.id}" for follow_up in queries.follow_ups(audit.id))
    stale = visits.opens("auditor", at)
    assert (
        visits.presses("auditor", at, look, 422, text="附件还在").form(look).values["text"].strip()
        == "附件还在"
    )
    visits.presses("auditor", at, look, outcome="kept", text="附件还在")
    assert read_latest_log_part("audit.followed_up", "words") == "附件还在"
    assert "整改持续有效" in visits.sees("", at)
    assert "1条发现事项待后续检查" in visits.sees("auditor", "/desk")
    again = visits.presses("auditor", stale, look, 409, outcome="relapsed", text="又不见了")
    assert read_refusal(again) == "followed"
    assert again.form(other).values["text"].strip() == ""


@pytest.mark.each_database
def test_auditor_who_joins_area_staff_loses_follow_up_task(works: SupervisionScenario) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    who = works.as_("auditor")
    with begin_write() as now:
        finding = finding_actions.raise_finding(who, works.cycle.subject, "note", "缺附件", now)
        finding_actions.answer(works.as_("worker1"), finding, "已补", now)
        finding_actions.close(who, finding, "", now)
    visits.presses("auditor", at, f"/follow-ups/{finding.code}", due=day(works, 1))
    visits.days(1)
    assert "待后续检查" in visits.sees("auditor", "/desk").partition("待他人办理")[0]
    with begin_write() as now:
        add_role_holding(
            works.as_("admin"), works.founded.community, who.id, "worker", works.today(), None, now
        )
    assert "待后续检查" not in visits.sees("auditor", "/desk").partition("待他人办理")[0]


@pytest.mark.parametrize("handles", [False, True])
def test_follow_up_reminder_goes_only_to_independent_auditor(
    works: SupervisionScenario, handles: bool
) -> None:
    visits, at = Visits(works.app, works.clock), f"/audits/{open_test_audit(works).code}"
    who = works.as_("auditor")
    with begin_write() as now:
        finding = finding_actions.raise_finding(who, works.cycle.subject, "note", "缺附件", now)
        finding_actions.answer(works.as_("worker1"), finding, "已补", now)
        finding_actions.close(who, finding, "", now)
    visits.presses("auditor", at, f"/follow-ups/{finding.code}", due=day(works, 1))
    if handles:
        with begin_write() as now:
            add_role_holding(
                works.as_("admin"), works.founded.community, who.id, "worker", works.today(), None, now
            )
    visits.days(1)
    assert ("已到后续检查日期" in visits.sees("auditor", "/letters")) != handles


def test_a_sample_whose_form_is_sent_twice_is_drawn_once(works: SupervisionScenario) -> None:
    audit = open_test_audit(works)
    visits, at = Visits(works.app, works.clock), f"/audits/{audit.code}"
    page = visits.opens("auditor", at)
    for _ in range(2):
        visits.presses("auditor", page, "/samples", what="notices", size="1")
    assert len(queries.samples(audit.id)) == 1
    visits.presses("auditor", at, "/samples", what="notices", size="1")
    assert len(queries.samples(audit.id)) == 2
