"""The next steps of proposals, except those of deliberation and voting, which state their own."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime
from functools import partial

from flask_babel import gettext as _
from sqlalchemy import Executable, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    load_calendar,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.next_steps import OpenBatch, load_batches
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.pool.rules import compute_draft_expiry
from micro_projects.proposals.proposal import authorship, hidden_text, outage_extensions, rules
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.step_queries import (
    PendingProposal,
    assign_to_author,
    build_record,
    list_in_batches,
    load_deliberation_notices,
    load_interested_ids,
    load_proposals,
    load_unmet_conditions,
)

FINISH = N_("完善草稿并提交")
PREPARE = N_("准备初审")
SCREEN = N_("办理初审")
APPEAL = N_("如对初审结果不服，可申诉一次")
APPEAL_RETURN = N_("如对退回决定不服，可申诉一次")
HEAR = N_("待议事会对申诉作出决定")
AMEND = N_("异议成立，请修改文本")
CONDITIONS = N_("补齐表决条件：%(lacking)s")
CONSENT = N_("请场地产权方出具书面同意")
DECIDE = N_("办理审定")
RECONSIDER = N_("办理复议")
D3_FIRST = N_("请在决议公开期满、异议办结后办理。")
OBJECTED = N_("待异议办结")
_STATES = ("screened_out", *rules.BEFORE_BALLOT, *rules.UNFINISHED)

label_task("proposal.submit", NC_("task", "提交提案草稿"), Button.EDIT, detail="")
label_task("proposal.prepare_screening", NC_("task", "准备初审"), Button.PREPARE)
label_task("proposal.screen", NC_("task", "初审提案"), Button.SCREEN, detail="")
label_task("proposal.appeal", NC_("task", "决定是否申诉"), Button.VIEW)
label_task("proposal.amend", NC_("task", "修改提案文本"), Button.EDIT)
label_task("proposal.ask_consent", NC_("task", "征得场地同意"), Button.VIEW)
label_task("proposal.conditions", NC_("task", "补齐表决条件"), Button.RECORD)
label_task("proposal.reconsider", NC_("task", "复议提案"), Button.DECIDE, detail="")
label_task("proposal.decide", NC_("task", "审定提案"), Button.DECIDE, detail="")
label_task("proposal.carry", NC_("task", "转入下一批"), Button.OPEN)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of seconding, screening, ballot conditions and approval, and the viewer's own choices."""
    steps = list(_iter_author_choices(scope))
    for row, batch in list_in_batches(scope, *_STATES):
        if scope.code not in ("", row.record.code):
            continue
        state = row.proposal.state
        if row.rewrite_demanded_at and state in ("screened_in", "deliberating", "deferred"):
            steps.append(_build_rewrite_step(scope, row, row.rewrite_demanded_at))
        elif state in rules.UNFINISHED:
            steps += _iter_approval_steps(scope, row, batch)
        elif state not in condition_rules.OPEN:
            steps += _iter_screening_steps(scope, row, batch)
        elif not (row.has_missed_vote or row.lacks_money):
            steps += _iter_condition_steps(scope, row, batch)
    return steps


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return the appeals, refusals and urgent projects that await the council."""
    motions = []
    rows = list_in_batches(scope, "screened_out", "refused", "urgent")
    held_ids = [row.proposal.id for row, _batch in rows if row.proposal.state == "urgent" and row.is_held]
    notices = log_queries.newest_of_each(held_ids, "E8") if held_ids else {}
    for row, batch in rows:
        proposal = row.proposal
        if proposal.state == "screened_out" and row.appealed_at:
            until = _add_days(scope, row.appealed_at, batch.ruleset.appeal_council_days)
            motions.append(AwaitedMotion("proposal.readmit", proposal.id, row.record, until))
        elif proposal.state == "refused" and not row.is_referral_declined:
            if scope.now < (until := _find_referral_deadline(scope, row, batch)):
                motions.append(AwaitedMotion("proposal.ask_district", proposal.id, row.record, until))
        elif proposal.state == "urgent" and not row.is_objected:
            # A notice that has run out releases nothing while the reserve lacks the money.
            notice = notices.get(proposal.id)
            if notice is None or (notice.gate_unconfirmed_at or scope.now) <= scope.now:
                motions.append(AwaitedMotion("proposal.ratify", proposal.id, row.record))
    return motions


def _add_days(scope: Scope, start: datetime, days: int) -> datetime:
    return add_working_days(start, days, scope.load_once(load_calendar))


def _load_extensions(scope: Scope) -> dict[int, datetime]:
    """Return the deadlines that an outage extended, by proposal id."""
    rows = scope.load_once(load_proposals)
    return outage_extensions.load_extended_deadlines(
        [row.proposal.id for row in rows if row.rewrite_demanded_at or row.proposal.state == "refused"]
    )


def _extend_deadline(scope: Scope, row: PendingProposal, until: datetime) -> datetime:
    return max(until, scope.load_once(_load_extensions).get(row.proposal.id, until))


def _find_referral_deadline(scope: Scope, row: PendingProposal, batch: OpenBatch) -> datetime:
    return _extend_deadline(
        scope, row, _add_days(scope, row.proposal.state_since, batch.ruleset.refusal_days)
    )


def _build_rewrite_step(scope: Scope, row: PendingProposal, demanded_at: datetime) -> NextStep:
    """Return the amendment that an upheld objection demands. A deferred proposal has no deadline for it."""
    is_deferred = row.proposal.state == "deferred"
    due = (
        None if is_deferred else _extend_deadline(scope, row, _add_days(scope, demanded_at, rules.RERUN_DAYS))
    )
    return assign_to_author(
        scope,
        row.proposal,
        row.is_author_listed,
        name="proposal.amend",
        what=AMEND,
        page=row.link_to("deliberation.amend"),
        due=due,
        optional=bool(row.has_missed_vote),
    )


def _iter_screening_steps(scope: Scope, row: PendingProposal, batch: OpenBatch) -> Iterator[NextStep]:
    proposal = row.proposal
    ruleset = batch.ruleset
    wait = partial(NextStep, "proposal.wait", row.record)
    if proposal.state == "submitted":
        until = _add_days(scope, rules.window_last(batch.cut_off), ruleset.seconding_days)
        until = hidden_text.get_seconding_deadline(proposal, until, scope.now)
        yield wait(
            N_("待居民附议，还差%(n)d人"), facts={"n": ruleset.seconders - proposal.seconds}, not_before=until
        )
    elif proposal.state == "seconded":
        due = _add_days(scope, proposal.state_since, ruleset.screening_days)
        page = row.link_to("proposals.screening")
        interested_ids = scope.load_once(load_interested_ids)[proposal.id]
        screening = assign_step(
            scope,
            row.record,
            rules.get_deciding_roles(due, scope.now),
            name="proposal.screen",
            what=SCREEN,
            page=page,
            excluding=interested_ids,
            since=proposal.state_since,
            due=due,
        )
        yield screening
        if not row.is_prepared:
            yield assign_step(
                scope,
                row.record,
                {"worker"},
                name="proposal.prepare_screening",
                what=PREPARE,
                page=page,
                excluding=screening.people,
                due=due,
                optional=True,
            )
    elif proposal.state == "screened_in":
        what, until_date = _find_wait_for_deliberation(scope, row, batch)
        yield wait(what, not_before=until_date)
    elif row.appealed_at:
        yield wait(HEAR, due=_add_days(scope, row.appealed_at, ruleset.appeal_council_days))
    elif row.appeal_ends_at is None or scope.now < row.appeal_ends_at:
        what = APPEAL_RETURN if proposal.prior_review == "returned" else APPEAL
        yield assign_to_author(
            scope,
            proposal,
            row.is_author_listed,
            name="proposal.appeal",
            what=what,
            page=row.link_to("proposals.appealing"),
            due=row.appeal_ends_at,
            optional=True,
        )


def _find_wait_for_deliberation(
    scope: Scope, row: PendingProposal, batch: OpenBatch
) -> tuple[str, datetime | None]:
    """Return what a screened proposal waits for and, if it is known, until when."""
    if scope.now < batch.cut_off:
        return N_("等待提案征集截止"), batch.cut_off
    if row.is_held:
        return OBJECTED if row.is_objected else N_("待提议公开生效"), None
    if batch.cycle.id in scope.load_once(_find_unscreened_batches):
        return N_("待同批次其他提案完成附议和初审"), None
    if row.proposal.prior_review == "pending":
        return N_("待前置审议"), None
    return N_("待商议开始"), None if row.proposal.simplified else batch.starts["deliberating"]


def _find_unscreened_batches(scope: Scope) -> set[int]:
    return {batch.cycle.id for _row, batch in list_in_batches(scope, "submitted", "seconded")}


def _find_first_notice_times(scope: Scope) -> dict[int, datetime]:
    """Return, by batch, the oldest notice D2 of its waiting proposals; the standard ballot's deadline runs from it."""
    notices = sorted(
        scope.load_once(load_deliberation_notices).values(),
        key=lambda notice: (notice.simplified, notice.id),
        reverse=True,
    )
    return {notice.cycle_id: notice.posted_at for notice in notices}


