"""Names and URLs are checked in every template branch, since Jinja only checks the branches that run."""

import ast

import pytest
from jinja2 import nodes

from support import code
from support.code import ROOT

pytestmark = pytest.mark.integration

JINJAS = {"caller", "loop", "super"}


def calls(template):
    return [call for call in template.find_all(nodes.Call) if isinstance(call.node, nodes.Name)]


def defined_names(template):
    """Return a template's macros, imports and variables."""
    imported = (name for line in template.find_all(nodes.FromImport) for name in line.names)
    return (
        {macro.name for macro in template.find_all(nodes.Macro)}
        | {name if isinstance(name, str) else name[1] for name in imported}
        | {name.name for name in template.find_all(nodes.Name) if name.ctx != "load"}
    )


def given_by_views():
    every = [
        node
        for file in (ROOT / "micro_projects").rglob("*.py")
        for node in code.nodes(file.relative_to(ROOT))
    ]
    keys = (key for node in every if isinstance(node, ast.Dict) for key in node.keys)
    return {node.arg for node in every if isinstance(node, ast.keyword)} | {
        key.value for key in keys if isinstance(key, ast.Constant)
    }


def find_undefined_calls(app, parsed):
    known = JINJAS | set(app.jinja_env.globals) | given_by_views()
    with app.test_request_context():
        app.update_template_context(everywhere := {})
    lacking = {
        name: {call.node.name for call in calls(template)} - defined_names(template) - known - set(everywhere)
        for name, template in parsed.items()
    }
    return {name: those for name, those in lacking.items() if those}


def find_unbuildable_urls(app, parsed):
    def is_built(endpoint, call):
        given = {keyword.key for keyword in call.kwargs}
        rules = app.url_map.iter_rules(endpoint) if endpoint in app.view_functions else ()
        return any(call.dyn_kwargs or rule.arguments <= given | set(rule.defaults or ()) for rule in rules)

    return [
        f"{name}:{call.lineno}"
        for name, template in parsed.items()
        if not name.startswith("demo/")
        for call in calls(template)
        if call.node.name == "url_for" and isinstance(call.args[0], nodes.Const)
        if not is_built(call.args[0].value, call)
    ]


def test_templates_call_only_defined_names_and_build_only_complete_urls(app):
    environment = app.jinja_env
    parsed = {
        name: environment.parse((ROOT / "templates" / name).read_text())
        for name in environment.list_templates()
    }
    assert find_undefined_calls(app, parsed) == {}
    assert find_unbuildable_urls(app, parsed) == []
