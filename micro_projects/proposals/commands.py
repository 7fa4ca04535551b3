"""CLI commands for proposals."""

from __future__ import annotations

import click

from micro_projects.proposals.similar import actions as similar_actions
from micro_projects.web.transactions import begin_write


@click.command("index-similar")
def index_similar() -> None:
    """Rebuild the similar-proposal index."""
    with begin_write():
        count = similar_actions.index_all()
    click.echo(f"{count} proposals")


COMMANDS = (index_similar,)
