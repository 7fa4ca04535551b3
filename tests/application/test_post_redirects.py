"""Every form redirects after POST, except those listed with a reason."""

from __future__ import annotations

import ast
import inspect
import textwrap
from typing import Any

import pytest
from flask import Flask

from support.code import import_all
from support.resubmission import LISTED

pytestmark = pytest.mark.fast
REDIRECTS = {"redirect", "sign_out_and_redirect", "clear_session_and_redirect", "put_secrets_away"}


def test_every_post_view_redirects_unless_listed(app: Flask) -> None:
    import_all()
    posts = {r.endpoint for r in app.url_map.iter_rules() if "POST" in (r.methods or ())}
    posts = {name for name in posts if not name.startswith("api_v1.")}  # JSON, not forms
    stay = {name for name in posts if not redirects(app.view_functions[name], 3, set())}
    assert stay == set(LISTED)


def redirects(view: Any, depth: int, seen: set[Any]) -> bool:
    """Return whether a view, or a view helper that it calls, redirects."""
    view = inspect.unwrap(view)
    if view in seen:
        return False
    seen.add(view)
    tree = ast.parse(textwrap.dedent(inspect.getsource(view)))
    called = [n.func for n in ast.walk(tree) if isinstance(n, ast.Call)]
    names = {f.id for f in called if isinstance(f, ast.Name)}
    parts = {f.attr for f in called if isinstance(f, ast.Attribute)}
    modules = {n.id for n in ast.walk(tree) if isinstance(n, ast.Name)}
    if (names | parts) & REDIRECTS or any(map(_is_redirecting_form_handler, ast.walk(tree))):
        return True
    return depth > 0 and any(
        redirects(function, depth - 1, seen)
        for function in _find_called_functions(view, names, parts, modules)
    )


def _is_redirecting_form_handler(node: ast.AST) -> bool:
    """Return whether this is a `handle_form` call that redirects instead of rendering a page."""
    if not (isinstance(node, ast.Call) and ast.unparse(node.func) == "handle_form"):
        return False
    return "make_response" not in ast.unparse(node.args[3])


def _find_called_functions(view: Any, names: set[str], parts: set[str], modules: set[str]) -> list[Any]:
    known = view.__globals__
    found = [known[name] for name in names if inspect.isfunction(known.get(name))]
    for module in (known[name] for name in modules if inspect.ismodule(known.get(name))):
        every = [vars(module).get(name) for name in parts]
        found += [
            function
            for function in every
            if inspect.isfunction(function) and function.__module__.endswith(("views", "page", "pages"))
        ]
    return [
        function
        for function in found
        if function.__module__.startswith("micro_projects") and ".web." not in function.__module__
    ]
