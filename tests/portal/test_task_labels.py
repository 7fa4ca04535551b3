"""Every task has a short title and a button, in both languages."""

import ast
import re
from importlib import import_module
from pathlib import Path

import pytest
from flask_babel import pgettext

import micro_projects
from micro_projects.community.next_steps.display import word_task
from micro_projects.execution.next_steps.steps import _NAMES
from micro_projects.execution.project.step_rules import STEPS
from micro_projects.kernel import task_labels
from micro_projects.kernel.task_labels import Button, find_label, label_task
from micro_projects.portal.task_groups import remove_codes

ROOT = Path(micro_projects.__file__).parent
STEP_NAME = re.compile(r"[a-z_]+(\.[a-z_]+)+")
BUILDER = re.compile(r"NextStep|assign\w*|offer\w*|build_step|ask_author|partial|replace")
WAIT = re.compile(r".*\.(wait|await_\w+)")
OTHER_WAITS = {
    "draw.rank",
    "notice.run",
    "notice.take_effect",
    "objection.lapse",
    "objection.reassign",
    "redaction.destroy",
}
"""Steps without roles are nobody's task."""


def read_sources(word):
    """Yield the imported module and the syntax tree of each source file that mentions `word`."""
    for path in sorted(ROOT.rglob("*.py")):
        parts = path.relative_to(ROOT.parent).with_suffix("").parts
        source = path.read_text(encoding="utf-8")
        if re.search(word, source) and "api" not in parts:
            yield import_module(".".join(parts)), ast.parse(source)


def list_step_names(tree):
    """Yield the step names that a module passes to a builder of steps or assigns to `name`."""
    for node in ast.walk(tree):
        values = []
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and BUILDER.fullmatch(node.func.id):
            values = [*node.args, *(keyword.value for keyword in node.keywords if keyword.arg == "name")]
        elif isinstance(node, ast.Assign) and re.match(r"\(?name\b", ast.unparse(node.targets[0])):
            values = [node.value]
        for value in values:
            for case in (value.body, value.orelse) if isinstance(value, ast.IfExp) else (value,):
                name = case.elts[0] if isinstance(case, ast.Tuple) and case.elts else case
                if isinstance(name, ast.Constant) and STEP_NAME.fullmatch(str(name.value)):
                    yield name.value


def test_every_step_declares_its_label():
    names = {
        name
        for _module, tree in read_sources(r"\bNextStep\b|assign_step|offer_to_viewer")
        for name in list_step_names(tree)
    }
    names |= {_NAMES.get(what, f"project.{what}") for what in STEPS}
    tasks = {name for name in names - OTHER_WAITS if not WAIT.fullmatch(name)}
    assert {"proposal.screen", "bank.send_order", "mediation.decide", "payment.release"} <= tasks
    assert sorted(name for name in tasks if not find_label("", name)) == [], "Call label_task beside the step"


def test_every_chore_declares_its_label():
    wordings = {
        getattr(module, node.args[0].id)
        for module, tree in read_sources(r"TaskItem\(")
        for node in ast.walk(tree)
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "TaskItem"
        if node.args and isinstance(node.args[0], ast.Name) and hasattr(module, node.args[0].id)
    }
    assert len(wordings) > 10
    assert sorted(what for what in wordings if not find_label(what)) == [], "Call label_task beside the chore"


def test_titles_are_short_and_translated(inside):
    with inside.test_request_context(headers={"Cookie": "lang=en"}):
        titles = {label.title: pgettext("task", label.title) for label in task_labels._LABELS.values()}
        buttons = [pgettext("task", button.value) for button in Button]
    assert len(titles) > 100
    assert [title for title in titles if len(title) > 10 or "%" in title] == []
    assert [title for title in titles.values() if len(title) > 40 or not title.isascii()] == []
    assert [button for button in buttons if len(button) > 10 or not button.isascii()] == []


def test_task_cannot_have_two_labels(inside):
    with pytest.raises(ValueError, match="already has a label"):
        label_task("proposal.screen", "别的标题", Button.OPEN)


def test_step_of_another_program_is_titled_with_its_wording(inside):
    with inside.test_request_context():
        words = word_task("核对%(n)d份材料", {"n": 2}, "plugin.check")
    assert (words.title, words.button, words.detail) == ("核对2份材料", "去办理", "")


def test_wording_that_names_a_code_gives_way_to_the_title(inside):
    with inside.test_request_context():
        words = word_task("张贴公示%(code)s并登记", {"code": "FT-LH-2026-N1"}, "notice.post")
    assert (words.title, words.detail, words.sentence) == ("张贴公示并登记", "", "张贴公示并登记")


@pytest.mark.parametrize(
    ("title", "shown"),
    [
        ("议事会会议FT-LH-2026-S2", "议事会会议"),
        ("Council meeting FT-LH-S2", "Council meeting"),
        ("换20盏LED-T8灯", "换20盏LED-T8灯"),
        ("FT-LH-2026-001", "FT-LH-2026-001"),
    ],
)
def test_titles_lose_only_the_codes_of_records(title, shown):
    assert remove_codes(title, "FT-LH") == shown
