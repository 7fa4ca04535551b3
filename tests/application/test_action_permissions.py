"""Every action that a view, job or command calls checks its permission with `permit`.

Functions called only by other actions and hooks rely on their caller's check.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator

from support.code import ROOT, nodes, parsed

PACKAGE = ROOT / "micro_projects"
WITHOUT = {
    "disclosure/corrections/actions.py require_second_person": "itself a guard: who may confirm",
    "disclosure/corrections/actions.py require_unconcerned": "itself a guard: who may confirm",
    "deliberation/council/convening/actions.py may_convene": "a question, for showing the form",
    "deliberation/moderation/review_actions.py may_decide": "a question, for showing the form",
    "deliberation/moderation/review_actions.py find_hiding_bar": "a question, for showing the form",
    "deliberation/moderation/review_actions.py is_second_person": "a question, for showing the form",
    "deliberation/moderation/review_actions.py may_abridge": "a question, for showing the form",
    "deliberation/moderation/review_actions.py may_read": "a question, for showing the form",
    "execution/on_screen/debts/actions.py require_decider": "itself a guard: who decides a write-off",
    "deliberation/discussion/questions/actions.py may_answer": "a question, for showing the form",
    "deliberation/forums/participation_actions.py lineup_for": "a reading before `reply`, which asks",
    "community/files/actions.py attach_file": "part of the act that a file belongs to",
    "disclosure/objections/actions.py standing_of": "a question, for showing the form",
    "disclosure/objections/decision_actions.py has_conflict": "a question, for showing the form",
    "disclosure/objections/decision_actions.py is_handler": "a question, for showing the form",
    "supervision/oversight/visits/actions.py may_post_photo": "a question, for showing the form",
    "neighbourhood/service_requests/fault_actions.py confirm_repair": "`require_checker` and `post_update` ask",
    "neighbourhood/service_requests/fault_actions.py require_checker": "itself a guard: who confirms a repair",
    "supervision/oversight/outside/actions.py require_own_draft": "itself a guard: who may edit the draft",
    "supervision/oversight/findings/actions.py may_review": "a question, for showing the form",
    "supervision/oversight/visits/actions.py require_serving": "itself a guard: who serves on this project",
    "community/people/requests/actions.py require_own_number": "itself a guard: who knows the account's number",
    "community/people/actions.py require_independent_signer": "itself a guard: who may sign for money",
    "execution/project/deadline_actions.py restart_deadline": "by the clock, or part of the act that frees a task",
    "community/people/actions.py force_password_reset": "by whoever operates the machine",
    "community/people/actions.py record_sign_in": "signing in is for everybody",
    "community/people/staff_import_actions.py import_roles": "by whoever operates the machine",
    "community/people/merge_actions.py join": "by whoever operates the machine",
    "community/people/activation/actions.py put_in_force": "by whoever operates the machine",
    "community/places/actions.py import_calendar": "by whoever operates the machine",
    "community/places/map_actions.py put_map": "by whoever operates the machine",
}
"""Entry points that do not call `permit`, with the reason."""
ENTRANCES = ("*views.py", "*jobs.py", "*commands.py", "command.py", "ops/startup.py")


def actions() -> dict[str, ast.FunctionDef]:
    """Return the public functions in action modules that take `by`."""
    return {
        f"{path.relative_to(PACKAGE)} {node.name}": node
        for path in sorted(PACKAGE.rglob("*actions*.py"))
        for node in parsed(path.relative_to(ROOT)).body
        if isinstance(node, ast.FunctionDef)
        and not node.name.startswith("_")
        and "by" in [a.arg for a in (*node.args.args, *node.args.kwonlyargs)]
    }


def called_from_outside() -> set[str]:
    """The actions that views, jobs and commands call."""
    found: set[str] = set()
    for pattern in ENTRANCES:
        for path in sorted(PACKAGE.rglob(pattern)):
            walked = nodes(path.relative_to(ROOT))
            modules = dict(_imported(walked))
            for node in walked:
                if isinstance(node, ast.Call):
                    found |= set(_target(node.func, modules))
    return found


def _imported(walked: tuple[ast.AST, ...]) -> Iterator[tuple[str, str]]:
    """What each imported name stands for: ``package/module.py``, or ``package/module.py function``."""
    for node in walked:
        if isinstance(node, ast.ImportFrom) and (node.module or "").startswith("micro_projects."):
            parts = str(node.module).split(".")[1:]
            for alias in node.names:
                name = alias.asname or alias.name
                if PACKAGE.joinpath(*parts, f"{alias.name}.py").is_file():
                    yield name, f"{'/'.join(parts)}/{alias.name}.py"
                else:
                    yield name, f"{'/'.join(parts)}.py {alias.name}"


def _target(func: ast.expr, modules: dict[str, str]) -> Iterator[str]:
    if isinstance(func, ast.Attribute) and isinstance(func.value, ast.Name) and func.value.id in modules:
        yield f"{modules[func.value.id]} {func.attr}"
    elif isinstance(func, ast.Name) and func.id in modules:
        yield modules[func.id]


def _calls_permit(name: str, known: dict[str, ast.FunctionDef], seen: frozenset[str] = frozenset()) -> bool:
    """Whether a function calls `permit`, itself or through one of its own file."""
    file, _, own = name.partition(" ")
    top = parsed((PACKAGE / file).relative_to(ROOT)).body
    here = {node.name: node for node in top if isinstance(node, ast.FunctionDef)}
    for node in ast.walk(here[own]):
        called = getattr(node.func, "id", "") if isinstance(node, ast.Call) else ""
        if called in ("permit", "permit_step"):
            return True
        if (
            called in here
            and called not in seen
            and _calls_permit(f"{file} {called}", known, seen | {own, called})
        ):
            return True
    return False


def test_every_externally_called_action_checks_permission() -> None:
    known = actions()
    assert len(known) > 40
    outside = called_from_outside() & set(known)
    assert len(outside) > 20
    silent = {name for name in outside if not _calls_permit(name, known)}
    assert silent - set(WITHOUT) == set(), "Call permit(by, …) first, or give the reason in WITHOUT"
    assert set(WITHOUT) - silent == set(), "these ask now, or are not called: take their line away"


def _iter_permission_names(*functions: str) -> Iterator[tuple[str, object]]:
    """Yield the place and the literal permission of each call of these functions."""
    for path in sorted(PACKAGE.rglob("*.py")):
        for node in nodes(path.relative_to(ROOT)):
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") in functions:
                at = 0 if getattr(node.func, "id", "") == "allow" else 1
                if len(node.args) > at and isinstance(act := node.args[at], ast.Constant):
                    yield f"{path.relative_to(PACKAGE)}:{node.lineno}", act.value


def test_every_permission_name_used_is_declared() -> None:
    """Every literal passed to `permit` or `may` is in some package's `access.ACTS`."""
    from micro_projects import registry

    table = {act for module in registry.modules("access") for act in getattr(module, "ACTS", {})}
    used = _iter_permission_names("permit", "permit_step", "may", "allow")
    assert not [pair for pair in used if pair[1] not in table], "Add these to ACTS in the package's access.py"


def test_every_step_on_screen_is_refused_on_paper() -> None:
    from micro_projects.execution.project.step_rules import ON_SCREEN

    steps = {f"project.{act}" for act in ON_SCREEN}
    assert not [pair for pair in _iter_permission_names("permit") if pair[1] in steps], "Call permit_step"
    assert {act for _where, act in _iter_permission_names("permit_step")} == steps
