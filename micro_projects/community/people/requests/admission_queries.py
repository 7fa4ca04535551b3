"""What deserves an auditor's look among each colleague's admissions, read from the audit trail."""

from __future__ import annotations

import json
from collections import defaultdict
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_

MARKS = {
    "disowned": N_("开通或找回的账号，居民事后声明有事项非本人办理"),
    "in_office": N_("凭核对号开通或找回的任职人员账号"),
    "recovered_in_vote": N_("投票期间找回的账号"),
    "other_name": N_("申请所用姓名与名册不同的居民"),
    "added": N_("新列入名册的居民"),
    "invited": N_("凭其发放的邀请码加入的居民"),
}


class Mark(NamedTuple):
    """A resident whom a colleague let in, with a key of `MARKS`."""

    colleague_id: int
    kind: str
    person_id: int
    at: datetime
    applied_as: str = ""
    """The masked name in the application, if it was not the listed one."""


def list_marks(place_id: int) -> list[Mark]:
    """Return a community's marks, oldest first within each kind. Residents added at the counter are included."""
    acts = ("people.admit", "people.add_resident", "people.redeem_invitation")
    conditions = (
        AuditEntry.on_behalf_of.is_not(None),
        AuditEntry.place_id == place_id,
        AuditEntry.act.in_(acts),
    )
    marks = []
    openings: defaultdict[int | None, dict[int, Mark]] = defaultdict(dict)
    for entry in db.session.scalars(select(AuditEntry).where(*conditions).order_by(AuditEntry.id)):
        facts = json.loads(entry.facts)
        is_invited = entry.act == "people.redeem_invitation"
        colleague_id = facts.get("person") if is_invited else entry.person_id
        if colleague_id is None or entry.on_behalf_of is None:
            continue
        mark = Mark(colleague_id, "invited" if is_invited else "added", entry.on_behalf_of, entry.at)
        if entry.act != "people.admit":
            marks.append(mark)
        elif facts["way"] == "recovered" and facts.get("during_vote"):
            marks.append(mark._replace(kind="recovered_in_vote"))
        if facts.get("in_office"):
            marks.append(mark._replace(kind="in_office"))
        if facts.get("other_name"):
            applied_as = db.session.get_one(JoinApplication, facts["request"]).masked_name
            marks.append(mark._replace(kind="other_name", applied_as=applied_as))
        openings[mark.person_id][entry.id] = mark._replace(kind="disowned")
    disownings = select(AuditEntry).where(
        AuditEntry.person_id.in_(select(AuditEntry.on_behalf_of).where(*conditions)),
        AuditEntry.act == "people.disown",
    )
    for entry in db.session.scalars(disownings.order_by(AuditEntry.id)):
        # It concerns whoever opened the account before the disowned action, not who gave it back.
        disowned_id = json.loads(entry.facts)["entry"]
        marks += [mark for key, mark in openings[entry.person_id].items() if key < disowned_id][-1:]
    return list(dict.fromkeys(marks))
