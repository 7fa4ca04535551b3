"""Clocks: aware UTC, set from outside, never backwards."""

from datetime import UTC, datetime, timedelta, timezone

import pytest

from micro_projects.kernel.clock import ManualClock, StoredOffsetClock, SystemClock, clock_from

SHENZHEN = timezone(timedelta(hours=8))
START = datetime(2026, 3, 2, 9, 0, tzinfo=SHENZHEN)
SOON = timedelta(seconds=5)


def _is_near(instant, expected):
    return instant.tzinfo is UTC and abs(instant - expected) < SOON


def test_system_clock_returns_aware_utc_time():
    assert _is_near(clock_from("").now(), datetime.now(UTC))


@pytest.mark.parametrize(
    ("setting", "offset"),
    [("+40d", timedelta(days=40)), ("-3h", timedelta(hours=-3)), ("+90m", timedelta(minutes=90))],
)
def test_offset_setting_shifts_clock(setting, offset):
    assert _is_near(clock_from(setting).now(), datetime.now(UTC) + offset)


def test_timestamp_setting_starts_clock_at_that_time():
    clock = clock_from("2026-03-02T09:00+08:00")
    assert isinstance(clock, SystemClock)
    assert _is_near(clock.now(), START)


@pytest.mark.parametrize(
    "wrong", ["2026-03-02T09:00", "tomorrow", "+40", "40d", "+4w", "+999999999999d", "+\u0663d"]
)
def test_invalid_clock_setting_is_rejected(wrong):
    with pytest.raises(ValueError):
        clock_from(wrong)


def test_manual_clock_moves_only_on_request_and_never_backwards():
    clock = ManualClock(START)
    assert clock.now() == START
    assert clock.now().tzinfo is UTC
    clock.move_to(START - timedelta(days=1))
    assert clock.now() == START
    clock.move_to(START + timedelta(days=1))
    clock.forward(timedelta(hours=1))
    assert clock.now() == START + timedelta(days=1, hours=1)
    with pytest.raises(ValueError, match="back"):
        clock.forward(timedelta(seconds=-1))


def test_manual_clock_rejects_naive_datetime():
    naive = datetime(2026, 3, 2, 9, 0)  # noqa: DTZ001 - that is the point
    with pytest.raises(ValueError, match="zone"):
        ManualClock(naive)
    with pytest.raises(ValueError, match="zone"):
        ManualClock(START).move_to(naive)


def test_file_backed_clock_is_shared_between_instances(tmp_path):
    first, second = StoredOffsetClock(tmp_path / "clock"), StoredOffsetClock(tmp_path / "clock")
    assert _is_near(first.now(), datetime.now(UTC))
    first.set(START)
    assert _is_near(second.now(), START)
    second.forward(timedelta(days=2))
    assert _is_near(first.now(), START + timedelta(days=2))
    first.move_to(START)
    assert _is_near(first.now(), START + timedelta(days=2)), "it never goes back by itself"
