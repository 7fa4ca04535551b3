"""On a shared phone, an objection opens only to the code (保密码) that its objector chose.

The code belongs to the objections, not to the account: whoever picks up the phone can choose one, but it opens only
what they then file themselves.
"""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import select, update

from micro_projects.community.people import guest_limits
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal

_ATTEMPTS = 5
_TOO_MANY = Refusal(
    "too_many_codes", N_("查询次数过多。"), N_("请%(minutes)d分钟后再试，或到社区服务窗口查询。"), 429
)


def hash_code(person_id: int, code: str) -> bytes:
    return people_queries.vault().index("reading_code", f"{person_id}:{code}")


def find_objections(person_id: int, code: str) -> Sequence[Objection]:
    """Return the person's objections that this code opens, newest first. Attempts are limited."""
    guest_limits.record_attempt({f"reading_code:{person_id}": _ATTEMPTS}, _TOO_MANY)
    query = select(Objection).filter_by(person_id=person_id, reading_code=hash_code(person_id, code))
    return db.session.scalars(query.order_by(Objection.id.desc())).all()


def set_code(person_id: int, code: str, *, replace: bool) -> None:
    """Give this code to the person's objections that have none or, with `replace`, to all of them.

    It is not audited, which would hint that they have one.
    """
    objections = update(Objection).filter_by(person_id=person_id)
    if not replace:
        objections = objections.filter_by(reading_code=None)
    db.session.execute(objections.values(reading_code=hash_code(person_id, code)))
