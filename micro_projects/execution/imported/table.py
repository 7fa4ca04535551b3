"""The columns of a project ledger, and the words that offices use in them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import date

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.imported.rules import STAGES
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Column, Kind, Table, cell_types
from micro_projects.tables.columns import CellError, ColumnFormat, normalize_heading
from micro_projects.tables.workbook import Value

NOT_YEAR = N_("“%(column)s”中的“%(typed)s”不是有效年份，请按 2024 的格式填写。")
AMOUNT_KEYS = ("budget", "contracted", "paid", "varied")
APPROVED = "立项 批复 批准 核定 审批 审定 核准 获批 下达 审核 评审 审议通过"  # zh only
REQUESTED = "申报 申请 送审 上报"  # zh only
YEAR = re.compile(r"(?<!\d)20\d\d(?!\d)")
NOTHING = re.compile(r"[-—/\\]*|暂?无|待定|未定|不详")  # zh only
_MONTH = re.compile(r"(?:预计|计划)?20\d\d(?:[-./年]\d{1,2}月?份?[初中底末]?|年[初中底末]?)?")  # zh only

_KIND_WORDS = (
    ("service", r"\w{0,4}(服务|活动)[类型]?(项目)?|services?"),  # zh only
    ("goods", r"\w{0,4}(货物|物资|物品|实物|设备)(采购|购置)?[类型]?(项目)?|(采购|购置)类?|goods"),  # zh only
    ("works", r"\w{0,4}(工程|建设|基建|修缮|改造)[类型]?(项目)?|works"),  # zh only
)
_DONE = "完成|完工|竣工|完结|办结|结项|结束|结算|决算|验收|交付|付清|结清|归档|投入使用"  # zh only
_STAGE_WORDS = (
    (
        "terminated",
        "(项目)?已?(终止|取消|撤销|作废|撤项|放弃)(实施)?|不再实施|terminated|cancell?ed",  # zh only
    ),
    (
        "acceptance",
        f"(已?({_DONE}))?((待|未|正在)(验收|结算|决算|付款|付尾款)|(验收|结算|整改)中)"  # zh only
        "|(complete)?awaitingacceptance",
    ),
    (
        "finished",
        f"((已经?|全部|通过|并)*({_DONE})(合格|通过|使用|完毕)?){{1,3}}"  # zh only
        r"|100(\.0+)?%|finished|completed|done",
    ),
    ("contracted", "(已签订?(合同|约)|合同已签订?)([待未](开工|实施))?|待开工|contracted"),  # zh only
    (
        "executing",
        r"(正在|正常)?(实施|施工|进行|推进|开展|建设|执行|服务|履约|供货|办理)(中|阶段)?(\d\d?%)?",  # zh only
    ),
    (
        "executing",
        r"在[建办施]|已(开工|启动|进场)|(已?完成)?[1-9]\d?(\.\d+)?%|running|ongoing|inprogress",
    ),  # zh only
    (
        "approved",
        "已?(立项|批复|审批)|(已立项)?尚?[待未](启动|实施|开始|开工|开展|采购|招标|签合同)",  # zh only
    ),
    ("approved", "(正在|前期)?(招标|招投标|采购|询价|比选|筹备|准备)(中|阶段)?|approved"),  # zh only
    # The remaining states in the ledger that this system exports.
    ("approved", "资金已预留|正在选定?承接单位"),  # zh only
    ("executing", "暂停实施"),  # zh only
    ("acceptance", "正在整改|验收合格(公示中|待决算)"),  # zh only
    ("finished", "居民正在评价|保留意见结项"),  # zh only
)


def _build_choice(labels: Mapping[str, str], patterns: Sequence[tuple[str, str]]) -> Kind:
    """Return a cell type for one of `labels`. Wording that no pattern matches in full is asked about."""

    def match_code(typed: str) -> str:
        """Return the code that the text means, or ""."""
        text = re.sub(r"[\s,，、。;；()（）]", "", typed[:60]).casefold()
        return next(
            (code for code, pattern in patterns if text == labels[code] or re.fullmatch(pattern, text)), ""
        )

    def read_cell(value: Value, _: ColumnFormat) -> str:
        if code := match_code(cell_types.as_text(value)):
            return code
        raise CellError(cell_types.NOT_CHOICE, value, choices="、".join(labels.values()))

    return Kind(read_cell, words=labels, looks=match_code)


def _read_date(value: Value, column_format: ColumnFormat) -> date | str:
    """Parse a date. A month or a year stays text, so that no day is made up."""
    text = cell_types.compact(value)
    if NOTHING.fullmatch(text):
        return ""
    return text if _MONTH.fullmatch(text) else cell_types.DAY.read(value, column_format)


def _read_year(typed: str) -> int:
    """Parse a year such as 2024年度."""
    if match := YEAR.search(typed):
        return int(match[0])
    raise CellError(NOT_YEAR, typed)


def _combine_words(first: str, second: str) -> str:
    """Return each of the `first` words followed by each of the `second`."""
    return " ".join(prefix + suffix for prefix in first.split() for suffix in second.split())


_MONEY = "金额 资金 经费 总额 额 价 款 款项 数"  # zh only
_WHEN = "时间 日期"  # zh only
_FUNDS = "金额 资金 经费 预算"  # zh only
_BODY = "单位 单位名称 方 机构 主体 组织 商"  # zh only
LEDGER = Table(
    (
        Column(
            "title",
            "项目名称",
            cell_types.TEXT,
            _combine_words("项目 实事 微实事 民生微实事 实事项目 事项 工程 活动", "名称")
            + " 项目 事项 名称 项目内容 实事内容",
            required=True,
        ),
        Column(
            "community",
            "社区",
            cell_types.TEXT,
            "社区名称 所属社区 所在社区 实施社区 申报社区 责任社区 村 村居 村社区 居委会 工作站",
            looks=re.compile(r"\w{1,12}(社区|村|居委会|工作站)").fullmatch,
        ),
        Column(
            "year",
            "年度",
            cell_types.make_validated_type(_read_year, None),
            "年份 项目年度 立项年度 实施年度 所属年度 预算年度",
        ),
        Column(
            "batch",
            "批次",
            cell_types.TEXT,
            "项目批次 申报批次 立项批次 期次",
            looks=re.compile(r".{0,6}第.{1,2}批次?").fullmatch,
        ),
        Column(
            "kind",
            "项目类别",
            _build_choice(KINDS, _KIND_WORDS),
            "类别 项目类型 类型 项目分类 分类 项目性质 性质 category type",
        ),
        Column(
            "budget",
            "预算金额",
            cell_types.AMOUNT,
            "立项金额 批复金额 批准金额 核定金额 审批金额 "
            "批复预算 立项预算 项目预算 预算 概算 计划投资 总投资 "
            + _combine_words(
                "预算 项目预算 批复预算 立项预算 资金预算 概算 计划投资 总投资 投资 批复 核定 立项", _MONEY
            )
            + f" {_combine_words(APPROVED, _FUNDS)} 安排资金 计划资金 计划金额 申报金额 申请金额 "
            + f"项目金额 项目资金 项目经费 {_combine_words(REQUESTED, _FUNDS)} 金额",
            required=True,
            may_be_empty=True,
        ),
        Column(
            "contracted",
            "合同金额",
            cell_types.AMOUNT,
            _combine_words("合同 签约 中标 成交 中选", _MONEY) + " 合同总价 合同价款 合同总金额 采购金额",
        ),
        Column(
            "paid",
            "已支付",
            cell_types.AMOUNT,
            _combine_words(
                "累计支付 累计已付 累计已支付 累计拨付 累计付款 累计支出 已支付 已付 已拨付", _MONEY
            )
            + " 累计支付 累计已付 累计已支付 累计拨付 累计付款 "
            "已付 已拨付 已支出 实际支付 实际支出 实付 "
            + _combine_words("已拨 已付款 已支出 已使用 实际支付 实际支出 实付 支付 拨付 支出", _MONEY)
            + " 付款金额 拨款金额 本次支付 本次付款 本次拨付 本次支付金额 本次付款金额 本次拨付金额",
        ),
        Column(
            "contractor",
            "承接单位",
            cell_types.TEXT,
            "供应商 供应商名称 中标单位 中标供应商 成交供应商 乙方 服务机构 服务商 "
            + _combine_words("承接 承建 承包 施工 供货 承办 实施 执行", _BODY),
            looks=re.compile(r".{2,40}(公司|服务中心|服务社|协会|商行|事务所)").fullmatch,
        ),
        Column(
            "location",
            "地点",
            cell_types.TEXT,
            "实施地点 项目地点 建设地点 项目地址 地址 位置",
        ),
        Column(
            "approved_on",
            "立项时间",
            Kind(_read_date),
            _combine_words("立项 批复 批准 审批 审定 审议通过 表决通过", _WHEN),
        ),
        Column(
            "finished_on",
            "完成时间",
            Kind(_read_date),
            _combine_words("实际完成 完工 竣工 办结 结项", _WHEN) + " 完成日期 验收时间 验收日期",
        ),
        Column(
            "stage",
            "进展情况",
            _build_choice(STAGES, _STAGE_WORDS),
            "项目状态 当前状态 状态 实施状态 项目进展 当前进展 进展 当前阶段 阶段 完成情况 "
            "实施情况 办理情况 推进情况 项目进度 实施进度 当前进度 进度 是否完成 是否完工 是否办结 status",
            required=True,
        ),
        Column("varied", "变更后合同金额", cell_types.AMOUNT),
        Column("unit", "金额单位", cell_types.choice({"元": "元", "万元": N_("万元")}, "")),
    ),
    most=5_000,
)


def find_key(heading: Value) -> str:
    """Return the key of the column that a heading names, or ""."""
    return LEDGER.names.get(normalize_heading(heading), ("", 0))[0]


def is_stage(cell: Value) -> bool:
    return _is_choice("stage", cell)


def is_kind(cell: Value) -> bool:
    return _is_choice("kind", cell)


def _is_choice(key: str, cell: Value) -> bool:
    looks = LEDGER.by_key[key].kind.looks
    return bool(looks and looks(cell_types.as_text(cell)))
