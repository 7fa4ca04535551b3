"""Each test belongs to exactly one group, and the fast tier needs nothing but Python."""

import pytest

from support import programs, tiers


@pytest.mark.parametrize(
    ("folder", "markers", "group"),
    [
        ("voting", "", "fast"),
        ("voting", "founded", "rotating"),
        ("voting", "each_database", "rotating"),
        ("voting", "integration", "rotating"),
        ("voting", "founded fast", "fast"),
        ("voting", "fast integration", "fast"),
        ("voting", "integration fast", "rotating"),
        ("voting", "founded essential", "essential"),
        ("voting", "fast browser", "essential"),
        ("voting", "played", "rotating"),
        ("voting", "each_database postgres", "rotating"),
        ("voting", "each_database postgres fast", "essential"),
        ("faults", "", "rotating"),
        ("application", "", "fast"),
        ("application", "seeded", "essential"),
        ("application", "seeded rotating", "rotating"),
        ("invariants", "each_database postgres", "essential"),
    ],
)
def test_folder_and_markers_choose_the_group(folder, markers, group):
    assert tiers.choose_group(folder, markers.split()) == group


def test_a_test_with_a_database_is_not_fast_by_default(databases, request):
    assert tiers.find_group(request.node) == "rotating"


@pytest.mark.parametrize(
    ("source", "skipped"),
    [
        ("pytestmark = pytest.mark.integration", True),
        ("pytestmark = pytest.mark.founded", True),
        ("pytestmark = [\n    pytest.mark.fast,\n    pytest.mark.played,\n]", True),
        ("pytestmark = pytest.mark.integration\n@pytest.mark.fast\ndef test_path(): ...", False),
        ("@pytest.mark.integration\ndef test_path(): ...", False),
        ("pytestmark = pytest.mark.logs_errors  # not pytest.mark.integration", False),
        ("class TestLong:\n    pytestmark = pytest.mark.integration", False),
    ],
)
def test_the_fast_tier_skips_only_files_without_a_fast_test(tmp_path, source, skipped):
    path = tmp_path / "test_example.py"
    path.write_text(source)
    assert tiers.has_no_fast_tests(path) == skipped


@pytest.mark.parametrize(
    ("source", "skipped"),
    [
        ("pytestmark = pytest.mark.founded", True),
        ("pytest.param(1, marks=pytest.mark.essential)", False),
        ("@pytest.mark.fast\n@pytest.mark.each_database\ndef test_path(): ...", False),
    ],
)
def test_a_resting_file_is_skipped_only_without_an_essential_test(tmp_path, source, skipped):
    path = tmp_path / "test_example.py"
    path.write_text(source)
    assert tiers.has_no_essential_tests(path) == skipped


@pytest.mark.parametrize(("required", "outcome"), [("", pytest.skip.Exception), ("1", pytest.fail.Exception)])
def test_a_missing_program_fails_only_where_programs_are_required(monkeypatch, required, outcome):
    monkeypatch.setenv("REQUIRE_TEST_PROGRAMS", required)
    with pytest.raises(outcome, match="nginx"):
        programs.report_missing("nginx is not installed")
