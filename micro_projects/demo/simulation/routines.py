"""How players take a task: follow its link and submit the form. The tables hold only the exceptions."""

from __future__ import annotations

import re
from collections.abc import Callable
from datetime import datetime, timedelta
from functools import partial

from micro_projects.demo.executing import FIRMS
from micro_projects.demo.simulation import papers
from micro_projects.demo.simulation.answers import ANYTHING, Answers, format_minute
from micro_projects.demo.simulation.installation import CANDIDATE, NAMES
from micro_projects.demo.simulation.pages import Page
from micro_projects.demo.simulation.player import Player, Task, require_form
from micro_projects.demo.simulation.scenario import BUDGET, LARGE_IDEAS
from micro_projects.demo.simulation.world import Mishap, World
from micro_projects.demo.small_ideas import VENUE
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions.rules import CONDITIONS
from micro_projects.web.formatting import ZONE

_MEETING_LENGTH = timedelta(minutes=40)
_FORMS = {
    "cycle.request_session": "/request-session",
    "cycle.summarise": "/summary",
    "notice.check_box": "/letter-box",
    "objection.acknowledge": "/acknowledge",
    "objection.appeal": "/appeal",
    "objection.decide": "/decide",
    "objection.vote": "/vote",
    "payment.confirm_reversal": "/confirm",
    "project.confirm_papers": "/papers/confirm",
    "project.open": "/open",
    "project.reply_account": "/agree",
    "project.settle": "/settle",
    "redaction.confirm": "/confirm",
    "review.decide": "/decide",
    "bank.send_order": "/sent",
    "seat.certify": "/certify",
    "seat.count": "/count",
    "session.announce_draw": "/lot",
    "session.decide_in_office": "/office",
    "session.enter_number": "/lot-number",
    "session.sign": "/sign",
}
"""Which form to use, where the task's page has several."""
_CONDITIONS: Answers = {
    r".*-likelihood": "0",
    r"(risk-|maintainer-)?who": "社区工作站",
    r"(maintainer-)?(party|signed_by|signed_on|starts_on|document)": ANYTHING,
    r".*yearly_cost": "100",
}
_ANSWERS: dict[str, Answers] = {
    "bank.open_account": {"holder": "民生微实事专户", "bank": "示范银行", "number": "4000000000000000888"},
    "correction.confirm": {"choice": "confirm"},
    "draw.enter_number": {"number": "407"},
    "evaluation.answer": {"satisfaction": "5"},
    "objection.decide": {"outcome": "rejected"},
    "objection.vote": {"outcome": "rejected"},
    "project.award": {"reason": ANYTHING},
    "project.inspect": {"text|photo|alt": ANYTHING},
    "project.rectify": {"photo|alt": ANYTHING},
    "project.request_acceptance": {"(before|after)(_alt)?": ANYTHING},
    "proposal.conditions": _CONDITIONS,
    "role.confirm": {"choice": "confirm", "appointment": ANYTHING},
    "seat.count": {"entitled|took_part|votes-1": "12"},
    "session.convene": {"venue": VENUE},
    "session.decide_in_office": {"choice": ANYTHING},
    "session.enter_number": {"number": "352614"},
    "session.enter_record": {"box_empty": "y"},
}


def take_task(world: World, player: Player, task: Task, unusual: Answers | None = None) -> Page:
    """Do what a task asks, with the usual answers except for the `unusual` ones."""
    if task.stuck:  # the link leads to its remedy
        page = player.open(task.url)
        return player.submit(page, answers=_invite_quotations(world, task), anchor=task.anchor)
    answers = {
        **_ANSWERS.get(task.step, {}),
        **(_WORKED_OUT[task.step](world, task) if task.step in _WORKED_OUT else {}),
        **world.opinions.get((task.step, task.code), {}),
        **(unusual or {}),
    }
    return _ROUTINES.get(task.step, _submit_form)(world, player, task, answers)


def list_when_taken(world: World, trigger: str, name: str, description: str) -> str:
    """List a mishap, and check the money, only once a second person has taken the task that completes it."""
    world.pending.append(Mishap(name, trigger, partial(_complete_mishap, description), moves_money=True))
    return ""


