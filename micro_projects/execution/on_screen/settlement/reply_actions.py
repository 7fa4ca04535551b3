"""Commands for the contractor's review of the draft account, dispute resolution and penalty waivers (X9)."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.on_screen.settlement import claims, queries, rules
from micro_projects.execution.on_screen.settlement.models import (
    PenaltyWaiver,
    SettlementDraft,
    SettlementPoint,
)
from micro_projects.execution.project import (
    award_queries,
    parties,
    refusals,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    ACCOUNT_ANSWERED,
    ACCOUNT_DISPUTED,
    ACCOUNT_INSISTED,
    ACCOUNT_NOBODY,
    PENALTY_WAIVED,
)
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import find_barred, require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web import context
from micro_projects.web.i18n.messages import build_message

SAID = {
    "agreed": N_("项目%(code)s“%(title)s”：承接单位同意决算草案。"),
    "disputed": N_("项目%(code)s“%(title)s”：承接单位对决算草案有不同意见，街道要在%(at)s前逐条答复。"),
    "answered": N_("项目%(code)s“%(title)s”：街道答复了对决算草案的不同意见，承接单位可以在%(at)s前表态。"),
    "insisted": N_(
        "项目%(code)s“%(title)s”：承接单位不接受街道对决算的答复，由没有经手过的人在%(at)s前裁定。"
    ),
    "decided": N_("项目%(code)s“%(title)s”：决算的分歧已经了结，违约金定为%(penalty)s。"),
}
WAIVED = N_("项目%(code)s“%(title)s”逾期%(days)d天，违约金由%(was)s减为%(stands)s，理由：%(reason)s")


def agree(by: Actor, project: Project, now: datetime) -> None:
    draft = _require_contractor_draft(by, project, "agree", now)
    draft.replied_by = by.id
    _advance_draft(by, project, draft, "agree", now)


def dispute(by: Actor, project: Project, points: Mapping[str, str], now: datetime) -> None:
    """Record the contractor's dispute of the draft account; `points` maps keys of `rules.POINTS` to its text."""
    draft = _require_contractor_draft(by, project, "dispute", now)
    disputed = {topic: text for topic, text in points.items() if text.strip()}
    require(disputed, rules.NO_POINT)
    db.session.add_all(
        SettlementPoint(draft_id=draft.id, about=topic, text=text, answer=None)
        for topic, text in disputed.items()
    )
    draft.replied_by = by.id
    _advance_draft(by, project, draft, "dispute", now, holder="officer", next_task="answer_account")
    assign_dispute(project, draft, now)


def answer(
    by: Actor, project: Project, answers: Mapping[str, str], penalty: Money | None, now: datetime
) -> None:
    """The officer answers every disputed point; `penalty`, if given, is the reduced late penalty."""
    permit_step(by, "project.answer_account", project)
    draft = require_found(queries.draft(project.id), rules.NO_DRAFT)
    require_unbarred(by, project, "answer_account", draft)
    points = queries.points(draft.id)
    rules.DRAFT.target(draft.state, "answer")
    require(
        all(answers.get(disputed_point.about, "").strip() for disputed_point in points), rules.EACH_ANSWERED
    )
    for point in points:
        point.answer = answers[point.about]
        if has_placeholder(point.text):  # a point and its answer are hidden as one post
            mask_actions.reapply(Record.of(point))
    draft.answered_by = by.id
    if penalty is not None:
        delay_point = next(
            (disputed_point for disputed_point in points if disputed_point.about == "delay"), points[0]
        )
        _reduce_penalty(by, project, penalty, delay_point.answer or "", now)
    _advance_draft(by, project, draft, "answer", now, holder="contractor", next_task="reply_account")
    _notify_contractor(project, draft, now)


def insist(by: Actor, project: Project, text: str, now: datetime) -> None:
    """Record that the contractor rejects the officer's answer, and refer it for independent decision."""
    draft = _require_contractor_draft(by, project, "insist", now)
    require(text.strip(), refusals.REASON_NEEDED)
    draft.insisted = text
    _advance_draft(by, project, draft, "insist", now, holder="officer", next_task="decide_account")
    assign_dispute(project, draft, now)


def decide(
    by: Actor,
    project: Project,
    how: str,
    met_on: date | None,
    text: str,
    penalty: Money | None,
    now: datetime,
) -> None:
    """Resolve a contractor's dispute of the final account by a joint meeting or a ruling (`how`), optionally
    reducing the late `penalty`.

    Raises `Refused` if `by` has handled the project before or has a conflict of interest.
    """
    permit_step(by, "project.decide_account", project)
    draft = require_found(queries.draft(project.id), rules.NO_DRAFT)
    rules.DRAFT.target(draft.state, "decide")
    require_unbarred(by, project, "decide_account", draft)
    require(text.strip(), refusals.REASON_NEEDED)
    require(how in rules.DECIDED, refusals.NO_SUCH_PART)
    require(how == "decision" or met_on is not None, rules.NO_MEETING_DAY)
    draft.decided_by = by.id
    draft.how = how
    draft.met_on = met_on
    draft.decision = text
    if penalty is not None:
        _reduce_penalty(by, project, penalty, text, now)
    _advance_draft(by, project, draft, "decide", now)
    _notify_contractor(project, draft, now)


def waive_penalty(by: Actor, project: Project, stands: Money, reason: str, now: datetime) -> PenaltyWaiver:
    """Reduce the late penalty to `stands`, publish the reason, notify the council and return the waiver."""
    permit_step(by, "project.waive_penalty", project)
    return _reduce_penalty(by, project, stands, reason, now)


