"""Tests run the application's real functions, and wait for conditions instead of sleeping.

A test may change a constant, or replace a library or the operating system. Provoke failures by their real cause.
Count work with `support/statements.py` and `support/work_counter.py`, and implement hooks with
`support/hook_registration.py`.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

import pytest

from support.code import ROOT, files, parsed

OURS = ("micro_projects", "config", "wsgi")
ALLOWED_PATCHES = {
    # these observe every test, then call the real function
    "support/scheduler_check.py": {"scheduler.list_candidate_jobs", "scheduler.due_of"},
    "support/audit_scope_check.py": {"audit_trail._build_entry_values"},
    "support/disclosure_check.py": {"writer._write_entry"},
    "support/action_coverage.py": {"audit_trail._build_entry_values"},
    # keeps test dates stable whichever years the holidays package knows
    "support/known_holidays.py": {"calendar_source.is_announced"},
    # voids the round between two steps of the real function's caller, then calls the real function
    "faults/test_concurrent_imports.py": {"decryption_actions.records"},
    # changes a setting of the running application
    "execution/money/bank/test_second_person.py": {"bank.app.extensions.settings"},
    # the library's own hasher at its lowest cost
    "support/password_hashing.py": {"people_actions._HASHER", "people_actions._DUMMY_HASH"},
    # the next test's database
    "support/application.py": {"db.engines[None]"},
    # this adds hook implementations and removes none
    "support/hook_registration.py": {"binding.hook.functions"},
    # the string API is tried on hooks emptied for the test
    # the rules of order are tested on a stand-in motion, without the months that lead to a real one;
    # real motions: the journeys and the council's test_end_to_end.py, test_recusals.py, test_subdistrict_decisions.py
    "builders/council.py": {"hook.functions"},
    "deliberation/council/test_referred_items.py": {"collect_awaited_motions.functions"},
    # these leave the signed log as earlier releases did, which editing its rows afterwards would break:
    # a masked copy without its entry
    "disclosure/redactions/test_masked_downloads.py": {"db.session.info[shown_parts.REFRESHED]"},
    # a mask that missed the corrections of its post
    "supervision/oversight/test_outside_inspections.py": {"sources.get_correction_kinds"},
    # the real class with an earlier format version, which only earlier releases put in a bundle
    "verification/evidence/test_untampered_bundles.py": {"export.Dataset"},
    # compares one site's policy in both wordings, though a real installation never changes its kind
    "community/site/test_privacy_notice.py": {"sole_community.get"},
    # observes which proposal a skip would follow; the file's other tests run real skips
    "demo/test_skipping.py": {"moving.begin"},
    # `doctor` must notice a package that states no steps, and no real one omits them
    "execution/project/test_next_steps.py": {"next_step_hookspecs.list_next_steps.functions"},
    "portal/test_board.py": {"next_step_hookspecs.list_next_steps.functions"},
}


def imported(tree: ast.Module) -> dict[str, str]:
    """The top package that each imported name comes from."""
    found = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in node.names:
                module = getattr(node, "module", None) or alias.name
                found[(alias.asname or alias.name).split(".")[0]] = module.split(".")[0]
    return found


def root(node: ast.expr) -> str:
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return getattr(node, "id", "")


def called_name(call: ast.Call) -> str:
    return getattr(call.func, "attr", getattr(call.func, "id", ""))


def find_patches(tree: ast.Module) -> Iterator[str]:
    """Find patches and assignments that may replace an application function, including targets of unknown origin."""
    source = imported(tree)
    for node in ast.walk(tree):
        import_line = ast.unparse(node) if isinstance(node, ast.Import | ast.ImportFrom) else ""
        if "unittest" in import_line and "mock" in import_line:
            yield "unittest.mock"
        elif isinstance(node, ast.Attribute | ast.Subscript) and not isinstance(node.ctx, ast.Load):
            if source.get(root(node)) in OURS and not root(node).isupper() and "." in ast.unparse(node):
                yield ast.unparse(node)
        elif isinstance(node, ast.Call) and len(node.args) > 1:
            if called_name(node) not in ("setattr", "delattr", "setitem", "delitem"):
                continue
            on, name, value = node.args[0], ast.unparse(node.args[1]).strip("'"), node.args[-1]
            constant = name.isupper() or isinstance(getattr(value, "value", None), int | float)
            unknown = OURS[0] if isinstance(node.func, ast.Attribute) else ""
            if source.get(root(on), unknown) in OURS and not constant:
                yield f"{ast.unparse(on)}.{name}"


def find_sleeps(node: ast.AST) -> Iterator[int]:
    """Find lines that sleep, except in loops that poll another process."""
    if isinstance(node, ast.Call) and called_name(node) in ("sleep", "wait_for_timeout"):
        yield node.lineno
    if not isinstance(node, ast.While | ast.For):
        for child in ast.iter_child_nodes(node):
            yield from find_sleeps(child)


def parse_test_files(containing: str = "") -> dict[str, ast.Module]:
    paths = [path for path in files(".py", under=("tests",)) if path.parts[0] == "tests"]
    return {
        str(path.relative_to("tests")): parsed(path)
        for path in paths
        if re.search(containing, (ROOT / path).read_text())
    }


@pytest.mark.integration
def test_suite_patches_no_application_functions_beyond_allow_list() -> None:
    assert {
        name: found for name, tree in parse_test_files().items() if (found := set(find_patches(tree)))
    } == ALLOWED_PATCHES


def test_suite_has_no_sleeps_outside_polling_loops() -> None:
    trees = parse_test_files(containing="sleep|wait_for_timeout")
    assert {name: lines for name, tree in trees.items() if (lines := list(find_sleeps(tree)))} == {}


@pytest.mark.parametrize(
    ("line", "found"),
    [
        ("monkeypatch.setattr(scheduler, 'tick', None)", True),
        ("patch.setattr('micro_projects.server.scheduler.tick', other)", True),
        ("patch.setitem(answers, ('site', 'proposal'), other)", True),
        ("setattr(scheduler, 'tick', other)", True),
        ("scheduler.tick = other", True),
        ("from unittest import mock", True),
        ("monkeypatch.setattr(scheduler, 'PACE', 0)", False),
        ("monkeypatch.setattr(os, 'fork', other)", False),
    ],
)
def test_patch_detector_recognises_each_patching_style(line: str, found: bool) -> None:
    assert any(find_patches(ast.parse(f"import os\nfrom micro_projects import scheduler\n{line}"))) == found
