"""The next steps of rounds, and of the proposals that wait for one."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from functools import partial

from flask_babel import gettext as _

from micro_projects.community.next_steps.assignment import (
    assign_confirmation,
    assign_step,
    build_community_record,
    involves_viewer,
    load_calendar,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people.roll.households import list_alike_flats
from micro_projects.community.people.roll.pending_removals import select_pending
from micro_projects.community.people.rules import SECOND_PERSON_ROLES
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.cycles.next_steps import OpenBatch
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.next_steps import OBJECTED
from micro_projects.proposals.step_queries import (
    PendingProposal,
    list_in_batches,
    load_deliberation_notices,
)
from micro_projects.voting.double_entry.next_steps import iter_entry_steps
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.samples.check_queries import allows_adoption, find_check, list_open_calls
from micro_projects.voting.step_queries import OpenRound, list_resident_votes, load_rounds
lazy from micro_projects.voting.freezing.queries import review_until
lazy from micro_projects.voting.reconciliation import queries as reconciliation_queries

EARLIER_ROUND = N_("待上一轮表决的提案审定后，在本批次继续表决")

label_task("round.vote", NC_("task", "请您投票"), Button.VOTE)
label_task("round.finish_review", NC_("task", "办结复议"), Button.DECIDE)
label_task("round.consent_void", NC_("task", "决定是否作废"), Button.DECIDE)
label_task("round.confirm_removals", NC_("task", "确认名册变更"), Button.CONFIRM)
label_task("round.check_flats", NC_("task", "核对疑似同户"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the viewer's ballots, and what rounds and their proposals wait for."""
    steps = [*_iter_ballot_steps(scope), *iter_entry_steps(scope)]
    if involves_viewer(scope):
        steps += [step for row in scope.load_once(load_rounds) for step in _iter_round_steps(scope, row)]
    if scope.viewer is not None and scope.is_for({"worker"}):
        steps += _iter_flat_checks(scope)
    if scope.viewer is not None and scope.is_for(SECOND_PERSON_ROLES):
        steps += _iter_removal_checks(scope)
    if scope.viewer is None or scope.reader:
        steps += _iter_proposal_waits(scope)
    return steps


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return the results to adopt, the motions to void and the proposals that the council itself decides."""
    motions = []
    before_council: set[str] = set()
    for row in scope.load_once(load_rounds):
        round_ = row.round
        if row.void_request and round_.state != "void" and not row.needs_consent:
            motions.append(AwaitedMotion("result.void", round_.id, row.record))
        if (
            round_.state == "counted"
            and (not row.has_difference or reconciliation_queries.may_be_adopted(round_))
            and allows_adoption(find_check(round_))
        ):
            motions.append(AwaitedMotion("result.adopt", round_.id, row.record))
        if round_.resolve_by == "council" and rules.MACHINE.can(round_.state, "resolve"):
            before_council.update(row.record.concerns)
    return motions + [
        AwaitedMotion("proposal.resolve", pending.proposal.id, pending.record)
        for pending, _batch in list_in_batches(scope, "on_ballot")
        if pending.record.code in before_council
    ]


def _iter_ballot_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield the rounds in which the viewer has yet to vote. Nobody else learns that."""
    if scope.viewer is None or not scope.viewer.rolls or not (rows := list_resident_votes(scope, "open")):
        return
    query = queries.select_to_vote([roll.entry_id for roll in scope.viewer.rolls], scope.now)
    round_ids = set(db.session.scalars(query.with_only_columns(Round.id)))
    for row in rows:
        if row.round.id in round_ids:
            page = row.link_to("voting.vote" if row.round.on_web else "voting.round")
            yield offer_to_viewer(
                scope,
                row.record,
                role="resident",
                name="round.vote",
                what=N_("请您投票"),
                page=page,
                due=row.round.closes_at,
            )


