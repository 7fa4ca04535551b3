"""A property test tries the same cases whichever modules other tests have imported."""

import os
import sys
from types import ModuleType

import pytest
from hypothesis import given
from hypothesis import strategies as st


def list_cases():
    cases = []

    @given(st.integers(), st.text())
    def collect(number, text):
        cases.append((number, text))

    collect()
    return cases


@pytest.mark.skipif(bool(os.environ.get("NEW_CASES")), reason="the cases are not seeded")
def test_importing_a_module_with_constants_changes_no_case(tmp_path, monkeypatch):
    before = list_cases()
    module = ModuleType("with_constants")
    module.__file__ = str(tmp_path / "with_constants.py")
    (tmp_path / "with_constants.py").write_text(f"VALUES = {[(n, f'word{n}') for n in range(7001, 7200)]}")
    monkeypatch.setitem(sys.modules, module.__name__, module)
    assert list_cases() == before
