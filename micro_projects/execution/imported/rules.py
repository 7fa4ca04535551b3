"""A ledger's lines and stages, and when two lines are the same project. Pure."""

from __future__ import annotations

import hashlib
import re
from dataclasses import astuple, dataclass
from datetime import date

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.text import normalize_width

STAGES = {
    "approved": N_("已立项"),
    "contracted": N_("已签合同"),
    "executing": N_("正在实施"),
    "acceptance": N_("完工待验收"),
    "finished": N_("已完成"),
    "terminated": N_("已终止"),
}
RUNNING = {
    "approved": "import_funded",
    "contracted": "import_contracted",
    "executing": "import_executing",
    # Nothing is paid here for work that nobody has inspected here, so its delivery is still recorded.
    "acceptance": "import_executing",
}
"""The stages from which a project continues, with the transition that takes it there."""
CODE_MARK = "TZ"
"""Stands for 台账 in the codes of imported projects."""
UNDER_CONTRACT = ("contracted", "executing", "acceptance")
SUBJECT_KIND = "import"
GROUNDS = {
    "approved_later": N_("非启用本系统前立项"),
    "undated": N_("缺少立项日期，无法判断是否为启用前的项目"),
    "above_cap": N_("金额超过同类项目的上限"),
    "above_budget": N_("合同金额超过预算"),
    "new_money": N_("涉及本年度资金以外的款项"),
}
"""Why a line needs the reviewer and a public notice."""
SOURCES = {
    "budget": N_("本年度资金：已付部分一并扣减"),
    "own": N_("此前另行安排的资金：不占用本年度资金"),
}

NOT_FOUND = Refusal("no_imported_project", N_("未找到该导入项目。"), N_("请从项目列表重新打开。"), 404)
HAS_FAULTS = Refusal(
    "ledger_faults", N_("台账存在错误，未导入任何内容。"), N_("请按所列行号修改后重试。"), 422
)
NOT_WAITING = Refusal(
    "import_not_waiting", N_("该项目已转入本系统继续办理，或已撤回、已办结。"), N_("请刷新页面后再试。")
)
SAME_PERSON = Refusal(
    "opening_same_person",
    N_("期初余额的初核和确认不得由同一人办理。"),
    N_("请另一位财务或街道专员确认。"),
    403,
)
NEEDS_REVIEW = Refusal(
    "import_needs_review",
    N_("在本系统启用后立项、金额超过上限或涉及新增资金的项目，须先经区专员复核并公示。"),
    N_("请在本页报请复核，新项目请按提案程序办理。"),
)
OTHER_SOURCE = Refusal(
    "import_other_source",
    N_("资金来源与公示不一致。"),
    N_("请按公示内容选择。如公示有误，请撤回后重新导入。"),
    422,
)
NOT_FOR_REVIEW = Refusal("import_not_for_review", N_("该项目当前无需复核。"), N_("请刷新页面后再试。"))
OWN_IMPORT = Refusal(
    "own_import",
    N_("导入人和初核人不得复核。"),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)
NO_OPEN_CYCLE = Refusal(
    "opening_no_cycle",
    N_("该社区尚无已启动的批次，期初余额无法入账。"),
    N_("请先启动本年度的批次，再行确认。"),
)
YEAR_CLOSED = Refusal(
    "import_year_closed", N_("该项目的支出已计入年度决算，不能撤回。"), N_("如金额有误，请登记发现事项。")
)


@dataclass(frozen=True, slots=True)
class ImportedLine:
    """What a ledger says about one project. The fields are those of `ImportedProject`."""

    year: int
    batch: str
    title: str
    kind: str
    stage: str
    budget: Money
    contracted: Money | None
    paid: Money | None
    contractor: str
    location: str
    approved_on: date | None
    finished_on: date | None

    def compute_key(self) -> str:
        """Return a digest of everything the line says."""
        return hashlib.sha256(repr(astuple(self)).encode()).hexdigest()[:32]

    def may_update(self, earlier: ImportedLine) -> bool:
        """Return whether this can be a later state of a line with the same title: nothing tells them apart."""
        pairs = (
            (fold_name(self.batch), fold_name(earlier.batch)),
            (fold_name(self.location), fold_name(earlier.location)),
        )
        if self.approved_on and earlier.approved_on:
            same_time = self.approved_on == earlier.approved_on
        else:
            same_time = self.year == earlier.year
        return same_time and all(new == old or not new or not old for new, old in pairs)


def list_grounds(line: ImportedLine, joined_on: date, cap: Money | None, *, brings_money: bool) -> list[str]:
    """Return the keys of `GROUNDS` that apply to a line."""
    contracted = line.contracted or ZERO
    applies = {
        "approved_later": line.approved_on >= joined_on if line.approved_on else line.year > joined_on.year,
        "undated": line.approved_on is None and line.year == joined_on.year,
        "above_cap": cap is not None and max(line.budget, contracted) > cap,
        "above_budget": contracted > line.budget,
        "new_money": brings_money,
    }
    return [ground for ground in GROUNDS if applies[ground]]


_DIGITS = str.maketrans("一二三四五六七八九", "123456789", "第批")  # zh only


def fold_name(name: str) -> str:
    """Return a title, batch or company name without punctuation or variants of numbering, for comparison."""
    return re.sub(r"\W", "", normalize_width(name)).casefold().translate(_DIGITS)


def is_imported_code(code: str) -> bool:
    """Return whether a project's code marks it as imported."""
    return code.rpartition("-")[2].startswith(CODE_MARK)
