"""Voting's implementations of other packages' hooks: council motions, tie draws, upheld objections and task lists."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, Select, exists, select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.messaging import hookspecs as messaging_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import Notice, RandomDraw
from micro_projects.disclosure.log.queries import newest_of_each
from micro_projects.disclosure.notices.actions import shut_gates
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import notifications as proposal_notifications
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.disclosure_actions import objection_upheld_each
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import transition_proposal, who_decides
from micro_projects.voting import channel_steps, hookspecs, next_steps
from micro_projects.voting.reconciliation import next_steps as reconciliation_next_steps
from micro_projects.voting.reconciliation.correctable import list_explanation_records
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.results import files as result_files
from micro_projects.voting.results import notice_queries
from micro_projects.voting.results import pages as result_pages
from micro_projects.voting.results.background import describe_backgrounds
from micro_projects.voting.rounds import enrolment, frozen_flats, pages, queries, rules, void_queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples import actions as sample_actions
from micro_projects.voting.samples import check_queries
from micro_projects.voting.samples import next_steps as sample_next_steps
from micro_projects.voting.samples import rules as sample_rules
from micro_projects.voting.samples.check_queries import allows_adoption, find_check
from micro_projects.voting.samples.findings import describe_findings
from micro_projects.voting.trustees import actions as trustee_actions
from micro_projects.voting.trustees import next_steps as trustee_next_steps
from micro_projects.web import context
from micro_projects.web.formatting import last_minute, moment
from micro_projects.web.i18n.messages import AgendaDue, build_message
lazy from micro_projects.voting.decryption import actions as decryption_actions
lazy from micro_projects.voting.freezing.queries import (
    cost_of,
    is_not_repeated,
    list_idle_cycles,
    list_lacking_conditions,
    never_rewritten,
    review_until,
    roll_until,
    versions,
)
lazy from micro_projects.voting.freezing.shortfall import find_unfunded_batches
lazy from micro_projects.voting.reconciliation import queries as reconciliation_queries

ADOPT = N_("同意确认%(round)s按公布的规则计出的投票结果。")
ADOPT_WITH = N_(
    "同意确认%(round)s按公布的规则计出的投票结果；票数少%(short)d张、多%(over)d张，已证明无论怎样都不改变入选项目。"
)
_ADOPT_SAFE = N_("同意按核查结果处理%(round)s：只确认不受存疑选票影响的入选项目，其余项目重新表决。")
_ADOPT_CHECKED = N_("%(motion)s核查结果：%(findings)s")
_ADOPT_DESPITE = N_("%(motion)s另请注意：%(doubts)s")
VOID = N_("%(round)s因程序问题作废：%(ground)s；30天内重新投票。")
VOID_COUNCIL = N_("%(round)s因程序问题作废：%(ground)s；30天内重新表决。")
_VOTED_DOWN = N_("您的提案《%(title)s》已被否决，不予实施。详情见提案页。")
_CONDITIONS_UNMET = Refusal(
    "conditions_unmet",
    N_("该提案的表决条件尚不齐备，不能同意实施。"),
    N_("请待条件补齐后再同意，或作出不同意的决定。"),
)
_AWAITS_CHECK = N_("本提案按计票结果暂定入选。结果须先经抽查核实，再由议事会确认。")
_AWAITS_COUNCIL = N_("本提案按计票结果暂定入选，正在等待议事会确认结果。")


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(*_select_rounds(ids))
    return {
        round_.id: SubjectLink(pages.title_of(round_), url_for("voting.round", code=round_.code))
        for round_ in rows
    }


@built_once
def _select_rounds(ids: Sequence[int]) -> Select[Round]:
    return select(Round).where(Round.id.in_(ids))


def interested(subject_id: int) -> set[int]:
    """Return an empty set: no one has a conflict of interest in adopting a complete result (P12)."""
    return set()


def results_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return motions to adopt the community's counted results, except where a ballot difference could change a
    winner or the vote check does not allow it. The motion states the check's findings, so it lapses if they change.
    """
    motions = []
    for round_ in queries.of_place(place_id, "counted"):
        proof = reconciliation_queries.proof(round_.id)
        check = check_queries.find_check(round_)
        if not (
            check and check_queries.allows_adoption(check) and reconciliation_queries.may_be_adopted(round_)
        ):
            continue
        facts: dict[str, Any] = {"round": round_.code}
        if proof is not None:
            facts |= {"short": proof.missing, "over": proof.surplus}
        text = build_message(ADOPT if proof is None else ADOPT_WITH, **facts)
        if check.outcome in sample_rules.REST_DECIDED_BY:
            text = build_message(_ADOPT_SAFE, round=round_.code)
        text = build_message(_ADOPT_CHECKED, motion=text, findings=describe_findings(check))
        if doubts := check_queries.list_doubts(round_):
            text = build_message(_ADOPT_DESPITE, motion=text, doubts=doubts)
        motions.append(
            AgendaDue(
                round_.ref,
                round_.code,
                build_message(N_("确认%(round)s的投票结果"), round=round_.code),
                text,
                round_.frozen_hash,
            )
        )
    return motions


