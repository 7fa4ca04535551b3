"""`make tour` as somebody new runs it."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

SEEDED_CLI = """
from runpy import run_path
from micro_projects.cli.main import cli
with run_path("tests/support/seeded_random.py")["seeded_by"]("tour"):
    cli()
"""
"""`--seed` does not reach the log's salts, which decide who is drawn and thereby the rest of the year."""


@pytest.mark.slow
def test_tour_completes_cycle_through_retention():
    program = "from micro_projects.cli.main import cli; cli()"
    root = Path(__file__).parents[2]
    done = subprocess.run(
        [sys.executable, "-c", program, "tour"], cwd=root, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    assert "退还质保金" in done.stdout
    assert "doctor: 0 findings" in done.stdout


@pytest.mark.slow
def test_the_simplified_tour_meets_its_targets():
    command = [
        sys.executable,
        "-c",
        "from micro_projects.cli.main import cli; cli()",
        "tour",
        "--simplified",
        "--json",
    ]
    done = subprocess.run(command, cwd=Path(__file__).parents[2], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    result = json.loads(done.stdout)
    assert result["staff_submissions_to_open_year"] <= 10
    assert (result["approved"], result["doctor_findings"], result["verify_findings"]) == (10, [], [])
    assert result["days_to_approval"] <= 19
    assert result["staff_submissions_to_approval"] <= 18
    assert result["staff_submissions_to_settlement"] <= 4
    assert 0 < result["repair_submissions_to_settlement"] <= 4
    assert result["tea_party_state"] == result["repair_state"] == "settled"
    assert (
        result["submissions"]["to_approval"]["officer /bulk/FT-LH-2026/approval"] == 2
    )  # form and confirmation


@pytest.mark.slow
def test_a_year_with_mishaps_ends_with_nothing_open_stuck_or_refused():
    root, environment = Path(__file__).parents[2], os.environ | {"PYTHONHASHSEED": "0"}
    command = [sys.executable, "-c", SEEDED_CLI, "tour", "--mishaps", "--seed", "70", "--json"]
    done = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-2000:]
    result = json.loads(done.stdout)
    assert (result["open_records"], result["stuck"], result["refused_tasks"]) == (0, 0, 0)
    assert result["batches"] == 2
    assert len(result["mishaps"]) >= 8
    played = {mishap.partition(":")[0] for mishap in result["mishaps"]}
    assert played >= {"hidden_post", "restored_post", "redacted_post", "wrong_photo"}
    assert played >= {"early_opening", "late_record", "night_repair", "other_payer", "reduced_funding"}
    assert result["page_findings"] == []
    assert result["restore_findings"] == []
