"""The verifier holds a residents' vote to the rule that a second person checks it."""

import pytest
from verification.verifying.story import CYCLE
from verification.verifying.test_open_evaluation import build_log
from verification.verifying.test_redacted_facts import faults

ROUND = f"{CYCLE}-R2"
TOTALS = {
    "population": 22,
    "asked": 10,
    "confirmed": 9,
    "denied": 0,
    "unreached": 1,
    "vote_checker": "affairs",
}
DENIED = TOTALS | {"denied": 1, "unreached": 0}
CLOSED = "2026-12-03T00:00:00+08:00"
EARLY = "2026-12-09T20:00:00+08:00"
LATE = "2026-12-11T00:00:00+08:00"


@pytest.mark.parametrize(
    ("has_rule", "checks", "outcome", "adopted_at", "expected"),
    [
        (False, [], None, EARLY, []),
        (True, [TOTALS], "checked", EARLY, []),
        (True, [DENIED], "denied", EARLY, []),
        (True, [], "unchecked", LATE, []),
        (True, [], "unchecked", EARLY, ["vote_not_checked"]),
        (True, [], None, LATE, ["vote_not_checked"]),
        (True, [], "checked", LATE, ["vote_not_checked"]),
        (True, [DENIED], "checked", EARLY, ["vote_not_checked"]),
        (True, [TOTALS | {"lot": "ab12"}], "checked", EARLY, ["vote_not_checked"]),
        (True, [TOTALS | {"asked": 9, "unreached": 0}], "checked", EARLY, ["vote_check_totals"]),
        (True, [TOTALS | {"confirmed": 10}], "checked", EARLY, ["vote_check_totals"]),
        (True, [DENIED, TOTALS], "checked", EARLY, ["vote_check_totals"]),
    ],
)
def test_adoption_follows_one_whole_check_or_five_working_days(
    ask, has_rule, checks, outcome, adopted_at, expected
):
    log = build_log(vote_check=has_rule)
    entries = [("closed", {"voted": 22}), ("counted", {}), *(("marks_sampled", totals) for totals in checks)]
    for kind, facts in entries:
        log.add(f"round.{kind}", {"round": ROUND, **facts}, f"round:{ROUND}", CLOSED)
    stated = {"vote_check": outcome} if outcome else {}
    log.add("round.adopted", {"round": ROUND, **stated}, f"round:{ROUND}", adopted_at)
    assert faults(ask, log) == expected
