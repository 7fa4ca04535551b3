"""Macros imported with context are rebuilt for every page; those without it are cached and cannot read it."""

import re
from functools import cache

import pytest
from jinja2 import meta, nodes

from support.code import ROOT

pytestmark = pytest.mark.fast

IMPORT = re.compile(r'{%-? (?:from|import) "([^"]+)"([^%]*)%}')


def test_macros_are_imported_with_context_only_when_they_need_it(app):
    environment = app.jinja_env

    @cache
    def needs(name):
        parsed = environment.parse((ROOT / "templates" / name).read_text())
        done_once = [
            node
            for node in parsed.body
            if not isinstance(node, nodes.Macro | nodes.Import | nodes.FromImport | nodes.Output)
        ]
        inner = meta.find_referenced_templates(parsed)
        return bool(done_once or meta.find_undeclared_variables(parsed) or any(map(needs, inner)))

    wrong = [
        f"{file.relative_to(ROOT)}: {name}"
        for file in sorted((ROOT / "templates").rglob("*.html"))
        for name, rest in IMPORT.findall(file.read_text())
        if needs(name) != ("with context" in rest)
    ]
    assert wrong == []
