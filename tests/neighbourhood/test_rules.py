"""Pure rules for service requests."""

from __future__ import annotations

from datetime import date
from types import SimpleNamespace

import pytest

from micro_projects.neighbourhood.duty_lists.rules import find_best_match
from micro_projects.neighbourhood.service_requests import rules


@pytest.mark.parametrize(
    ("kind", "topic", "office"),
    [
        ("defect", "work", "contractor"),
        ("defect", "danger", "worker"),
        ("concern", "danger", "worker"),
        ("concern", "work", "worker"),
        ("concern", "other", "worker"),
        ("concern", "honesty", "affairs"),
        ("unsolved", "other", "worker"),
    ],
)
def test_responsible_office_depends_on_kind_and_topic(kind: str, topic: str, office: str) -> None:
    assert rules.get_initial_office(kind, topic) == office


def test_assignment_skips_office_whose_holders_are_all_involved() -> None:
    holders = {"worker": {1, 2}, "affairs": {3}, "officer": {4}, "district": {5}}
    assert rules.first_free("worker", holders, {1}) == "worker"
    assert rules.first_free("worker", holders, {1, 2}) == "officer"
    assert rules.first_free("affairs", holders, {3, 4}) == "district"
    assert rules.first_free("affairs", {}, set()) == "district"


def test_warranty_runs_from_first_use_until_retention_ends() -> None:
    used, until = date(2026, 5, 1), date(2027, 5, 1)
    assert rules.in_warranty(used, until, used)
    assert rules.in_warranty(used, until, date(2027, 4, 30))
    assert not rules.in_warranty(used, until, until)
    assert not rules.in_warranty(None, None, used)
    assert rules.kind_of("honesty", True) == "concern"
    assert rules.kind_of("danger", True) == "defect"


def test_worker_has_one_day_to_answer_hazard() -> None:
    assert rules.days("worker", "danger", 10, 8) == 1
    assert rules.days("contractor", "danger", 10, 8) == 8
    assert rules.days("affairs", "honesty", 10, 8) == 10


@pytest.mark.parametrize(
    "text",
    ["打我电话13800138000", "打 138-0013-8000", "身份证 440301199001011234", "写信到 a.b@mail.example.cn"],
)
def test_personal_numbers_are_detected_in_report_text(text: str) -> None:
    assert rules.tells_contact(text)


@pytest.mark.parametrize(
    "text", ["3号楼前的座椅坏了", "合同号 HT-2026-01，金额 16,000.00 元", "编号 91440300DEMO000015"]
)
def test_other_numbers_are_not_treated_as_contact_details(text: str) -> None:
    assert not rules.tells_contact(text)


def test_second_rejection_escalates_one_level() -> None:
    assert rules.get_office_after_reopening("contractor", 1) == "contractor"
    assert rules.get_office_after_reopening("contractor", 2) == "worker"
    assert rules.get_office_after_reopening("district", 2) == "district"


@pytest.mark.parametrize("said", ["路灯 灯坏了 晚上黑", "路灯、灯坏了、晚上黑", "路灯，灯坏了;晚上黑、"])
def test_report_matches_duty_keywords_with_any_separator(said):
    lamps = SimpleNamespace(name="公共照明设施维护", said=said)
    drains = SimpleNamespace(name="排水管道疏通", said="下水道、堵了")
    assert find_best_match("楼下灯坏了", [lamps, drains]) is lamps
    assert find_best_match("请大家注意", [lamps, drains]) is None
