"""Actions that record or revoke a site owner's consent or a maintainer's commitment (P10)."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files import queries as file_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.conditions.models import WrittenPromise
from micro_projects.proposals.proposal import notifications, rules
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

RECORDED = {
    "consent": N_("提案%(code)s《%(title)s》第%(version)d版已取得场地权利人的书面同意。"),
    "none": N_("提案%(code)s《%(title)s》第%(version)d版不需要场地书面同意，理由附后。"),
    "maintainer": N_("提案%(code)s《%(title)s》第%(version)d版建成后有单位管养，承诺的每年费用%(cost)s。"),
}
NO_MAINTAINER = N_("提案%(code)s《%(title)s》第%(version)d版不需要管养承诺，理由附后。")
TAKEN_BACK = {
    "consent": N_("提案%(code)s《%(title)s》的场地书面同意已经收回；重新取得以前不能列入投票。"),
    "maintainer": N_("提案%(code)s《%(title)s》的管养承诺已经收回；重新取得以前不能列入投票。"),
}
LONGEST = 1000


@dataclass(frozen=True, slots=True)
class Promise:
    """The details of a signed consent or maintenance commitment."""

    kind: str
    party: str
    who: str
    conditions: str = ""
    site: str = ""
    yearly_cost: Money | None = None
    starts_on: date | None = None
    signed_by: str = ""
    signed_on: date | None = None
    file_id: int | None = None


def record_promise(by: Actor, proposal: Proposal, given: Promise, now: datetime) -> WrittenPromise:
    """Store a site consent or maintenance commitment, and publish it without signatures."""
    permit(by, "proposal.condition", proposal.place_id, proposal.path)
    require(condition_rules.can_record(proposal.state), condition_rules.CONDITIONS_FIXED)
    _require_complete_promise(given, now)
    if given.party == "none":
        assert proposal.cycle_id is not None
        by_kind = cycle_queries.by_id(proposal.cycle_id).pack.by_kind
        require(
            condition_rules.may_not_apply(given.kind, proposal.kind, by_kind),
            condition_rules.MAINTAINER_APPLIES,
        )
    row = WrittenPromise(
        proposal_id=proposal.id,
        version=proposal.version,
        kind=given.kind,
        party=given.party,
        who=clean_line(given.who)[:80],
        site=clean_line(given.site)[:120] if given.kind == "consent" else "",
        conditions=clean_paragraphs(given.conditions)[:LONGEST],
        yearly_cost=given.yearly_cost if given.kind == "maintainer" else None,
        starts_on=given.starts_on if given.kind == "maintainer" else None,
        signed_by=clean_line(given.signed_by)[:80],
        signed_on=given.signed_on,
        file_id=given.file_id,
        by_id=by.id,
        at=now,
        withdrawn_reason="",
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "proposal.condition", proposal.ref, now, kind=row.kind, version=row.version
    )
    msgid = RECORDED["none" if row.party == "none" else row.kind]
    if (row.kind, row.party) == ("maintainer", "none"):
        msgid = NO_MAINTAINER
    cost = {} if row.yearly_cost is None else {"cost": row.yearly_cost}
    params = {"code": proposal.code, "title": proposal.title, "version": row.version, **cost}
    _disclose_promise(proposal, row, Sentence(msgid, params), now, row.conditions)
    return row


def record_not_applicable(
    by: Actor, proposal: Proposal, condition: str, reason: str, now: datetime
) -> WrittenPromise:
    """Publish, with the reason, that the site consent or the maintenance commitment does not apply."""
    label = condition_rules.PARTIES["none"]
    return record_promise(by, proposal, Promise(condition, "none", label, reason, site=label), now)


def withdraw_promise(
    by: Actor, proposal: Proposal, row: WrittenPromise, reason: str, now: datetime, day: date | None = None
) -> None:
    """Revoke a consent or commitment before the ballot is frozen, and publish the reason."""
    permit(by, "proposal.withdraw_condition", proposal.place_id, proposal.path)
    require(condition_rules.can_record(proposal.state), condition_rules.CONDITIONS_FIXED)
    require(row.withdrawn_at is None, condition_rules.WITHDRAWN)
    reason = clean_paragraphs(reason)[:LONGEST]
    require(reason, rules.REASON_NEEDED)
    today = now.astimezone(place_queries.calendar().zone).date()
    row.withdrawn_on = check_real_day(day, today, row.signed_on or today)
    row.withdrawn_at = now
    row.withdrawn_by = by.id
    row.withdrawn_reason = reason
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "proposal.withdraw_condition", proposal.ref, now, kind=row.kind, version=row.version
    )
    notifications.send([proposal.author_id], notifications.TAKEN_BACK, proposal, now)
    _disclose_promise(
        proposal,
        row,
        build_message(TAKEN_BACK[row.kind], code=proposal.code, title=proposal.title),
        now,
        reason,
    )


def _require_complete_promise(promise: Promise, now: datetime) -> None:
    require(promise.kind in condition_rules.WRITTEN, condition_rules.NO_CONDITION)
    is_not_applicable = promise.party == "none"
    require(promise.party in condition_rules.PARTIES, condition_rules.NO_CONDITION)
    require(clean_line(promise.who), rules.REASON_NEEDED)
    if promise.kind == "consent":
        require(clean_line(promise.site), condition_rules.SITE_NEEDED)
    elif not is_not_applicable:
        costed = promise.yearly_cost is not None and promise.yearly_cost.fen >= 0
        require(costed and promise.starts_on is not None, condition_rules.COST_NEEDED)
    if is_not_applicable:
        require(clean_paragraphs(promise.conditions), rules.REASON_NEEDED)
        return
    require(clean_line(promise.signed_by) and promise.signed_on is not None, condition_rules.SIGNER_NEEDED)
    assert promise.signed_on is not None
    today = now.astimezone(place_queries.calendar().zone).date()
    require(promise.signed_on <= today, condition_rules.NOT_YET_SIGNED)
    require(promise.file_id is not None, condition_rules.DOCUMENT_NEEDED)


def _disclose_promise(
    proposal: Proposal, row: WrittenPromise, sentence: Sentence, now: datetime, text: str
) -> None:
    """Log a consent or commitment publicly, with the document's hash but not the document or signer."""
    file = file_queries.by_ids([row.file_id]).get(row.file_id) if row.file_id is not None else None
    disclose_about(
        proposal,
        "proposal.condition",
        sentence,
        at=now,
        facts={
            "proposal": proposal.code,
            "version": row.version,
            "condition": row.kind,
            "met": row.withdrawn_at is None,
            "party": row.party,
            "who": mark_person_name(row.who_told),
            "site": row.site or None,
            "text": mark_user_text(text),
            "yearly_cost": row.yearly_cost.fen if row.yearly_cost is not None else None,
            "starts_on": row.starts_on.isoformat() if row.starts_on else None,
            "signed_on": row.signed_on.isoformat() if row.signed_on else None,
            **({"happened_on": row.withdrawn_on.isoformat()} if row.withdrawn_on else {}),
            "document": file.sha256.hex() if file else None,
        },
    )