def _find_keepable(scope: Scope) -> set[int]:
    """Return the proposals with an outdated condition that their new text leaves true, so that one tick keeps it."""
    outdated = [
        (proposal_id, kind, status.standing.version)
        for proposal_id, statuses in scope.load_once(load_unmet_conditions).items()
        for kind, status in statuses.items()
        if status.standing and status.state == "outdated" and kind in condition_rules.RESTS_ON
    ]
    if not outdated:
        return set()
    query = select(ProposalVersion).where(ProposalVersion.proposal_id.in_({row[0] for row in outdated}))
    texts: dict[int, dict[int, ProposalVersion]] = defaultdict(dict)
    for text in db.session.scalars(query):
        texts[text.proposal_id][text.number] = text
    return {
        proposal_id
        for proposal_id, kind, number in outdated
        if condition_rules.is_unchanged(
            texts[proposal_id][number],
            texts[proposal_id][max(texts[proposal_id])],
            condition_rules.RESTS_ON[kind],
        )
    }


def _iter_condition_steps(scope: Scope, row: PendingProposal, batch: OpenBatch) -> Iterator[NextStep]:
    """Yield the steps for unmet ballot conditions. The legality opinion belongs to deliberation."""
    proposal = row.proposal
    page = row.link_to("proposals.conditions")
    kinds = [kind for kind in scope.load_once(load_unmet_conditions)[proposal.id] if kind != "legality"]
    if not kinds:
        return
    due = None
    if notice := scope.load_once(load_deliberation_notices).get(proposal.id):
        due = (
            notice.ends_at
            if proposal.simplified
            else _add_days(
                scope, scope.load_once(_find_first_notice_times)[batch.cycle.id], batch.ruleset.freeze_days
            )
        )
    if "consent" in kinds:
        yield assign_to_author(
            scope,
            proposal,
            row.is_author_listed,
            name="proposal.ask_consent",
            what=CONSENT,
            page=page,
            due=due,
            optional=True,
        )
    if proposal.state == "advanced":
        # Only the risk assessment needs an impartial person.
        interested_ids = scope.load_once(load_interested_ids)[proposal.id] if "risk" in kinds else set()
        barred_ids = interested_ids if kinds == ["risk"] else set()
        roles = get_roles("proposal.condition")
        labels = condition_rules.CONDITIONS
        if (interested_ids - barred_ids) & scope.find_people(roles, proposal.place_id):
            labels = {**labels, "risk": N_("风险评估（由无须回避的人员填写）")}
        carry_over = Link("bulk.edit_table", {"code": batch.cycle.code, "step": "keeping"})
        lacking = _("、").join(_(labels[kind]) for kind in kinds)
        yield assign_step(
            scope,
            row.record,
            roles,
            name="proposal.conditions",
            what=CONDITIONS,
            page=carry_over if proposal.id in scope.load_once(_find_keepable) else page,
            excluding=barred_ids,
            due=due,
            facts={"lacking": lacking},
        )


