"""Whoever confirms a grant, cut, freeze or thaw is really a second person, and the task and the page agree."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.second_person import make_administrator, move_in_together, reset_password
from builders.visitors import Visits
from micro_projects.community.people.rules import THEIRS_AFTER
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.top_ups import actions as top_up_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.task_lists import list_named_steps

pytestmark = pytest.mark.founded
STEPS = ("funds.confirm_top_up", "funds.confirm_freeze", "funds.confirm_thaw")


def record(works, kind):
    """Let the district record an entry, and return its page and the address that confirms it."""
    district, cycle = works.as_("district"), works.cycle
    money = f"/c/FT-LH/{cycle.year}/money"
    with begin_write() as now:
        if kind in ("grant", "cut"):
            top_up_actions.record(district, cycle, Money.yuan(300), "12号", "汛期", now, is_cut=kind == "cut")
            return f"{money}/top-ups/1", f"{money}/top-ups/1/confirm"
        freeze = freeze_actions.ask(district, cycle, cycle.subject, "court", "58号", now)
        if kind == "thaw":
            freeze_actions.confirm(works.as_("finance"), cycle, freeze, now)
            freeze_actions.ask_thaw(district, cycle, freeze, "58号之一", now)
    return f"{money}/freezes/1", f"{money}/freezes/1/{'lift' if kind == 'thaw' else 'confirm'}"


@pytest.mark.parametrize(
    ("kind", "compromise", "refusal"),
    [
        ("grant", lambda works: reset_password(works, "finance"), "not_yet_theirs"),
        ("cut", lambda works: make_administrator(works, "finance"), "gives_accounts"),
        ("freeze", lambda works: move_in_together(works, "finance", "district"), "same_household"),
        ("thaw", lambda works: reset_password(works, "finance"), "not_yet_theirs"),
    ],
)
def test_only_an_independent_person_is_asked_and_allowed_to_confirm(works, kind, compromise, refusal):
    page, confirmation = record(works, kind)
    visits = Visits(works.app, works.clock)
    form = visits.opens("finance", page).form(confirmation, frozenset())
    assert [step.is_ready(works.now) for step in list_named_steps("funds", works.as_("finance"), *STEPS)] == [
        True
    ]

    compromise(works)
    assert visits.browser("finance").post(confirmation, data=form.values).refusal == refusal
    sending_back = confirmation.replace("confirm", "decline").replace("lift", "keep")
    assert visits.browser("finance").post(sending_back, data=form.values).refusal == refusal
    assert f'action="{page}/' not in visits.opens("finance", page).html
    assert f'action="{sending_back}"' in visits.opens("district", page).html
    assert not any(
        step.is_ready(works.now) for step in list_named_steps("funds", works.as_("finance"), *STEPS)
    )


def test_a_freeze_waits_for_a_new_account_and_says_until_when(works):
    page, confirmation = record(works, "freeze")
    reset_password(works, "finance")
    [step] = list_named_steps("funds", works.as_("finance"), *STEPS)
    assert step.not_before == works.now + THEIRS_AFTER

    works.clock.forward(THEIRS_AFTER + timedelta(minutes=1))
    Visits(works.app, works.clock).presses("finance", page, confirmation)
    assert db.session.scalar(select(MoneyFreeze.state)) == "frozen"
