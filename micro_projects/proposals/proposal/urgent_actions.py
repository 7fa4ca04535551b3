"""Urgent projects, ordered from the urgent reserve and put to the council's next session.

They must fit the reserve and the cost cap and always go on notice. One that the council does not ratify is
shown on the home page and blocks further urgent orders in the cycle.
"""

from __future__ import annotations

import json
from datetime import date, datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.queries import history
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import list_batches
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.departures.queries import list_matching
from micro_projects.disclosure.extensions.queries import gains_days
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import notifications, queries, rules
from micro_projects.proposals.proposal.actions import add_version, give_number, new_row
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.proposal.transitions import transition_proposal, who_decides
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

ORDERED = N_(
    "《%(title)s》等不到投票，街道按应急立项，编号%(code)s，从应急预备金里最多花%(estimate)s。"
    "公示期满，没有成立的异议就开工；议事会下次会议决定是否追认。"
)
STARTS_AT_ONCE = N_(
    "《%(title)s》等不到投票，街道按应急立项，编号%(code)s，从应急预备金里最多花%(estimate)s。"
    "马上开工，公示生效以后才付款；异议成立或者议事会不追认的，停止施工，核实过的工作照付。"
)


def order(
    by: Actor,
    author: int,
    cycle: Cycle,
    words: Text,
    now: datetime,
    *,
    matter: int,
    repaired_on: date | None = None,
) -> Proposal:
    """Create and return an urgent proposal for the service request with id `matter`, and post its notice (E8)."""
    permit(by, "proposal.urge", cycle.place_id, cycle.path)
    words = words.clean()
    require(rules.complete(words, KINDS), rules.FIELDS_MISSING)
    require_fundable(cycle, words.kind, words.estimate)
    proposal = new_row(by, cycle, author, words, now)
    proposal.copied_from_id = matter
    give_number(proposal, cycle, queries.next_number(cycle.id), now)
    add_version(proposal, words, author, now)
    transition_proposal(proposal, "urge", by=by, at=now, matter=matter)
    notifications.send(
        disclosure_hookspecs.list_council_members(cycle.place_id), notifications.URGENT, proposal, now
    )
    at_once = cycle.pack.urgent_start
    notifications.send(
        _list_worker_ids(proposal, now),
        notifications.START_NOW if at_once else notifications.CARRIED,
        proposal,
        now,
    )
    sentence = build_message(
        STARTS_AT_ONCE if at_once else ORDERED, title=words.title, code=proposal.code, estimate=words.estimate
    )
    details = {
        "kind": words.kind,
        "location": mark_user_text(words.location),
        "wish": mark_user_text(words.wish),
    }
    facts = {"proposal": proposal.code, "estimate": words.estimate.fen, **details}
    if repaired_on:
        facts |= {"spent_on": repaired_on.isoformat(), "approved_on": now.astimezone(ZONE).date().isoformat()}
    post_notice(by, "E8", cycle.subject, [proposal.ref], sentence, now, facts=facts)
    return proposal


def require_fundable(cycle: Cycle, kind: str, estimate: Money) -> None:
    """Raise `Refused` unless the batch can fund an urgent project of this kind and cost."""
    require(cycle.state == "open", rules.CYCLE_CLOSED)
    on_notice = Money.sum(pending.estimate for pending in queries.urgent_on_notice(cycle.id))
    remaining = max(ZERO, proposal_hookspecs.get_urgent_budget(cycle.id) - on_notice)
    cap = cycle.pack.cap(kind)
    require(
        estimate <= min(remaining, cap), rules.URGENT_TOO_DEAR, estimate=estimate, left=remaining, cap=cap
    )
    for batch in list_batches(cycle.place_id, cycle.year):
        require("not_ratified" not in queries.states(batch.id), rules.NOT_RATIFIED)


def _list_worker_ids(proposal: Proposal, now: datetime) -> list[int]:
    return [holder.person_id for holder in people_queries.holders(proposal.path, now, ("worker",))]


def may_be_ratified(proposal: Proposal, now: datetime) -> bool:
    """The notice must have ended with no open objection, even if lack of money kept it unreleased."""
    notice, listed = require_found(log_queries.newest(proposal.id, "E8"), rules.NO_PROPOSAL)
    past_gate = (notice.gate_unconfirmed_at or now) <= now
    has_ended = listed.released_at is not None or (past_gate and not gains_days(notice, now))
    return has_ended and not log_queries.open_objections(proposal.id, "E8")


def build_ratification_title(proposal: Proposal) -> Sentence:
    """Return the agenda item's title, with both dates if the repair is known to have preceded the order."""
    project = select(SubjectRow.id).where(SubjectRow.kind == "project", SubjectRow.code == proposal.code)
    departures = list_matching((LogEntry.subject_kind == "project") & LogEntry.subject_id.in_(project))
    stated = [json.loads(departure.facts_json or "{}") for departure in departures]
    first = min(
        (facts for facts in stated if "ordered" in facts), key=lambda facts: facts["day"]["day"], default=None
    )
    title: str | Sentence = proposal.title
    if first:  # inside the title, which is all that the console and the outcomes show
        text = N_("%(title)s（%(day)s抢修，%(ordered)s立项）")
        title = build_message(text, title=title, day=first["day"], ordered=first["ordered"])
    return build_message(N_("追认应急项目“%(title)s”"), title=title)


def stop(proposal: Proposal, notice_code: str, by: Actor, now: datetime) -> None:
    """Stop an urgent order after an upheld objection, whatever the council decided. Idempotent."""
    if proposal.state == "urgent":
        transition_proposal(proposal, "stop", by=by, at=now, notice=notice_code)
    elif proposal.state != "withdrawn" and all(
        entry.act != "proposal.stop" for entry in history(proposal.ref)
    ):
        audit_trail.write_audit_entry(by, "proposal.stop", proposal.ref, now, notice=notice_code)
        proposal_hookspecs.proposal_transitioned.emit(proposal, "stop", now)
    proposal_hookspecs.urgent_order_overturned.emit(proposal, by, now)


def decided(proposal: Proposal, carried: bool, by: Actor, now: datetime) -> None:
    """Record whether an urgent project was ratified (`carried`) and notify the workers."""
    by_office = who_decides(proposal, now)
    template = notifications.RATIFIED if carried else notifications.NOT_RATIFIED
    transition_proposal(proposal, "ratify" if carried else "not_ratify", by=by, at=now, **by_office)
    notifications.send(
        _list_worker_ids(proposal, now),
        notifications.BY_OFFICE[template] if by_office else template,
        proposal,
        now,
    )
    if not carried:
        proposal_hookspecs.urgent_order_overturned.emit(proposal, by, now)
