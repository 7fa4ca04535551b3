"""Display logic for a proposal's page: timeline, available actions and status sentence."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.rules import window_open
from micro_projects.disclosure.extensions.queries import awaits_extension
from micro_projects.disclosure.log.notice_kinds import KINDS as NOTICES
from micro_projects.disclosure.objections import holds
from micro_projects.disclosure.objections.holds import SubjectHolds
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.locations import rules as location_rules
from micro_projects.proposals.notice_queries import was_notice_posted
from micro_projects.proposals.photos import rules as photo_rules
from micro_projects.proposals.pool.display import describe_next_batch
from micro_projects.proposals.proposal import (
    authorship,
    hidden_text,
    outage_extensions,
    page_queries,
    procedure,
    queries,
    rules,
)
from micro_projects.proposals.proposal.machine import MACHINE, STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.proposals.proposal.status_labels import (
    ADOPTION_IN_DOUBT,
    AFTER,
    ANSWERS_NOW,
    APPEAL_LOST,
    APPEALED,
    APPROVAL_DUE,
    APPROVAL_LATE,
    ASK_WITH_OFFICE,
    AWAITS_ADOPTION,
    AWAITS_REVIEW,
    BY_COUNCIL,
    BY_OFFICE,
    CARRIED_ON,
    DECIDING,
    HELD,
    IN_OPEN_DISCUSSION,
    MAY_BE_CARRIED,
    NOT_CARRIED,
    OFFICE,
    OWED,
    OWED_FOR_VOTE,
    POOL_LAPSED,
    SCREENING_LATE,
    STEPS,
    UNSENT,
    VOTE_OVER,
    WHEN_RETURNED,
    WITHOUT_SECONDERS,
)
from micro_projects.proposals.versions import rules as version_rules
from micro_projects.web import context
from micro_projects.web.access import may
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import day, moment
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, build_message, format_message


def attempt(do: Callable[[], object]) -> tuple[list[str], int]:
    """Call `do` and return (error lines, HTTP status): empty and 200, or those of the `Refused` it raised."""
    try:
        do()
    except Refused as refused:
        return format_refusal_lines(refused), refused.refusal.status
    return [], 200


def translate_sentence(sentence: Sentence) -> str:
    return format_message(_(sentence.msgid), sentence.kept(), language())


_DONE_ELSEWHERE = frozenset(
    f"proposal.{act}"
    for act in ("submit", "withdraw_by_staff", "appeal", "prior_review", "send_back", "approve", "refuse")
)
"""Steps that staff may enter days after they were taken."""


def build_timeline(proposal: Any) -> list[dict[str, Any]]:
    """Return a proposal's timeline entries: its steps, its notices and those added by other packages."""
    later_stages: list[dict[str, Any]] = []
    added: list[tuple[datetime, str, str, str, str]] = []
    history = page_queries.load_history(proposal.id)
    reached_ballot = proposal.state not in rules.BEFORE_BALLOT  # no round or project has entries before then
    was_on_ballot = reached_ballot or any(step.act == "proposal.ballot" for step in history)
    for contribution in (
        proposal_hookspecs.collect_proposal_history.emit(proposal.id) if was_on_ballot else ()
    ):
        if isinstance(contribution, dict):
            later_stages.append({"when": "", **contribution})
        else:
            added += [
                (event.at, translate_sentence(event.title), event.url, "", moment(event.at))
                for event in contribution or ()
            ]
    rows = [
        (
            step.at,
            f"{_(NOTICES[step.act].name)} {step.notice}",
            f"/notices/{step.notice}",
            "",
            moment(step.at),
        )
        if step.notice
        else (
            step.at,
            _(_reword_for_decider(STEPS[step.act], later_stages)),
            "",
            step.act,
            _format_step_time(proposal, step),
        )
        for step in history
    ]
    ordered = sorted(rows + added, key=lambda row: row[0])
    entries = [
        {"at": at, "when": when, "title": title, "url": url, "act": act}
        for at, title, url, act, when in ordered
    ]
    return entries + later_stages if reached_ballot else entries


def _format_step_time(proposal: Proposal, step: page_queries.HistoryEvent) -> str:
    """Return the real day of a step, or its time, marked if it is only that of its entry."""
    if (real_day := step.met_at or step.happened_on) and day(real_day) != day(step.at):
        return day(real_day) + str(_("（%(day)s录入）", day=day(step.at)))
    is_by_staff = step.person_id != proposal.author_id or (
        step.act == "proposal.submit" and proposal.entered_by
    )
    if is_by_staff and step.act in _DONE_ELSEWHERE:
        return str(pgettext("project", "%(when)s登记", when=moment(step.at)))
    return moment(step.at)


def get_state_label(proposal: Any, life: Sequence[dict[str, Any]]) -> str:
    """Return the untranslated label of the proposal's state, adjusted by its timeline `build_timeline`."""
    if any(row.get("act") == "proposal.stop" for row in life):
        return STEPS["proposal.stop"]
    if (proposal.state, proposal.prior_review) == ("screened_out", "returned"):
        return STEPS["proposal.send_back"]
    return _reword_for_decider(STATES[proposal.state], life)


