"""Invariant 14: every transition has a responsible role and an action that performs it."""

from __future__ import annotations

import re

import pytest
from flask import Flask

from micro_projects import registry
from micro_projects.db.triggers import MACHINES
from micro_projects.execution.facts.fact import STAGES
from micro_projects.kernel.state_machine import CLOCK, Machine
from micro_projects.web.access import TABLE
from support.code import ROOT
from support.former import FORMER

registry.load_models()
MACHINES_BY_KIND = {machine.kind: machine for machine in MACHINES.values()}

BY_MOTION = "motion.declare motion.decide_in_office"
"""The council decides; the chair declares what was computed; with too few left, the sub-district decides."""
BY_OBJECTION = "objection.decide objection.vote"
"""An objection is upheld by its handler, or by the panel that was drawn."""

ACTS: dict[str, dict[str, str]] = {
    # kind of subject: its step -> the acts of web.access.TABLE that take it, one of them for every holder
    "cycle": {
        "carry": BY_MOTION,
        "drop": BY_MOTION,
        "replan": "cycle.plan",
        "open": "cycle.open",
        "repeat": "cycle.open_batch",
        "open_batch": "cycle.open_batch",
        "end": "cycle.end",
    },
    "proposal": {
        "submit": "proposal.submit",
        "withdraw": "proposal.withdraw",
        "pool": "proposal.submit",
        "admit": "proposal.admit",
        "second": "proposal.second proposal.admit",
        "lose_seconds": "proposal.second",
        "fail_seconding": "proposal.fail_seconding",
        "screen_in": "proposal.screen",
        "screen_out": "proposal.screen",
        "send_back": "proposal.prior_review",
        "skip_seconding": "proposal.submit proposal.admit",
        "readmit": BY_MOTION,
        "begin": "proposal.begin",
        "merge": "deliberation.answer_merge",
        "advance": f"{BY_MOTION} deliberation.summarise",
        "not_advance": BY_MOTION,
        "vote_down": BY_MOTION,
        "defer": f"{BY_MOTION} {BY_OBJECTION} round.freeze proposal.begin",
        "refer": BY_MOTION,
        "return": BY_OBJECTION,
        "ballot": "round.freeze",
        "select": "round.run",
        "not_fund": "round.run",
        "void": f"{BY_MOTION} {BY_OBJECTION}",
        "approve": "proposal.decide proposal.decide_finally",
        "refuse": "proposal.decide proposal.decide_finally",
        "ask_district": BY_MOTION,
        "lapse": "proposal.lapse",
        "expire": "proposal.expire",
        "urge": "proposal.urge",
        "stop": BY_OBJECTION,
        "ratify": BY_MOTION,
        "not_ratify": BY_MOTION,
    },
    "substitution": {act: f"substitution.{act}" for act in ("appoint", "end", "expire")},
    "conversation": {"close": "conversation.close"},
    "session": {
        "check_in": "session.begin",
        "resume": "session.enter_record",
        "open": "session.open",
        "close": "session.close",
        "cancel": "session.cancel motion.decide_in_office",
        "adjourn": "session.adjourn session.adjourn_forgotten",
        "draft": "session.close session.adjourn session.adjourn_forgotten",
        "sign": "minutes.sign",
        "stand": "minutes.deadline",
    },
    "by_election": {"count": "seat.count", "certify": "seat.certify", "void": "seat.count seat.certify"},
    "recusal_challenge": {
        "carry": BY_MOTION,
        "lose": BY_MOTION,
        "settle": "session.recuse session.settle_challenge",
    },
    "standing_committee": {
        "set": BY_MOTION,
        "drop": f"{BY_MOTION} committee.draft",
        "replace": BY_MOTION,
    },
    "agenda_item": {
        "open": "item.open",
        "put_off": "item.put_off session.adjourn_forgotten",
        "resume": "session.enter_record",
        "decide": f"{BY_MOTION} motion.call",
    },
    "motion": {
        "second": "motion.second",
        "put": "item.open motion.divide",
        "withdraw": "motion.withdraw",
        "fall": "motion.let_fall",
        "split": "motion.divide",
        "call_off": "motion.call_off",
        "call": "motion.call",
        "amend": "motion.declare",
        "to_residents": "motion.call",
        "to_office": "motion.call",
        "carry": "motion.declare",
        "lose": "motion.declare",
        "lapse": "motion.declare motion.withdraw session.close session.adjourn_forgotten",
        "grant": "motion.decide_in_office",
        "deny": "motion.decide_in_office",
        "void": BY_OBJECTION,
    },
    "requirement": {
        "reach": "requirement.sign",
        "lapse": "requirement.lapse",
        "meet": "session.convene",
    },
    "forum": {
        "prepare_draw": "forum.prepare_draw",
        "open": "forum.open",
        "resume": "forum.hold",
        "hold": "forum.hold forum.forgotten",
        "answer": "forum.feedback",
        "cancel": "forum.cancel",
        "lapse": "forum.forgotten",
        "drop": "forum.forgotten",  # by the clock too, when its proposal ends
    },
    "forum_participant": {
        "take": "forum.sign_up forum.confirm forum.reply forum.call forum.check_in",
        "decline": "forum.confirm forum.reply",
        "pass": "forum.silent",
        "leave": "forum.reply",
    },
    "round": {
        "open": "round.run",
        "close": "round.run",
        "enter": "round.run",
        "reconcile": "round.run",
        "count": "round.run",
        "adopt": BY_MOTION,
        "resolve": BY_MOTION,
        "void": f"{BY_MOTION} {BY_OBJECTION}",
        "bring_in": "round.import",
    },
    "audit": {
        "hear": "audit.hear",
        "resume": "audit.resume",
        "report": "audit.report",
        "end": "audit.end",
    },
    "words_review": {
        "keep": "conduct.decide",
        "hide": "conduct.decide",
        "abridge": "conduct.abridge",
        "suspend": "conduct.hide conduct.hold",
        "hold": "conduct.hold",
        "rewrite": "proposal.correct deliberation.amend",
        "appeal": "conduct.appeal",
        "close": "conduct.close",
        "confirm": "conduct.decide_appeal",
        "restore": "conduct.decide_appeal",
    },
    "redaction": {
        "confirm": "redaction.confirm redaction.again",
        "decline": "redaction.decline redaction.again",
        "restore": "redaction.decide_appeal redaction.again",
        "destroy": "redaction.destroy",
    },
    "objection": {
        "acknowledge": "objection.acknowledge",
        "uphold": BY_OBJECTION,
        "reject": BY_OBJECTION,
        "reject_finally": BY_OBJECTION,
        "appeal": "objection.appeal",
        "accept": "objection.accept",
        "withdraw": "objection.withdraw",
        "lapse": "objection.lapse",
    },
    "project": {
        "fund": "proposal.decide proposal.decide_finally notice.release",
        "import_funded": "project.confirm_opening",
        "import_contracted": "project.confirm_opening",
        "import_executing": "project.confirm_opening",
        "procure": "project.procure",
        "withdraw_invitation": "project.decide_withdrawal",
        "contract": "project.contract",
        "start": "project.start",
        "suspend": "project.suspend",
        "resume": "project.resume",
        "replace": "project.replace",
        "request_acceptance": "project.request_acceptance",
        "rectify": "project.cosign project.accept",
        "rectified": "project.cosign",
        "accept": "project.accept",
        "return_to_rectify": BY_OBJECTION,
        "accept_again": BY_OBJECTION,
        "begin_settling": "project.begin_settling",
        "settle": "project.settle",
        "begin_evaluation": "evaluation.begin",
        "close": "evaluation.close",
        "close_with_reservations": "evaluation.close",
        "terminate": "project.terminate",
        **{f"paper_{stage}": "project.confirm_papers" for stage in STAGES},
    },
    "check_item": {
        "pass": "project.cosign",
        "skip": "project.cosign",
        "fail": f"project.cosign project.accept {BY_OBJECTION}",
        "answer": "project.mend_item",
    },
    "settlement_draft": {
        "agree": "project.reply_account",
        "dispute": "project.reply_account",
        "stand": "project.settle",
        "reimburse": "project.settle",
        "answer": "project.answer_account",
        "insist": "project.reply_account",
        "decide": "project.decide_account",
    },
    "milestone": {
        "deliver": "project.deliver",
        "inspect": "project.inspect",
        "verify": "project.verify project.accept",
        "return": "project.inspect project.verify",
        "drop": "project.replace project.terminate",
    },
    "payment": {
        "verify": "project.verify_payment",
        "release": "project.release_payment",
        "return": "project.return_payment",
        "reverse": "project.confirm_reversal",
    },
    "payee_account": {
        "confirm": "bank.check_account",
        "refuse": "bank.check_account",
        "replace": "bank.enter_account bank.enter_refund_account bank.check_account",
    },
    "payment_order": {
        "send": "bank.send_order",
        "call_off": "bank.call_off_order",
        "turn_down": "bank.not_paid",
    },
    "top_up": {"confirm": "funds.confirm_top_up", "decline": "funds.confirm_top_up"},
    "money_freeze": {
        "confirm": "funds.confirm_freeze",
        "decline": "funds.confirm_freeze",
        "ask_thaw": "funds.ask_freeze",
        "thaw": "funds.confirm_freeze",
        "keep": "funds.confirm_freeze",
    },
    "suspension": {
        "impose": "project.impose_suspension",
        "void": BY_OBJECTION,
        "lift": "project.review_suspension",
    },
    "matter": {
        "dispatch": "matter.report evaluation.close",
        "answer": "matter.answer",
        "join": "matter.join matter.report matter.gather",
        "confirm": "matter.reply",
        "reopen": "matter.reply",
        "replace_reply": "matter.reply",
        "fail": "matter.reply",
        "lapse": "matter.rest",
        "close": "matter.reply matter.rest",
        "price": "matter.price matter.settle_proposal",
        "propose": "matter.propose matter.settle_proposal",
        "expire": "matter.settle_proposal",
        "resume": "matter.settle_proposal",
        "build": "matter.settle_proposal",
    },
    "mediation": {
        "join": "mediation.join",
        "refuse": "mediation.join",
        "withdraw": "mediation.speak",
        "begin": "mediation.speak",
        "lapse": "mediation.speak mediation.keep_time",
        "change": "mediation.speak mediation.keep_time",
        "draft": "mediation.speak",
        "fail": "mediation.speak",
        "agree": "mediation.speak",
        "reopen": "mediation.speak mediation.keep_time",
        "ask": "mediation.keep_time",
        "keep": "mediation.speak",
        "break": "mediation.speak",
        "rest": "mediation.keep_time",
    },
    "partner": {
        "sign": "partner.sign",
        "decline": "partner.sign",
        "retract": "partner.draft",
        "lapse": "partner.expire",
        "end": "partner.end partner.expire",
    },
    "need": {
        "list": "need.list",
        "decline": "need.list",
        "withdraw": "need.withdraw",
        "restore": "need.withdraw",
        "take": "need.take",
        "expire": "need.keep_time",
        "propose": "need.propose need.keep_time",
        "give_up": "need.take need.keep_time",
        "finish": "need.take",
        "confirm": "need.reply",
        "deny": "need.reply",
        "reopen": "need.reply",
        "rest": "need.help need.keep_time",
    },
    "award_withdrawal": {
        "confirm": "project.decide_withdrawal",
        "decline": "project.decide_withdrawal",
        "lapse": f"project.drop_award {BY_OBJECTION}",
    },
    "variation": {
        "carry": BY_MOTION,
        "lose": BY_MOTION,
        "confirm": "project.decide_variation",
        "post": "project.decide_variation",
        "refuse": "project.decide_variation",
        "take_effect": "project.take_effect",
        "lapse": "project.take_effect project.terminate",
        "void": BY_OBJECTION,
    },
    "finding": {
        "answer": "finding.answer",
        "drop": "finding.review",
        "send_back": "finding.review",
        "close": "finding.review",
        "record_drop": "correction.decide",  # of the inspection's withdrawal
        "record_send_back": "outside_inspection.confirm",
        "record_close": "outside_inspection.confirm",
    },
    "supervisor": {
        "take_seat": "lot.enter_number supervision.leave supervision.discharge",
        "excuse": "lot.enter_number supervision.leave supervision.discharge",
        "leave": "supervision.leave supervision.discharge",
    },
}


