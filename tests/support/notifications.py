"""Count stored notifications. The inbox page cannot be used for that: it shows identical ones once."""

from micro_projects.community.inbox.queries import inbox
from micro_projects.community.people.queries import account
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import format_message


def count_notifications(login: str, words: str) -> int:
    """Return how many of a user's notifications contain `words` in Chinese."""
    db.session.rollback()
    user = account(login)
    assert user is not None
    return sum(words in format_message(row.msgid, row.facts, "zh") for row in inbox(user.person_id, 0, 1_000))