def result_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """Adopt the result if the motion carried.

    A result not adopted stays counted and may be moved again. The council never swaps projects.
    """
    if choice == "carry":
        result_actions.adopt(by, queries.by_id(subject_id), now)


def voids_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return the community's pending motions to void a round. A second void needs the district's consent first."""
    motions = []
    for request, round_ in void_queries.void_requests(place_id):
        if void_queries.needs_consent(round_, request):
            continue
        ground = rules.GROUNDS[request.ground]
        motions.append(
            AgendaDue(
                round_.ref,
                round_.code,
                build_message(N_("作废%(round)s"), round=round_.code),
                build_message(
                    VOID_COUNCIL if round_.without_vote else VOID, round=round_.code, ground=ground
                ),
            )
        )
    return motions


def void_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    result_actions.void_decided(by, queries.by_id(subject_id), choice == "carry", now)


def proposals_due(place_id: int, now: datetime) -> list[AgendaDue]:
    """Return a motion for each proposal that skips the residents' vote.

    The council decides these itself. One that lacks a condition can only be voted down.
    """
    motions = _draft_resolutions(dict.fromkeys(list_lacking_conditions(place_id)))
    for round_ in queries.of_place(place_id, "frozen", "reconciled"):
        if round_.resolve_by != "council":
            continue
        for line in queries.result(round_.id):
            if line.allocation is None and line.project.proposal_id is not None:
                row = line.project
                motions.append(
                    _draft_resolution(line.project.proposal_id, row.code, row.title, row.cost, row.text_hash)
                )
    return motions


def draft_upcoming(earliest: Mapping[Proposal, datetime | None]) -> list[AgendaDue]:
    """Return the motions to fund those simplified proposals on notice that the council will decide."""
    idle_cycles = list_idle_cycles([proposal.cycle_id for proposal in earliest if proposal.cycle_id])
    cycle_ids = {cycle.id for cycle in idle_cycles if cycle.pack.simplified_resolve_by == "council"}
    motions = dict(zip(earliest, _draft_resolutions(earliest), strict=True))
    costs = {proposal: motion.text.facts["cost"] for proposal, motion in motions.items()}
    cycle_ids -= find_unfunded_batches(idle_cycles, costs)
    return [motion for proposal, motion in motions.items() if proposal.cycle_id in cycle_ids]


def _draft_resolutions(earliest: Mapping[Proposal, datetime | None]) -> list[AgendaDue]:
    """Build the motions on proposals that are in no round, from their current text and price."""
    ids = [proposal.id for proposal in earliest]
    texts = versions(ids) if ids else {}
    current_opinions = opinion_queries.in_force(ids) if ids else {}
    return [
        _draft_resolution(
            proposal.id,
            proposal.code,
            proposal.labelled_title,
            cost_of(texts[proposal.id], current_opinions.get(proposal.id)),
            texts[proposal.id].text_hash,
            at,
        )
        for proposal, at in earliest.items()
    ]


def _draft_resolution(
    proposal_id: int,
    code: str,
    title: str,
    cost: Money,
    text_hash: bytes | None,
    earliest: datetime | None = None,
) -> AgendaDue:
    """Build the council's motion to fund one proposal."""
    return AgendaDue(
        Subject("proposal", proposal_id),
        code,
        build_message(N_("决议提案“%(title)s”"), title=title),
        build_message(
            N_("同意把提案%(code)s“%(title)s”列入本年度实施，费用%(cost)s。"),
            code=code,
            title=title,
            cost=cost,
        ),
        text_hash,
        earliest=earliest,
    )


