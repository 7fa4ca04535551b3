"""What importing projects publishes in the public log."""

from micro_projects.cycles.ruleset.definition import KINDS as PROJECT_KINDS
from micro_projects.execution.imported.rules import GROUNDS, SOURCES, STAGES
from micro_projects.execution.project.machine import STATES
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "project.imported",
        N_("导入项目台账"),
        N_("导入原有台账时公开各项目的名称、进展和金额，并说明未经本系统核实。"),
    ),
    DisclosureKind(
        "project.import_withdrawn",
        N_("撤回导入"),
        N_("撤回导入有误的项目时，公开项目编号和撤回理由。"),
    ),
    DisclosureKind(
        "notice.E9",
        N_("导入项目公示"),
        N_(
            "台账中的项目如在本系统启用后立项、金额超过上限或涉及新增资金，须在复核后公示金额、资金来源和理由。"
        ),
        days="notice_days.D3",
        facts={"import_grounds": Fact(N_("须复核的原因")), "import_source": Fact(N_("资金来源"))},
    ),
    DisclosureKind(
        "money.charge",
        N_("导入的已办结项目"),
        N_("已办结的导入项目从本年度资金中扣减，或因撤回而转回时，公开账目。"),
    ),
    DisclosureKind(
        "money.opening",
        N_("导入项目的期初余额"),
        N_("期初余额经另一人确认后，公开原合同、此前已付金额和账目。"),
        facts={"number": Fact(N_("合同编号"))},
    ),
)
CODES = {
    "import_grounds": GROUNDS,
    "import_source": SOURCES,
    "ledger_stage": STAGES,
    "ledger_kind": PROJECT_KINDS,
    "money.became": STATES,
}
