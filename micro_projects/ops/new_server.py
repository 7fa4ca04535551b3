"""Secure a backup restored where nothing records what happened since: any role or password in it may be outdated."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from datetime import date, datetime

import click
from flask import current_app
from sqlalchemy import delete, select, update

from micro_projects.api.models import ApiToken
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import slip_pdf
from micro_projects.community.people.activation.rules import GROUP
from micro_projects.community.people.commands import write_slips
from micro_projects.community.people.integrity import own_key
from micro_projects.community.people.models import Account, Person, RoleHolding
from micro_projects.community.people.rules import ROLES
from micro_projects.community.people.sign_in.resident_rules import NO_PASSWORD
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.people.sign_in.tokens import end_tokens
from micro_projects.community.people.sign_in.two_step_rules import STAFF_ROLES
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web import sole_community
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SLIPS = "staff-slips.pdf"
# In both languages, like the installer that shows them.
_QUESTION = (
    "以上是备份中的岗位。此后有人卸任的，请输入编号，用逗号分隔；没有则输入 none。",  # zh only
    "These are the backup's roles. Type the numbers of those that have ended since, with commas, or none",
)
_ENROL = (
    "只有下列人员的密码已失效。议事会成员、承接单位、刚卸任者等仍用备份中的密码。",  # zh only
    "Only the passwords of the people below have ended. All others keep the backup's, including council members, "
    "contractors and those whose roles have just ended.",
    "请把激活码当面交给本人，在 {url} 设置新密码：",  # zh only
    "Hand each person their code, to choose a new one at {url}:",
)


def ask_ended_roles(typed: str | None, now: datetime) -> set[int]:
    """List the unexpired roles, and return the ids of those that the operator says have ended."""
    query = (
        select(RoleHolding.id, Place.name, RoleHolding.role, Person.public_name, Account.login)
        .join(Place, Place.id == RoleHolding.place_id)
        .join(Person, Person.id == RoleHolding.person_id)
        .outerjoin(Account, Account.person_id == Person.id)
        .where(RoleHolding.until_on.is_(None) | (RoleHolding.until_on > now.astimezone(ZONE).date()))
    )
    rows = db.session.execute(query.order_by(Place.path, RoleHolding.role, RoleHolding.id)).all()
    sole_community.load()  # a standalone council has its own names for roles
    db.session.rollback()
    for number, place, role, name, login in rows:
        click.echo(
            f"{number:>5}  {place}  {build_message(ROLES[role]).chinese()} ({role})  {name}  {login or ''}"
        )

    def parse(answer: str) -> set[int]:
        words = set() if answer.strip().lower() == "none" else set(re.split(r"[\s,，、]+", answer.strip()))
        if unknown := words - {str(row.id) for row in rows}:
            raise click.BadParameter(f"{min(unknown)!r} is neither a listed number nor none")
        return set(map(int, words))

    if typed is not None or not rows:
        return parse("none" if typed is None else typed)
    try:
        return set(click.prompt("\n".join(_QUESTION), value_proc=parse))
    except click.Abort:
        raise click.ClickException(
            "nothing was restored: answer, or add --ended-roles with the answer"
        ) from None


def end_access(ended_role_ids: Collection[int], now: datetime) -> Sequence[int]:
    """End these roles, sign-ins and staff passwords; return the staff who must enrol again.

    A resident without a password keeps their phone, which is their only way in.
    """
    today = now.astimezone(ZONE).date()
    for holding in db.session.scalars(select(RoleHolding).where(RoleHolding.id.in_(ended_role_ids))).all():
        if (holding.until_on or date.max) > (on := max(today, holding.from_on)):
            people_actions.end_role_holding(CLOCK_ACTOR, holding, on, now)
    end_tokens(SignInToken.phone.is_(None))
    db.session.execute(delete(ApiToken))
    db.session.execute(
        update(Account).where(Account.password_hash != NO_PASSWORD).values(epoch=Account.epoch + 1)
    )
    query = (
        select(Account, RoleHolding.place_id)
        .join(RoleHolding, RoleHolding.person_id == Account.person_id)
        .where(RoleHolding.role.in_(STAFF_ROLES), RoleHolding.id.not_in(ended_role_ids))
        .where(RoleHolding.until_on.is_(None) | (RoleHolding.until_on > today))
        .where(Account.password_hash.not_in(("", NO_PASSWORD)), Account.closed_at.is_(None))
    )
    staff = dict(db.session.execute(query.order_by(RoleHolding.place_id, RoleHolding.id)).all())
    for account, place_id in staff.items():
        activation_actions.require_enrolment(CLOCK_ACTOR, account, place_id, now)
    return [account.person_id for account in staff]


def print_slips(person_ids: Sequence[int]) -> None:
    """Write the staff's slips, and print their codes too: a rented server's console cannot download a file."""
    settings = current_app.extensions["settings"]
    top = db.session.scalars(select(Place).where(Place.parent_id.is_(None))).one()
    if list(own_key()):
        click.echo(
            f"staff need slips: once the key is in place, run micro-projects people slips {top.code} {SLIPS}"
        )
        return
    codes = write_slips(top, list(person_ids), settings.home / SLIPS)
    click.echo("\n".join(_ENROL).format(url=settings.base_url + slip_pdf.ADDRESS))
    for person_id, code in codes.items():
        name, login = (
            db.session.get_one(Person, person_id).public_name,
            db.session.get_one(Account, person_id).login,
        )
        click.echo(f"  {base32.grouped(code, GROUP)}  {login}  {name}")