def proposal_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    proposal = proposal_queries.by_id(subject_id)
    if proposal.state != "advanced":
        result_actions.resolve_one(by, subject_id, choice == "carry", now)
        return
    require(choice != "carry", _CONDITIONS_UNMET)  # an office's yes; a meeting's leaves its item undecided
    transition_proposal(proposal, "vote_down", by=by, at=now, **who_decides(proposal, now))
    proposal_notifications.send([proposal.author_id], _VOTED_DOWN, proposal, now)


def objection_upheld(subject_id: int, notice: Notice, outcome: str, by: Actor, now: datetime) -> None:
    """On D3, a fault of procedure voids the round, of substance defers winners, and of fact reposts."""
    round_ = queries.by_id(subject_id)
    if round_.state != "adopted":
        return
    if outcome == "procedure":
        result_actions.void(by, round_, rules.UPHELD, now)
        ids = [round_.id, *(proposal.id for proposal in queries.list_own_proposals(round_.id))]
        shut_gates(newest_of_each(ids, "D3").values(), ids)
    elif outcome == "substance":
        winners = [
            proposal.id for proposal in queries.list_own_proposals(round_.id) if proposal.state == "selected"
        ]
        objection_upheld_each(winners, notice, outcome, by, now)
    elif outcome == "fact":
        files = result_files.attached_to(notice)
        withheld = notice_queries.load_result_notice(round_).withheld
        files = result_files.attachments(round_) if files is None else files
        files = {name: file for name, file in files.items() if name not in withheld}
        result_actions.post_result(by, round_, now, files, supersedes=notice, reason_code="fact")


def reopen_resolution(proposal_id: int, by: Actor, now: datetime) -> bool:
    """Void the round in which the council's vote on a proposal fell; its other votes shared the same budget."""
    proposal = proposal_queries.by_id(proposal_id)
    if proposal.state == "not_advanced":  # voted down outside a round
        return any(cycle_hookspecs.reopen_decision.emit("proposal.advance", proposal_id, by, now))
    if proposal.state in ("selected", "not_funded") and proposal_queries.cycle_of(proposal).state == "open":
        round_ = queries.list_by_procedure(proposal_queries.cycle_of(proposal).id, proposal.simplified)[-1]
        if round_.state != "void":
            result_actions.void(by, round_, "counting", now)
            ids = [round_.id, *(listed.id for listed in queries.proposals_of(round_.id))]
            shut_gates(newest_of_each(ids, "D3").values(), ids)
    return proposal.state in ("advanced", "on_ballot")


def round_void(proposal_id: int, notice: Notice, by: Actor, now: datetime) -> None:
    """Void the round whose D3 had a procedural objection upheld against one of its proposals."""
    round_id = queries.noticed_by(proposal_id, notice.id)
    if round_id is not None:
        objection_upheld(round_id, notice, "procedure", by, now)


def lot_drawn(lot: RandomDraw, members: Sequence[int], by: Actor, now: datetime) -> None:
    """Continue a round's count after its tie-breaking draw."""
    if lot.subject_kind == "round":
        decryption_actions.lot_drawn(queries.by_id(lot.subject_id), by, now)


def resolved_hash(proposal_id: int) -> bytes | None:
    """Return the hash of the proposal text that was voted on (invariant 3), or None if there is no result."""
    row = queries.resolved(proposal_id)
    return row[0].text_hash if row else None


def resolved_cost(proposal_id: int) -> Money | None:
    """Return the cost at which a proposal was funded, or None if it was not."""
    row = queries.resolved(proposal_id)
    return (row[1].reduced_to or row[0].cost) if row and row[1].funded else None


