"""Each test belongs to exactly one tier, and the fast tier needs nothing but Python."""

from argparse import ArgumentTypeError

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
        ("application", "", "fast"),
        ("application", "seeded", "integration"),
        ("application", "each_database postgres", "postgres"),
    ],
)
def test_folder_and_markers_choose_the_tier(folder, markers, tier):
    assert tiers.choose_tier(folder, markers.split()) == tier


@pytest.mark.parametrize(
    ("source", "skipped"),
    [
        ("pytestmark = pytest.mark.integration", True),
        ("pytestmark = [\n    pytest.mark.founded,\n    pytest.mark.played,\n]", True),
        ("pytestmark = pytest.mark.integration\n@pytest.mark.fast\ndef test_path(): ...", False),
        ("pytestmark = [pytest.mark.founded]\n@pytest.mark.integration\ndef test_path(): ...", False),
        ("pytestmark = pytest.mark.founded  # not pytest.mark.integration", False),
        ("class TestLong:\n    pytestmark = pytest.mark.integration", False),
    ],
)
def test_the_fast_tier_skips_only_files_without_a_fast_test(tmp_path, source, skipped):
    path = tmp_path / "test_example.py"
    path.write_text(source)
    assert tiers.has_no_fast_tests(path) == skipped


@pytest.mark.parametrize(
    ("folder", "markers", "runs"),
    [
        ("voting", "integration", 1),
        ("voting", "played", 1),
        ("voting", "integration fast", 2),
        ("voting", "integration postgres", 2),
        ("voting", "browser", 2),
        ("faults", "", 2),
        ("migrations", "", 2),
        ("deploy", "", 2),
    ],
)
def test_a_plain_scenario_is_in_one_shard_and_other_tests_are_in_both(folder, markers, runs):
    shards = [tiers.parse_shard("1/2"), tiers.parse_shard("2/2")]
    paths = [tiers.TESTS / folder / f"test_{number}.py" for number in range(100)]
    first, second = ([path for path in paths if shard.includes(path, markers.split())] for shard in shards)
    assert sorted(first + second) == sorted(paths * runs)
    assert min(len(first), len(second)) >= 40


def test_each_repetition_has_one_turn_whatever_the_order_of_collection():
    shares = [tiers.Shard(number, 3).choose_repetitions("gfedcba") for number in (1, 2, 3)]
    assert shares == [set("adg"), set("be"), set("cf")]


@pytest.mark.parametrize("text", ["", "1", "0/2", "3/2", "1/0", "half"])
def test_an_invalid_shard_is_rejected_with_an_example(text):
    with pytest.raises(ArgumentTypeError, match="such as 1/2"):
        tiers.parse_shard(text)


@pytest.mark.parametrize(("required", "outcome"), [("", pytest.skip.Exception), ("1", pytest.fail.Exception)])
def test_a_missing_program_fails_only_where_programs_are_required(monkeypatch, required, outcome):
    monkeypatch.setenv("REQUIRE_TEST_PROGRAMS", required)
    with pytest.raises(outcome, match="nginx"):
        programs.report_missing("nginx is not installed")
