"""The ``found`` command: set up or extend a district from a workbook."""

from __future__ import annotations

import sys
from dataclasses import replace
from functools import partial
from pathlib import Path
from shlex import quote

import click
from flask import current_app
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.integrity import require_own_key
from micro_projects.community.people.role_conflict_queries import format_warnings
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.onboarding import actions, administrator, queries, summary
from micro_projects.onboarding.columns import COLUMNS
from micro_projects.onboarding.plan import NO_DISTRICT, Plan
from micro_projects.onboarding.plan_builder import NO_TERM
from micro_projects.onboarding.template import template
from micro_projects.tables import LARGEST, read_workbook
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal
from micro_projects.web.formatting import ZONE
from micro_projects.web.import_commands import explain_refusal, suggest_flags
from micro_projects.web.import_feedback import TOLD, read_command_choices
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.transactions import begin_write


@click.command("found")
@click.argument("file", required=False, type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--template",
    "empty",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Write a blank workbook to this path.",
)
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
@click.option(
    "--district", default="", metavar="NAME", help="District name, if the workbook does not give it."
)
@click.option(
    "--term", default="", metavar="FROM-UNTIL", help="Default term of office, e.g. 2027.1.1-2029.12.31."
)
@click.option(
    "--admin", default="", metavar="NAME[,PHONE]", help="The first administrator, if the workbook lists none."
)
@TOLD
def found_command(
    file: Path | None,
    empty: Path | None,
    yes: bool,
    district: str,
    term: str,
    columns: tuple[str, ...],
    admin: str = "",
) -> None:
    """Set up a district, or add areas, staff and council members, from a workbook (XLSX, XLS, ODS, CSV)."""
    if empty is not None:
        empty.write_bytes(template())
        click.echo(str(empty))
        return
    if file is None:
        raise click.UsageError("give a FILE, or --template FILE.xlsx for an empty one")
    require_own_key()
    with file.open("rb") as stream:
        book = read_workbook(stream.read(LARGEST + 1))
    choices = read_command_choices(COLUMNS, columns)
    choices = replace(choices, meanings={**choices.meanings, administrator.KEY: {"": admin}})
    with explain_refusal(COLUMNS):
        plan, existing_count = queries.build_plan(book, now(), district=district, term=term, told=choices)
    _print_plan(plan, existing_count)
    needs_administrator = not (
        plan.faults or queries.is_founded() or plan.administrators(now().astimezone(ZONE).date())
    )
    if needs_administrator:
        today = now().astimezone(ZONE).date()
        click.echo(format_refusal(administrator.explain_absence(plan, today)), err=True)
        if suggestion := administrator.suggest_answer(plan, today):
            click.echo(f"  --admin {quote(suggestion)}", err=True)
        click.echo(f"  --admin NAME[,PHONE]  {_(administrator.QUESTION)}", err=True)
    if plan.faults or needs_administrator:
        click.echo(_("未创建任何数据，请修改后重新运行。"), err=True)
        sys.exit(2)
    if not yes and not click.confirm(_("以上内容是否正确？")):
        sys.exit(1)
    if queries.is_founded():
        actions.add_in_turns(plan, partial(actions.add_for, CLOCK_ACTOR))
        click.echo(_("已添加。"))
    else:
        _set_up_district(plan)
    remember_choices(COLUMNS, choices, plan.layouts)


def _print_plan(plan: Plan, existing_count: int) -> None:
    """Print what the plan would create, with its warnings and errors.

    `existing_count` is the number of roles and seats that already exist.
    """
    for name, value in summary.summarize_plan(plan):
        click.echo(f"{name}  {value}")
    if existing_count:
        click.echo(_("已有任职和席位：%(count)d", count=existing_count))
    for title, lines, is_error in (
        (_("一人兼任不相容的角色"), format_warnings(plan.conflicts, now()), False),
        (_("识别结果："), summary.remarks(plan.taken_as), False),
        (_("未登记："), summary.remarks(plan.left_out), False),
        (_("须修改的内容："), summary.faults(plan.faults), True),
    ):
        if lines:
            click.echo(f"\n{title}", err=is_error)
            for line in lines:
                click.echo(f"  {line}", err=is_error)
    for line in _suggest_flags(plan):
        click.echo(line, err=True)
    click.echo()


def _suggest_flags(plan: Plan) -> list[str]:
    """Return the flags that could settle the plan's faults, or read a sheet that was left out."""
    flag_by_fault = {NO_TERM: "--term 2027.1.1-2029.12.31", NO_DISTRICT: "--district NAME"}
    flags = [
        flag_by_fault.get(fault.why, "--skip-row 'SHEET!ROWS'" if fault.line else "") for fault in plan.faults
    ]
    if plan.faults and plan.unread:
        flags.append(f"--column HEADING=COLUMN  HEADING: {', '.join(plan.unread)}")
    flags += [
        f"--sheet {quote(f'{layout.sheet}=KIND')}  KIND: places, staff, members"
        for layout in plan.layouts
        if not layout.kind
    ]
    return [
        *suggest_flags(summary.build_questions(plan, {})),
        *(f"  {flag}" for flag in dict.fromkeys(flags) if flag),
    ]


def _set_up_district(plan: Plan) -> None:
    """Set up the district from the plan and print the administrator's one-time activation code."""
    first, rest = plan.begun(now().astimezone(ZONE).date())
    with begin_write() as at:
        result = actions.set_up_district(first, at)
        activation_codes = activation_actions.generate_codes([result.administrator])
        activation_actions.put_in_force(CLOCK_ACTOR, result.district.id, activation_codes, at)
        params = {
            "place": result.district.name,
            "name": people_queries.names([result.administrator])[result.administrator],
        }
    code = base32.grouped(activation_codes[result.administrator], activation_rules.GROUP)
    click.echo(_("%(place)s已建立。", **params))
    click.echo(_("管理员%(name)s的激活码（仅显示一次）：%(code)s", code=code, **params))
    actions.add_rest(rest, result.administrator)
    settings = current_app.extensions["settings"]
    if settings.signer:
        sign_due(current_app._get_current_object())  # type: ignore[attr-defined]  # the log's first key is made here
    click.echo(
        _(
            "请启动程序（micro-projects serve），打开 %(url)s，输入激活码并设置密码。",
            url=f"{settings.base_url}/activate",
        )
    )


COMMANDS = (found_command,)
