"""What a resident can rate or join now, which leads the home page unless something is more pressing."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.execution.activities.queries import Listing
from micro_projects.portal.progress import SuggestedAction
from micro_projects.portal.rules import Urgency
from micro_projects.web.formatting import moment


def choose_action(
    of_batch: SuggestedAction | None, counts: Any, listings: Sequence[Listing]
) -> SuggestedAction | None:
    """Return the most pressing of the batch's action, a rating and an activity, with the others attached.

    `counts` is the row of `overview._select_counts`, which names an evaluation that awaits the reader.
    """
    actions = [of_batch] if of_batch else []
    if counts.rating_code:
        what = _("请评价：%(title)s", title=counts.rating_title)
        url = url_for("evaluations.evaluate", code=counts.rating_code)
        actions.append(SuggestedAction(what, "", url, _("去评价"), counts.rating_ends, [], Urgency.RATE))
    if to_rate := [row.activity for row in listings if row.awaits_rating]:
        what = _("请评价：%(title)s", title=to_rate[-1].name)
        actions.append(SuggestedAction(what, "", to_rate[-1].url, _("去评价"), None, [], Urgency.RATE))
    if coming := next((row.activity for row in listings if row.status == "open"), None):
        what = _("%(title)s，%(at)s举办", title=coming.name, at=moment(coming.starts_at))
        actions.append(SuggestedAction(what, "", coming.url, _("报名参加"), None, [], Urgency.JOIN))
    if not actions:
        return None
    first, *others = sorted(actions, key=lambda action: action.urgency)
    # Activities to join have their own list on the page.
    more = [
        (other.label if other is of_batch else other.what, other.url)
        for other in others
        if other.urgency is not Urgency.JOIN
    ]
    return replace(first, more=[*more, *(of_batch.more if of_batch else ())])
