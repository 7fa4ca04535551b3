"""Apply council decisions to proposals, and post the deliberation notice D2 (P8-P9)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import IsSubject
from micro_projects.deliberation.discussion import hookspecs, notifications, rules
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.hookspecs import Motion
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.queries import CurrentOpinions
from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal import authorship
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.disclosure_actions import text_facts
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.notice_facts import build_title_facts, list_corrected_rows
from micro_projects.proposals.proposal.redacted_text import withheld_words
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.deliberation.discussion.opinions.actions import facts as opinion_facts

D2_TEXT = N_(
    "商议公开：%(year)d年度有%(count)d件提案经议事会同意交付表决，文本、价格、意见和表决结果附后。"
    "公示期内，对其中任何一件或对程序，都可以提出异议。"
)
D2_WITHOUT_VOTE = N_(
    "商议公开：%(year)d年度有%(count)d件提案交付表决，其中%(few)d件扣除回避后应到不足五人，没有经过议事会表决；"
    "文本、价格、意见和表决结果附后。公示期内，对其中任何一件或对程序，都可以提出异议。"
)
COMMENTS_SHOWN = 20
REFUSALS = {
    "rerun": proposal_rules.RERUN_PENDING,
    "no_opinion": rules.NO_OPINION,
    "price": rules.PRICE_OVER_CAP,
}


def apply_decision(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """Apply the outcome `choice` of the council's motion to advance a proposal, and notify its author (P8)."""
    proposal = proposal_queries.by_id(subject_id)
    require(choice in rules.CHOICES, WRONG_STATE)
    act = rules.CHOICES[choice]
    if act == "advance":
        require_may_advance(proposal)
    if act == "defer" and proposal.state == "deferred":
        audit_trail.write_audit_entry(by, "proposal.defer_again", proposal.ref, now)
    else:
        transition_proposal(proposal, act, by=by, at=now)
    msgid = notifications.WITHOUT_VOTE if choice == "to_residents" else notifications.COUNCIL[act]
    if choice != "carry":  # that is reported with the notice
        notifications.send([proposal.author_id], msgid, proposal, now)


def require_may_advance(proposal: Proposal) -> None:
    """Raise `Refused` if the council cannot advance a proposal to the vote (P7).

    That is the case if it lacks professional opinions on its current text, exceeds the price cap, owes a new
    version, is held by the public notice of its screening (D1) or was carried to the next cycle.
    """
    if proposal.state == "deferred":
        require(proposal_queries.carried_to(proposal.id) is None, proposal_rules.ALREADY_CARRIED)
    reason = opinion_queries.blocked(proposal)
    if reason is None:
        require(not opinion_queries.held(proposal), rules.HELD_BY_D1)
        return
    facts: dict[str, Any] = {}
    if reason == "price":
        cap = proposal_queries.cycle_of(proposal).pack.cap(proposal.kind)
        facts = {"price": opinion_queries.get_current_opinions(proposal).price, "cap": cap}
    require(False, REFUSALS[reason], **facts)


def post_d2(session: IsSubject, motions: Sequence[Motion], by: Actor, now: datetime) -> None:
    """Post one D2 per cycle and procedure for the advanced proposals, once the minutes are final (P9)."""
    carried = {
        motion.subject_id: motion
        for motion in motions
        if motion.subject_id is not None
        and motion.purpose == "proposal.advance"
        and motion.choice in ("carry", "to_residents")
    }
    waiting = [
        candidate for candidate in proposal_queries.by_ids(list(carried)) if candidate.state == "advanced"
    ]
    of_cycle: dict[tuple[int, bool], list[Proposal]] = defaultdict(list)
    for proposal in waiting:
        assert proposal.cycle_id is not None
        of_cycle[proposal.cycle_id, proposal.simplified].append(proposal)
    for rows in of_cycle.values():
        _post_deliberation_notice(rows, carried, session, by, now)


def _post_deliberation_notice(
    rows: Sequence[Proposal], motions: dict[int, Motion], session: IsSubject, by: Actor, now: datetime
) -> None:
    """Post the deliberation notice D2 for the proposals that a session decided, with the votes on each."""
    cycle = proposal_queries.cycle_of(rows[0])
    facts = disclosed_facts([proposal.id for proposal in rows])
    without_vote = sum(motions[proposal.id].choice == "to_residents" for proposal in rows)
    counts = {"year": cycle.year, "count": len(rows)}
    post_notice(
        by,
        "D2",
        cycle.subject,
        [proposal.ref for proposal in rows],
        build_message(D2_WITHOUT_VOTE, **counts, few=without_vote)
        if without_vote
        else build_message(D2_TEXT, **counts),
        now,
        facts={
            **hookspecs.get_meeting_facts(session.id),
            "session": session.code,
            "proposals": [facts[proposal.id] | build_vote_facts(motions[proposal.id]) for proposal in rows],
        },
        supersedes=find_superseded_notice(rows),
        simplified=rows[0].simplified,
    )


def find_superseded_notice(rows: Sequence[Proposal]) -> Any:
    """Return the earlier D2 notice; None if there is none or `rows` has more than one proposal."""
    older = log_queries.newest(rows[0].id, "D2") if len(rows) == 1 else None
    return older[0] if older else None


