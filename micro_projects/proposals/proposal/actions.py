"""Actions for drafting, submitting, seconding, withdrawing and carrying over proposals (P1–P3)."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from dataclasses import replace
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.inbox.actions import hand_over_followers
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles import rules as cycle_rules
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.db.copying import copy_columns
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.notices.actions import require_gate
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.locations.actions import carry_point
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.photos.actions import add_photo, publish_photos
from micro_projects.proposals.pool import queries as pool_queries
from micro_projects.proposals.pool import rules as pool_rules
from micro_projects.proposals.proposal import (
    authorship,
    hidden_text,
    notifications,
    queries,
    real_days,
    rules,
    seconding_queries,
)
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal, ProposalDraft, ProposalVersion, Second
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.second_transfer import transfer_seconds
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.proposal.transitions import (
    is_worker,
    require_author,
    require_no_vote,
    transition_proposal,
)
from micro_projects.proposals.similar import actions as similar_actions
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_WITHDRAWN_FOR = N_("工作人员已代提案人撤回提案%(code)s《%(title)s》，不再往下办理。")
WITHDRAWN = N_("提案%(code)s《%(title)s》由提案人撤回，不再往下办理。")


def draft(
    by: Actor,
    cycle: Cycle,
    words: Text,
    now: datetime,
    *,
    entry: RollEntry | None = None,
    organisation: str = "",
    survey_answers: int | None = None,
    by_committee: bool = False,
    handed_in_on: date | None = None,
) -> Proposal:
    """Create and return a draft for the actor, the residents' committee, or the assisted resident of `entry` (P1)."""
    permit(by, "proposal.draft", cycle.place_id, cycle.path)
    require_opened(cycle)
    if by_committee:
        require(entry is None and authorship.may_propose_as_committee(by, cycle), rules.NOT_FOR_COMMITTEE)
    author = by.id if by_committee else _resolve_author_id(by, cycle, entry)
    require(queries.drafts_of(author, cycle.id) < rules.DRAFTS, rules.TOO_MANY_DRAFTS, most=rules.DRAFTS)
    proposal = new_row(by, cycle, author, words, now)
    proposal.by_committee = by_committee
    if is_worker(by, cycle.path):
        proposal.handed_in_on = real_days.check_day_handed_in(handed_in_on, now)
    proposal.organisation = organisation
    proposal.survey_answers = survey_answers
    db.session.add(ProposalDraft(proposal_id=proposal.id, **words.clean().columns(), saved_at=now))
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "proposal.draft", proposal.ref, now, on_behalf_of=_get_on_behalf_id(by, author)
    )
    return proposal


def edit(
    by: Actor,
    proposal: Proposal,
    words: Text,
    now: datetime,
    *,
    organisation: str = "",
    survey_answers: int | None = None,
) -> None:
    """Save a draft's text (P1). If it changed, similar proposals must be shown again before submitting."""
    permit(by, "proposal.edit", proposal.place_id, proposal.path)
    on_behalf_of = require_author(by, proposal)
    require(proposal.state == "draft", WRONG_STATE)
    row = queries.draft(proposal.id)
    words = words.clean()
    if queries.text_of(row) != words:
        proposal.similar_shown_at = None
    for name, value in words.columns().items():
        setattr(row, name, value)
    row.saved_at = now
    proposal.title = words.title
    proposal.kind = words.kind
    proposal.estimate = words.estimate
    proposal.organisation = organisation
    proposal.survey_answers = survey_answers
    audit_trail.write_audit_entry(by, "proposal.edit", proposal.ref, now, on_behalf_of=on_behalf_of)


