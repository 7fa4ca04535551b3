"""What the rules say alone: no application, no database."""

from __future__ import annotations

from datetime import date
from types import SimpleNamespace

import pytest

from micro_projects.neighbourhood.lists.rules import meant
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
def test_whose_it_is(kind: str, topic: str, office: str) -> None:
    assert rules.falls_to(kind, topic) == office


def test_nobody_handles_what_is_about_them() -> None:
    holders = {"worker": {1, 2}, "affairs": {3}, "officer": {4}, "district": {5}}
    assert rules.first_free("worker", holders, {1}) == "worker"
    assert rules.first_free("worker", holders, {1, 2}) == "officer"
    assert rules.first_free("affairs", holders, {3, 4}) == "district"
    assert rules.first_free("affairs", {}, set()) == "district"


def test_the_warranty_begins_with_use_and_ends_with_the_retention() -> None:
    used, until = date(2026, 5, 1), date(2027, 5, 1)
    assert rules.in_warranty(used, until, used)
    assert rules.in_warranty(used, until, date(2027, 4, 30))
    assert not rules.in_warranty(used, until, until)
    assert not rules.in_warranty(None, None, used)
    assert rules.kind_of("honesty", True) == "concern"
    assert rules.kind_of("danger", True) == "defect"


def test_danger_is_answered_in_a_day() -> None:
    assert rules.days("worker", "danger", 10, 8) == 1
    assert rules.days("contractor", "danger", 10, 8) == 8
    assert rules.days("affairs", "honesty", 10, 8) == 10


@pytest.mark.parametrize(
    "text",
    ["打我电话13800138000", "打 138-0013-8000", "身份证 440301199001011234", "写信到 a.b@mail.example.cn"],
)
def test_numbers_of_people_are_not_published(text: str) -> None:
    assert rules.tells_contact(text)


@pytest.mark.parametrize(
    "text", ["3号楼前的座椅坏了", "合同号 HT-2026-01，金额 16,000.00 元", "编号 91440300DEMO000015"]
)
def test_other_numbers_are_no_matter(text: str) -> None:
    assert not rules.tells_contact(text)


def test_no_twice_goes_one_level_up() -> None:
    assert rules.after_no("contractor", 1) == "contractor"
    assert rules.after_no("contractor", 2) == "worker"
    assert rules.after_no("district", 2) == "district"


@pytest.mark.parametrize("said", ["路灯 灯坏了 晚上黑", "路灯、灯坏了、晚上黑", "路灯，灯坏了;晚上黑、"])
def test_residents_words_find_their_line_however_an_office_parts_them(said):
    lamps = SimpleNamespace(name="公共照明设施维护", said=said)
    drains = SimpleNamespace(name="排水管道疏通", said="下水道、堵了")
    assert meant("楼下灯坏了", [lamps, drains]) is lamps
    assert meant("请大家注意", [lamps, drains]) is None