def _iter_approval_steps(scope: Scope, row: PendingProposal, batch: OpenBatch) -> Iterator[NextStep]:
    proposal = row.proposal
    wait = partial(NextStep, "proposal.wait", row.record)
    if proposal.state == "urgent":
        awaited = N_("公示期满后，由议事会决定是否追认") if row.is_held else N_("待议事会决定是否追认")
        yield wait(OBJECTED if row.is_objected else awaited)
    elif proposal.state == "refused":
        yield wait(
            N_("如逾期未提请复议，不予审定的决定即生效"),
            not_before=_find_referral_deadline(scope, row, batch),
        )
    elif row.is_vote_disputed:
        yield wait(N_("待会议记录核查完毕或重新表决"))
    elif row.is_provisional:
        yield wait(N_("等待表决结果确认并公示"))
    elif proposal.state != "on_ballot":
        assign = partial(
            assign_step,
            scope,
            row.record,
            page=row.link_to("proposals.decision"),
            excluding=scope.load_once(load_interested_ids)[proposal.id],
        )
        if proposal.state == "reconsidering":
            yield assign(
                get_roles("proposal.decide_finally"),
                "proposal.reconsider",
                RECONSIDER,
                blocked=(OBJECTED,) if row.is_objected else (),
            )
        else:
            due = row.approvable_at and _add_days(scope, row.approvable_at, batch.ruleset.approval_days)
            yield assign(
                rules.get_deciding_roles(due, scope.now),
                "proposal.decide",
                DECIDE,
                due=due,
                since=row.approvable_at,
                blocked=() if due else (D3_FIRST,),
            )


