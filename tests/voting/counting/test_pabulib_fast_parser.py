"""The fast Pabulib parser agrees with the row-by-row one, including notes and line numbers."""

from __future__ import annotations

import random
from collections import Counter

import pytest

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting.pabulib.ballots import VOTE_TYPES, _IrregularityCounter, _iter_ballots
from micro_projects.voting.counting.pabulib.distinct import distinct_ballots
from micro_projects.voting.counting.pabulib.reading import read
from micro_projects.voting.counting.pabulib.table import PlainRows, tables
from micro_projects.voting.counting.round_data import in_order
from support.published_rounds import PUBLISHED, needs_published_rounds

HEAD = "META\nkey;value\nbudget;100\nvote_type;{kind}\nrule;greedy\nPROJECTS\nproject_id;cost\na;60\nab;50\nb;7\nc;1\nVOTES\n"


def rows(seed: int, kind: str) -> str:
    """Rows as published, and as nobody should publish them."""
    r = random.Random(seed)
    lines = ["voter_id;vote;points;sex"]
    for number in range(r.randint(0, 12)):
        named = [
            r.choice(
                ["a", "ab", "b", "c", "a ", " b", "", "z"] if r.random() < 0.1 else ["a", "ab", "b", "c"]
            )
            for _ in range(r.randint(0, 3))
        ]
        points = [
            r.choice(["1", "2", "2.5", "-1", "x"] if r.random() < 0.05 else ["1", "2", "2.5"]) for _ in named
        ]
        voter = r.choice([str(number), "1"]) if r.random() < 0.2 else str(number)
        line = f"{voter};{','.join(named)};{','.join(points)};F"
        lines += [line + r.choice(["", "", "", ";", " ;"])] + ([";;", "", "  "] if r.random() < 0.1 else [])
    return r.choice(["\n", "\r\n"]).join(lines) + r.choice(["", "\n"])


def refusal(text: str) -> tuple[object, ...]:
    """Why the rows cannot be read; empty when they can."""
    try:
        tables(text)
    except Refused as no:
        return (no.refusal, no.facts)
    return ()


@pytest.mark.parametrize("kind", VOTE_TYPES)
def test_fast_parser_matches_row_by_row_parser(kind: str) -> None:
    refused = 0
    for seed in range(150):
        text = HEAD.format(kind=kind) + rows(seed, kind)
        quoted = text.replace("voter_id;", '"voter_id";')  # a quote anywhere: csv reads the rows
        if no := refusal(text):
            assert no == refusal(quoted)
            refused += 1
            continue
        plain_table = tables(text)["VOTES"]
        quoted_table = tables(quoted)["VOTES"]
        assert isinstance(plain_table.rows, PlainRows)
        assert not isinstance(quoted_table.rows, PlainRows)
        assert (plain_table.name, plain_table.line, plain_table.columns, list(plain_table.rows)) == (
            quoted_table.name,
            quoted_table.line,
            quoted_table.columns,
            list(quoted_table.rows),
        )
        form = VOTE_TYPES[kind]
        quick = distinct_ballots(plain_table, kind, form, frozenset(["a", "ab", "b", "c"]))
        odd = _IrregularityCounter()
        try:
            slow = in_order(
                Counter(_iter_ballots(plain_table, kind, form, frozenset(["a", "ab", "b", "c"]), odd))
            )
        except Refused:
            refused += 1
            assert quick is None
        else:
            assert quick is not None
            assert (quick.ballots, list(quick.odd.items())) == (slow, list(odd.found.items()))
    assert 0 < refused < 120


@needs_published_rounds
@pytest.mark.parametrize("path", PUBLISHED, ids=lambda p: p.stem)
def test_published_rounds_use_fast_parser_with_same_ballots(path: object) -> None:
    source = path.read_bytes()  # type: ignore[attr-defined]
    text = source.decode()
    assert isinstance(tables(text)["VOTES"].rows, PlainRows)
    assert read(source).ballots == read(text.replace("voter_id;", '"voter_id";').encode()).ballots
