"""What a column can hold, and the headings that say so without doubt. Any other column is a question."""

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.refusal import N_
from micro_projects.tables.columns import normalize_heading


class Meaning(NamedTuple):
    label: str
    kind: str = "text"
    """`text`, `day`, `number`, `money` (which is totalled), `price` (which is not) or `rate`."""
    headings: str = ""
    """A pattern for the whole heading, without its brackets and spaces."""

    @property
    def needs_unit(self) -> bool:
        return self.kind in ("money", "price")


class Unit(NamedTuple):
    label: str
    exponent: int
    """The power of ten that turns fen into it."""
    is_shown_exactly: bool = True


UNITS = {
    "yuan": Unit(N_("元"), -2),
    "ten_thousand": Unit(N_("万元，精确到分"), -6),
    "ten_thousand_rounded": Unit(N_("万元，按原表的小数位显示"), -6, is_shown_exactly=False),
    "thousand": Unit(N_("千元，精确到分"), -5),
}
STAGES = {
    "preparing": N_("筹备采购"),
    "contracted": N_("已签合同"),
    "executing": N_("正在实施"),
    "suspended": N_("暂停实施"),
    "done": N_("完工待验收"),
    "accepted": N_("验收合格，待决算"),
    "finished": N_("已完成"),
    "terminated": N_("已终止"),
}
VOCABULARIES: Mapping[str, Mapping[str, str]] = {"stage": STAGES, "kind": KINDS}
"""The meanings whose values an office has its own words for, with ours."""
_UNDER_WAY = "(实施|进行|推进|开展|执行|办理)中|正在(实施|推进|进行)|在办"  # zh only
_NOT_STARTED = "[未待](开工|启动|实施|开始|开展|动工)"  # zh only
_OFFICE_WORDS = {
    "preparing": (
        "筹备|准备|前期|采购|招标|比选|询价",
        _NOT_STARTED,
        "已?立项$",
    ),  # zh only
    "contracted": ("已签", _UNDER_WAY, _NOT_STARTED),  # zh only
    "executing": (_UNDER_WAY, "(施工|建设)中|正在施工|在建|已(开工|启动)"),  # zh only
    "suspended": ("暂停|停工|暂缓|中止",),  # zh only
    "done": ("[待未]验收|验收中", "^已?[完竣]工$"),  # zh only
    "accepted": ("待[结决]算|已验收|验收(合格|通过)", "^已?[完竣]工$", "^已?完成$"),  # zh only
    "finished": ("^已?(办结|结项|完结|[结决]算|归档)$", "^已?完成$", "已验收", "^已?[完竣]工$"),  # zh only
    "terminated": ("终止|取消|撤[销项]",),  # zh only
    "works": ("工程|建设",),  # zh only
    "goods": ("货物|物资|实物|购置|采购",),  # zh only
    "service": ("服务|活动",),  # zh only
}
"""For each of our values, the patterns of an office's word for it, best first."""

_SUM = "(金额|资金|经费|总额|额|价|总价|价款|款|款项|数)"  # zh only
_WHEN = "(时间|日期)"  # zh only
_PAY = "(支付|拨付|付款|支出|付|拨|使用|执行|报账)"  # zh only
_FINISH = "(完成|完工|竣工|办结)"  # zh only
_PROJECT = "(项目|实事|微实事|民生微?实事|实事项目|工程|事项)"  # zh only
_NOT_OURS = re.compile(
    "去年|上年|同期|预计|拟|下[月季]|自筹|社会|其中|[区市省]级|街道|配套|申请|申报"
)  # zh only
"""Beside an amount, these say that it is a part, a forecast or of another period."""