def _reduce_penalty(
    by: Actor, project: Project, new_penalty: Money, reason: str, now: datetime
) -> PenaltyWaiver:
    """Reduce the late penalty to `new_penalty`, notify the council, publish the reason and return the waiver.

    Raises `Refused` without a reason, with a conflict of interest, after settlement or if the amount is not lower.
    """
    require(reason.strip(), refusals.REASON_NEEDED)
    parties.require_no_conflict_of_interest(by, project)
    require(project.state not in AFTER_SETTLEMENT, refusals.NOT_RUNNING)
    late_penalty = claims.penalty_taken(parties.contract_in_force(project), now)
    require(late_penalty.stands, rules.NO_PENALTY)
    require(new_penalty < late_penalty.stands, rules.NOT_LESS, penalty=late_penalty.stands)
    row = PenaltyWaiver(
        project_id=project.id, was=late_penalty.stands, stands=new_penalty, reason=reason, by_id=by.id, at=now
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.waive_penalty", project.ref, now, fen=new_penalty.fen)
    council = (
        disclosure_hookspecs.list_council_members(project.place_id)
        if disclosure_hookspecs.list_council_members.is_implemented()
        else []
    )
    inbox.send_notification(
        council,
        build_message(PENALTY_WAIVED, title=project.title, was=row.was, stands=new_penalty),
        _build_account_url(project),
        now,
    )
    message = build_message(
        WAIVED,
        code=project.code,
        title=project.title,
        days=late_penalty.delay.days,
        was=row.was,
        stands=new_penalty,
        reason=reason,
    )
    facts = {
        "days_late": late_penalty.delay.days,
        "penalty": new_penalty.fen,
        "penalty_was": row.was.fen,
        "reason": reason,
    }
    disclose(project, "penalty_waived", message, now, facts)
    return row


def _require_contractor_draft(by: Actor, project: Project, step: str, now: datetime) -> SettlementDraft:
    permit_step(by, "project.reply_account", project)
    parties.require_contractor(by, project)
    draft = require_found(queries.draft(project.id), rules.NO_DRAFT)
    rules.DRAFT.target(draft.state, step)
    require(now < draft.due_at, rules.TOO_LATE, at=draft.due_at)
    return draft


def _advance_draft(
    by: Actor,
    project: Project,
    draft: SettlementDraft,
    step: str,
    now: datetime,
    *,
    holder: str = "",
    next_task: str = "",
) -> None:
    """Apply and publish a transition, and open `next_task`, if any, for `holder`."""
    require(project.state == "settling", WRONG_STATE)
    for task in ("reply_account", "answer_account", "decide_account"):
        task_actions.complete_task(project, task, now)
    if next_task:
        draft.due_at = place_queries.due_after(now, rules.reply_days(get_ruleset(project).settle_days))
        task_actions.open_task(project, next_task, holder, now, due=draft.due_at)
    apply_transition(draft, rules.DRAFT, step, by=by, at=now, project=project.id)
    _disclose_review_stage(project, draft, now)


def _disclose_review_stage(project: Project, draft: SettlementDraft, now: datetime) -> None:
    late_penalty = claims.penalty_taken(parties.contract_in_force(project), now)
    facts: dict[str, Any] = {"penalty": late_penalty.stands.fen, "reply": draft.state}
    if draft.state in ("disputed", "answered"):
        facts["disagreements"] = [
            {
                "about": point.about,
                "text": mark_user_text(point.text_told if draft.state == "answered" else point.text),
            }
            | ({"answer": point.answer} if point.answer else {})
            for point in queries.points(draft.id)
        ]
    if draft.state == "insisted":
        facts["reason"] = mark_user_text(draft.insisted or "")
    if draft.state == "decided":
        facts |= {"how": draft.how, "text": draft.decision}
        facts |= {"held_on": draft.met_on.isoformat()} if draft.met_on else {}
    message = build_message(
        SAID[draft.state],
        code=project.code,
        title=project.title,
        at=draft.due_at,
        penalty=late_penalty.stands,
    )
    disclose(project, "account_reply", message, now, facts)


def filter_impartial_ids(project: Project, draft: SettlementDraft, person_ids: Iterable[int]) -> set[int]:
    """Return those of `person_ids` who may answer a contractor's dispute of the final account, or rule on it."""
    what = "decide_account" if draft.state == "insisted" else "answer_account"
    people = set(person_ids)
    return people.difference(find_barred(project, what, people, context.now(), draft))


def assign_dispute(project: Project, draft: SettlementDraft, now: datetime) -> None:
    """Choose eligible officers, else district staff; if there are none, ask for another appointee."""
    holders = people_queries.holders(project.path, now, ("officer", "district", "admin"))
    recipients = {holder.person_id for holder in holders}
    template = ACCOUNT_NOBODY
    for role in ("officer", "district"):
        if eligible_ids := filter_impartial_ids(
            project, draft, (holder.person_id for holder in holders if holder.role == role)
        ):
            recipients = eligible_ids
            template = ACCOUNT_INSISTED if draft.state == "insisted" else ACCOUNT_DISPUTED
            task_actions.hand_to(project, rules.TURNS[draft.state][0], role)
            break
    inbox.send_notification(
        recipients,
        build_message(template, title=project.title, at=draft.due_at),
        _build_account_url(project),
        now,
    )


def _notify_contractor(project: Project, draft: SettlementDraft, now: datetime) -> None:
    contract = parties.contract_in_force(project)
    representative_id = award_queries.get_representative_id(contract.contractor_id)
    inbox.send_notification(
        [representative_id],
        build_message(ACCOUNT_ANSWERED, title=project.title, at=draft.due_at),
        _build_account_url(project),
        now,
    )


def _build_account_url(project: Project) -> str:
    return f"/projects/{project.code}/account"
