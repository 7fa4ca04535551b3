"""The comparison with a release's record reports what would break a caller, and nothing else."""

import pytest

from micro_projects.kernel.arguments import renamed
from support.public_api import find_losses, find_signature_fault


@pytest.mark.parametrize(
    ("recorded", "function", "compatible"),
    [
        ("a,b=", lambda a, b=1, c=2: None, True),
        ("a,/,*,b", lambda other, b: None, True),
        ("*a,**b", lambda *args, **kwargs: None, True),
        ("a", renamed(a="b")(lambda b: None), True),
        ("a", lambda b: None, False),
        ("a=", lambda b=1: None, False),
        ("a,b", lambda b, a: None, False),
        ("a=", lambda a: None, False),
        ("", lambda a: None, False),
        ("*,a=", lambda: None, False),
        ("*a", lambda a=1: None, False),
        ("**a", lambda: None, False),
    ],
)
def test_signature_is_compatible_only_if_all_old_calls_fit(recorded, function, compatible):
    assert (find_signature_fault(function, recorded) is None) == compatible


def test_all_losses_are_reported_and_a_lost_class_only_once():
    entries = ["Gone", "Gone.field", "Money.yuan", "Money.gone", "ZERO", "gone()"]
    assert list(dict(find_losses("micro_projects.kernel.money", entries))) == ["Gone", "Money.gone", "gone()"]
    assert "ModuleNotFoundError" in dict(find_losses("micro_projects.gone", entries))[""]