TYPED = {
    "typed": Meaning(N_("在本站填写：文字")),
    "typed_number": Meaning(N_("在本站填写：数字"), "number"),
}
OFTEN_MISSING = frozenset(
    "is_started started_on due_on done_on signed_on content beneficiaries location progress voucher model".split()
)
"""Meanings that the records need not give, and that staff can type where they do not."""
FORMULA = Meaning(N_("按原表的公式计算"), "number")
_AREA = {
    "serial": Meaning(N_("序号"), "number", "序号?|编号|No\\.?"),  # zh only
    "subdistrict": Meaning(
        N_("所属街镇"), headings="(所属|所在)?(街道|镇街|街镇|乡镇|街道办)(名称)?"
    ),  # zh only
    "community": Meaning(
        N_("社区"),
        headings="(所属|所在|实施|申报|责任)?(社区|村居?|村社区?|社区村|居委会|工作站)(名称)?",  # zh only
    ),
    "year": Meaning(N_("年度"), "number", "(项目|立项|实施|所属|预算)?年[度份]"),  # zh only
    "code": Meaning(N_("项目编号"), headings=f"{_PROJECT}(编号|编码|代码)"),  # zh only
    "title": Meaning(N_("项目名称"), headings=f"(所属|对应|来源|支出|开支)?{_PROJECT}(名称)?"),  # zh only
}
_CONTRACTOR = Meaning(
    N_("承接单位"),
    headings="(承接|承建|承包|施工|供货|中标|中选|成交)(单位|方|机构|主体|商|人|供应商)(名称)?"  # zh only
    "|供应商(名称)?|乙方",  # zh only
)
_LOCATION = Meaning(N_("实施地点"), headings="(实施|项目|建设|所在|存放|安装)?(地点|地址|位置)")  # zh only
_ACCEPTED_ON = Meaning(N_("验收日期"), "day", f"(竣工)?验收{_WHEN}")  # zh only
_PROJECTS = _AREA | {
    "kind": Meaning(N_("项目类别"), headings=f"{_PROJECT}?(类别|类型|分类|性质)"),  # zh only
    "content": Meaning(
        N_("项目内容"),
        headings=f"({_PROJECT}|建设|实施)?(主要)?(建设)?(内容|概况|简介)(及规模)?",  # zh only
    ),
    "beneficiaries": Meaning(N_("受益人群"), headings="(受益|惠及|服务)(人群|对象|群体)"),  # zh only
    "location": _LOCATION,
    "batch": Meaning(N_("批次"), headings="(项目|申报|立项)?批次"),  # zh only
    "contractor": _CONTRACTOR,
    "stage": Meaning(
        N_("所处阶段"),
        headings="(项目|当前|目前|实施|工程|办理|推进)*(状态|阶段|进度|进展)(情况)?"  # zh only
        "|(完成|实施|办理|推进)情况",  # zh only
    ),
    "progress": Meaning(
        N_("最新进展（一句话）"),
        headings="(最新|本月)进展(情况)?|形象进度|进[展度]说明",  # zh only
    ),  # zh only
    "is_started": Meaning(N_("是否开工"), headings="是否已?(开工|启动)"),  # zh only
    "is_done": Meaning(N_("是否完工"), headings="是否已?(完成|完工|竣工)"),  # zh only
    "is_accepted": Meaning(N_("是否验收"), headings="是否(已|通过)?验收"),  # zh only
    "is_finished": Meaning(N_("是否决算"), headings="是否已?([结决]算|办结|结项)"),  # zh only
    "tick_works": Meaning(N_("是工程的打√"), headings="(项目)?(类[型别]|分类)工程类?"),  # zh only
    "tick_goods": Meaning(N_("是货物的打√"), headings="(项目)?(类[型别]|分类)(货物|物资)类?"),  # zh only
    "tick_service": Meaning(N_("是服务的打√"), headings="(项目)?(类[型别]|分类)服务类?"),  # zh only
    "tick_not_started": Meaning(N_("未实施的打√"), headings="未(开工|启动|实施)"),  # zh only
    "tick_running": Meaning(N_("实施中的打√"), headings="(实施|施工|进行)中|在建"),  # zh only
    "tick_done": Meaning(N_("已完工的打√"), headings="已(完工|竣工)"),  # zh only
    "proposed_on": Meaning(N_("提议日期"), "day", f"(提议|提出|征集){_WHEN}"),  # zh only
    "approved_on": Meaning(N_("立项日期"), "day", f"(立项|批复|批准|审批|获批){_WHEN}"),  # zh only
    "signed_on": Meaning(N_("合同签订日期"), "day", f"(合同签订|签约|签订合同|合同){_WHEN}"),  # zh only
    "started_on": Meaning(N_("开工日期"), "day", f"(实际)?(开工|启动){_WHEN}"),  # zh only
    "due_on": Meaning(N_("计划完成日期"), "day", f"(计划|预计|约定){_FINISH}{_WHEN}?|完成时限"),  # zh only
    "done_on": Meaning(N_("完工日期"), "day", f"(实际)?(完成|完工|竣工){_WHEN}"),  # zh only
    "accepted_on": _ACCEPTED_ON,
    "approved": Meaning(
        N_("立项金额"),
        "money",
        f"(项目)?((立项|批复|批准|核定|审批|获批|预算|概算)(预算)?{_SUM}"  # zh only
        "|(批复|立项)?预算|计划投资额?|总投资)",  # zh only
    ),
    "allocated": Meaning(
        N_("累计安排（含追加和出资）"),
        "money",
        f"(累计安排|调整后预算|全年预算){_SUM}?",  # zh only
    ),  # zh only
    "contracted": Meaning(N_("合同金额"), "money", f"(合同|签约|中标|成交|中选)总?{_SUM}"),  # zh only
    "varied": Meaning(N_("变更后合同金额"), "money", f"变更后(合同)?{_SUM}"),  # zh only
    "final": Meaning(N_("决算金额"), "money", f"(竣工|最终)?[结决]算{_SUM}"),  # zh only
    "paid": Meaning(
        N_("累计支付"),
        "money",
        f"(截[至止](本月|目前|本期)[底末]?)?(累计已?|已|实际|实){_PAY}{_SUM}?|{_PAY}(情况)?累计",  # zh only
    ),
    "paid_month": Meaning(
        N_("本月支付"), "money", f"[本当]月已?{_PAY}{_SUM}?|{_PAY}(情况)?[本当]月"
    ),  # zh only
    "paid_before": Meaning(
        N_("截至上月累计支付"),
        "money",
        f"(截?[至止])?上月[底末止]?累计已?{_PAY}{_SUM}?",  # zh only
    ),
    "paid_quarter": Meaning(N_("本季度支付"), "money", f"本季度?已?{_PAY}{_SUM}?"),  # zh only
    "paid_year": Meaning(N_("本年支付"), "money", f"[本当]年度?(累计)?{_PAY}{_SUM}?"),  # zh only
    "unspent": Meaning(N_("立项金额减累计支付"), "money"),
    "unpaid": Meaning(N_("合同或决算金额减累计支付"), "money"),
    "retention": Meaning(N_("质保金"), "money", "(预留|暂扣)?(质保金|质量保证金)"),  # zh only
    "returned": Meaning(N_("累计退回"), "money", f"(累计|结余)?退回{_SUM}?"),  # zh only
    "paid_rate": Meaning(
        N_("支付率（累计支付÷立项金额）"), "rate", f"(资金|预算)?{_PAY}(率|比例|进度)"
    ),  # zh only
    "satisfaction": Meaning(N_("居民评分（满分5分）"), "number"),
}
_MOVEMENT = _AREA | {
    "day": Meaning(N_("日期"), "day", f"(发生|记账|交易|收支|{_PAY})?{_WHEN}"),  # zh only
    "month_number": Meaning(N_("日期中的月"), "number", "月份?"),  # zh only
    "day_number": Meaning(N_("日期中的日"), "number", "日"),  # zh only
    "voucher": Meaning(N_("单据编号"), headings="(记账)?(凭证|单据)(编?号|号数|字号|号码)"),  # zh only
    "summary": Meaning(
        N_("摘要"), headings="摘要|事由|用途|(收支|支出|付款|开支)(内容|事由|用途)"
    ),  # zh only
    "party": Meaning(
        N_("对方"),
        headings="(对方|往来|收款|收付款)(单位|人|方|户名)(名称)?|对方",  # zh only
    ),
}
_SPENDING = f"(本[月期次])?(支出|支付|付款|付出|开支){_SUM}?"  # zh only


