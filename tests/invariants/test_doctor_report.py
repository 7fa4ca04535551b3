"""The report of `doctor` groups findings by check and says what to do about them."""

import json

import pytest
from click.testing import CliRunner

from micro_projects.cli.main import cli
from micro_projects.kernel.check_result import Finding
from micro_projects.ops.doctor_report import format_report, get_remedy


def test_remedy_is_printed_once_after_each_checks_findings() -> None:
    findings = [Finding("similar", "first"), Finding("3 text", "second"), Finding("similar", "third")]
    assert list(format_report(findings)) == [
        "similar: first",
        "similar: third",
        "  What to do: Run micro-projects index-similar.",
        "3 text: second",
        f"  What to do: {get_remedy('3 text')}",
        "3 findings",
    ]


@pytest.mark.parametrize(("count", "total"), [(0, "0 findings"), (1, "1 finding"), (2, "2 findings")])
def test_total_is_singular_only_for_one_finding(count: int, total: str) -> None:
    assert list(format_report([Finding("disk", "full")] * count))[-1] == total


def test_json_report_has_check_problem_and_remedy(environment: dict[str, str]) -> None:
    result = CliRunner().invoke(cli, ["doctor", "--json"], env=environment | {"MICRO_PROJECTS_SINGER": "0"})
    finding = json.loads(result.stdout)[0]
    assert list(finding) == ["check", "what", "remedy", "operational"]
    assert (result.exit_code, finding["check"], finding["remedy"]) == (1, "settings", get_remedy("settings"))
