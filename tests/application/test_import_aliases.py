"""A module is imported under its own name or under one alias, so that a name means the same in every file."""

import ast
from collections import defaultdict

import pytest

from support.code import ROOT, files, parsed

pytestmark = pytest.mark.integration


def list_module_aliases():
    """Yield (module, alias, importing file) for every aliased import of an application module."""
    for path in files(".py", under=("micro_projects",)):
        for statement in ast.walk(parsed(path)):
            if isinstance(statement, ast.ImportFrom):
                for imported in statement.names:
                    module = f"{statement.module}.{imported.name}"
                    if imported.asname and (ROOT / f"{module.replace('.', '/')}.py").is_file():
                        yield module, imported.asname, str(path)


def test_each_module_has_at_most_one_alias():
    aliases = defaultdict(dict)
    for module, alias, path in list_module_aliases():
        aliases[module][alias] = path
    assert list(aliases["micro_projects.community.audit_trail.actions"]) == ["audit_trail"]
    assert {module: names for module, names in aliases.items() if len(names) > 1} == {}
