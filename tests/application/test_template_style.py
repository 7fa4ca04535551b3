"""The template check in `make check` accepts readable templates and reports the others."""

import runpy
from pathlib import Path

import pytest

from support.code import ROOT

check_templates = runpy.run_path(str(ROOT / "scripts" / "check_templates.py"))["main"]


@pytest.mark.parametrize(
    "source",
    [
        "{% if rows %}\n  <p>\n    <br>\n    text\n  </p>\n{% else %}\n  <p>none</p>\n{% endif %}",
        '<a class="button"\n   href="{{ url_for(\'front.home\') }}#top">\n  text\n</a>',
        "{{ _('" + "长" * 130 + "') }}",
        "{% for x, y in points %}{{ _('%(n)s', n=x) }}{% endfor %}",
    ],
)
def test_readable_template_passes(tmp_path: Path, source: str) -> None:
    (tmp_path / "page.html").write_text(source, "utf-8")
    assert check_templates([str(tmp_path)]) == 0


@pytest.mark.parametrize(
    ("source", "problem"),
    [
        ("{{ _('长') }}" * 11, "1: line is longer than 120"),
        ("<ul>\n<li>text</li>\n</ul>", "2: indent the content"),
        ("{% if rows %}\n  some\n{% else %}\nnone\n{% endif %}", "4: indent the content"),
        ("<p>\n   text\n</p>", "2: indent in steps of 2"),
        ("{% for p in projects %}{% endfor %}", "1: name the variable 'p'"),
        ("{% macro field(f) %}{% endmacro %}", "1: name the variable 'f'"),
        ("{{ '/projects/' ~ code }}", "1: build the URL"),
        ('<a href="/projects/{{ code }}">text</a>', "1: build the URL"),
    ],
)
def test_problem_is_reported_with_its_line(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], source: str, problem: str
) -> None:
    (tmp_path / "page.html").write_text(source, "utf-8")
    assert check_templates([str(tmp_path)]) == 1
    assert f"page.html:{problem}" in capsys.readouterr().out
