"""News of proposals and projects on a phone whose inbox stays closed."""

from __future__ import annotations

from flask import redirect, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.inbox import actions, queries
from micro_projects.community.inbox.blueprint import bp
from micro_projects.community.people.sign_in import phones
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.transactions import begin_write


@bp.app_template_global()
def list_people_with_news() -> list[phones.PhonePerson]:
    """Return this phone's people who have unread public news. Other notifications could betray an objection."""
    unread = queries.find_unread_public_news([member.person_id for member in phones.load_phone().members])
    readers = set(unread.values())
    return [person for person in phones.list_people() if person.person_id in readers] if readers else []


@bp.post("/me/news")
@allow("letters.mark_read")
def open_news() -> ResponseReturnValue:
    """Mark the user's public news as read, and show it."""
    with begin_write() as now:
        actions.mark_group_read(get_actor(), list(queries.find_unread_public_news([get_actor().id])), now)
    return redirect(url_for("front.show_me"), 303)
