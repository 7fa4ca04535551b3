"""Hook implementations of the delivery package."""

from __future__ import annotations

from sqlalchemy import delete

from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.messaging import short_texts
from micro_projects.community.messaging.actions import send_codes, send_phone_code, send_sign_in_code
from micro_projects.community.messaging.models import Dispatch
from micro_projects.community.messaging.tasks import list_tasks
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.extensions import db
from micro_projects.web import hookspecs as web_hookspecs


def delete_messages(person_id: int) -> None:
    db.session.execute(delete(Dispatch).filter_by(person_id=person_id))


BINDINGS = (
    people_hookspecs.person_erased.bind(delete_messages),
    inbox_hookspecs.check_awaited.bind(short_texts.check_awaited),
    web_hookspecs.list_desk_items.bind("delivery", list_tasks),
    people_hookspecs.send_activation_codes.bind(send_codes),
    people_hookspecs.send_phone_code.bind(send_phone_code),
    people_hookspecs.send_sign_in_code.bind(send_sign_in_code),
)
