"""Every form that replaces a stored record uses the optimistic lock."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from flask import Flask

from micro_projects.web.forms import Form
from support import code

pytestmark = pytest.mark.fast

EXEMPT = {
    "It adds a record and replaces none.": """
        audits.draw founding.record_handover library.copy neighbourhood.draft_partner_post
        neighbourhood.follow_up_question neighbourhood.propose people.correct_household people.correct_name
        people.join people.name_substitute people.register_address projects.procure projects.reinvite
        projects.request_acceptance projects.schedule_activity proposals.new_post voting.paper_hand_in
        projects.deliver people.add_resident_post oversight.enter_outside_inspection funds.contribute
    """,
    "It is a step taken once: the action refuses a second.": """
        audits.look bank.review_explanations council.decide_suggestion council.end_member council.give_word
        council.rule_on_point founding.show_deaths funds.end_pledge neighbourhood.answer_question neighbourhood.sort
        projects.cancel_activity projects.complete_invoice projects.review_import voting.paper_count
        projects.answer_hearing council.certify council.count council.not_certified council.void_before
        deliberation.report_visit forums.record_announced
    """,
    "It answers what its page shows, and checks that with require_unchanged.": """
        bank.undo_match council.return_record funds.decline_strike letters.answer_dispute
        neighbourhood.change_category projects.decline_reversal projects.say_its_side proposals.screen voting.explain
        oversight.edit_outside_inspection oversight.return_outside_inspection
    """,
    "It edits several records at once, and checks the version of each.": "projects.papers projects.show_pile",
    "It checks the version of its draft, as the papers page does.": "projects.prepare_form",
    "It changes only what the user has just entered or asked for, and sends no old values back.": """
        people.account people.mend_resident people.show_leave people.sign_in_post
        projects.take_attendance viewpoints.mark council.ask_secret voting.sheet voting.take
        viewpoints.answer viewpoints.counter_post oversight.lot
        projects.delete_form_template projects.edit_form_template projects.mark_claims
    """,
}
"""Why a form that looks like an edit cannot undo a newer save, and the endpoints to which that applies."""
ADVICE = (
    "These forms open with stored values or overwrite them. Pass those values to record_values() when rendering, "
    "and wrap the write in guard_edit() (web/optimistic_lock.py). If the form cannot undo a newer save, add it to "
    "EXEMPT under the reason."
)
Function = Callable[..., Any]


def _parse(function: Function) -> ast.AST:
    path = Path(function.__code__.co_filename).resolve().relative_to(code.ROOT)
    return next(node for node in code.functions(code.parsed(path)) if node.name == function.__name__)


@cache
def _walk(function: Function) -> list[ast.AST]:
    return list(ast.walk(_parse(function)))


def _get_name(call: ast.Call) -> str:
    return getattr(call.func, "id", None) or getattr(call.func, "attr", "")


def _iter_callees(function: Function) -> Iterator[Function]:
    """Yield the application's functions that `function` refers to, as ``name`` or ``module.name``."""
    for node in _walk(function):
        found = function.__globals__.get(node.id) if isinstance(node, ast.Name) else None
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name):
            module = function.__globals__.get(node.value.id)
            found = getattr(module, node.attr, None) if inspect.ismodule(module) else None
        if inspect.isfunction(found):
            found = inspect.unwrap(found)
            if found.__module__.startswith("micro_projects.") and not found.__module__.startswith(
                ("micro_projects.web", "micro_projects.kernel", "micro_projects.db")
            ):
                yield found


def _gather(function: Function, belongs: Callable[[Function], bool]) -> list[Function]:
    """Return `function` and the helpers that it reaches through functions for which `belongs` holds."""
    gathered = [function]
    for caller in gathered:
        gathered += [
            callee for callee in set(_iter_callees(caller)) if belongs(callee) and callee not in gathered
        ]
    return gathered


def _gather_view(view: Function) -> list[Function]:
    view = inspect.unwrap(view)
    return _gather(view, lambda callee: callee.__module__ == view.__module__ or "handle_" in callee.__name__)


def _prefills(node: ast.AST) -> bool:
    """Return whether a node gives a form the values of a record."""
    if not isinstance(node, ast.Call):
        return False
    is_form = _get_name(node)[:1].isupper()
    has_record = any(keyword.arg in ("obj", "data") for keyword in node.keywords)
    return (is_form and has_record) or _get_name(node) in (
        "fill",
        "fill_from",
        "populate_obj",
        "record_values",
    )


def _overwrites(action: Function) -> bool:
    """Return whether an action stores an argument in an existing row, with no change of state to stop a repeat."""
    parts = _gather(
        action, lambda callee: callee.__module__ == action.__module__ and callee.__name__[0] == "_"
    )
    calls = {_get_name(node) for part in parts for node in _walk(part) if isinstance(node, ast.Call)}
    if any("transition" in name for name in calls):
        return False
    arguments = set(inspect.signature(action).parameters) - {"by", "now", "at"}
    stores_argument = any(
        isinstance(node, ast.Assign)
        and any(isinstance(target, ast.Attribute) for target in node.targets)
        and any(isinstance(name, ast.Name) and name.id in arguments for name in ast.walk(node.value))
        for node in _walk(action)
    )
    return stores_argument or bool(calls & {"merge", "setattr"})


def is_unlocked_edit(view: Function, page: Function) -> bool:
    """Return whether a POST `view`, whose form `page` shows, seems to replace a record without the lock."""
    handlers = _gather_view(view)
    calls = {_get_name(node) for handler in handlers for node in _walk(handler) if isinstance(node, ast.Call)}
    if "guard_edit" in calls:
        return False
    actions = {
        callee
        for handler in handlers
        for callee in _iter_callees(handler)
        if "action" in callee.__module__.rpartition(".")[2]
    }
    is_prefilled = any(_prefills(node) for part in _gather_view(page) for node in _walk(part))
    return is_prefilled or any(_overwrites(action) for action in actions)


def _find_unlocked_edits(app: Flask) -> set[str]:
    rules = [rule for rule in app.url_map.iter_rules() if not rule.endpoint.startswith(("api_v1.", "demo."))]
    pages = {rule.rule: rule.endpoint for rule in rules if "GET" in (rule.methods or ())}
    views = app.view_functions
    return {
        rule.endpoint
        for rule in rules
        if "POST" in (rule.methods or ())
        and is_unlocked_edit(views[rule.endpoint], views[pages.get(rule.rule, rule.endpoint)])
    }


def test_every_editing_form_is_locked_or_exempt_for_a_reason(app: Flask) -> None:
    code.import_all()
    unlocked = _find_unlocked_edits(app)
    exempt = set(" ".join(EXEMPT.values()).split())
    assert not unlocked - exempt, f"{sorted(unlocked - exempt)}: {ADVICE}"
    assert not exempt - set(app.view_functions), "EXEMPT names an endpoint that no longer exists"


def test_sweep_notices_a_prefilled_form_without_the_lock() -> None:
    def edit_record(record: object) -> Form:
        return Form(obj=record)

    assert is_unlocked_edit(edit_record, edit_record)