def _reword_for_decider(text: str, timeline: Sequence[dict[str, Any]]) -> str:
    """Reword the status if the council or sub-district decided instead of a residents' vote."""
    deciding = [row["act"] for row in timeline if row.get("act", "").startswith(DECIDING)]
    if text in BY_OFFICE and deciding and deciding[-1].endswith(OFFICE):
        return BY_OFFICE[text]
    return BY_COUNCIL.get(text, text) if any(row.get("resolve_by") == "council" for row in timeline) else text


def find_status_entry(life: Sequence[dict[str, Any]]) -> dict[str, Any]:
    """Return the first timeline entry with a status under the key `now`, or an empty dict."""
    return next((row for row in life if "now" in row), {})


@dataclass(frozen=True, slots=True)
class AvailableActions:
    second: bool = False
    second_for: bool = False
    own: bool = False
    edit: bool = False
    point: bool = False
    photos: bool = field(default=False, kw_only=True)
    correct: bool = field(default=False, kw_only=True)
    withdraw: bool = False
    appeal: bool = False
    carry: bool = False
    screening: bool = False
    conditions: bool = False
    decision: bool = False


def list_available_actions(
    sheet: ProposalPage, actor: Actor | None, until: datetime | None, now: datetime
) -> AvailableActions:
    """Return the actions that the actor can take on the proposal now; `until` is the current step's deadline."""
    proposal = sheet.proposal
    if actor is None:
        return AvailableActions()

    def has_permission(act: str) -> bool:
        return may(actor, act, proposal.place_id, proposal.path)

    in_time = proposal.state != "submitted" or (until is not None and now < until)
    seconding = proposal.state in rules.OPEN_TO_SUPPORT and in_time and not sheet.carried_to
    is_on_roll = actor.roll_entry(proposal.place_id) is not None
    worker = has_permission("proposal.prepare_screening")
    is_own = authorship.is_author(actor, proposal)
    author = (is_own and (is_on_roll or proposal.by_committee)) or worker
    decider = {"selected": "proposal.decide", "reconsidering": "proposal.decide_finally"}
    has_turn = proposal.state == "reconsidering" or actor.holds(
        rules.get_deciding_roles(until, now), proposal.path
    )
    awaits_notice = proposal.state == "selected" and sheet.let_go is None
    can_decide = has_turn and not (awaits_notice or sheet.stands_aside)
    appealing = proposal.state == "screened_out" and sheet.appeal is None
    return AvailableActions(
        second=seconding and is_on_roll and actor.person_id != proposal.author_id and not sheet.seconded,
        second_for=seconding and worker,
        own=is_own and author,
        edit=proposal.state == "draft" and author,
        correct=author and proposal.state in version_rules.STATES,
        photos=author and proposal.state in photo_rules.STATES,
        point=author and location_rules.find_timing_refusal(proposal.state, author=not worker) is None,
        withdraw=author and MACHINE.can(proposal.state, "withdraw"),
        appeal=appealing and author and _may_appeal(sheet, now),
        carry=proposal.state in ("deferred", "lapsed") and author and _may_carry(sheet, now),
        screening=proposal.state == "seconded"
        and (worker or (can_decide and has_permission("proposal.screen"))),
        conditions=proposal.state in ("deliberating", "deferred", "advanced")
        and has_permission("proposal.condition"),
        decision=proposal.state in decider and can_decide and has_permission(decider[proposal.state]),
    )


def _may_appeal(details: ProposalPage, now: datetime) -> bool:
    """Screening can be appealed until the first D1 notice ends, including outage extensions."""
    return details.d1_ends is None or now < details.d1_ends or is_appeal_extended(details, now)


def is_appeal_extended(sheet: ProposalPage, now: datetime) -> bool:
    """Return whether the appeal deadline has passed but is about to be extended for an outage."""
    notice = (
        queries.first_notice(sheet.cycle.id, "D1") if sheet.was_down and sheet.cycle.state == "open" else None
    )
    return notice is not None and awaits_extension(notice, now)


def _may_carry(details: ProposalPage, now: datetime) -> bool:
    proposal = details.proposal
    following = (
        page_queries.next_cycle(proposal.place_id, details.cycle.slug)
        if proposal.number is not None
        else None
    )
    if following is None or not queries.waits_to_be_carried(proposal):
        return False
    window = cycle_queries.phases(following.id)["proposing"]
    in_time = window_open(window.starts_at, window.ends_at, now)
    return in_time and queries.has_standing(proposal)


def unsent(sheet: ProposalPage, now: datetime) -> bool:
    """Return whether the proposal is a draft that was not submitted in time."""
    proposal = sheet.proposal
    return proposal.state == "lapsed" and not proposal.is_public