def _iter_author_choices(scope: Scope) -> Iterator[NextStep]:
    """Yield the viewer's drafts, and their deferred proposals that a later batch would take now."""
    viewer = scope.viewer
    if viewer is None or not (viewer.rolls or authorship.get_committee_roles() & set(viewer.roles)):
        return
    for proposal, cut_off, ordinal in db.session.execute(
        *_select_drafts_and_deferred(viewer.id, scope.place_ids)
    ):
        if not authorship.is_author(viewer, proposal) or not (
            proposal.by_committee or viewer.roll_entry(proposal.place_id)
        ):
            continue
        offer = partial(offer_to_viewer, scope, build_record(proposal), "author")
        if proposal.state == "draft":
            due = cut_off if scope.now < cut_off else compute_draft_expiry(cut_off, proposal.state_since)
            yield offer("proposal.submit", FINISH, Link("proposals.edit", {"code": proposal.code}), due=due)
            continue
        later_batches = [
            batch
            for batch in scope.load_once(load_batches).values()
            if batch.record.place_id == proposal.place_id
            and batch.cycle.state == "open"
            and batch.cycle.ordinal > ordinal
        ]
        for batch in later_batches[:1]:
            if batch.starts[
                "proposing"
            ] <= scope.now < batch.cut_off and proposal.estimate <= batch.ruleset.cap(proposal.kind):
                page = Link("proposals.proposal", {"code": proposal.code, "_anchor": "carry"})
                yield offer("proposal.carry", N_("转入下一批"), page, due=batch.cut_off)


@built_once
def _select_drafts_and_deferred(author_id: int, place_ids: Sequence[int]) -> Executable:
    was_deferred = exists().where(
        AuditEntry.subject_id == Proposal.id,
        AuditEntry.act == "proposal.lapse",
        AuditEntry.facts.contains('"from":"deferred"'),
    )
    return (
        select(Proposal, Phase.ends_at, Cycle.ordinal)
        .join_from(Proposal, SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Proposal.author_id == author_id, SubjectRow.place_id.in_(place_ids))
        .where(Proposal.state.in_(("draft", "deferred")) | was_deferred)
        .where(~exists().where(aliased(Proposal).carried_from_id == Proposal.id))
        .order_by(Proposal.id)
    )