def _complete_mishap(description: str, world: World, player: Player, task: Task) -> str:
    take_task(world, player, task)
    return description


def _submit_form(world: World, player: Player, task: Task, answers: Answers) -> Page:
    page = player.open(task.url)
    pattern = _FORMS.get(task.step, "")
    if pattern and not page.find_form(pattern):
        page = player.follow(page, pattern)
    return player.submit(page, pattern, answers, anchor=task.anchor)


def _invite_quotations(world: World, task: Task) -> Answers:
    return {"opens_at": f"{world.format_day(14)}T09:00"}  # enough working days even across a holiday week


def _write_invoice(world: World, task: Task) -> Answers:
    return {"number": str(world.rng.randrange(10**7, 10**8)), "issued_on": world.format_day(), "tax": "0"}


_WORKED_OUT: dict[str, Callable[[World, Task], Answers]] = {
    "project.procure": _invite_quotations,
    "project.reinvite": _invite_quotations,
    "project.quote": lambda world, task: {"amount": world.choose_price(task, 88, 99).plain(), "days": "30"},
    "proposal.amend": lambda world, task: {"beneficiaries": f"约 {world.rng.randrange(50, 999)} 位居民"},
    "proposal.opinion": lambda world, task: {"items": f"人工和材料，项，1，{world.find_idea(task).estimate}"},
    "seat.announce": lambda world, task: {
        "held_on": world.format_day(10),
        "until_on": world.format_day(1200),
        "candidates": CANDIDATE,
    },
    **dict.fromkeys(("payment.request", "project.request_again", "project.ask_rest"), _write_invoice),
}
"""Answers that depend on the day or the project."""


def plan_year(world: World, player: Player, page: Page) -> Page:
    """Submit the planning form with the seed's rules and the shortest phases."""
    form = require_form(page)
    first_day = datetime.fromisoformat(form.fields["proposing_from"].values[0])
    offsets = {"proposing_to": 8, "deliberating_from": 16, "voting_from": 30, "executing_from": 45}
    answers = {name: f"{first_day + timedelta(days=days):%Y-%m-%d}" for name, days in offsets.items()}
    answers |= {
        "pool": BUDGET.plain(),
        "cap_.*": "100000",
        "seconders": "2",
        "preview": "1",
        **world.scenario.rules,
    }
    return player.submit(player.send(form, answers), answers={"confirm": "1"})