class Listing(NamedTuple):
    """What each row of a table is."""

    label: str
    meanings: Mapping[str, Meaning]
    is_monthly: bool = False
    """Whether such a table usually has only the rows of its month."""
    spans_years: bool = False
    """Whether it can also list what happened this year in the projects of earlier ones."""


LISTINGS = {
    "projects": Listing(N_("一个项目"), _PROJECTS),
    "cash": Listing(
        N_("一笔收入或支出"),
        _MOVEMENT
        | {
            "income": Meaning(N_("收入"), "money", f"(本[月期])?(收入|拨入|到账){_SUM}?"),  # zh only
            "spending": Meaning(N_("支出"), "money", _SPENDING),
            "balance": Meaning(N_("余额"), "price", f"(余额|结余|结存){_SUM}?"),  # zh only
        },
        is_monthly=True,
    ),
    "payments": Listing(
        N_("一笔项目付款"),
        _MOVEMENT | {"spending": Meaning(N_("支出"), "money", f"{_SPENDING}|金额")},  # zh only
        is_monthly=True,
        spans_years=True,
    ),
    "assets": Listing(
        N_("一项移交的资产"),
        _AREA
        | {
            "asset": Meaning(
                N_("资产名称"), headings="(固定)?(资产|设备|设施|物品|物资)+(名称)?|品名"
            ),  # zh only
            "model": Meaning(N_("规格和位置"), headings="规格(型号)?|型号(规格)?"),  # zh only
            "quantity": Meaning(N_("数量和单位"), headings="数量[及和]单位"),  # zh only
            "count": Meaning(N_("数量"), "number", "数量"),  # zh only
            "measure": Meaning(N_("计量单位"), headings="(计量)?单位"),  # zh only
            "price": Meaning(N_("单价"), "price", "单价"),  # zh only
            "value": Meaning(
                N_("资产金额"), "money", "(资产|账面|购置)?(原值|价值|金额|总价|总值)"
            ),  # zh only
            "day": Meaning(N_("移交日期"), "day", f"(移交|交付|接收){_WHEN}"),  # zh only
            "maintainer": Meaning(
                N_("接收和管养单位"),
                headings="(接收|管养|管护|使用|接管|维护)+(责任)?(单位|部门|主体|方)",  # zh only
            ),
            "location": _LOCATION,
            "contractor": _CONTRACTOR,
            "accepted_on": _ACCEPTED_ON,
        },
        spans_years=True,
    ),
}


