"""The translation check, which `make check` runs on the application, finds what it should."""

import importlib.util
import subprocess
from pathlib import Path
from types import ModuleType

import pytest
from flask import Flask, render_template_string
from flask_babel import lazy_pgettext

from support.code import ROOT

pytestmark = pytest.mark.fast


@pytest.fixture(scope="module")
def translations() -> ModuleType:
    """scripts/translations.py."""
    spec = importlib.util.spec_from_file_location("translations", ROOT / "scripts" / "translations.py")
    assert spec is not None
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    import sys

    sys.modules["translations"] = module
    spec.loader.exec_module(module)
    return module


CODE = """
'''文档里的中文不算。'''
A = N_("需要%(n)s人附议。")
B = _("公示")
C = ngettext("%(num)s票", "%(num)s票", 2)
"""
GOOD = """
msgid "需要%(n)s人附议。"
msgstr "%(n)s people must second it."

msgid "公示"
msgstr "Public notice"

msgid "%(num)s票"
msgid_plural "%(num)s票"
msgstr[0] "%(num)s vote"
msgstr[1] "%(num)s votes"
"""


def project(tmp_path: Path, code: str = CODE, template: str = "", **po: str) -> Path:
    """A small project."""
    en = tmp_path / "micro_projects" / "translations" / "en"
    en.mkdir(parents=True)
    (tmp_path / "templates").mkdir()
    (tmp_path / "micro_projects" / "rules.py").write_text(code)
    (tmp_path / "templates" / "page.html").write_text(template)
    for name, text in po.items():
        (en / f"{name}.po").write_text(text)
    return tmp_path


@pytest.mark.parametrize(
    ("change", "said"),
    [
        ({}, []),
        ({"part": GOOD.replace('"Public notice"', '""')}, ["part.po: no English: 公示"]),
        (
            {"part": GOOD.replace('msgid "公示"\nmsgstr "Public notice"\n', "")},
            ["micro_projects/rules.py:4: no English: 公示"],
        ),
        ({"part": "#, fuzzy" + GOOD}, ["part.po: fuzzy: 需要%(n)s人附议。"]),
        ({"part": GOOD.replace("%(n)s people", "%(m)s people")}, ["its places are ['m'], not ['n']"]),
        ({"part": GOOD + '\nmsgid "旧的"\nmsgstr "Old"\n'}, ["part.po: obsolete: 旧的"]),
        ({"former": '\nmsgid "旧的"\nmsgstr "Old"\n'}, []),
        ({"part": GOOD.replace("Public notice", "公示 notice")}, ["Chinese in the English"]),
        ({"other": '\nmsgid "公示"\nmsgstr "Notice"\n'}, ["two different English texts: 公示"]),
        ({"template": "<p>{{ _('公示') }}</p>{# 注 #}<b lang='zh-CN'>中文</b>"}, []),
        ({"part": GOOD.replace("%(n)s people", "%(n)s {person|people}")}, []),
        ({"part": GOOD.replace("%(n)s people", "%(n)s person|people}")}, ["stands whole, after a number"]),
        ({"part": GOOD.replace("Public notice", "{notice|notices}")}, ["stands whole, after a number"]),
        (
            {"template": "{{ _('需要%(n)s人附议。', n=2) }}{% if so %}{{ _('公示') }}{% endif %}"},
            ["templates/page.html:1: no space before: 公示"],
        ),
        (
            {"template": "{{ _('需要%(n)s人附议。', n=2) }}\n{%- if so -%}\n  {{ _('公示') }}\n{% endif %}"},
            ["templates/page.html:3: no space before: 公示"],
        ),
        ({"template": "{{ _('需要%(n)s人附议。', n=2) }}\n{{ _('公示') }}"}, []),
        ({"template": "<p>公示</p>"}, ["templates/page.html:1: Chinese outside _(): <p>公示</p>"]),
        ({"template": "{{ row('合计') }}"}, ["templates/page.html: Chinese outside _(): 合计"]),
        (
            {"code": CODE + 'D = "没有标记的话"\n'},
            ["micro_projects/rules.py:6: Chinese outside _(): 没有标记的话"],
        ),
        ({"code": CODE + 'D = "没有标记的话"  # zh only\n'}, []),
    ],
)
def test_translation_check_reports_each_kind_of_problem(
    translations: ModuleType, tmp_path: Path, change: dict[str, str], said: list[str]
) -> None:
    found = translations.faults(project(tmp_path, **{"part": GOOD, **change}))
    assert len(found) == len(said)
    assert all(part in line for part, line in zip(said, found, strict=True))


def test_missing_translation_suggests_po_file_of_neighbouring_messages(
    translations: ModuleType, tmp_path: Path
) -> None:
    root = project(
        tmp_path, CODE + 'D = _("新的一句")', part=GOOD, other='msgid "别处"\nmsgstr "Elsewhere"\n'
    )
    assert "# ---- paste into micro_projects/translations/en/part.po" in translations.missing(root)


@pytest.mark.parametrize("source", ["micro_projects/execution/buttons.py", "templates/execution/page.html"])
@pytest.mark.parametrize("own", ["execution/projects.po", "execution.po"])
def test_missing_translation_stays_in_its_package_wherever_its_neighbours_are(
    translations, tmp_path, source, own
):
    files = {
        source: '{{ _("别处"), _("新的一句") }}',
        translations.ENGLISH / "supervision/oversight.po": 'msgid "别处"\nmsgstr "Elsewhere"\n',
        translations.ENGLISH / own: "",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert translations.missing(tmp_path).startswith(f"# ---- paste into {translations.ENGLISH / own}\n")


def test_missing_translations_of_uncommitted_files_leave_other_folders_unread(translations, tmp_path):
    root = project(tmp_path, template="{{ _('早已提交') }}", part=GOOD)
    for command in ("init -q", "add .", "-c user.name=t -c user.email=t@example.org commit -qm start"):
        subprocess.run(["git", *command.split()], cwd=root, check=True)
    (root / "micro_projects" / "views.py").write_text('A = _("新的一句")')

    stanzas = translations.missing(root, only=translations.list_changed_files(root))

    assert "新的一句" in stanzas
    assert "早已提交" not in stanzas
    assert "translations/en/part.po" in stanzas


def test_missing_translations_are_printed_as_valid_po_entries(
    translations: ModuleType, tmp_path: Path
) -> None:
    root = project(tmp_path)
    stanzas = translations.missing(root)
    assert "#: micro_projects/rules.py:4" in stanzas
    (root / "micro_projects" / "translations" / "en" / "part.po").write_text(stanzas)
    assert {line.split(":")[1].strip() for line in translations.faults(root)} == {"no English"}


@pytest.mark.parametrize(("lang", "said"), [("zh", "核对 核对 核对"), ("en", "Checked Check Check")])
def test_message_context_distinguishes_state_from_button(app: Flask, lang: str, said: str) -> None:
    template = '{{ _("核对") }} {{ pgettext("button", "核对") }} {{ on_a_form }}'
    with app.test_request_context(headers={"Accept-Language": lang}):
        assert render_template_string(template, on_a_form=lazy_pgettext("button", "核对")) == said
