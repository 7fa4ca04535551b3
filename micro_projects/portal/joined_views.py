"""What is open to a resident who has just joined."""

from __future__ import annotations

from dataclasses import replace

from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.portal import pages
from micro_projects.portal.blueprint import bp
from micro_projects.portal.progress import SuggestedAction
from micro_projects.portal.rules import NOT_A_VOTER
from micro_projects.web.context import get_actor_or_none, now


@bp.app_template_global("suggest_community_action")
def _suggest_community_action(place: Place) -> SuggestedAction | None:
    """Return the main action of the community's own page, so that the two never disagree."""
    action = pages.suggest_community_action(place, get_actor_or_none(), now())
    if action and action.more and action.what == _(NOT_A_VOTER.what):  # say so, but offer what they can do
        (label, url), *others = action.more
        return replace(action, label=label, url=url, until=None, more=[*others, (action.label, action.url)])
    return action