@pytest.mark.parametrize("kind", sorted(MACHINES_BY_KIND))
def test_every_state_is_reachable_and_can_reach_final_state(kind: str) -> None:
    machine = MACHINES_BY_KIND[kind]
    onward: dict[str, set[str]] = {state: set() for state in machine.states}
    for step in machine.steps:
        assert step.by, f"nobody takes {step.act}"
        onward[step.source].add(step.target)
    assert machine.finals
    for state in machine.states - machine.finals:
        assert onward[state], f"nothing leads out of {state}"
        assert _find_reachable_states(state, onward) & machine.finals, f"no end can be reached from {state}"
    assert machine.states == _find_reachable_states(machine.start, onward) | {machine.start}


def _find_reachable_states(state: str, onward: dict[str, set[str]]) -> set[str]:
    found: set[str] = set()
    ahead = [state]
    while ahead:
        for target in onward[ahead.pop()] - found:
            found.add(target)
            ahead.append(target)
    return found


ONCE_BY_STAFF = {
    ("check_item", "answer"),
    ("milestone", "deliver"),
    ("project", "request_acceptance"),
    *(("settlement_draft", act) for act in ("agree", "dispute", "insist")),
}
"""A contractor's steps that still name the staff who took them for it in earlier releases."""


@pytest.mark.integration
@pytest.mark.parametrize("kind", sorted(MACHINES_BY_KIND))
def test_each_transition_has_action_permitted_to_its_roles(app: Flask, kind: str) -> None:
    machine = MACHINES_BY_KIND[kind]
    assert set(ACTS[kind]) == {step.act for step in machine.steps}
    for step in machine.steps:
        acts = ACTS[kind][step.act].split()
        # The system also stops a secret vote by itself, within the act by which a member who has voted leaves.
        roles = step.by - {CLOCK} if (kind, step.act) == ("motion", "call_off") else step.by
        for role in {"contractor"} if (kind, step.act) in ONCE_BY_STAFF else roles:
            assert any(_is_permitted(role, act) for act in acts), (
                f"{role} has no act for {step.source} {step.act}"
            )


