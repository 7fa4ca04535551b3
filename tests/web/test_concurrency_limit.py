"""Slow requests need a slot: excess ones are told when to retry, and slots are always released."""

from __future__ import annotations

import io
import threading
import zipfile
from collections.abc import Generator, Iterator

import pytest
from flask import Flask

from builders.proposals import Story
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.kernel.refusal import Refused
from micro_projects.web import concurrency_limit
from micro_projects.web.concurrency_limit import SEATS, SlotHoldingStream, acquire_slot
from support.work_counter import count_calls


@pytest.fixture(autouse=True)
def no_waiting(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(concurrency_limit, "PATIENCE", 0)


@pytest.fixture
def all_taken() -> Iterator[list[SlotHoldingStream]]:
    held = [SlotHoldingStream(_pieces()) for _ in range(SEATS)]
    for stream in held:
        stream.sit()
    yield held
    for stream in held:
        stream.close()


def _pieces() -> Generator[bytes]:
    yield b"first"
    yield b"last"


def _is_slot_free() -> bool:
    """Whether another thread finds a seat."""
    found: list[bool] = []

    def look() -> None:
        try:
            with acquire_slot():
                found.append(True)
        except Refused:
            found.append(False)

    other = threading.Thread(target=look)
    other.start()
    other.join()
    return found[0]


def test_slot_is_released_on_completion_close_and_error(all_taken: list[SlotHoldingStream]) -> None:
    assert not _is_slot_free()
    stream = all_taken[0]
    assert list(stream) == [b"first", b"last"]  # read to its end
    assert _is_slot_free()
    stream.close()
    stream.close()  # once is enough: no seat more than there are
    again = SlotHoldingStream(_pieces())
    again.sit()
    next(again)
    assert not _is_slot_free()
    again.close()  # the reader has gone
    assert _is_slot_free()

    def broken() -> Generator[bytes]:
        yield b"first"
        raise OSError("the disk has gone")

    failing = SlotHoldingStream(broken())
    failing.sit()
    with pytest.raises(OSError, match="gone"):
        list(failing)
    assert _is_slot_free()


def test_nested_acquire_uses_one_slot(all_taken: list[SlotHoldingStream]) -> None:
    all_taken.pop().close()
    with acquire_slot(), acquire_slot():
        assert not _is_slot_free()
    assert _is_slot_free()


@pytest.mark.founded
def test_request_without_free_slot_gets_503_with_retry_after(
    inside: Flask, all_taken: list[SlotHoldingStream]
) -> None:
    sign_due(inside)
    client = inside.test_client()
    busy = client.get("/disclosures/QH/0.pdf")
    assert (busy.status_code, busy.headers["Retry-After"]) == (503, str(concurrency_limit.AGAIN_SECONDS))
    assert busy.refusal == "busy"
    assert "系统出现故障" not in busy.text
    assert client.get("/disclosures/QH/0").status_code == 200  # pages need none
    all_taken.pop().close()
    assert client.get("/disclosures/QH/0.pdf").status_code == 200
    assert _is_slot_free()


@pytest.mark.founded
@pytest.mark.each_database
@pytest.mark.parametrize("address", ["/evidence/FT-LH/2026.zip", "/open-data/district.zip"])
def test_archive_holds_slot_only_while_streaming(
    inside: Flask, clock, founded, client, all_taken: list[SlotHoldingStream], address: str
) -> None:
    Story(inside, clock, founded).begin()
    sign_due(inside)
    with count_calls() as ran:
        known = {"If-None-Match": client.head(address).headers["ETag"]}
        assert client.get(address, headers=known).status_code == 304
        assert client.get(address).status_code == 503
        resumed = client.get(address, headers={"If-Match": '"an earlier one"', "Range": "bytes=100-"})
        assert (resumed.status_code, len(resumed.data)) == (412, 0)
    assert not ran[export.dataset.__code__]
    all_taken.pop().close()
    begun = client.get(address)
    assert (begun.status_code, begun.content_length, _is_slot_free()) == (200, None, False)
    assert zipfile.ZipFile(io.BytesIO(begun.data)).testzip() is None
    assert _is_slot_free()
    client.get(address).close()  # the reader has gone
    assert _is_slot_free()
