"""The ``projects`` command group."""

from __future__ import annotations

from collections.abc import Sequence
from typing import IO

import click

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import NO_SUCH_LOGIN
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.imported import actions
from micro_projects.execution.imported.ledger_parser import AMOUNTS, read_ledger
from micro_projects.execution.imported.planning import plan_import
from micro_projects.execution.imported.table import LEDGER
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import require_found
from micro_projects.tables import LARGEST
from micro_projects.web.context import now
from micro_projects.web.import_choices import TOLD, read_command_choices
from micro_projects.web.import_commands import explain_refusal, report_reading
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.transactions import begin_write


@click.group()
def projects() -> None:
    """Manage projects."""


@projects.command("import")
@click.argument("file", type=click.File("rb"))
@click.option("--community", help="The community's name or code, if the ledger names none.")
@click.option(
    "--by", "login", metavar="LOGIN", help="Who vouches for the balances; another person confirms them."
)
@click.option("--check", is_flag=True, help="Show what would be imported, and write nothing.")
@TOLD
def import_ledger(
    file: IO[bytes], community: str | None, login: str | None, check: bool, columns: Sequence[str] = ()
) -> None:
    """Import an office's project ledger. Projects that are already there are skipped."""
    by = CLOCK_ACTOR
    if login:
        account = require_found(people_queries.account(login), NO_SUCH_LOGIN)
        by = require_found(people_queries.actor(account.person_id, now()), NO_SUCH_LOGIN)
    communities = [place_queries.named(community)] if community else place_queries.communities()
    choices = read_command_choices(LEDGER, columns)
    with explain_refusal(LEDGER):
        ledger = read_ledger(file.read(LARGEST + 1), choices)
    plan = plan_import(ledger, communities)
    report_reading(LEDGER, plan.read, plan.read.faults)
    if not check:
        with begin_write() as at:
            plan = plan_import(ledger, communities)  # someone else may have imported meanwhile
            actions.import_projects(by, plan, at)
        remember_choices(LEDGER, choices, plan.read.layouts)
    verb = "would import" if check else "imported"
    running = plan.count_running()
    click.echo(
        f"{verb} {len(plan.new)} projects ({len(plan.new) - running} ended, {running} running); "
        f"{plan.known} already there"
    )
    click.echo(", ".join(f"{name} {plan.add_up(name)}" for name in AMOUNTS))
    if stated := [f"{name} {total.stated}" for name, total in plan.totals.items() if total.stated]:
        click.echo(f"the sheet's own totals: {', '.join(stated)}")
    if running and not check:
        confirmation_note = "a second person confirms" if login else "one person checks and another confirms"
        click.echo(f"running projects continue once {confirmation_note} their balances at /imported-projects")


COMMANDS = (projects,)
