"""Keep whoever cast a disowned ballot out of the next vote: end the account's access, and follow up the roll."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.activation.revocation import delete_own_contacts
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.sign_in.resident_actions import end_access
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds import provenance, queries
from micro_projects.voting.rounds.models import RollMark, Round
from micro_projects.voting.samples.check_models import VoteCall
from micro_projects.voting.samples.check_queries import find_check
from micro_projects.web.i18n.messages import build_message

_ACCESS_ENDED = N_(
    "%(round)s核查认定，您名下的网上选票不实，原有的登录、密码和激活码均已失效。请找回账号，您的投票资格不受影响。"
)
_TO_FOLLOW_UP = N_(
    "%(round)s将重新投票。您复核过的投票人中，有人需要找回账号或核对名册，请在新一轮投票前跟进。"
)


def end_disowned_access(round_: Round, voter_id: int, now: datetime) -> None:
    """End every way into the accounts that could have cast a disowned online ballot.

    An account recovered since the vote is its owner's again, and an office holder's is left to an administrator. No
    audit entry names them, because its readers may not know who was asked.
    """
    if not _filter_online(round_, [voter_id]):
        return
    people = [entry.person_id for entry in provenance.map_entries(round_, [voter_id])[voter_id]]
    recovered = provenance.find_recovered_since(people, round_.closes_at)
    for person_id, tied in ties(people, now).items():
        account = db.session.get(Account, person_id)
        if account and account.password_hash and not tied.roles and person_id not in recovered:
            end_access(person_id, now)
            delete_own_contacts(person_id)
            send_notification([person_id], build_message(_ACCESS_ENDED, round=round_.code), "/activate", now)


def map_follow_ups(round_: Round) -> dict[VoteCall, list[RollEntry]]:
    """Return the upheld denials that a coming repeat leaves to follow up, each with its people on the roll.

    They are those said not to live there, and those who have yet to recover their account.
    """
    check = find_check(round_) if round_.needs_repeat and round_.rest_decided_by != "council" else None
    upheld = [call for call in check.drawn if call.is_upheld] if check else []
    if not upheld:
        return {}
    assert round_.cycle_id is not None
    if queries.list_by_procedure(round_.cycle_id, round_.simplified)[-1].id != round_.id:
        return {}
    entries = provenance.map_entries(round_, [call.entry_id for call in upheld])
    online = _filter_online(round_, list(entries))
    owner_ids = [entry.person_id for voter in online for entry in entries[voter]]
    without_access = select(Account.person_id).filter_by(password_hash="", closed_at=None)
    locked = set(db.session.scalars(without_access.where(Account.person_id.in_(owner_ids))))
    pending = {
        call: [
            entry
            for entry in entries[call.entry_id]
            if entry.removed_at is None and (call.answer == "nobody" or entry.person_id in locked)
        ]
        for call in upheld
    }
    return {call: people for call, people in pending.items() if people}


def remind_reviewers(round_: Round, now: datetime) -> None:
    reviewer_ids = {call.reviewer_id for call in map_follow_ups(round_)}
    message = build_message(_TO_FOLLOW_UP, round=round_.code)
    send_notification(reviewer_ids, message, f"/rounds/{round_.code}/check", now)


def _filter_online(round_: Round, voter_ids: Collection[int]) -> set[int]:
    query = select(RollMark.entry_id).filter_by(round_id=round_.id, channel="web")
    return set(db.session.scalars(query.where(RollMark.entry_id.in_(voter_ids))))
