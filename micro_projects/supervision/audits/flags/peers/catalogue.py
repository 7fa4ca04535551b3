"""The catalogue of peer comparisons. To add one, write its rule and add it to `RULES`."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, LOW, Check, Columns
from micro_projects.supervision.audits.flags.earlier_rules import (
    keep_earlier_leads,
)
from micro_projects.supervision.audits.flags.peers import (
    bid_rules,
    contract_rules,
    participation_rules,
    people_rules,
    photo_rules,
    price_rules,
    related_rules,
    warranty_rules,
)
from micro_projects.supervision.audits.flags.peers.participation_rules import find_high_shares
from micro_projects.supervision.audits.flags.peers.rows import Lead, Records

ROLES = {
    "contractor": N_("承接单位"),
    "bidder": N_("报价单位"),
    "shop": N_("商家"),
    "community": N_("社区"),
    "subdistrict": N_("街道"),
    "grid": N_("网格"),
    "author": N_("提案人"),
    "assistant": N_("代办人"),
    "screener": N_("初审人"),
    "pricer": N_("核价人"),
    "approver": N_("立项审批人"),
    "opener": N_("开标人"),
    "awarder": N_("定标人"),
    "variation": N_("变更审批人"),
    "waiver": N_("违约金减免人"),
    "supervisor": N_("居民监督员"),
    "visitor": N_("现场查看人"),
    "inspection": N_("节点查看人"),
    "verification": N_("节点核实人"),
    "cosigner": N_("验收共同签署人"),
    "acceptor": N_("验收确认人"),
    "buyer": N_("报销人"),
    "payment_checker": N_("付款核对人"),
    "payer": N_("付款拨付人"),
}
TOPICS = {
    "turnout": N_("各渠道合计"),
    "web": N_("网上投票"),
    "paper": N_("纸质票"),
    "booth": N_("现场投票"),
    "letter_code": N_("凭码投票"),
    "seconds": N_("附议"),
    "proposals": N_("提案"),
    "evaluation": N_("居民评价"),
}
_OWN = N_("实际情况")
_PEERS = N_("同类情况")


def _build_columns(detail: str = "", figure: str = _OWN, usual: str = _PEERS) -> Columns:
    headings = {"detail": detail, "figure": figure, "usual": usual}
    return tuple((name, heading, "text") for name, heading in headings.items() if heading)


RULES: dict[Check, Callable[[Records], Iterable[Lead]]] = {
    Check(
        "variation_pattern",
        N_("反复追加合同金额"),
        N_("变更加价比同类项目频繁，或者多次按几乎相同的比例加价。"),
        _build_columns(N_("加价比例")),
        sentence=N_("合同加价应属个别情况，但%(who)s的%(cases)s个项目中有%(hits)s个加价，幅度%(detail)s。"),
        section="contract",
    ): contract_rules.find_variation_patterns,
    Check(
        "under_limit",
        N_("金额多次略低于限额"),
        N_("多个项目的金额略低于比价起点、简易程序限额或项目上限。"),
        _build_columns(N_("占限额的比例")),
        sentence=N_(
            "%(who)s的%(cases)s个项目中，有%(hits)s个的金额达到限额的%(cut)s，而同类项目中这一比例仅为%(usual)s。"
        ),
        section="award",
    ): contract_rules.find_amounts_under_limits,
    Check(
        "at_budget",
        N_("合同价多次接近立项金额"),
        N_("采购节约的资金比同类项目少。"),
        _build_columns(N_("占立项金额的比例")),
        sentence=N_(
            "%(who)s的%(cases)s份合同中，有%(hits)s份几乎用足立项金额，而同类合同中这一比例仅为%(usual)s。"
        ),
        seriousness=LOW,
        section="award",
    ): contract_rules.find_prices_at_budget,
    Check(
        "leniency",
        N_("经常延期或减免违约金"),
        N_("获准延期或减免违约金的项目数高于同类水平。"),
        _build_columns(),
        sentence=N_(
            "%(who)s的%(cases)s个项目中，有%(hits)s个获准延期或减免违约金，而同类项目中这一比例仅为%(usual)s。"
        ),
        seriousness=LOW,
        section="contract",
    ): contract_rules.find_leniency,
    Check(
        "poor_outcomes",
        N_("居民评价持续偏低"),
        N_("项目通过了验收，居民评价却多次低于同类项目。"),
        _build_columns(N_("未认可的居民比例")),
        sentence=N_("%(who)s的%(cases)s个项目中，有%(hits)s个评价偏低，而同类项目中这一比例仅为%(usual)s。"),
        seriousness=LOW,
        section="delivery",
    ): contract_rules.find_poor_outcomes,
    Check(
        "single_bid",
        N_("经常只有一家报价"),
        N_("无竞争采购的次数高于同类水平。小额项目较多的地区也可能出现此情况。"),
        _build_columns(),
        sentence=N_(
            "%(who)s的%(cases)s次采购中，有%(hits)s次只有一家报价，而同类采购中这一比例仅为%(usual)s。"
        ),
        seriousness=LOW,
        section="award",
    ): bid_rules.find_single_bids,
    Check(
        "not_lowest",
        N_("最低报价经常落选"),
        N_("较高报价中选的次数高于同类水平，请查看中选理由。"),
        _build_columns(N_("高出最低价")),
        sentence=N_(
            "%(who)s的%(cases)s次采购中，有%(hits)s次未选最低价，而同类采购中这一比例仅为%(usual)s。"
        ),
        section="award",
    ): bid_rules.find_lowest_passed_over,
    Check(
        "narrow_win",
        N_("经常以微弱差价中选"),
        N_("中选报价多次只比第二名略低。"),
        _build_columns(N_("占第二名报价的比例")),
        sentence=N_(
            "%(who)s的%(cases)s次采购中，有%(hits)s次以微弱差价中选，而同类采购中这一比例仅为%(usual)s。"
        ),
        section="award",
    ): bid_rules.find_narrow_wins,
    Check(
        "cover_bids",
        N_("屡次落选且中选方相同"),
        N_("某单位几乎从未中选，其参加的询价大多由同一家单位中选。"),
        _build_columns("", N_("对方中选次数"), N_("理论中选率")),
        sentence=N_(
            "机会均等时中选率约为%(usual)s，但%(others)s参加的%(cases)s次询价中，%(first)s中选%(hits)s次。"
        ),
        section="award",
    ): bid_rules.find_cover_bidders,
    Check(
        "closed_group",
        N_("报价单位组合固定"),
        N_("同一组单位反复同时参与报价，而其他询价的报价单位常有变化。"),
        _build_columns(),
        sentence=N_("各次询价的报价单位通常不同，但有%(hits)s次询价仅有%(names)s参加。"),
        section="award",
    ): bid_rules.find_closed_groups,
    Check(
        "linked",
        N_("不同单位的账户或联系方式相同"),
        N_("在同一地区报价或承接的单位，用过相同的收款账户、电话或地址。"),
        _build_columns("", N_("涉及项目数"), N_("同时参与报价的次数")),
        sentence=N_("各单位应相互独立，但%(names)s用过相同的收款账户、电话或地址。"),
        section="award",
    ): bid_rules.find_linked_contractors,
    Check(
        "favoured",
        N_("项目集中由一家单位承接"),
        N_("与同社区其他人经手的项目比较；如无可比项目，则与其他地区最大承接单位的份额比较。"),
        _build_columns(),
        sentence=N_(
            "一家单位的份额一般为%(usual)s，但%(others)s的%(cases)s个项目中有%(hits)s个交给%(first)s。"
        ),
        section="award",
    ): people_rules.find_favoured_providers,
    Check(
        "quick_checks",
        N_("审核用时明显偏短"),
        N_("该人员多次在上一环节办结后很快签字通过，用时远少于办理同一环节的其他人员。"),
        _build_columns(N_("用时（分钟）")),
        sentence=N_(
            "%(who)s的%(cases)s个项目中，有%(hits)s个在%(cut)s分钟内完成审核，而其他人员的这一比例仅为%(usual)s。"
        ),
        seriousness=LOW,
        section="delivery",
    ): people_rules.find_quick_checks,
    Check(
        "never_rejects",
        N_("检查从未发现问题"),
        N_("该人员每次检查均予通过，而其他人员在同类检查中常有退回的情况。"),
        _build_columns(),
        sentence=N_("其他人的检查通过率为%(usual)s，但%(who)s的%(cases)s次检查全部通过。"),
        seriousness=LOW,
        section="delivery",
    ): people_rules.find_lenient_checkers,
    Check(
        "night_decisions",
        N_("经常在凌晨审批"),
        N_("该人员在零时至六时办理的项目比其他人员多。"),
        _build_columns(),
        sentence=N_(
            "%(who)s的%(cases)s个项目中，有%(hits)s个在凌晨办理，而其他人员的这一比例仅为%(usual)s。"
        ),
        seriousness=LOW,
    ): people_rules.find_night_decisions,
    Check(
        "frequent",
        N_("同一位居民反复担任监督员"),
        N_("某位居民参与的已立项项目远多于同社区其他居民，但不排除其只是热心社区事务。"),
        _build_columns(),
        sentence=N_("每位居民一般参与本社区%(usual)s的项目，但%(who)s参与了%(cases)s个项目中的%(hits)s个。"),
        seriousness=LOW,
    ): people_rules.find_frequent_residents,
    Check(
        "unit_price",
        N_("明细单价偏高"),
        N_("价格意见中某项明细的单价，远高于其他提案中名称相近、计量单位相同的明细。"),
        _build_columns(N_("价格明细"), N_("单价"), N_("同类中位数")),
        sentence=N_("“%(detail)s”的单价一般为%(usual)s，但本项目核定为%(figure)s。"),
        section="contract",
    ): price_rules.find_high_unit_prices,
    Check(
        "price_pattern",
        N_("单价持续偏高"),
        N_("多个项目的明细单价均高于同类水平，即使单项差距并不明显。"),
        _build_columns(N_("占同类单价的比例")),
        sentence=N_(
            "%(who)s的%(cases)s个项目中，有%(hits)s个的单价达到常见单价的%(cut)s，而同类项目中这一比例仅为%(usual)s。"
        ),
        section="contract",
    ): price_rules.find_price_patterns,
    Check(
        "lump_sums",
        N_("经常只列总价"),
        N_("价格多按“项”或“批”计，无法比较单价。"),
        _build_columns(N_("只列总价的比例")),
        sentence=N_("%(who)s的%(cases)s个项目中，有%(hits)s个未列单价，而同类项目中这一比例仅为%(usual)s。"),
        seriousness=LOW,
        section="contract",
    ): price_rules.find_lump_sums,
    Check(
        "reused_photo",
        N_("照片可能重复使用"),
        N_("不同项目或不同阶段的照片几乎一样。格式相同的单据也可能相似，请打开对比。"),
        _build_columns("", N_("相似度"), N_("照片张数")),
        sentence=N_("每个项目、每个阶段应各有现场照片，但%(codes)s有照片重复，相似度%(figure)s。"),
        seriousness=HIGH,
        section="delivery",
    ): photo_rules.find_reused_photos,
    Check(
        "photo_origin",
        N_("照片的时间或地点不符"),
        N_("佐证照片的拍摄时间比签约早30天以上，或拍摄地点距工程地点超过1500米。"),
        _build_columns("", N_("早于签约的天数"), N_("距离（米）")),
        sentence=N_("佐证照片应在实施期间拍摄，但有照片拍摄于签约前%(figure)s天。"),
        section="delivery",
    ): photo_rules.find_misplaced_photos,
    Check(
        "related",
        N_("相关项目合计超过限额"),
        N_("90天内有多个项目相互关联：由同一单位承接，且地点或提案人相同；或位于同一地点，且名称相近。"),
        _build_columns(N_("签约日期"), N_("金额合计"), N_("限额")),
        sentence=N_("所用程序的限额为%(usual)s，但%(codes)s疑似属于同一事项，合计金额达%(figure)s。"),
        section="award",
    ): related_rules.find_related_projects,
    Check(
        "repeated",
        N_("同一地点重复建设"),
        N_("两年内在同一地点再次安排相近的工程或货物，导入的项目也参与比较。"),
        _build_columns(N_("签约日期"), N_("本次金额"), N_("上次金额")),
        sentence=N_("同一地点两年内一般不重复建设，但%(codes)s内容相近，先后支出%(usual)s和%(figure)s。"),
    ): related_rules.find_repeated_work,
    Check(
        "warranty_repair",
        N_("质保期内另行付费维修"),
        N_(
            "维修项目的名称和地点，与本社区一个尚在质保期内的项目相符。人为损坏不在保修之列，请核实损坏原因。"
        ),
        _build_columns(N_("质保期内的项目"), N_("本次金额"), N_("保修至")),
        sentence=N_("“%(detail)s”由%(first)s免费保修至%(usual)s，但疑似另行立项维修，金额%(figure)s。"),
        section="contract",
    ): warranty_rules.find_warranty_repairs,
    Check(
        "grid_turnout",
        N_("个别网格投票率偏高"),
        N_("与同一轮的其他网格比较。人数已取整，不涉及选票内容。"),
        _build_columns(N_("参与方式")),
        sentence=N_("其他网格的投票率（%(topic)s）约为%(usual)s，但%(names)s约为%(figure)s。"),
    ): participation_rules.find_unusual_grids,
    Check(
        "channel_share",
        N_("投票率或渠道占比偏高"),
        N_("与其他已截止的各轮投票比较。"),
        _build_columns(N_("参与方式")),
        sentence=N_("其他轮次中“%(topic)s”的比例一般为%(usual)s，但本轮为%(figure)s。"),
        seriousness=LOW,
    ): lambda records: find_high_shares(records.channels),
    Check(
        "assisted",
        N_("一人代办的比例偏高"),
        N_("某位工作人员代办的选票、提案、附议或评价，占比远高于其他工作人员。"),
        _build_columns(N_("参与方式")),
        sentence=N_("一人代办“%(topic)s”的比例一般为%(usual)s，但%(names)s代办了%(figure)s。"),
    ): participation_rules.find_busy_assistants,
    Check(
        "burst",
        N_("居民参与集中在一小时内"),
        N_("最集中的一小时内，参与量占比远高于其他地区。集中开会或发送通知也可能导致此情况。"),
        _build_columns(N_("参与方式")),
        sentence=N_("最集中的一小时内，“%(topic)s”数量一般占总数的%(usual)s，但本次占%(figure)s。"),
        seriousness=LOW,
    ): lambda records: find_high_shares(records.bursts),
    Check(
        "night",
        N_("凌晨参与比例偏高"),
        N_("零点至六点的投票、附议或评价占比远高于其他地方。"),
        _build_columns(N_("参与方式")),
        sentence=N_("凌晨时段的“%(topic)s”一般占总数的%(usual)s，但本次占%(figure)s。"),
        seriousness=LOW,
    ): lambda records: find_high_shares(records.nights, participation_rules.USUAL_AT_NIGHT),
}
WITH_HISTORY = ("unit_price", "reused_photo", "related", "repeated", "warranty_repair")
"""These also look outside the audited period. For the others, honest years would dilute a pattern."""
_READ_CORRECTABLE = frozenset(
    "under_limit at_budget favoured unit_price price_pattern lump_sums photo_origin related repeated "
    "warranty_repair".split()
)
"""The flags that turn on an amount, date, seller or title that can be corrected."""


def find_leads(
    records: Records, in_period: Container[str] | None = None, only: Container[str] | None = None
) -> dict[str, list[Lead]]:
    """Return the leads of each flag, or `only` of some, largest deviation first, then the corrected ones."""
    current = records if in_period is None else records.restrict(in_period)
    leads = {
        check.code: sorted(
            (
                _mark_replaced_photos(lead, records)
                for lead in rule(records if check.code in WITH_HISTORY else current)
            ),
            key=lambda lead: (-(lead.deviation or 0), -len(lead.subjects), lead.subjects, lead.parties),
        )
        for check, rule in RULES.items()
        if only is None or check.code in only
    }
    for changed, earlier in records.earlier:
        found = find_leads(earlier, in_period, _READ_CORRECTABLE.intersection(leads))
        keep_earlier_leads(leads, found, changed, lambda lead: (frozenset(lead.subjects), lead.parties))
    return leads


def _mark_replaced_photos(lead: Lead, records: Records) -> Lead:
    is_replaced = any(photo.id in records.replaced_photos for photo in lead.photos)
    return lead._replace(is_corrected=True) if is_replaced else lead
