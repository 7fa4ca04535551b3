"""Encoding of typed codes and detection of typos."""

from __future__ import annotations

from itertools import pairwise

import pytest

from micro_projects.kernel import base32

LENGTH = 18


def test_generated_codes_are_unique_and_valid() -> None:
    codes = {base32.generate_code(LENGTH) for _ in range(300)}
    assert len(codes) == 300
    assert all(len(code) == LENGTH and set(code) <= set(base32.ALPHABET) for code in codes)
    assert all(base32.is_valid_code(code, LENGTH) for code in codes)


def test_encoding_and_check_symbol_match_crockford_example() -> None:
    assert base32.encode(1234, 3) == "16J"
    assert base32.check_of("16J") == "D"


@pytest.mark.parametrize("at", range(LENGTH))
def test_single_wrong_character_is_detected_at_any_position(at: int) -> None:
    code = base32.generate_code(LENGTH)
    wrong = [code[:at] + c + code[at + 1 :] for c in base32.ALPHABET if c != code[at]]
    assert not any(base32.is_valid_code(mistyped, LENGTH) for mistyped in wrong)


def test_transposed_missing_or_extra_characters_are_detected() -> None:
    code = base32.generate_code(LENGTH)
    for at, (a, b) in enumerate(pairwise(code)):
        if a != b:
            assert not base32.is_valid_code(code[:at] + b + a + code[at + 2 :], LENGTH)
    assert not base32.is_valid_code(code[:-1], LENGTH)
    assert not base32.is_valid_code(code + code[0], LENGTH)


def test_typed_code_is_normalised_for_case_separators_and_lookalikes() -> None:
    assert base32.normalize_code(" o1i-lab c—０Ａ－x\u3000") == "0111ABC0AX"
    code = base32.generate_code(LENGTH)
    assert base32.normalize_code(base32.grouped(code, 3).lower().replace("-", " ")) == code
    assert not base32.is_valid_code(base32.normalize_code("投票码"), 3)
    assert not base32.is_valid_code("", 0 + 1)
