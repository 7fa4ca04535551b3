"""Passwords are kept as OWASP asks; other tests hash at the lowest cost (`support/password_hashing.py`)."""

import pytest
from argon2 import extract_parameters
from argon2.exceptions import VerifyMismatchError
from argon2.low_level import Type

from support.password_hashing import REAL


def test_password_hash_cost_meets_owasp_guidance():
    kept = REAL.hash("three words of mine")
    costs = extract_parameters(kept)
    assert costs.type is Type.ID
    assert (costs.memory_cost, costs.time_cost, costs.parallelism) == (19 * 1024, 2, 1)
    assert REAL.verify(kept, "three words of mine")
    with pytest.raises(VerifyMismatchError):
        REAL.verify(kept, "three words of yours")
