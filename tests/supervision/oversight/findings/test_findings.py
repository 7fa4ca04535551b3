"""Raising, answering and reviewing findings, and placing and lifting payment holds (X7)."""

from __future__ import annotations

import pytest

from builders.oversight import SupervisionScenario
from builders.projects import link_to_bidder
from micro_projects.community.people import actions as people_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.project import parties
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.findings import actions, queries
from micro_projects.supervision.oversight.supervisors import seat_actions
from micro_projects.web.transactions import begin_write
from support.lookups import count_unread

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refusal_code(action, *args) -> str:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(*args, now)
    return caught.value.refusal.code


def perform(action, *args) -> None:
    with begin_write() as now:
        action(*args, now)


def disclosed_kinds(works: SupervisionScenario) -> list[str]:
    return [entry.kind for entry in log_queries.entries_of(works.project.ref)]


@pytest.fixture
def drawn(works: SupervisionScenario) -> SupervisionScenario:
    return works.drawn()


@pytest.mark.fast
def test_finding_is_answered_reviewed_and_closed(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    assert finding.code == f"{drawn.code}-F1"
    assert count_unread(drawn.person("worker1")) == 1
    assert parties.open_findings(drawn.project) == [finding.id]
    drawn.answered(finding)
    perform(actions.close, drawn.as_(drawn.seated()[0]), finding, "看过了，好了")
    assert finding.state == "closed"
    assert parties.open_findings(drawn.project) == []
    assert {"finding.raised", "finding.answered", "finding.closed"} <= set(disclosed_kinds(drawn))
    assert len(queries.list_answers(finding.id)) == 1
    assert [review.settled for review, *_ in queries.list_reviews(finding.id)] == [True]


@pytest.mark.parametrize(
    "login",
    ["resident20", "council01", "worker1", "officer", "contractor1", "admin", "moderator", "committee"],
)
def test_non_supervisor_cannot_raise_finding(drawn: SupervisionScenario, login: str) -> None:
    if login in drawn.seated():
        pytest.skip("drawn this time")
    code = refusal_code(actions.raise_finding, drawn.as_(login), drawn.project.subject, "defect", "x")
    assert code in ("not_allowed", "not_serving")


def test_supervisor_of_another_project_cannot_raise_finding(drawn: SupervisionScenario) -> None:
    stranger = drawn.standing_by()[0]
    done_at = drawn.today()
    with begin_write() as now:
        people_actions.add_role_holding(
            drawn.as_("admin"),
            drawn.founded.community,
            drawn.person(stranger),
            "supervisor",
            done_at,
            None,
            now,
        )
    call = (actions.raise_finding, drawn.as_(stranger), drawn.project.subject, "defect", "x")
    assert refusal_code(*call) == "not_serving"


def test_supervisor_with_conflict_of_interest_cannot_raise_finding(drawn: SupervisionScenario) -> None:
    first = drawn.seated()[0]
    drawn.registered().procuring().quoted().awarded()
    link_to_bidder(drawn, first)
    call = (actions.raise_finding, drawn.as_(first), drawn.project.subject, "defect", "x")
    assert refusal_code(*call) == "interested"


def test_affairs_committee_and_auditors_can_raise_findings_in_their_area(drawn: SupervisionScenario) -> None:
    with begin_write() as now:
        asked = actions.raise_finding(
            drawn.as_("affairs"), drawn.cycle.subject, "question", "预算依据是什么？", now
        )
        noted = actions.raise_finding(
            drawn.as_("auditor"), drawn.project.subject, "serious", "合同与附件不一致", now
        )
    assert (asked.raised_as, noted.raised_as) == ("affairs", "auditor")
    assert queries.open_of(drawn.cycle_id) == []  # a question is no defect
    perform(actions.answer, drawn.as_("officer"), asked, "依据是规则包第三条")
    assert asked.state == "answered"
    assert refusal_code(actions.close, drawn.as_(drawn.seated()[0]), asked, "") == "not_raiser"


def test_nobody_answers_their_own_finding(drawn: SupervisionScenario) -> None:
    first = drawn.seated()[0]
    finding = drawn.found()
    with begin_write() as now:
        people_actions.add_role_holding(
            drawn.as_("admin"),
            drawn.founded.community,
            drawn.person(first),
            "worker",
            drawn.today(),
            None,
            now,
        )
    assert refusal_code(actions.answer, drawn.as_(first), finding, "没问题") == "own_finding"
    with pytest.raises(Exception, match="finding_answer_other refused"), begin_write():
        db.session.execute(
            db.text(
                "INSERT INTO finding_answer (finding_id, number, by_id, at, text) "
                "SELECT id, 1, raised_by, raised_at, 'x' FROM finding"
            )
        )


@pytest.mark.parametrize(
    ("login", "code"),
    [("contractor2", "not_your_project"), ("worker9", "not_your_project"), ("resident20", "not_allowed")],
)
def test_only_responsible_staff_can_answer_finding(drawn: SupervisionScenario, login: str, code: str) -> None:
    finding = drawn.found()
    assert refusal_code(actions.answer, drawn.as_(login), finding, "x") in (code, "not_allowed")


def test_contractor_can_answer_findings_only_on_own_project(drawn: SupervisionScenario) -> None:
    drawn.registered().procuring().quoted().awarded().contracted()
    finding = drawn.found()
    assert count_unread(drawn.person("contractor1")) >= 1
    assert refusal_code(actions.answer, drawn.as_("contractor2"), finding, "x") == "not_your_project"
    perform(actions.answer, drawn.as_("contractor1"), finding, "已换新")
    assert finding.state == "answered"


@pytest.mark.parametrize("text", ["", "   "])
def test_blank_finding_answer_or_review_text_is_refused(drawn: SupervisionScenario, text: str) -> None:
    first = drawn.as_(drawn.seated()[0])
    assert refusal_code(actions.raise_finding, first, drawn.project.subject, "defect", text) == "says_nothing"
    finding = drawn.found()
    assert refusal_code(actions.answer, drawn.as_("worker1"), finding, text) == "says_nothing"
    drawn.answered(finding)
    assert refusal_code(actions.send_back, first, finding, text) == "says_nothing"


def test_answering_or_closing_finding_twice_is_refused(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    drawn.answered(finding)
    assert refusal_code(actions.answer, drawn.as_("worker2"), finding, "again") == "wrong_state"
    first = drawn.as_(drawn.seated()[0])
    perform(actions.close, first, finding, "")
    assert refusal_code(actions.close, first, finding, "") == "wrong_state"


def test_only_raiser_reviews_answer_unless_they_resigned(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    drawn.answered(finding)
    first, second = drawn.seated()
    assert refusal_code(actions.close, drawn.as_(second), finding, "") == "not_raiser"
    perform(seat_actions.leave, drawn.as_(first), drawn.project)
    perform(actions.close, drawn.as_(second), finding, "好了")
    assert finding.state == "closed"


def test_withdrawing_unanswered_finding_needs_reason_and_lifts_hold(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    first = drawn.as_(drawn.seated()[0])
    perform(actions.hold_payments, first, finding)
    assert refusal_code(actions.drop, first, finding, " ") == "says_nothing"
    perform(actions.drop, first, finding, "看错了楼")
    assert finding.state == "closed"
    assert parties.holds(drawn.project) == []


# -- holds --------------------------------------------------------------------------------------------


def test_hold_blocks_payment_until_finding_is_closed(drawn: SupervisionScenario) -> None:
    drawn.registered().procuring().quoted().awarded().contracted().executing()
    finding = drawn.found()
    first = drawn.as_(drawn.seated()[0])
    perform(actions.hold_payments, first, finding)
    assert "暂缓付款" in parties.holds(drawn.project)[0]
    with pytest.raises(Refused) as caught:
        drawn.paid("advance", 4_000)
    assert caught.value.refusal.code == "payment_blocked"
    drawn.answered(finding)
    assert parties.holds(drawn.project)
    perform(actions.close, first, finding, "好了")
    assert parties.holds(drawn.project) == []
    assert {"finding.hold", "finding.hold_lifted"} <= set(disclosed_kinds(drawn))


def test_hold_needs_open_project_finding_not_already_used(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    first, second = (drawn.as_(login) for login in drawn.seated())
    perform(actions.hold_payments, second, finding)
    assert refusal_code(actions.hold_payments, first, finding) == "already_held"
    other = drawn.found(text="另一处")
    drawn.answered(other)
    perform(actions.close, first, other, "")
    assert refusal_code(actions.hold_payments, first, other) == "no_finding"
    with begin_write() as now:
        about_cycle = actions.raise_finding(drawn.as_("auditor"), drawn.cycle.subject, "note", "x", now)
    assert refusal_code(actions.hold_payments, first, about_cycle) == "not_on_project"
    assert refusal_code(actions.hold_payments, drawn.as_("auditor"), finding) == "not_allowed"


def test_two_answers_end_a_hold_and_forbid_another(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    first = drawn.as_(drawn.seated()[0])
    perform(actions.hold_payments, first, finding)
    drawn.answered(finding)
    perform(actions.send_back, first, finding, "还松")
    assert parties.holds(drawn.project)
    drawn.answered(finding, "又拧了一遍")
    assert parties.holds(drawn.project) == []
    perform(actions.send_back, first, finding, "还是松")
    assert parties.open_findings(drawn.project) == [finding.id]
    assert rules.hold_ends(finding.answers)
    other = drawn.found(text="第二处")
    for _ in range(rules.HOLDING_ANSWERS):
        drawn.answered(other)
        perform(actions.send_back, first, other, "不行")
    assert refusal_code(actions.hold_payments, first, other) == "held_enough"


@pytest.mark.each_database
def test_payment_holds_per_supervisor_are_limited(drawn: SupervisionScenario) -> None:
    first, second = (drawn.as_(login) for login in drawn.seated())
    found = [drawn.found(text=f"第{n}处") for n in range(rules.HOLDS_EACH + 1)]
    for finding in found[: rules.HOLDS_EACH]:
        perform(actions.hold_payments, first, finding)
    assert refusal_code(actions.hold_payments, first, found[-1]) == "held_twice"
    with pytest.raises(Exception, match="payment_hold_enough refused"), begin_write():
        db.session.execute(
            db.text(
                "INSERT INTO payment_hold (finding_id, project_id, by_id, at) "
                "SELECT id, about_id, raised_by, raised_at FROM finding WHERE id = :i"
            ),
            {"i": found[-1].id},
        )
    perform(actions.hold_payments, second, found[-1])


def test_serious_finding_has_earlier_deadline(drawn: SupervisionScenario) -> None:
    serious, defect = drawn.found("serious"), drawn.found("defect")
    assert serious.due_at < defect.due_at
    drawn.answered(serious)
    perform(actions.send_back, drawn.as_(drawn.seated()[0]), serious, "没有改")
    assert serious.due_at < defect.due_at


def test_hold_message_quotes_finding_and_says_who_acts_next(drawn: SupervisionScenario) -> None:
    finding = drawn.found(text="座椅螺丝没有拧紧")
    perform(actions.hold_payments, drawn.as_(drawn.seated()[0]), finding)
    [held] = parties.holds(drawn.project)
    assert f"{finding.code}“座椅螺丝没有拧紧”" in held
    assert "前书面答复" in held
    drawn.answered(finding)
    assert "待提出人在" in parties.holds(drawn.project)[0]


def test_overdue_review_lifts_hold_and_is_disclosed(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    perform(actions.hold_payments, drawn.as_(drawn.seated()[0]), finding)
    drawn.answered(finding)
    drawn.pass_days(12)
    assert parties.holds(drawn.project) == []
    assert disclosed_kinds(drawn).count("finding.overdue") == 1
    assert parties.open_findings(drawn.project) == [finding.id]


def test_unanswered_finding_is_disclosed_once_and_keeps_hold(drawn: SupervisionScenario) -> None:
    finding = drawn.found()
    perform(actions.hold_payments, drawn.as_(drawn.seated()[0]), finding)
    drawn.pass_days(40)
    drawn.pass_days(1)
    assert disclosed_kinds(drawn).count("finding.overdue") == 1
    assert parties.holds(drawn.project)
    drawn.answered(finding)
    drawn.pass_days(12)
    assert disclosed_kinds(drawn).count("finding.overdue") == 2


@pytest.mark.parametrize(
    "statement",
    [
        "UPDATE finding SET text = 'x'",
        "UPDATE finding SET state = 'answered'",
        "UPDATE finding SET state = 'closed', answers = -1",
        "DELETE FROM finding",
        "UPDATE finding_answer SET text = 'x'",
        "UPDATE payment_hold SET finding_id = 0",
        "DELETE FROM payment_hold",
        "INSERT INTO payment_hold (finding_id, project_id, by_id, at) "
        "SELECT f.id, f.about_id, f.raised_by, f.raised_at FROM finding f WHERE f.state = 'closed'",
        "INSERT INTO payment_hold (finding_id, project_id, by_id, at) "
        "SELECT f.id, f.about_id, (SELECT max(id) FROM person), f.raised_at FROM finding f "
        "WHERE f.state = 'raised' AND f.id NOT IN (SELECT finding_id FROM payment_hold)",
    ],
)
def test_database_rejects_tampering_with_findings(drawn: SupervisionScenario, statement: str) -> None:
    closed, _, held = drawn.found(), drawn.found(text="二"), drawn.found(text="三")
    first = drawn.as_(drawn.seated()[0])
    drawn.answered(closed)
    perform(actions.close, first, closed, "")
    perform(actions.hold_payments, first, held)
    with pytest.raises(Exception, match="refused"), begin_write():
        db.session.execute(db.text(statement))


def test_finding_cannot_be_withdrawn_once_answered(drawn: SupervisionScenario) -> None:
    finding, first = drawn.answered(drawn.found()), drawn.as_(drawn.seated()[0])
    perform(actions.send_back, first, finding, "还是松的")
    assert refusal_code(actions.drop, first, finding, "看错了楼") == "answered_already"