def proposal_life(proposal_id: int) -> dict[str, str] | None:
    """Return the history entry, with rank and reason once counted; None if never on a ballot."""
    row = queries.on_ballot_of(proposal_id)
    if row is None:
        return None
    result_row, round_ = row
    if round_.state not in rules.COUNTED:
        entry = {"title": _("查看投票情况"), "url": url_for("voting.round", code=round_.code)}
        if round_.resolve_by == "council":
            entry["title"] = _("由议事会逐项表决")
        if round_.state == "void":
            entry |= _describe_after_void(round_, db.session.get_one(Proposal, proposal_id))
        return entry | {"resolve_by": round_.resolve_by} | _describe_voting_status(round_)
    rank = result_row.allocation.place if result_row.allocation else 0
    if result_row.tally is None:
        title = _("由议事会逐项表决")
    elif round_.in_points:
        title = _("居民投票结果：第%(rank)s位，%(score)s分", rank=rank, score=result_row.tally.score)
    else:
        title = _("居民投票结果：第%(rank)s位，%(votes)s票", rank=rank, votes=result_row.tally.votes)
    url = url_for("voting.result", code=round_.code) + f"#p-{result_row.project.code}"
    reason = result_pages.summarise_outcome(result_row)
    entry = {"title": title, "url": url, "reason": reason, "resolve_by": round_.resolve_by}
    if round_.state == "counted" and reconciliation_queries.could_change(round_):
        entry["now"] = _("本轮票数差异可能改变入选项目，结果无法确认，须作废后重新投票。")
    elif round_.state == "counted" and result_row.project.code in queries.list_voted_again(
        queries.result(round_.id)
    ):
        entry |= {"now": result_pages.explain_repeat(result_row), "undecided_label": N_("待重新表决")}
    elif round_.state == "counted":
        entry["awaits"] = _AWAITS_COUNCIL if allows_adoption(find_check(round_)) else _AWAITS_CHECK
    elif round_.rest_decided_by and not result_row.wins:
        entry |= _describe_rest(round_, result_row, db.session.get_one(Proposal, proposal_id))
    return entry


def _describe_rest(round_: Round, line: queries.ResultRow, proposal: Proposal) -> dict[str, str]:
    """Say under `now` what becomes of a proposal that a doubted vote did not decide."""
    if proposal.state != "on_ballot":
        return {"now": _("因有选票存疑，本提案未获确认，本批次不再表决。")} if line.is_in_doubt else {}
    if round_.rest_decided_by == "council":
        return {"now": _("因再次有选票存疑，本提案将在结果公示结束、已确认的项目审定后，由议事会记名表决。")}
    return {"now": _("因有选票存疑，本提案将在结果公示结束、已确认的项目审定后，重新交由居民投票。")}


def _describe_after_void(round_: Round, proposal: Proposal) -> dict[str, str]:
    """Give the reason under `now` if the proposal is not voted on again, or not yet; else no keys."""
    if proposal.state == "on_ballot" and (until := roll_until(round_)) and context.now() < until:
        return {
            "now": _(
                "上一轮因名册有误而作废，将在%(until)s前更正名册，再重新交付表决。", until=last_minute(until)
            )
        }
    if proposal.state == "on_ballot" and (until := review_until(round_, context.now())):
        return {"now": _("上一轮作废。%(why)s", why=pages.waits_for_review(until))}
    if proposal.state != "not_funded":
        return {}
    if never_rewritten([proposal.id]):
        return {"now": _("针对提案内容的异议成立，该文本无法审定。本轮作废后，该提案不再参加表决。")}
    came_back = proposal.state_since >= round_.state_since
    if came_back and is_not_repeated(round_):
        return {"now": _("本轮作废后，因年度资金余额不足，该提案不再重新表决。")}
    return {"now": _("本轮作废时，与本提案互斥的提案已立项，或有可能经复议立项，因此本提案不参加重新表决。")}


