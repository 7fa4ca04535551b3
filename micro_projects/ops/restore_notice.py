"""Tell office holders of a restore: only they know what they did since the backup, and must do again."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import build_message

_RESTORED = N_(
    "系统已恢复至%(since)s的备份。请核对您此后办理的事项，未保留的须重新办理；付款前请先向银行核实。"
)
_ROLES = tuple(role for role in ROLES if role != "contractor")


def tell_office_holders(since: datetime, now: datetime) -> None:
    paths = db.session.scalars(select(Place.path)).all()
    people = {holder.person_id for path in paths for holder in people_queries.holders(path, now, _ROLES)}
    send_notification(people, build_message(_RESTORED, since={"moment": since.isoformat()}), "/desk", now)
