"""The deputy chair rotates each half-year, in order of signing."""

from datetime import date

from micro_projects.neighbourhood.exchange.rules import RotaEntry, deputy

A, B, C = (RotaEntry(name, date(2025, 1, n), None) for n, name in enumerate("甲乙丙", 1))


def test_deputy_chair_rotates_every_half_year() -> None:
    halves = [date(2026, 2, 1), date(2026, 8, 1), date(2027, 2, 1), date(2027, 8, 1)]
    turns = [deputy([A, B, C], day) for day in halves]
    assert set(turns[:3]) == {"甲", "乙", "丙"}
    assert turns[3] == turns[0]


def test_deputy_chair_is_unchanged_by_new_partner_and_replaced_on_leaving() -> None:
    today = date(2026, 3, 1)
    current = deputy([A, B, C], today)
    late = RotaEntry("丁", date(2026, 2, 1), None)
    assert deputy([A, B, C, late], today) == current
    left = [turn._replace(ended_on=date(2026, 2, 20)) if turn.name == current else turn for turn in (A, B, C)]
    assert deputy(left, today) not in (current, "")
    assert deputy([], today) == ""
