"""Names, explanations and columns of the financial red flags."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import HIGH, Check

CHECKS = (
    Check(
        "bank",
        N_("银行流水与账簿不符"),
        N_(
            "包括三种情形：一是流水导入7天后仍未说明对应款项；二是流水标注为与项目无关，但摘要含付款编号，"
            "或金额与前后60天内已冲销、登记为未支付或已作废的款项相同；三是进账未注明付款编号，"
            "却被认定为退回的付款。负数为支出。"
        ),
        (
            ("line", N_("流水"), "text"),
            ("booked_on", N_("银行记账日"), "day"),
            ("amount", N_("金额"), "money"),
            ("names", N_("摘要中的付款编号"), "text"),
        ),
        sentence=N_(
            "银行流水应与账簿一一对应，但%(booked_on)s一笔%(amount)s的款项（流水%(line)s）没有可靠的对应记录。"
        ),
        seriousness=HIGH,
        section="payments",
    ),
    Check(
        "explained",
        N_("大额流水标注为非项目款"),
        N_("标注为手续费、利息、无关收支或银行差错的流水，单笔或当月合计超过限额。收入和支出不相抵。"),
        (
            ("month", N_("账户和月份"), "text"),
            ("lines", N_("笔数"), "number"),
            ("total", N_("金额合计"), "money"),
            ("largest", N_("最大一笔"), "money"),
            ("unconfirmed", N_("未经复核的金额"), "money"),
            ("limit", N_("限额"), "money"),
        ),
        sentence=N_("非项目收支每月一般不超过%(limit)s，但%(month)s达到%(total)s。"),
        section="payments",
    ),
    Check(
        "hasty",
        N_("付款办理过快"),
        N_("申请付款、核对、拨付三个环节在10分钟内完成。"),
        (
            ("payment", N_("付款"), "text"),
            ("amount", N_("金额"), "money"),
            ("minutes", N_("用时（分钟）"), "number"),
            ("released_at", N_("拨付"), "moment"),
        ),
        sentence=N_(
            "付款应由三人分别审核，但第%(number)d号付款（%(amount)s）从申请到拨付不超过%(within)d分钟。"
        ),
        section="payments",
    ),
    Check(
        "same_ratio",
        N_("落选报价与中选报价成固定比例"),
        N_("连续三次以上询价中，落选报价与中选报价的比例相同（相差不超过0.2个百分点）。"),
        (
            ("firms", N_("单位"), "text"),
            ("codes", N_("项目"), "text"),
            ("percent", N_("占中选报价的百分比"), "number"),
            ("invitations", N_("次数"), "number"),
        ),
        sentence=N_(
            "各单位应独立报价，但%(firms)s参加的%(invitations)d次询价中，均有落选价约为中选价的%(percent)s%%。"
        ),
        seriousness=HIGH,
        section="award",
    ),
    Check(
        "in_turn",
        N_("固定几家单位轮流中选"),
        N_(
            "固定几家单位同时参与报价，并按同一顺序轮流中选，属于巧合的概率不足百分之一（两家连续8次，"
            "三至五家连续6次）。"
        ),
        (
            ("firms", N_("单位"), "text"),
            ("codes", N_("项目"), "text"),
            ("winners", N_("依次中选"), "text"),
        ),
        sentence=N_("中选单位应由竞争产生，但%(firms)s一起报价时按固定顺序轮流中选。"),
        section="award",
    ),
    Check(
        "hung",
        N_("公示未张贴或临近下一环节才张贴"),
        N_("公示尚未张贴，或登记张贴不足一天，即已进入下一环节。"),
        (
            ("notice", N_("公示"), "text"),
            ("on_board_at", N_("登记张贴"), "moment"),
            ("released_at", N_("公示生效"), "moment"),
            ("hours", N_("张贴时长（小时）"), "number"),
        ),
        sentence=N_("公示应在生效前张贴供居民查看，但%(notice)s于%(released_at)s生效时张贴不足一天。"),
    ),
)