def list_meanings(listing: str) -> dict[str, Meaning]:
    return {**TYPED, **LISTINGS[listing].meanings, "formula": FORMULA}


def match_heading(listing: str, levels: Sequence[str]) -> str:
    """Return the meaning that a column's headings name, or ""."""
    levels = [re.sub("^其中[:：]?(?=[本当]月)", "", level) for level in levels]  # zh only
    # Last month's table names its month, and a stored one has the placeholder.
    whole = [
        normalize_heading(
            re.sub(r"(\d{4}年)?\d{1,2}月份?|\{\{年月\}\}|\{\{月\}\}月份?", "本月", level)
        )  # zh only
        for level in levels
    ]
    own, above = whole[-1:], "".join(whole[:-1])
    is_qualified = bool(re.search("计划|预计|上年|去年", above))  # zh only
    names = ["".join(whole[-2:]), *([] if is_qualified else own)]
    if own and own[0] in ("累计", "本月", "当月") and (verb := re.search("支付|拨付|支出", above)):  # zh only
        names.append(own[0] + verb[0])
    is_other_sum = bool(_NOT_OURS.search("".join(levels)))
    for name in dict.fromkeys(names):
        for key, meaning in LISTINGS[listing].meanings.items():
            is_doubtful = is_other_sum and meaning.needs_unit
            if meaning.headings and not is_doubtful and re.fullmatch(meaning.headings, name, re.IGNORECASE):
                return key
    return ""


@lru_cache(maxsize=1024)
def is_known_heading(levels: tuple[str, ...]) -> bool:
    return any(match_heading(listing, levels) for listing in LISTINGS)


def guess_listing(headings: Sequence[Sequence[str]]) -> str:
    """Return the listing that explains most headings; of equals, the first, but a cash book needs its income."""
    found = {listing: {match_heading(listing, levels) for levels in headings} - {""} for listing in LISTINGS}
    needed = {"cash": {"income", "balance"}, "payments": {"spending"}, "assets": {"asset", "maintainer"}}
    possible = [listing for listing in LISTINGS if listing not in needed or needed[listing] & found[listing]]
    return max(possible, key=lambda listing: len(found[listing]))


def find_unit(text: str) -> str:
    """Return the key of the unit that a heading or a note states, or ""."""
    pattern = (
        r"(?:[(（\[【/／]|单位[:：]?)\s*(?:人民币)?\s*([万千]?)元\s*(?:[)）\]】/／,，、;；。\s]|$)"  # zh only
    )
    stated = set(re.findall(pattern, text))
    units = {"": "yuan", "万": "ten_thousand", "千": "thousand"}  # zh only
    return units[stated.pop()] if len(stated) == 1 else ""


def find_column_unit(levels: Sequence[str]) -> str:
    """Return the unit that a column's own heading states, or else one above it."""
    return next(filter(None, map(find_unit, reversed(levels))), "")


def match_word(value: str, office_words: Sequence[str]) -> str:
    """Return the office's word for one of our stages or kinds, or "" if it has none that is true."""
    matches = (word for pattern in _OFFICE_WORDS[value] for word in office_words if re.search(pattern, word))
    return next(matches, "")
