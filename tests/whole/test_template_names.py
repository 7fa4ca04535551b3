"""Jinja finds out that a name or an address is wrong only in a branch that is taken; these look into every branch."""

import ast

import pytest
from jinja2 import nodes

from support.code import ROOT

JINJAS = {"caller", "loop", "super"}


@pytest.fixture
def parsed(app):
    environment = app.jinja_env
    return {
        name: environment.parse((ROOT / "templates" / name).read_text())
        for name in environment.list_templates()
    }


def calls(template):
    return [call for call in template.find_all(nodes.Call) if isinstance(call.node, nodes.Name)]


def own(template):
    """Its macros, those it imports, and what it sets."""
    imported = (name for line in template.find_all(nodes.FromImport) for name in line.names)
    return (
        {macro.name for macro in template.find_all(nodes.Macro)}
        | {name if isinstance(name, str) else name[1] for name in imported}
        | {name.name for name in template.find_all(nodes.Name) if name.ctx != "load"}
    )


def given_by_views():
    every = [
        one
        for file in (ROOT / "micro_projects").rglob("*.py")
        for one in ast.walk(ast.parse(file.read_text()))
    ]
    keys = (key for one in every if isinstance(one, ast.Dict) for key in one.keys)
    return {one.arg for one in every if isinstance(one, ast.keyword)} | {
        key.value for key in keys if isinstance(key, ast.Constant)
    }


def test_what_a_template_calls_it_has_or_is_given(app, parsed):
    known = JINJAS | set(app.jinja_env.globals) | given_by_views()
    with app.test_request_context():
        app.update_template_context(everywhere := {})
    lacking = {
        name: {call.node.name for call in calls(template)} - own(template) - known - set(everywhere)
        for name, template in parsed.items()
    }
    assert {name: those for name, those in lacking.items() if those} == {}


def test_an_address_is_one_that_there_is_with_all_its_parts(app, parsed):
    def is_built(endpoint, call):
        given = {keyword.key for keyword in call.kwargs}
        rules = app.url_map.iter_rules(endpoint) if endpoint in app.view_functions else ()
        return any(call.dyn_kwargs or rule.arguments <= given | set(rule.defaults or ()) for rule in rules)

    wrong = [
        f"{name}:{call.lineno}"
        for name, template in parsed.items()
        if not name.startswith("demo/")
        for call in calls(template)
        if call.node.name == "url_for" and isinstance(call.args[0], nodes.Const)
        if not is_built(call.args[0].value, call)
    ]
    assert wrong == []
