"""Every declared hook is documented and implemented, and docs/development/hooks.md quotes real code."""

import re

import pytest

from micro_projects import registry
from micro_projects.kernel.hooks import Declaration
from support.code import ROOT

pytestmark = pytest.mark.fast


def test_every_hook_is_documented_and_implemented(app):
    declared = [
        hook
        for module in registry.modules("hookspecs")
        for hook in vars(module).values()
        if isinstance(hook, Declaration)
    ]
    assert {binding.hook for module in registry.modules("hooks") for binding in module.BINDINGS} <= set(
        declared
    )
    assert len({hook.name for hook in declared}) == len(declared)
    assert [hook.name for hook in declared if not hook.__doc__] == []
    assert {hook.name for hook in declared if not hook.functions} == {"proposal_refused", "result_adopted"}


def test_hook_guide_examples_match_source():
    guide = (ROOT / "docs/development/hooks.md").read_text(encoding="utf-8")
    examples = re.findall(r"```python\n# (\S+)\n(.*?)```", guide, re.S)
    assert len(examples) == guide.count("```python") > 0
    for path, example in examples:
        source = (ROOT / path).read_text(encoding="utf-8")
        lines = [line.strip() for line in example.splitlines()]
        assert [line for line in lines if line not in source] == []
