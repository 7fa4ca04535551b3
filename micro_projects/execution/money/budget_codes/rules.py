"""Pure validation of budget codes. The codes change every year, so only their format is checked.

The functional class (`2120399`) gives the purpose of the spending. The government (`50502`) and departmental
(`30299`) economic classes give its nature.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from unicodedata import normalize

from micro_projects.kernel.refusal import N_, Refusal, require

FUNCTIONAL = Refusal(
    "not_a_functional_class",
    N_("功能分类应为以2开头的7位数字，细化至“项”级。"),
    N_("请按预算批复填写，例如2120399。"),
    422,
)
ECONOMIC = Refusal(
    "not_an_economic_class",
    N_("政府经济分类应为以5开头的5位数字，细化至“款”级。"),
    N_("请按预算批复填写，例如50502。"),
    422,
)
DEPARTMENT = Refusal(
    "not_a_department_class",
    N_("部门经济分类应为以3开头的5位数字，细化至“款”级。"),
    N_("请按预算批复填写，例如30299；如区里无要求，可不填。"),
    422,
)
NO_ITEM = Refusal("no_budget_item", N_("尚未填写预算项目。"), N_("请按预算批复填写项目名称或编码。"), 422)
NOT_CODED = Refusal(
    "payments_not_coded",
    N_("有%(count)d笔付款缺少预算科目，凭证未生成。"),
    N_("请先填写本年度拨款的预算科目，未单独填写科目的付款均使用该科目。"),
)


@dataclass(frozen=True, slots=True)
class Codes:
    """The budget item and classes under which the treasury books a grant or payment."""

    item: str
    functional: str
    economic: str
    department: str = ""


def parse_codes(item: str, functional: str, economic: str, department: str) -> Codes:
    """Normalise and validate entered budget codes. Raises `Refused` (422) if one is missing or malformed."""
    codes = Codes(item.strip(), *(_normalise_code(code) for code in (functional, economic, department)))
    require(codes.item, NO_ITEM)
    require(re.fullmatch(r"2[0-9]{6}", codes.functional), FUNCTIONAL)
    require(re.fullmatch(r"5[0-9]{4}", codes.economic), ECONOMIC)
    require(re.fullmatch(r"(3[0-9]{4})?", codes.department), DEPARTMENT)
    return codes


def _normalise_code(code: str) -> str:
    return re.sub(r"\s", "", normalize("NFKC", code))