def _record_meeting(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Enter the paper record of a meeting that everybody attended who was not away."""
    page = player.open(task.url)
    fields = require_form(page, "/paper").fields
    ended_at = datetime.fromisoformat(fields["started_at"].values[0]).replace(tzinfo=ZONE) + _MEETING_LENGTH
    world.clock.move_to(max(world.now, ended_at))
    away = {NAMES[login] for login in world.absences if not world.is_present(login)}
    present = [token for token, name in fields["present"].choices.items() if name not in away]
    return player.submit(
        page, "/paper", {"ended_at": format_minute(ended_at), "present": present, "scan": ANYTHING, **answers}
    )


def _screen(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Screen a proposal, or all of them with their conditions if the task list offers the table."""
    table_url = player.desk.find_link("/bulk/.*/screening") if player.desk and not answers else None
    if table_url is None:
        return player.submit(player.open(task.url), "/screening", answers)
    rows = {r".*\d-consent": "none", r".*\d-consent_note": ANYTHING, r".*\d-maintainer": "signed"}
    return player.submit(player.open(table_url), answers={**_CONDITIONS, **rows})


def _give_opinions(world: World, player: Player, task: Task, answers: Answers) -> Page:
    page = result = player.open(task.url)
    for kind in ("feasibility", "price", "legality"):
        if url := page.find_link(f"/opinion/{kind}"):
            result = player.submit(player.open(url), answers=answers)
    return result


def _meet_conditions(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Record each condition that the task says is lacking."""
    page = result = player.open(task.url)
    for kind, links in (
        ("risk", ["/risk", "/assess"]),
        ("consent", ["/conditions/consent"]),
        ("maintainer", ["/conditions/maintainer"]),
    ):
        if CONDITIONS[kind] in task.text:
            result = player.submit(player.follow(page, *links), answers=answers)
    return result


def _vote(world: World, player: Player, task: Task, answers: Answers) -> Page:
    form = require_form(player.open(task.url), "/vote")
    review = player.send(form, {"choices": list(form.fields["choices"].choices)[:3]})
    return player.submit(player.open_result(review), "/ballot")


def _sign_contract(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Sign the drafted contract. A large one gets an advance even if the draft has none."""
    page = player.open(task.url)
    fields = require_form(page).fields
    if world.find_idea(task) in LARGE_IDEAS and not Money.parse(fields["advance"].values[0] or "0"):
        first = Money.parse(str(answers.get("milestones-0-amount", fields["milestones-0-amount"].values[0])))
        advance = Money(first.fen // 4)
        answers = {**answers, "advance": advance.plain(), "milestones-0-amount": (first - advance).plain()}
    return player.submit(page, answers=answers)


def _deliver(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Attach a photo, then hand the milestone in."""
    page = player.open(task.url)
    player.submit(page if page.find_form("/files") else player.follow(page, "/files"), "/files")
    return player.submit(player.open(task.url), "/deliver", {"lines-0-.*": ANYTHING, **answers})


def _request_payment(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Claim exactly what the form's first choice offers."""
    page = player.open(task.url)
    purposes = require_form(page).fields.get("what")
    offered = re.findall(r"¥([\d,.]+)", " ".join(purposes.choices.values())) if purposes else []
    return player.submit(page, answers={"amount": offered[:1], **answers})


def make_account_number(payee: str) -> str:
    """Return the number of a payee's bank account."""
    return f"7559{int.from_bytes(payee.encode(), 'big') % 999_999_937:013}"


def _name_account(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Enter a payee's bank account, or call the payee back to hear its number."""
    payees = [(firm[0], firm[3], login) for login, firm in FIRMS.items()]
    named = [payee for payee in payees if payee[0] in task.text] or [
        payee for payee in payees if payee[2] == player.login
    ]
    name, phone, _login = named[0]
    number = make_account_number(name)
    return _submit_form(
        world, player, task, {"holder": name, "bank": "示范银行", "number|heard": number, "called": phone}
    )


def _order_payments(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Tick every payment, also a debtor's."""
    page = player.open(task.url)
    return player.submit(page, answers={"payments": list(require_form(page).fields["payments"].choices)})


def _request_redaction(world: World, player: Player, task: Task, answers: Answers) -> Page:
    """Request the redaction of a hidden post's signed copies, or leave them."""
    page = player.open(task.url)
    forms = [form for form in page.forms if ("leave" in form.fields) == ("leave" in answers)]
    return player.confirm(player.send(forms[0] if forms else require_form(page), answers))


def register_firm(player: Player, task: Task) -> Page:
    """Enter a contractor's details."""
    details = dict(
        zip(("name", "credit_code", "address", "phone", "owner"), FIRMS[player.login], strict=True)
    )
    return player.submit(player.open(task.url), answers=details)


_ROUTINES: dict[str, Callable[[World, Player, Task, Answers], Page]] = {
    "cycle.plan": lambda world, player, task, answers: plan_year(world, player, player.open(task.url)),
    "project.contract": _sign_contract,
    papers.STEP: papers.enter_papers,
    papers.PAYING_STEP: papers.pay,
    "project.deliver": _deliver,
    "bank.order": _order_payments,
    "bank.enter_account": _name_account,
    "bank.check_account": _name_account,
    "proposal.conditions": _meet_conditions,
    "proposal.opinion": _give_opinions,
    "proposal.screen": _screen,
    "redaction.request": _request_redaction,
    "round.vote": _vote,
    "session.enter_record": _record_meeting,
    **dict.fromkeys(
        ("payment.request", "payment.request_retention", "project.request_again", "project.ask_rest"),
        _request_payment,
    ),
}
"""Tasks that take more than one form, or whose answers must be read from the page."""