def show_similar(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Record that the author was shown similar proposals, which submitting requires (P2)."""
    permit(by, "proposal.show_similar", proposal.place_id, proposal.path)
    on_behalf_of = require_author(by, proposal)
    require(proposal.state == "draft", WRONG_STATE)
    proposal.similar_shown_at = now
    audit_trail.write_audit_entry(by, "proposal.show_similar", proposal.ref, now, on_behalf_of=on_behalf_of)


def submit(by: Actor, proposal: Proposal, now: datetime, *, may_wait: bool = False) -> None:
    """Validate and submit a draft, assigning its number and freezing version 1 (P2).

    Outside its cycle's proposal period it is refused. With `may_wait` it then joins another batch that is accepting
    proposals, or else the project pool.
    """
    permit(by, "proposal.submit", proposal.place_id, proposal.path)
    on_behalf_of = require_author(by, proposal)
    cycle = queries.cycle_of(proposal)
    MACHINE.target(proposal.state, "submit")
    if _was_handed_in_in_time(proposal, cycle, now):
        batch: Cycle | None = cycle
        require_gate(cycle.ref, "C1", now)
    elif batch := pool_queries.find_accepting_batch(cycle, now) if may_wait else cycle:
        _require_window(batch, now)
    cycle = batch or cycle_queries.find_in_force(cycle.place_id) or cycle
    require(queries.has_standing(proposal), rules.NOT_LISTED)
    row = queries.draft(proposal.id)
    text = queries.text_of(row)
    require(rules.is_submittable(text, KINDS), rules.FIELDS_MISSING)
    require(not hidden_text.is_masked(text), hidden_text.PLACEHOLDER_LEFT)
    require(text.kind or not proposal.organisation, rules.KIND_NEEDED)
    require_within_cap(cycle, text)
    missing = rules.survey_missing(proposal.organisation, text.kind, proposal.survey_answers)
    require(not missing, rules.SURVEY_NEEDED, least=rules.SURVEY_ANSWERS)
    require(proposal.similar_shown_at is not None, rules.SIMILAR_NOT_SHOWN)
    draft_code = proposal.code
    move_to_cycle(proposal, cycle)
    if batch is not None:
        _assign_cycle_number(proposal, cycle, now)
    else:
        _assign_pool_number(proposal, cycle)
    add_version(proposal, text, proposal.author_id, now)
    db.session.delete(row)
    publish_photos(proposal)
    transition_proposal(
        proposal,
        "submit" if batch else "pool",
        by=by,
        at=now,
        on_behalf_of=on_behalf_of,
        code=proposal.code,
        draft=draft_code,
    )
    proposal_hookspecs.review_new_version(by, proposal, now)
    if batch is not None and proposal.by_committee:
        skip_seconding(by, proposal, now)
    elif batch is not None:
        _notify_submitted(proposal, cycle, now)
    else:
        notifications.send([proposal.author_id], notifications.POOLED, proposal, now, code=proposal.code)


def _was_handed_in_in_time(proposal: Proposal, cycle: Cycle, now: datetime) -> bool:
    """A resident does not lose the batch because a worker typed late, as long as it can still gather seconds."""
    if not (proposal.handed_in_on and proposal.entered_by and cycle.state == "open"):
        return False
    phase = cycle_queries.phases(cycle.id)["proposing"]
    return (
        phase.ends_at is not None
        and midnight(proposal.handed_in_on, ZONE) < phase.ends_at <= now < queries.seconding_until(cycle)
        and queries.first_notice(cycle.id, "D1") is None
    )


def skip_seconding(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Send the committee's proposal straight to screening as it enters a batch. The caller checks permission."""
    transition_proposal(proposal, "skip_seconding", by=by, at=now)
    notifications.send(
        [proposal.author_id], notifications.WITHOUT_SECONDERS, proposal, now, code=proposal.code
    )


def second(by: Actor, proposal: Proposal, now: datetime, *, entry: RollEntry | None = None) -> None:
    """Second a proposal for the actor or the resident of `entry` (P3). With enough seconds it moves to screening."""
    permit(by, "proposal.second", proposal.place_id, proposal.path)
    cycle = queries.cycle_of(proposal)
    require_open_to_support(proposal, cycle, now)
    if entry is not None:
        require(is_worker(by, proposal.path), rules.NOT_LISTED)
        require(entry.place_id == proposal.place_id and entry.removed_at is None, rules.NOT_LISTED)
    else:
        entry = require_found(queries.entry_of(by.id, proposal.place_id), rules.NOT_LISTED)
    require(entry.person_id not in authors(proposal.id), rules.OWN_PROPOSAL)
    require(not seconding_queries.has_seconded(proposal.id, entry.id), rules.ALREADY_SECONDED)
    db.session.add(
        Second(proposal_id=proposal.id, entry_id=entry.id, at=now, by_staff=by.id != entry.person_id)
    )
    proposal.seconds += 1
    db.session.flush()
    on_behalf_of = _get_on_behalf_id(by, entry.person_id)
    if on_behalf_of:
        notifications.send([on_behalf_of], notifications.SECONDED_FOR_YOU, proposal, now)
    audit_trail.write_audit_entry(
        by, "proposal.support", proposal.ref, now, on_behalf_of=on_behalf_of, seconds=proposal.seconds
    )
    _advance_if_seconded(by, proposal, cycle, now)


def revise_second(
    by: Actor, proposal: Proposal, now: datetime, *, supports: bool, entry: RollEntry | None = None
) -> None:
    """Withdraw the second of the actor or the resident of `entry`, or give it again.

    If the text has changed since, an unscreened proposal must collect enough seconds again. Otherwise steps already
    taken stand, so that nobody can sink a proposal by supporting it and leaving after the deadline.
    """
    permit(by, "proposal.second", proposal.place_id, proposal.path)
    require(entry is None or is_worker(by, proposal.path), rules.NOT_LISTED)
    person_id = entry.person_id if entry else by.id
    row = require_found(seconding_queries.find_second(proposal.id, person_id), rules.NOT_SECONDED)
    require(supports == (row.disowned_at is not None), WRONG_STATE if supports else rules.NOT_SECONDED)
    cycle = queries.cycle_of(proposal)
    require_open_to_support(proposal, cycle, now)
    version = queries.version(proposal.id, proposal.version)
    is_outdated = row.predates(version) or photo_queries.has_changed_since(proposal.id, row.at)
    row.by_staff = row.by_staff and not (supports or entry)
    row.disowned_at = None if supports else now
    row.at = now if supports else row.at
    proposal.seconds += 1 if supports else -1
    db.session.flush()
    on_behalf_of = _get_on_behalf_id(by, person_id)
    if on_behalf_of:
        notifications.send([on_behalf_of], notifications.UNSECONDED_FOR_YOU, proposal, now)
    audit_trail.write_audit_entry(
        by, "proposal.revise_second", proposal.ref, now, on_behalf_of=on_behalf_of, seconds=proposal.seconds
    )
    is_short = proposal.seconds < cycle.pack.seconders and not proposal.by_committee
    if proposal.state == "seconded" and is_short and is_outdated and not supports:
        transition_proposal(proposal, "lose_seconds", by=by, at=now, seconds=proposal.seconds)
        notifications.send([proposal.author_id], notifications.LOST_SECONDS, proposal, now)
    _advance_if_seconded(by, proposal, cycle, now)


def _advance_if_seconded(by: Actor, proposal: Proposal, cycle: Cycle, now: datetime) -> None:
    if proposal.state == "submitted" and proposal.seconds >= cycle.pack.seconders:
        transition_proposal(proposal, "second", by=by, at=now, seconds=proposal.seconds)


def require_open_to_support(proposal: Proposal, cycle: Cycle, now: datetime) -> None:
    """Raise `Refused` unless the proposal can be seconded. The deadline binds only one that still lacks seconds."""
    require(proposal.state in rules.OPEN_TO_SUPPORT, WRONG_STATE)
    if proposal.state == "submitted":
        until = hidden_text.get_seconding_deadline(proposal, queries.seconding_until(cycle), now)
        require(now < until, rules.SECONDING_OVER, until=until)
    elif proposal.state == "deferred":
        require(queries.carried_to(proposal.id) is None, rules.ALREADY_CARRIED)


def fail_seconding(by: Actor, proposal: Proposal, now: datetime) -> None:
    """End a proposal that has too few seconds at the deadline (P3). Called by the scheduler."""
    permit(by, "proposal.fail_seconding", proposal.place_id, proposal.path)
    cycle = queries.cycle_of(proposal)
    until = hidden_text.get_seconding_deadline(proposal, queries.seconding_until(cycle), now)
    require(now >= until, rules.NOT_YET_OVERDUE, until=until)
    transition_proposal(proposal, "fail_seconding", by=by, at=now, seconds=proposal.seconds)
    notifications.send([proposal.author_id], notifications.NOT_SECONDED, proposal, now)


def withdraw(by: Actor, proposal: Proposal, now: datetime, day: date | None = None) -> None:
    """Withdraw a proposal before it is on the ballot. Logged publicly once it belongs to a batch."""
    permit(by, "proposal.withdraw", proposal.place_id, proposal.path)
    on_behalf_of = require_author(by, proposal)
    proposal.withdrawn_on = real_days.check_earlier_day(proposal, day, now) if on_behalf_of else None
    transition_proposal(proposal, "withdraw", by=by, at=now, on_behalf_of=on_behalf_of)
    if proposal.number is not None:
        if on_behalf_of:
            notifications.send([proposal.author_id], _WITHDRAWN_FOR, proposal, now, code=proposal.code)
        disclose_about(
            proposal,
            "proposal.withdrawn",
            build_message(
                _WITHDRAWN_FOR if on_behalf_of else WITHDRAWN, code=proposal.code, title=proposal.title
            ),
            at=now,
            facts={"proposal": proposal.code, "version": proposal.version}
            | ({"happened_on": proposal.withdrawn_on.isoformat()} if proposal.withdrawn_on else {}),
        )


def lapse(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Lapse an expired draft, or a proposal that had not reached the ballot when its cycle ended (C3)."""
    permit(by, "proposal.lapse", proposal.place_id, proposal.path)
    template = {"draft": notifications.UNSENT, "pooled": notifications.POOL_LAPSED}.get(
        proposal.state, notifications.LAPSED
    )
    if queries.may_yet_be_carried(proposal, now):
        template = notifications.LAPSED_DEFERRED
    transition_proposal(proposal, "lapse", by=by, at=now)
    notifications.send([proposal.author_id], template, proposal, now)


_NOT_CARRIED = (
    "state state_since entered_by number pool_number version title kind estimate seconds simplified "
    "submitted_at handed_in_on withdrawn_on similar_shown_at merged_into_id carried_from_id prior_review"
).split()
"""The columns that record a proposal's progress in one cycle, or that follow from its text."""


def carry(
    by: Actor, old: Proposal, cycle: Cycle, now: datetime, *, photos: Sequence[tuple[StoredUpload, str]] = ()
) -> Proposal:
    """Copy a deferred proposal into the next cycle with its text, seconds, position and `photos`; return the copy."""
    permit(by, "proposal.carry", old.place_id, old.path)
    on_behalf_of = require_author(by, old)
    require(queries.was_deferred(old), rules.NOT_DEFERRED)
    require(cycle.place_id == old.place_id and cycle.id != old.cycle_id, rules.CYCLE_CLOSED)
    require(queries.carried_to(old.id) is None, rules.ALREADY_CARRIED)
    require_no_vote(old)
    _require_window(cycle, now)
    require(queries.has_standing(old), rules.NOT_LISTED)
    text = queries.text_of(queries.version(old.id, old.version))
    require(not hidden_text.is_masked(text), hidden_text.NOT_CARRIED)
    cap = cycle.pack.cap(text.kind)
    require(text.estimate <= cap, rules.CARRIED_OVER_CAP, estimate=text.estimate, cap=cap)
    proposal = new_row(by, cycle, old.author_id, text, now)
    proposal.carried_from_id = old.id
    proposal.similar_shown_at = now
    copy_columns(old, proposal, exclude=_NOT_CARRIED)
    _assign_cycle_number(proposal, cycle, now)
    add_version(proposal, text, old.author_id, now)
    transition_proposal(
        proposal, "submit", by=by, at=now, on_behalf_of=on_behalf_of, code=proposal.code, carried=old.code
    )
    carry_point(by, old, proposal, now)
    hand_over_followers(old.ref, proposal.ref, now)
    for photo, caption in photos:
        add_photo(by, proposal, photo, caption, now)
    transfer_seconds([old], proposal, now)
    if proposal.by_committee:
        skip_seconding(by, proposal, now)
        return proposal
    if proposal.seconds >= cycle.pack.seconders:
        transition_proposal(proposal, "second", by=by, at=now, seconds=proposal.seconds)
    _notify_submitted(proposal, cycle, now)
    return proposal


def validate_text(proposal: Proposal, words: Text) -> Text:
    """Return the normalised text, which must be complete, within the cap and have any needed survey."""
    words = words.clean()
    require(not hidden_text.is_masked(words), hidden_text.PLACEHOLDER_LEFT)
    emptied = set(rules.list_open_fields(words)) - set(rules.list_open_fields(proposal))
    require(rules.is_submittable(words, KINDS) and not emptied, rules.FIELDS_MISSING)
    require_within_cap(queries.cycle_of(proposal), words)
    missing = rules.survey_missing(proposal.organisation, words.kind, proposal.survey_answers)
    require(words.kind == proposal.kind or not missing, rules.SURVEY_FOR_NEW_KIND, least=rules.SURVEY_ANSWERS)
    return words


def require_within_cap(cycle: Cycle, words: Text | Proposal) -> None:
    """Raise `Refused` if the estimate exceeds its category's cap or, without a category, every cap."""
    cap = max(cycle.pack.cap(kind) for kind in KINDS if words.kind in ("", kind))
    require(words.estimate <= cap, rules.OVER_CAP, estimate=words.estimate, cap=cap)


def require_no_contact(words: Text) -> None:
    pii.require_no_personal_numbers(*(value for value in words.columns().values() if isinstance(value, str)))


def add_version(
    proposal: Proposal, words: Text, made_by: int, now: datetime, *, is_change: bool = True
) -> ProposalVersion:
    """Store the next version, reindex it and tell supporters. Personal numbers are refused."""
    require_no_contact(words)
    if is_change:
        notifications.tell_supporters(proposal, notifications.CHANGED, now)
    if proposal.subject.is_corrected and words.title == queries.version(proposal.id, proposal.version).title:
        words = replace(words, title=proposal.title)  # a new version takes in the annotation
    is_masked = any(has_placeholder(str(value)) for value in (proposal.title, *words.columns().values()))
    if is_masked:
        words = _unmask_unchanged(proposal, words)
    proposal.version += 1
    row = ProposalVersion(
        proposal_id=proposal.id,
        number=proposal.version,
        **words.columns(),
        text_hash=words.hash(),
        made_by=made_by,
        made_at=now,
    )
    proposal.title = words.title
    proposal.kind = words.kind
    proposal.estimate = words.estimate
    db.session.add(row)
    db.session.flush()
    if is_masked:
        mask_actions.reapply(Record.of(proposal))
    similar_actions.index(proposal, row.title, row.problem)
    proposal_hookspecs.proposal_text_changed.emit(proposal, row, now)
    return row


def _unmask_unchanged(proposal: Proposal, words: Text) -> Text:
    """Fill in the masked fields that a new version keeps, so that its hash covers them and an appeal restores them."""
    source = proposal if proposal.version else queries.by_id(proposal.carried_from_id or proposal.id)
    if not source.version:
        return words
    previous = queries.version(source.id, source.version)
    originals = queries.read_original_text(previous).columns()
    kept = {name: text for name, text in originals.items() if getattr(words, name) == getattr(previous, name)}
    if words.title == source.title:
        kept["title"] = mask_queries.read_original(source, "title")
    return replace(words, **kept)


def _resolve_author_id(by: Actor, cycle: Cycle, entry: RollEntry | None) -> int:
    """The author is the actor or the resident of `entry`, and must be on the roll."""
    if entry is None:
        require(by.roll_entry(cycle.place_id) is not None, rules.NOT_LISTED)
        return by.id
    require(is_worker(by, cycle.path), rules.NOT_LISTED)
    require(entry.place_id == cycle.place_id and entry.removed_at is None, rules.NOT_LISTED)
    return entry.person_id


def new_row(by: Actor, cycle: Cycle, author: int, words: Text, now: datetime) -> Proposal:
    clean = words.clean()
    code = f"draft-{secrets.token_hex(8)}"
    subject = audit_trail.new_subject("proposal", code, cycle.place_id, cycle.path, cycle.id)
    proposal = Proposal(
        id=subject.id,
        subject=subject,
        author_id=author,
        entered_by=by.id if by.id != author else None,
        number=None,
        version=0,
        title=clean.title,
        kind=clean.kind,
        estimate=clean.estimate or ZERO,
        seconds=0,
        organisation="",
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(proposal)
    db.session.flush()
    return proposal


def _assign_cycle_number(proposal: Proposal, cycle: Cycle, now: datetime) -> None:
    number = queries.next_number(cycle.id)
    limit = cycle.pack.proposals_per_resident
    submitted_count = queries.submitted_by(proposal.author_id, cycle.id)
    require(proposal.by_committee or submitted_count < limit, rules.LIMIT_REACHED, most=limit)
    give_number(proposal, cycle, number, now)


def _assign_pool_number(proposal: Proposal, cycle: Cycle) -> None:
    limit = cycle.pack.proposals_per_resident
    require(
        proposal.by_committee or pool_queries.count_pooled(cycle.place_id, proposal.author_id) < limit,
        pool_rules.LIMIT_REACHED,
        most=limit,
    )
    proposal.pool_number = pool_queries.get_next_number(cycle.place_id)
    proposal.subject.code = pool_rules.make_code(cycle.url_args["place"], proposal.pool_number)
    db.session.flush()


def move_to_cycle(proposal: Proposal, cycle: Cycle) -> None:
    proposal.subject.cycle_id = cycle.id
    db.session.flush()  # before it is numbered: a trigger then lists it under its subject's cycle


def give_number(proposal: Proposal, cycle: Cycle, number: int, now: datetime) -> None:
    community = cycle.code.rpartition("-")[0]
    proposal.number = number
    proposal.submitted_at = now
    proposal.subject.code = rules.code(community, cycle.slug, number)
    db.session.flush()


def require_opened(cycle: Cycle) -> None:
    """Raise `Refused` unless the cycle was opened. From then on residents can write proposals at any time."""
    require(cycle.pack_hash is not None, rules.CYCLE_CLOSED)


def _require_window(cycle: Cycle, now: datetime) -> None:
    """Raise `Refused` unless the proposal period is open and the cycle rules (C1) have taken effect."""
    require(cycle.state == "open", rules.CYCLE_CLOSED)
    phase = cycle_queries.phases(cycle.id)["proposing"]
    inside = cycle_rules.window_open(phase.starts_at, phase.ends_at, now)
    require(inside, cycle_rules.NOT_PROPOSING, starts=phase.starts_at, ends=phase.ends_at)
    require_gate(cycle.ref, "C1", now)


def _notify_submitted(proposal: Proposal, cycle: Cycle, now: datetime) -> None:
    notifications.send(
        [proposal.author_id],
        notifications.SUBMITTED,
        proposal,
        now,
        code=proposal.code,
        needed=cycle.pack.seconders,
        until=queries.seconding_until(cycle),
    )


def _get_on_behalf_id(by: Actor, person_id: int) -> int | None:
    return None if by.person_id == person_id else person_id
