"""Labels for codes, by kind of disclosure."""

from __future__ import annotations

import pytest

from micro_projects.kernel.disclosure import Codes


def test_code_label_is_looked_up_by_key_with_override_per_disclosure_kind() -> None:
    codes = Codes()
    codes.register("state", {"settled": "已决算"})
    codes.register("objection.state", {"settled": "已办结"})
    assert codes.word("state", "settled", "project.moved") == "已决算"
    assert codes.word("state", "settled", "objection.settled") == "已办结"
    assert codes.word("state", "settled") == "已决算"
    assert codes.word("state", "gone") is None
    assert "state" in codes


def test_registering_conflicting_label_for_code_raises() -> None:
    codes = Codes()
    codes.register("state", {"settled": "已决算"})
    codes.register("state", {"settled": "已决算", "open": "待处理"})
    with pytest.raises(ValueError, match="settled"):
        codes.register("state", {"settled": "已办结"})
