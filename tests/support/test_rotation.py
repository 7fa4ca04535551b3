"""The parts of the rotation cover every file, and the durations that balance them can be recorded."""

from argparse import ArgumentTypeError

import pytest

from support import durations
from support.rotation import Part, parse_part


def test_each_recorded_file_runs_in_exactly_one_part():
    recorded = durations.read_durations()
    running = [file for n in (1, 2, 3) for file in recorded.keys() - Part(n, 3).find_resting_files(recorded)]
    assert sorted(running) == sorted(recorded)


def test_parts_are_balanced_by_duration():
    recorded = {"a": {"rotating": 2}, "b": {"rotating": 3}, "long": {"rotating": 6}, "c": {"rotating": 1}}
    assert Part(1, 2).find_resting_files(recorded) == {"a", "b", "c"}
    assert Part(2, 2).find_resting_files(recorded) == {"long"}


@pytest.mark.parametrize("text", ["", "1", "0/2", "3/2", "1/0", "half"])
def test_an_invalid_part_is_rejected_with_an_example(text):
    with pytest.raises(ArgumentTypeError, match="such as 1/2"):
        parse_part(text)


def test_recording_replaces_measured_files_keeps_others_and_forgets_deleted_ones(tmp_path):
    (tmp_path / "measured.py").touch()
    (tmp_path / "other.py").touch()
    (tmp_path / "recorded").write_text("# heading\ndeleted.py 1 1 1\nmeasured.py 9 9 9\nother.py 0 2.5 0\n")
    (tmp_path / "run").write_text("measured.py fast 0.25\nmeasured.py rotating 3\nmeasured.py fast 0.25\n")

    durations.update_durations(tmp_path / "run", tmp_path / "recorded")

    assert durations.read_durations(tmp_path / "recorded") == {
        "measured.py": {"fast": 0.5, "essential": 0, "rotating": 3},
        "other.py": {"fast": 0, "essential": 2.5, "rotating": 0},
    }
