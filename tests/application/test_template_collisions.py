"""No macro, import or top-level variable of a template hides a value with the same name.

Jinja puts all of them into one context, shared by a page and its base templates, and the last assignment silently wins.
"""

import ast
from functools import cache

import pytest
from jinja2 import DictLoader, Environment, meta, nodes

from support import code
from support.code import ROOT

PROVIDED_BY_BASE = {"page_title"}
"""What base templates set on purpose for their pages."""
CHOSEN_BY_VIEWS = ("_frame/page.html", "voting/booths/booth_frame.html")
"""The candidates where a page extends a variable."""


def find_definitions(body):
    """Top-level names and where each comes from: the same import in two templates is no collision."""
    for node in body:
        if isinstance(node, nodes.Macro):
            yield node.name, node
        elif isinstance(node, nodes.Import):
            yield node.target, (node.template.value,)
        elif isinstance(node, nodes.FromImport):
            for name in node.names:
                original, alias = (name, name) if isinstance(name, str) else name
                yield alias, (node.template.value, original)
        elif isinstance(node, nodes.Assign | nodes.AssignBlock):
            targets = [node.target, *node.target.find_all(nodes.Name)]
            yield from ((target.name, node) for target in targets if isinstance(target, nodes.Name))
        elif isinstance(node, nodes.If):
            yield from find_definitions([*node.body, *node.elif_, *node.else_])


def find_collisions(environment, passed):
    """`passed`: the variables that views give to each template."""

    @cache
    def parse(name):
        return environment.parse(environment.loader.get_source(environment, name)[0])

    @cache
    def list_bases(name):
        direct = [
            base
            for line in parse(name).find_all(nodes.Extends)
            for base in [constant.value for constant in line.find_all(nodes.Const) if constant.value]
            or CHOSEN_BY_VIEWS
        ]
        return {*direct, *(above for base in direct for above in list_bases(base))}

    @cache
    def list_inputs(name):
        """What a template, with the parts that share its context, reads without defining it."""
        parts = parse(name).find_all((nodes.Include, nodes.Import, nodes.FromImport))
        shared = [
            part.template.value for part in parts if part.with_context and hasattr(part.template, "value")
        ]
        read = meta.find_undeclared_variables(parse(name)).union(*map(list_inputs, shared))
        return read - dict(find_definitions(parse(name).body)).keys()

    found = set()
    for page in environment.list_templates(extensions=["html"]):
        own, given = dict(find_definitions(parse(page).body)), passed.get(page, set())
        # a page may derive a variable from the view's own, but never replace it with a macro
        macros = {name for name, source in own.items() if isinstance(source, nodes.Macro | tuple)}
        found |= {f"{page}: {name} hides the view's variable" for name in macros & given}
        for base in list_bases(page):
            found |= {f"{page}: {name} hides a variable of {base}" for name in macros & list_inputs(base)}
            for name, source in find_definitions(parse(base).body):
                read = name in list_inputs(page) - PROVIDED_BY_BASE
                if own.get(name, source) != source or read or name in given:
                    found.add(f"{page}: {name} is hidden by {base}")
    return sorted(found)


def list_view_variables():
    passed = {}
    for file in (ROOT / "micro_projects").rglob("*.py"):
        for call in code.nodes(file.relative_to(ROOT)):
            if isinstance(call, ast.Call) and call.args and isinstance(call.args[0], ast.Constant):
                passed.setdefault(call.args[0].value, set()).update(keyword.arg for keyword in call.keywords)
    return passed


@pytest.mark.integration
def test_no_name_in_any_template_hides_another(app):
    assert find_collisions(app.jinja_env, list_view_variables()) == []


@pytest.mark.parametrize(
    ("page", "passed", "expected"),
    [
        ("{% block a %}{% if two_step %}on{% endif %}{% endblock %}", [], "two_step is hidden by base.html"),
        ("{% set two_step = 1 %}", [], "two_step is hidden by base.html"),
        ("", ["two_step"], "two_step is hidden by base.html"),
        ("{% macro day() %}{% endmacro %}", ["day"], "day hides the view's variable"),
        ("{% macro nav() %}{% endmacro %}", [], "nav hides a variable of base.html"),
    ],
)
def test_each_kind_of_collision_is_found(page, passed, expected):
    templates = {
        "parts.html": "{% macro two_step() %}{% endmacro %}",
        "base.html": "{% from 'parts.html' import two_step %}{{ nav }}{% block a %}{% endblock %}",
        "page.html": "{% extends 'base.html' %}" + page,
    }
    found = find_collisions(
        Environment(loader=DictLoader(templates), autoescape=True), {"page.html": set(passed)}
    )
    assert found == [f"page.html: {expected}"]
