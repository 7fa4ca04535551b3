"""Each test belongs to exactly one tier, and the fast tier needs nothing but Python."""

import pytest

from support import programs, tiers


@pytest.mark.parametrize(
    ("folder", "markers", "tier"),
    [
        ("voting", "", "fast"),
        ("voting", "each_database", "fast"),
        ("voting", "integration", "integration"),
        ("voting", "integration fast", "fast"),
        ("voting", "fast browser", "integration"),
        ("voting", "played", "integration"),
        ("voting", "postgres", "integration"),
        ("voting", "each_database postgres", "postgres"),
        ("voting", "each_database postgres database_specific", "integration"),
        ("faults", "", "integration"),
        ("faults", "each_database postgres", "integration"),
        ("whole", "each_database postgres", "postgres"),
    ],
)
def test_folder_and_markers_choose_the_tier(folder, markers, tier):
    assert tiers.choose_tier(folder, markers.split()) == tier


@pytest.mark.parametrize(("required", "outcome"), [("", pytest.skip.Exception), ("1", pytest.fail.Exception)])
def test_a_missing_program_fails_only_where_programs_are_required(monkeypatch, required, outcome):
    monkeypatch.setenv("REQUIRE_TEST_PROGRAMS", required)
    with pytest.raises(outcome, match="nginx"):
        programs.report_missing("nginx is not installed")
