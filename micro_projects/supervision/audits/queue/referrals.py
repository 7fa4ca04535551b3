"""Who must hear of each open lead, and the message that tells them once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache

from flask import Flask
from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import AuditEntry, DueWork
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import independence
from micro_projects.community.people.queries import actor, holders
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH
from micro_projects.supervision.audits.flags.descriptions import get_seriousness
from micro_projects.supervision.audits.flags.period import ALL_TIME
from micro_projects.supervision.audits.queue.leads import QueuedLead, load_leads
from micro_projects.supervision.audits.stored_results import SEARCHED
from micro_projects.web import context
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

_TOLD = "audit.tell_lead"
_MESSAGES = {
    "/audit": N_("有%(n)d条新的高风险疑点，请核查。"),
    "/audit/referred": N_("有%(n)d条新的疑点涉及街道专员或审计员，请复核。"),
}


@dataclass(frozen=True, slots=True)
class Referral:
    """An open lead with those who are told of it. Nobody is told of a lead about their own act."""

    lead: QueuedLead
    path: str
    auditor_ids: set[int]
    reviewer_ids: set[int]
    is_about_auditor: bool


def refer_leads(leads: Sequence[QueuedLead], paths: Sequence[str], now: datetime) -> Iterator[Referral]:
    """Yield the open leads that are high or name people. The reviewer gets those about an approver or auditor."""
    find_holders = cache(lambda path, role: {holder.person_id for holder in holders(path, now, (role,))})
    find_actor = cache(lambda person_id: actor(person_id, now))
    communities = db.session.scalars(select(Place.path).filter_by(level="community").limit(2)).all()
    whole_area = communities[0] if len(communities) == 1 else paths[0]
    for lead in leads:
        is_high = get_seriousness(lead.check, lead.entry.row) == HIGH
        if lead.entry.examined or not (is_high or lead.people):
            continue
        path = lead.subjects[lead.code].path if lead.code else whole_area
        auditors = find_holders(path, "auditor")
        approvers = find_holders(path, "officer")
        people = lead.people or (approvers if lead.office == "officer" else set())
        told = {key for key in auditors - people if is_high and independence.audits(find_actor(key), path)}
        reviewers = find_holders(path, "district") - people if people & (auditors | approvers) else set()
        yield Referral(lead, path, told, reviewers, bool(people & auditors))


def announce_leads(app: Flask) -> None:
    """Tell auditors and reviewers of new leads: hourly if anything was done, otherwise daily.

    Each search outdates the stored results, so the pages show what it tells.
    It is no `Job`, because a moved clock would stop for it at every hour.
    """
    with app.app_context():
        root = db.session.scalar(select(Place.path).where(Place.parent_id.is_(None)))
        if root is None or not _is_search_due(context.now()):
            return
        with begin_write() as at:  # first, so that a failing search is not repeated on every pass
            if not _is_search_due(at):
                return
            db.session.add(DueWork(job=SEARCHED, key=at.isoformat(), due_at=at, done_at=at))
        news = {
            f"{person_id} {referral.lead.check.code} {referral.lead.entry.key}": (person_id, url)
            for referral in refer_leads(load_leads(None, [root], ALL_TIME, at), [root], at)
            for url, people in zip(_MESSAGES, (referral.auditor_ids, referral.reviewer_ids), strict=True)
            for person_id in people
        }
        with begin_write() as at:
            keys = news.keys() - db.session.scalars(select(DueWork.key).filter_by(job=_TOLD)).all()
            db.session.add_all(DueWork(job=_TOLD, key=key, due_at=at, done_at=at) for key in keys)
            for (person_id, url), count in Counter(news[key] for key in keys).items():
                send_notification([person_id], build_message(_MESSAGES[url], n=count), url, at, at_once=True)


def _is_search_due(now: datetime) -> bool:
    query = select(DueWork.done_at).filter_by(job=SEARCHED).order_by(DueWork.key.desc()).limit(1)
    last = db.session.scalar(query)
    if last is None or now - last >= timedelta(days=1):
        return True
    return now - last >= timedelta(hours=1) and bool(
        db.session.scalar(select(exists().where(AuditEntry.at >= last)))
    )