def _iter_round_steps(scope: Scope, row: OpenRound) -> Iterator[NextStep]:
    round_ = row.round
    wait = partial(NextStep, "round.wait", row.record)
    if round_.state == "void":
        if until := review_until(round_, scope.now, ("reconsidering",)):
            yield assign_step(
                scope,
                row.record,
                {"district"},
                "round.finish_review",
                N_("本轮已作废，能否重新表决取决于区里的复议结果，请办结复议"),
                due=until,
                optional=True,
            )
        return
    if row.needs_consent:
        yield assign_step(
            scope,
            row.record,
            get_roles("round.consent_void"),
            "round.consent_void",
            N_("处理作废动议：决定是否同意再次作废"),
        )
    elif row.void_request:
        yield wait(N_("等待议事会表决作废动议"))
    if round_.resolve_by == "council":
        yield NextStep("round.wait", replace(row.record, concerns=()), N_("等待议事会逐项表决"))
    elif round_.state == "frozen":
        yield wait(N_("等待投票开始"), not_before=round_.opens_at)
    elif round_.state == "open":
        yield wait(N_("等待投票截止"), not_before=round_.closes_at)
    elif not row.void_request and round_.state != "counted":
        yield wait(N_("等待计票"))
    elif not row.void_request:
        check = find_check(round_)
        if allows_adoption(check):
            yield wait(N_("等待议事会确认结果"))
        elif not (check and list_open_calls(check)):
            yield wait(N_("等待核查结果"))


def _iter_flat_checks(scope: Scope) -> Iterator[NextStep]:
    """Yield a check for each batch whose households are about to vote while some may be listed twice."""
    batches = {batch.cycle.id: batch for _row, batch in list_in_batches(scope, "deliberating", "advanced")}
    for batch in batches.values():
        if batch.ruleset.unit == "household" and (pairs := list_alike_flats(batch.cycle.place_id)):
            yield assign_step(
                scope,
                batch.record,
                {"worker"},
                "round.check_flats",
                N_("名册中有%(count)d对户号可能是同一户，请在投票名册冻结前核对"),
                Link("people.show_alike_flats", {"place": batch.cycle.url_args["place"]}),
                facts={"count": len(pairs)},
                optional=True,
            )


def _iter_removal_checks(scope: Scope) -> Iterator[NextStep]:
    """Yield one step per roll for all the changes that would take away votes."""
    recorder_ids = defaultdict(list)
    for removal, entry in db.session.execute(select_pending(scope.place_ids)):
        recorder_ids[entry.place_id].append(removal.by_id)
    for place_id, recorders in recorder_ids.items():
        record = build_community_record(scope, place_id, _("名册"), N_("待确认"))
        what = N_("有%(count)d条名册变更涉及居民的选票，请核实后确认或撤销")
        page = Link("people.show_removals", {"place": record.code})
        yield assign_confirmation(scope, record, "round.confirm_removals", what, page, recorders)


def _iter_proposal_waits(scope: Scope) -> Iterator[NextStep]:
    """Yield what each proposal waits for between deliberation and the result."""
    busy_ids = {row.round.cycle_id for row in scope.load_once(load_rounds) if row.round.state != "void"}
    busy_ids |= {batch.cycle.id for _row, batch in list_in_batches(scope, "selected")}
    for row, batch in list_in_batches(scope, "advanced", "on_ballot"):
        if not row.has_missed_vote and scope.code in ("", row.record.code):
            what, until = _find_wait(scope, row, batch, batch.cycle.id in busy_ids)
            yield NextStep("proposal.wait", row.record, what, not_before=until)


def _find_wait(
    scope: Scope, row: PendingProposal, batch: OpenBatch, has_round: bool
) -> tuple[str, datetime | None]:
    if row.proposal.state == "on_ballot":
        return N_("等待表决结果") if has_round else N_("等待重新表决"), None
    notice = scope.load_once(load_deliberation_notices).get(row.proposal.id)
    if notice is None or row.is_objected:
        return OBJECTED if notice else N_("待会议纪要签署后公开商议情况"), None
    if notice.gate_confirmed_at and scope.now < notice.gate_confirmed_at:
        return N_("等待商议公开生效"), notice.gate_confirmed_at
    if has_round:
        return EARLIER_ROUND, None
    if not row.proposal.simplified and scope.now < (earliest := batch.starts["voting"] - rules.ANNOUNCED):
        return N_("等待决议阶段开始"), earliest
    return N_("等待确定本批次的表决名单"), add_working_days(
        notice.posted_at, batch.ruleset.freeze_days, scope.load_once(load_calendar)
    )
