"""A witness signs only extensions of its saved checkpoint, and keeps evidence of conflicts."""

from __future__ import annotations

import stat
from pathlib import Path

import pytest

from micro_projects.kernel.tlog import cosignature, note
from micro_projects.kernel.tlog.checkpoint import parse
from micro_projects.verification.witnessing.cosigning import NotSigned, accept
from micro_projects.verification.witnessing.state_store import LogState, WitnessState

ORIGIN = "projects.example/log/QH"
AT = 1_790_000_000


def get_or_begin_log(memory: WitnessState, book) -> LogState:
    return memory.log(ORIGIN) or memory.begin(book.keys, ORIGIN)


def refusal_code(memory: WitnessState, book, raw: str, proof: list[bytes] | None = None) -> str:
    with pytest.raises(NotSigned) as why:
        accept(memory, get_or_begin_log(memory, book), raw, proof or [], AT)
    return why.value.code


def test_witness_key_is_created_once_with_private_permissions(memory: WitnessState) -> None:
    kept = memory.folder / "witness.key"
    assert stat.S_IMODE(kept.stat().st_mode) == 0o600
    assert WitnessState(memory.folder, "another.example").line == memory.line
    assert cosignature.parse_key(memory.line).name == "witness.example"


def test_consistent_checkpoints_are_cosigned_with_timestamp(memory: WitnessState, book) -> None:
    line = accept(memory, get_or_begin_log(memory, book), book.head(), [], AT)
    book.add(9)
    for _again in range(2):  # the same head may be cosigned again, later
        line = accept(memory, get_or_begin_log(memory, book), book.head(), book.proof(5), AT)
        text = note.split(book.head())[0]
        verifier, seen = cosignature.verify(line, text, [cosignature.parse_key(memory.line)])
        assert (verifier.name, seen) == ("witness.example", AT)
    last = WitnessState(memory.folder, "").log(ORIGIN)
    assert last is not None
    assert last.last == parse(text)


def test_forked_log_is_refused_and_both_checkpoints_are_saved(memory: WitnessState, book) -> None:
    accept(memory, get_or_begin_log(memory, book), book.head(), [], AT)
    before = book.head()
    other = type(book)(book.signers).add(5, "another")
    assert refusal_code(memory, book, other.head()) == "fork"
    (evidence,) = (memory.folder / "logs").glob("*/fork-*")
    assert (evidence / "remembered").read_text() == before
    assert (evidence / "offered").read_text() == other.head()
    other.add(3)
    assert refusal_code(memory, book, other.head(), other.proof(5)) == "inconsistent"
    log = memory.log(ORIGIN)
    assert log is not None
    assert log.last == parse(note.split(before)[0])


@pytest.mark.parametrize("change", ["changed", "removed", "reordered"])
def test_rewritten_entries_do_not_pass_with_any_proof(memory: WitnessState, book, change: str) -> None:
    accept(memory, get_or_begin_log(memory, book), book.head(), [], AT)
    honest = book.add(4).proof(5)
    entries = book.entries
    if change == "changed":
        entries[2] = b"changed"
    elif change == "removed":
        del entries[2]
        book.add(1)
    else:
        entries[1], entries[2] = entries[2], entries[1]
    for proof in (book.proof(5), honest, [], honest[::-1]):
        assert refusal_code(memory, book, book.head(), proof) == "inconsistent"


def test_replayed_older_checkpoint_is_refused_as_shrunk(memory: WitnessState, book) -> None:
    old = book.head()
    accept(memory, get_or_begin_log(memory, book), book.add(4).head(), [], AT)
    assert refusal_code(memory, book, old) == "shrunk"


def test_checkpoint_with_wrong_key_or_origin_is_refused(memory: WitnessState, book) -> None:
    stranger = type(book)([note.Signer(ORIGIN, bytes(32))], book.entries)
    assert refusal_code(memory, book, stranger.head()) == "unsigned"
    assert refusal_code(memory, book, book.head().replace(ORIGIN, "projects.example/log/XX", 1)) == "unsigned"
    assert refusal_code(memory, book, book.head(origin="projects.example/log/XX")) == "origin"
    assert refusal_code(memory, book, "no note at all") == "unsigned"
    log = memory.log(ORIGIN)
    assert log is not None
    assert log.last is None


def test_a_new_key_is_not_trusted_for_having_signed_beside_the_old_one(memory: WitnessState, book) -> None:
    log = get_or_begin_log(memory, book)
    new = note.Signer(ORIGIN, bytes(31) + b"\x01")
    alone = type(book)([new], book.entries)
    read = note.open_note(book.head(), log.keys)
    memory.learn(log, read, alone.keys)
    assert refusal_code(memory, book, alone.head()) == "unsigned"  # it did not sign that head
    both = type(book)([*book.signers, new], book.entries)
    memory.learn(log, note.open_note(both.head(), log.keys), both.keys)
    assert refusal_code(memory, book, alone.head()) == "unsigned"


def test_witness_name_with_space_is_refused(tmp_path: Path) -> None:
    with pytest.raises(note.BadNote):
        WitnessState(tmp_path / "x", "two words")