def _is_permitted(role: str, act: str) -> bool:
    allowed = TABLE[act]
    if role in (CLOCK, "count"):
        return allowed.who == "clock"
    if allowed.who == "anyone":
        return role == "resident"
    if role == "panel":  # whoever was drawn is asked about the objection by name
        return act.startswith("objection.")
    if allowed.who in ("signed_in", "on_roll", "on_roll_or_role") and role in ("resident", "worker"):
        return allowed.who != "on_roll_or_role" or role == "resident" or role in allowed.roles
    return allowed.who == "signed_in" or role in allowed.roles


def test_each_transition_is_referenced_in_source() -> None:
    """A step that no action names would be a promise nobody keeps."""
    code = "\n".join(
        path.read_text()
        for path in sorted((ROOT / "micro_projects").rglob("*.py"))
        if path.stem
        not in (
            "machine",
            "state_machine",
            "rules",
            "status_labels",
            "timeline",
            "objection_rules",
            "integrity",
            "access",
        )
    )
    code += (
        ROOT / "micro_projects/execution/imported/rules.py"
    ).read_text()  # its action looks up the step there
    steps = {(kind, step.act) for kind, machine in MACHINES_BY_KIND.items() for step in machine.steps}
    built = tuple(re.findall(r'MACHINE, f"(\w+_)\{', code))  # a prefix followed by the target state
    unnamed = [(kind, act) for kind, act in steps if f'"{act}"' not in code and not act.startswith(built)]
    assert sorted(step for step in unnamed if f"the act {'.'.join(step)}" not in FORMER) == []


def test_action_table_covers_every_state_machine() -> None:
    assert set(ACTS) == set(MACHINES_BY_KIND)


@pytest.mark.parametrize(
    ("steps", "finals"),
    [
        ((("a", "go", "b"),), ()),
        ((("a", "go", "b"), ("b", "back", "a")), ("c",)),
        ((("a", "go", "b"), ("x", "go", "b")), ("b",)),
    ],
)
def test_state_machine_with_dead_end_raises_value_error(
    steps: tuple[tuple[str, str, str], ...], finals: tuple[str, ...]
) -> None:
    from micro_projects.kernel.state_machine import step

    with pytest.raises(ValueError):
        Machine("thing", [step(a, act, b, CLOCK, "") for a, act, b in steps], finals)
