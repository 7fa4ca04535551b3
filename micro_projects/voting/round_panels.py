"""The panels that voting's sub-packages add to a round's page; each is one function listed in `PANELS`.

A panel is called with the round, the viewer (None if signed out) and the time. It returns safe HTML from
``render_template("voting/_<purpose>.html", …)``, using at most two queries. Where it does not apply, as in an
imported round, it returns None without a query. Panels appear below the next step and the turnout, in the order of
`PANELS`. A panel's module must not import this module or `round_views`.
"""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from markupsafe import Markup

from micro_projects.kernel.actor import Actor
from micro_projects.voting.codes import panel as code_panel
from micro_projects.voting.paper import pages as paper_pages
from micro_projects.voting.results import receipt_views
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import pages as trustee_pages

Panel = Callable[[Round, Actor | None, datetime], Markup | None]

PANELS: tuple[Panel, ...] = (
    code_panel.without_account,
    trustee_pages.panel,
    paper_pages.panel,
    receipt_views.panel,
)


def render_panels(round_: Round, actor: Actor | None, now: datetime) -> list[Markup]:
    rendered = (panel(round_, actor, now) for panel in PANELS)
    return [part for part in rendered if part is not None]
