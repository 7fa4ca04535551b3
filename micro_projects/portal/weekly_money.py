"""The payments, final accounts and gifts of a community's weekly news. Each is news in the week of its entry."""

from collections.abc import Iterator
from datetime import date, datetime
from itertools import groupby

from flask_babel import gettext as _
from sqlalchemy import func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.facts.rules import SPENDING
from micro_projects.execution.money.funds.pledges.queries import Contribution, list_contributions
from micro_projects.execution.money.funds.real_days import to_day
from micro_projects.execution.money.funds.top_ups.queries import Gift, list_gifts
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.wording import format_near_day
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.portal.group_news import WEEK
from micro_projects.web.formatting import format_yuan


def list_lines(place_id: int, now: datetime) -> Iterator[str]:
    today, week_ago = to_day(now), now - WEEK
    yield from _list_payments(place_id, week_ago, today)
    accounts = select_facts("account")
    account = accounts.c
    recorded_at = func.coalesce(account.at, Paper.confirmed_at)
    query = (
        select(Project.title, account.day, recorded_at, account.amount)
        .join_from(Project, accounts, account.project_id == Project.id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Paper, Paper.id == account.paper_id)
        .where(SubjectRow.place_id == place_id, recorded_at > week_ago)
    )
    for title, day, at, amount in db.session.execute(query.order_by(recorded_at)):
        words = {"day": format_near_day(day or to_day(at), today), "amount": format_yuan(amount)}
        yield _("%(title)s：%(day)s决算，决算金额%(amount)s", title=title, **words)
    cycle_ids = select(SubjectRow.id).where(SubjectRow.kind == Cycle.KIND, SubjectRow.place_id == place_id)
    for row in list_contributions(cycle_ids):
        if row.booked_at > week_ago:
            yield _(
                "%(title)s：%(day)s收到%(donor)s的出资%(amount)s", title=row.title, **_describe(row, today)
            )
    for gift in list_gifts(cycle_ids):
        if gift.booked_at > week_ago:
            yield _("%(day)s收到%(donor)s的捐赠%(amount)s，计入年度资金", **_describe(gift, today))


def _list_payments(place_id: int, since: datetime, today: date) -> Iterator[str]:
    """Yield one line for each project. Correcting an older payment does not make it news again."""
    payments, replaced = select_facts(*SPENDING), aliased(Paper)
    payment = payments.c
    recorded_at = func.coalesce(payment.at, replaced.confirmed_at, Paper.confirmed_at)
    query = (
        select(Project.id, Project.title, payment.day, recorded_at, payment.amount)
        .join_from(Project, payments, payment.project_id == Project.id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .outerjoin(Paper, Paper.id == payment.paper_id)
        .outerjoin(replaced, replaced.id == Paper.replaces_id)
        .where(
            SubjectRow.place_id == place_id, func.coalesce(recorded_at > since, payment.day > to_day(since))
        )
        .where(payment.number.is_not(None))  # an imported balance has none
    )
    for (_id, title), group in groupby(db.session.execute(query.order_by(Project.id)), lambda row: row[:2]):
        paid = [(day or to_day(at), amount) for *_project, day, at, amount in group]
        words = {
            "title": title,
            "day": format_near_day(max(day for day, _amount in paid), today),
            "amount": format_yuan(Money.sum(amount for _day, amount in paid)),
        }
        if len(paid) == 1:
            yield _("%(title)s：%(day)s付款%(amount)s", **words)
        else:
            yield _(
                "%(title)s：新登记付款%(count)d笔，共%(amount)s，最近一笔在%(day)s", count=len(paid), **words
            )


def _describe(gift: Gift | Contribution, today: date) -> dict[str, str]:
    day = format_near_day(to_day(gift.happened_at), today)
    return {"day": day, "donor": gift.donor, "amount": format_yuan(gift.amount)}