def build_vote_facts(motion: Motion) -> dict[str, Any]:
    """Return the council's vote counts as notice facts; empty if the proposal advanced without a vote."""
    if motion.choice == "to_residents":
        return {}
    return {
        "vote": {
            "motion": redactable_parts.mark_user_text(motion.text),
            "yes": motion.yes,
            "no": motion.no,
            "abstain": motion.abstain,
        }
    }


def disclosed_facts(ids: Sequence[int]) -> dict[int, dict[str, Any]]:
    """Return each proposal's data for the public notice of deliberation (D2), by id."""
    versions = proposal_queries.versions(ids)
    current_opinions = opinion_queries.in_force(ids)
    opinions = _build_opinion_facts(current_opinions)
    rows = proposal_queries.by_ids(list(ids))
    conditions = condition_queries.load_conditions(rows)
    withheld = {place_id: withheld_words(place_id) for place_id in {proposal.place_id for proposal in rows}}
    counts = comment_queries.arguments(ids)
    merged = comment_queries.list_merged_proposals(ids)
    comments = comment_queries.list_latest_visible(ids, COMMENTS_SHOWN)
    cards = hookspecs.get_argument_cards(ids) if hookspecs.get_argument_cards.is_implemented() else {}
    on_card = {
        proposal_id: {reason.text for reason in (*card.for_, *card.against)}
        for proposal_id, card in cards.items()
    }
    hidden = hookspecs.list_hidden_card_passages(ids) if cards else {}
    return {
        proposal.id: {
            "proposal": proposal.code,
            "version": proposal.version,
            "text": text_facts(
                versions[proposal.id], withheld[proposal.place_id].get(proposal.author_id, ())
            ),
            "text_hash": versions[proposal.id].text_hash.hex(),
            "price": _get_price_fen(current_opinions.get(proposal.id)),
            "opinions": opinions.get(proposal.id, []),
            "conditions": [condition.facts() for condition in conditions[proposal.id]],
            "arguments": counts[proposal.id],
            "comments": [
                {"stance": stance or "none", "text": redactable_parts.mark_user_text(text)}
                for stance, text in comments[proposal.id]
                if clean_line(text) not in on_card.get(proposal.id, ())  # do not repeat the argument card
                if not any(passage in clean_line(text) for passage in hidden.get(proposal.id, ()))
            ],
            **({"merged_from": [part.code for part in merged[proposal.id]]} if merged[proposal.id] else {}),
            **authorship.build_author_facts(proposal),
            **build_title_facts(proposal),
            **_build_card_facts(cards.get(proposal.id)),
        }
        for proposal in rows
    }


def rebuild_opinions(notice: Notice, facts: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Build the opinions in a notice of deliberation again, with the prices that corrected them."""
    for proposal, row in list_corrected_rows(facts):
        if list_published(proposal.code, "opinion", "screening"):
            given = opinion_queries.load_as_of(proposal.id, row["version"], notice.posted_at)
            rebuilt = {each["kind"]: each for each in _build_opinion_facts({proposal.id: given})[proposal.id]}
            for quoted in row["opinions"]:
                quoted |= rebuilt.get(quoted["kind"], {})
        prices = [quoted for quoted in row.get("opinions", ()) if quoted["kind"] == "price"]
        if prices and (opinion := opinion_queries.find_corrected_price(proposal.id, prices[0]["price"])):
            row["price"] = _get_price_fen(opinion)
            built = opinion_facts(opinion, opinion_queries.items([opinion.id])[opinion.id], ())
            for quoted in prices:
                quoted |= {"price": built["price"], "items": built["items"]}


def _build_card_facts(card: Any) -> dict[str, Any]:
    """Return a proposal's argument card as notice facts; empty if it has no arguments."""
    if card is None or not (card.for_ or card.against):
        return {}

    def serialize_side(side: Sequence[Any]) -> list[dict[str, Any]]:
        """Return the arguments for or against a proposal as data for a public notice."""
        return [
            {
                "text": redactable_parts.mark_user_text(argument.text),
                "author": redactable_parts.mark_person_name(argument.name),
                "agree": argument.agree,
                "disagree": argument.disagree,
            }
            for argument in side
        ]

    return {
        "card": {
            "reasons_for": serialize_side(card.for_),
            "reasons_against": serialize_side(card.against),
            "more_for": card.more_for,
            "more_against": card.more_against,
        }
    }


def _build_opinion_facts(by_proposal: dict[int, CurrentOpinions]) -> dict[int, list[dict[str, object]]]:
    """Return the current opinions as data for a public notice, by proposal id, in two queries."""
    rows = {
        proposal_id: [current.of[kind] for kind in opinion_rules.KINDS if kind in current.of]
        for proposal_id, current in by_proposal.items()
    }
    opinion_ids = [row.id for opinions in rows.values() for row in opinions]
    items = opinion_queries.items(opinion_ids)
    files = opinion_queries.files(opinion_ids)
    return {
        proposal_id: [opinion_facts(row, items[row.id], files[row.id]) for row in opinions]
        for proposal_id, opinions in rows.items()
    }


def _get_price_fen(opinion: Any) -> int | None:
    return opinion.price.fen if opinion is not None and opinion.price is not None else None