def _describe_voting_status(round_: Round) -> dict[str, str]:
    """Return ``{"now": sentence}`` saying when residents' voting opens or closes; an empty dict if none is pending."""
    if round_.resolve_by == "residents" and round_.state == "frozen":
        if round_.keepers and context.now() >= round_.opens_at:
            return {"now": _("开票密钥尚未分发给三位保管人，投票推迟，截止时间相应顺延。")}
        return {"now": _("已列入居民投票，%(opens)s开始投票。", opens=moment(round_.opens_at))}
    if round_.resolve_by == "residents" and round_.state == "open":
        closes = last_minute(round_.closes_at)
        return {"now": _("已列入居民投票，现可投票，%(closes)s截止。", closes=closes)}
    return {}


def unfinished(cycle_id: int) -> bool:
    """Return whether the cycle has an unfinished round, which prevents it from closing."""
    return queries.unfinished(cycle_id)


def lot_wanted() -> ColumnElement[bool]:
    """Return a SQL condition on `RandomDraw`: its tie-breaking draw is still needed, because its round is not void."""
    return ~exists().where(Round.id == RandomDraw.subject_id, Round.state == "void")


BINDINGS = (
    council_hookspecs.describe_backgrounds.bind(describe_backgrounds),
    cycle_hookspecs.reopen_decision.bind("proposal.resolve", reopen_resolution),
    disclosure_hookspecs.find_void_subjects.bind("D3", notice_queries.find_void_round),
    disclosure_hookspecs.list_correctable.bind("round", list_explanation_records),
    disclosure_hookspecs.select_lot_needed.bind("tie", lot_wanted),
    inbox_hookspecs.describe_subjects.bind("round", describe),
    audit_trail_hookspecs.find_interested_people.bind("round", interested),
    messaging_hookspecs.find_excluded_recipients.bind("round.need_not_vote", queries.need_not_vote),
    cycle_hookspecs.list_due_motions.bind("result.adopt", results_due),
    cycle_hookspecs.apply_motion_decision.bind("result.adopt", result_decided),
    cycle_hookspecs.list_due_motions.bind("result.void", voids_due),
    cycle_hookspecs.apply_motion_decision.bind("result.void", void_decided),
    cycle_hookspecs.list_due_motions.bind("proposal.resolve", proposals_due),
    cycle_hookspecs.apply_motion_decision.bind("proposal.resolve", proposal_decided),
    disclosure_hookspecs.apply_upheld_objection.bind("round", objection_upheld),
    proposal_hookspecs.draft_upcoming_motions.bind("proposal.resolve", draft_upcoming),
    proposal_hookspecs.select_round_simplified.bind(queries.select_simplified),
    proposal_hookspecs.select_has_council_round.bind(queries.has_council_round),
    proposal_hookspecs.get_voted_text_hash.bind(resolved_hash),
    proposal_hookspecs.get_voted_cost.bind(resolved_cost),
    next_step_hookspecs.list_next_steps.bind("voting", next_steps.list_steps),
    cycle_hookspecs.collect_awaited_motions.bind(next_steps.list_awaited_motions),
    next_step_hookspecs.list_next_steps.bind("voting.week", channel_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("voting.reconcile", reconciliation_next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("voting.keepers", trustee_next_steps.list_steps),
    next_step_hookspecs.list_next_steps.bind("voting.samples", sample_next_steps.list_steps),
    hookspecs.round_frozen.bind(trustee_actions.notify_trustees_on_freeze),
    disclosure_hookspecs.lot_drawn.bind("tie", lot_drawn),
    disclosure_hookspecs.lot_drawn.bind(sample_rules.PURPOSE, sample_actions.drawn),
    proposal_hookspecs.result_objection_upheld.bind(round_void),
    proposal_hookspecs.proposals_disqualified.bind(result_actions.not_approvable),
    proposal_hookspecs.collect_proposal_history.bind(proposal_life),
    people_hookspecs.check_vote_under_way.bind(enrolment.is_vote_under_way),
    people_hookspecs.residents_moving.bind(frozen_flats.keep_flats),
    people_hookspecs.person_erased.bind(frozen_flats.erase_flats),
    people_hookspecs.list_voting_units.bind(enrolment.list_voting_units),
    people_hookspecs.list_frozen_roll_entries.bind(enrolment.list_voting_rights),
    cycle_hookspecs.check_cycle_unfinished.bind(unfinished),
    cycle_hookspecs.select_cycle_unfinished.bind(queries.cycle_waits),
)
