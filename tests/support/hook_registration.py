"""Lets a test implement hooks for kinds of its own and listen to events, without silencing any package."""

import pytest

from micro_projects.kernel.hooks import Binding


def register_for_test(monkeypatch: pytest.MonkeyPatch, *bindings: Binding) -> None:
    """Register the bindings until the test is over. A hook that a package already implements refuses them."""
    for binding in bindings:
        monkeypatch.setattr(binding.hook, "functions", dict(binding.hook.functions))
        binding.register()