def deadline(sheet: ProposalPage) -> datetime | None:
    """Return the deadline of the proposal's current step, or None if it has none."""
    ruleset = sheet.cycle.pack
    state = sheet.proposal.state
    if state == "submitted":
        until = _compute_deadline(sheet, rules.window_last(sheet.window_ends), ruleset.seconding_days)
        return hidden_text.get_seconding_deadline(sheet.proposal, until, context.now())
    if state == "seconded":
        start = sheet.proposal.state_since
        days = ruleset.screening_days
    elif state == "refused":
        start = sheet.proposal.state_since
        days = ruleset.refusal_days
    elif sheet.let_go is not None:
        start = sheet.let_go
        days = ruleset.approval_days
    else:
        return None
    return _compute_deadline(sheet, start, days)


def _compute_deadline(details: ProposalPage, start: datetime, days: int) -> datetime:
    """Count `days` working days after `start`, or use the extension after an outage if it is later."""
    until = add_working_days(start, days, place_queries.edition(str(details.calendar or 0)))
    return max(until, outage_extensions.until_in(details.extended)) if details.extended else until


def held_sentence(sheet: ProposalPage, held: SubjectHolds) -> str:
    """Return the status sentence for a proposal blocked by an objection or a demanded new version; otherwise empty."""
    proposal = sheet.proposal
    kinds, text = HELD.get(proposal.state, ("", ""))
    notices = {notice.id for notice in held.notices if notice.kind in kinds.split()}
    blocking = [objection for objection in held.objections if objection.notice_id in notices]
    if blocking:
        last = max(blocking, key=lambda objection: objection.due_at or objection.entered_at)
        return translate_sentence(build_message(text, who=holds.describe_next_actor(last)))
    if sheet.owed and proposal.state in ("screened_in", "deliberating"):
        owed = queries.pending_reruns(proposal.id)
        text = OWED if any(rerun.kind == "D1" for rerun in owed) else OWED_FOR_VOTE
        return translate_sentence(
            build_message(
                text, until=_compute_deadline(sheet, max(rerun.at for rerun in owed), rules.RERUN_DAYS)
            )
        )
    return ""


def describe_provisional(proposal: Proposal, life: Sequence[dict[str, Any]]) -> str:
    """Return the status sentence of a provisional winner, which names the step that is really open."""
    if was_notice_posted(proposal.id, "D3"):
        return str(_(ADOPTION_IN_DOUBT))
    awaited = next((row["awaits"] for row in life if "awaits" in row), AWAITS_ADOPTION)
    return str(find_status_entry(life).get("now") or _(awaited))


def first_sentence(
    sheet: ProposalPage, until: datetime | None, now: datetime, life: Sequence[dict[str, Any]] = ()
) -> str:
    """Return the status sentence for the top of the page; another package's status takes precedence."""
    default_text = ANSWERS_NOW[sheet.proposal.state]
    if (status_entry := find_status_entry(life)) and status_entry["now"] != _(default_text):
        return str(status_entry["now"])
    facts: dict[str, object] = {
        "seconds": sheet.proposal.seconds,
        "needed": sheet.cycle.pack.seconders,
        "until": until,
        "ends": sheet.window_ends,
        "body": sheet.cycle.pack.prior_review_body,
    }
    overrides = (AFTER.get((sheet.proposal.state, row.get("act", ""))) for row in life)
    discussed = sheet.proposal.state != "deferred" and procedure.awaits_summary(sheet.proposal, sheet.cycle)
    usual_text = IN_OPEN_DISCUSSION if discussed else default_text
    text = _reword_for_decider(next(filter(None, overrides), usual_text), life)
    if unsent(sheet, now):
        text = UNSENT
    elif sheet.proposal.state == "pooled":
        facts["next_batch"] = describe_next_batch(sheet.place.id, now, sheet.proposal.id)
    elif sheet.proposal.state == "lapsed" and sheet.proposal.number is None:
        text = POOL_LAPSED
    elif sheet.proposal.state == "seconded" and until is not None and until <= now:
        text = SCREENING_LATE
    elif sheet.proposal.state == "selected" and until is not None:
        text = APPROVAL_LATE if until <= now else APPROVAL_DUE
    elif sheet.proposal.state == "refused" and sheet.office_asks_by:
        text = ASK_WITH_OFFICE
        facts["until"] = sheet.office_asks_by
    elif sheet.carried_to:
        text = CARRIED_ON
    elif sheet.proposal.state == "lapsed" and queries.may_yet_be_carried(sheet.proposal, now):
        text = MAY_BE_CARRIED
    elif sheet.counted:
        text = NOT_CARRIED if sheet.carry_until and sheet.carry_until <= now else VOTE_OVER
    elif sheet.proposal.state == "screened_out" and sheet.appeal and text == default_text:
        text = APPEAL_LOST if sheet.appeal.decided_at else APPEALED
    text = _reword_for_local_rules(text, sheet)
    needed = {name: value for name, value in facts.items() if f"%({name})" in text}
    return translate_sentence(Sentence(text, needed))


def _reword_for_local_rules(text: str, details: ProposalPage) -> str:
    proposal = details.proposal
    if (proposal.state, proposal.prior_review) == ("screened_in", "pending"):
        return AWAITS_REVIEW
    if proposal.prior_review == "returned":
        return WHEN_RETURNED.get(text, text)
    return WITHOUT_SECONDERS.get(text, text) if proposal.by_committee else text
