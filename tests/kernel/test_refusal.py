"""Refusals carry a message and are raised only when their condition fails."""

import pytest

from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found

TOO_FEW = Refusal("too_few", N_("只有 %(present)s 人到会。"), N_("请改期。"))


def test_require_raises_refusal_with_facts_for_falsy_condition():
    require(True, TOO_FEW, present=5)
    require([0], TOO_FEW)
    for falsy in (False, None, 0, [], ""):
        with pytest.raises(Refused) as refused:
            require(falsy, TOO_FEW, present=2)
        assert refused.value.refusal is TOO_FEW
        assert refused.value.refusal.why % refused.value.facts == "只有 2 人到会。"


def test_require_found_refuses_only_none():
    assert require_found(0, TOO_FEW) == 0
    assert require_found("", TOO_FEW) == ""
    with pytest.raises(Refused):
        require_found(None, TOO_FEW)


def test_refusal_defaults_to_409_and_is_immutable():
    assert TOO_FEW.status == 409
    with pytest.raises(AttributeError):
        TOO_FEW.status = 500


def test_translation_marker_returns_text_unchanged():
    assert N_("异议") == "异议"
