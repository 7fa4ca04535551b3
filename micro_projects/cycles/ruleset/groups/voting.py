"""Rule definitions for voting: who votes, the ballot type and the counting method."""

from micro_projects.cycles.ruleset.rule_spec import (
    DAYS,
    MONEY,
    ONE,
    SEVERAL,
    SHARE,
    VOTES,
    YES,
    Group,
    RuleSpec,
)
from micro_projects.kernel.refusal import N_

RULES = {
    "greedy_threshold": N_("按得票从高到低入选，余额不足则跳过；得票过少的不入选"),
    "greedy": N_("按得票从高到低入选，余额不足则跳过"),
    "greedy_no_skip": N_("按得票从高到低入选，遇余额不足即停止"),
    "mes": N_("均等份额法：预算平均分配给投票人，项目费用由支持者的份额分担"),
    "mes_add1": N_("均等份额法，在不超出预算的前提下逐次增加每人份额"),
    "mes+greedy": N_("均等份额法，剩余资金按得票从高到低安排"),
    "mes_add1+greedy": N_("均等份额法，逐次增加每人份额，剩余资金按得票从高到低安排"),
}
"""The available counting rules."""
FORMS = {
    "approval": N_("勾选赞成的项目"),
    "budgeted": N_("在预算内勾选赞成的项目"),
    "ranked": N_("按优先顺序给项目排序"),
    "points": N_("给项目打分"),
}
"""The available ballot types."""
CHANNELS = {"web": N_("网上"), "paper": N_("纸质"), "booth": N_("投票点"), "letter_code": N_("投票码")}
"""The available voting channels."""
RESOLVE_BY = {"residents": N_("居民投票"), "council": N_("居民议事会逐件表决")}
UNITS = {"resident": N_("一人一票"), "household": N_("一户一票")}
"""Voting units: one ballot per resident or per household."""

_WHEN_RESIDENTS_VOTE = "resolve_by=residents simplified_resolve_by=residents"
_WHEN_THRESHOLD_APPLIES = (_WHEN_RESIDENTS_VOTE, "rule=greedy_threshold")
_WHEN_ELECTRONIC = (_WHEN_RESIDENTS_VOTE, "channels=web channels=booth channels=letter_code")
_WHEN_OVERSHOOT_APPLIES = (_WHEN_RESIDENTS_VOTE, " ".join(f"rule={rule}" for rule in RULES if rule != "mes"))
"""Overshoot does not apply to plain equal shares, which spends only the voters' shares."""

VOTING = Group(
    "voting",
    N_("投票和计票"),
    N_("投票人范围、投票方式、投票天数和入选项目的确定办法。"),
    (
        RuleSpec(
            "resolve_by",
            N_("决议主体"),
            N_("优先实施的项目可由居民投票决定，或由居民议事会逐件表决。"),
            unit=ONE,
            words=RESOLVE_BY,
        ),
        RuleSpec(
            "unit",
            N_("投票单位"),
            N_(
                "一人一票：名册中每位居民各投一张。一户一票：同一户号的居民共用一张，任一成员均可投票，"
                "以最先投出的一张为准。"
            ),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=UNITS,
        ),
        RuleSpec(
            "channels",
            N_("可用投票渠道"),
            N_("网上投票和纸质选票须至少选择一种；投票点和投票码供不便上网或没有账号的居民使用。"),
            unit=SEVERAL,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=CHANNELS,
        ),
        RuleSpec(
            "ballot_form",
            N_("选票填写方式"),
            N_("勾选最为简便；排序和打分更能体现偏好，但填写难度较大。"),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=FORMS,
        ),
        RuleSpec(
            "ballot_choices",
            N_("每张选票最多可选项目数"),
            N_("每张选票最多可选的项目数，仅适用于勾选和排序。"),
            1,
            20,
            N_("%(n)s 项"),
            N_("不得少于一项；可选数量过多，将难以区分项目的优先顺序。"),
            (_WHEN_RESIDENTS_VOTE, "ballot_form=approval ballot_form=ranked"),
        ),
        RuleSpec(
            "ballot_points",
            N_("每张选票总分"),
            N_("每张选票的总分上限，仅适用于打分。"),
            1,
            100,
            N_("%(n)s 分"),
            N_("不得少于一分；总分过高则不便计算。"),
            (_WHEN_RESIDENTS_VOTE, "ballot_form=points"),
        ),
        RuleSpec(
            "round_days",
            N_("投票天数"),
            N_("投票持续的天数，于最后一天 24:00 截止。"),
            3,
            60,
            DAYS,
            N_("时间过短则居民来不及参与，过长则居民容易忘记投票。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "rule",
            N_("计票规则"),
            N_(
                "系统按此规则确定入选名单（排序和打分的选票按得分计算），任何人均可复算。"
                "如按得票高低入选且不设门槛，资金有剩余时，未得票的项目也会入选。"
            ),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=RULES,
        ),
        RuleSpec(
            "min_score_floor",
            N_("最低得票数"),
            N_(
                "仅适用于设有得票门槛的计票规则。得票低于此数的项目，即使资金充足也不入选；"
                "排序和打分的选票按得分计算。"
            ),
            1,
            10_000,
            VOTES,
            N_("如设为零票，未得票的项目也会入选。"),
            _WHEN_THRESHOLD_APPLIES,
        ),
        RuleSpec(
            "min_score_share",
            N_("最低得票率"),
            N_(
                "仅适用于设有得票门槛的计票规则。将此比例折算为票数后，与最低得票数比较，以较高者为门槛。"
                "采用排序或打分时，1% 相当于平均每张选票得 0.01 分。"
            ),
            0,
            5_000,
            SHARE,
            N_("如要求得票过半，很可能没有项目入选。"),
            _WHEN_THRESHOLD_APPLIES,
        ),
        RuleSpec(
            "add_step",
            N_("均等份额法每人每次递增金额"),
            N_("每次为每位投票人增加的金额，以不超出预算为限，仅适用于份额逐次增加的计票规则。"),
            10,
            1_000_00,
            MONEY,
            N_("金额过小则计算耗时较长，过大则结果不够精确。"),
            (_WHEN_RESIDENTS_VOTE, "rule=mes_add1 rule=mes_add1+greedy"),
        ),
        RuleSpec(
            "overshoot",
            N_("最后一项可超出预算的比例"),
            N_("最后一个项目资金略有不足时，可按此比例超出预算，从应急预备金中列支；填 0 表示不得超出。"),
            0,
            1_000,
            SHARE,
            N_("超出过多，预算将失去约束力。"),
            _WHEN_OVERSHOOT_APPLIES,
        ),
        RuleSpec(
            "min_turnout",
            N_("最低投票率"),
            N_("如投票率低于此比例或无人投票，投票期延长一次；如仍未达标，由居民议事会表决决定。"),
            0,
            10_000,
            SHARE,
            N_("投票人数不可能超过名册总人数。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "extension_days",
            N_("投票率不足时延长天数"),
            N_("投票期按此天数延长，且只能延长一次。"),
            1,
            30,
            DAYS,
            N_("时间过短难以见效，过长则延误后续环节。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "entering_days",
            N_("纸质选票录入时限"),
            N_("投票截止后，须在此期限内由两人分别录入收到的纸质选票。"),
            1,
            3,
            why=N_("时间越长，选票越难保管，结果公布也越晚。"),
            when=(_WHEN_RESIDENTS_VOTE, "channels=paper"),
        ),
        RuleSpec(
            "receipts",
            N_("投票后提供回执码"),
            N_("投票人可凭回执码在公布的匿名记录中查到本人选票，但也存在被他人要求出示的风险。"),
            unit=YES,
            when=_WHEN_ELECTRONIC,
        ),
        RuleSpec(
            "key_keepers",
            N_("开票密钥由三人保管"),
            N_(
                "召集人、监督委员会、审计员各持一份，凭任意两份方可开票。如不勾选，投票期间密钥存于服务器，"
                "运维人员在技术上可解密选票。"
            ),
            unit=YES,
            when=_WHEN_ELECTRONIC,
        ),
        RuleSpec(
            "records_from",
            N_("公布匿名投票记录的最少票数"),
            N_("收到的选票少于此数时，仅公布各项目的总票数，以免他人推断出投票人身份。"),
            10,
            1_000,
            VOTES,
            N_("选票少于十张时，他人容易推断出投票人身份；门槛过高，则小型社区无法自行复算。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "freeze_days",
            N_("开始准备投票前的最长等待时间"),
            N_("自首批提案开始商议公示之日起计算。期满仍有异议未答复的提案，留待以后办理。"),
            10,
            90,
            why=N_("须长于公示期；时间过长，个别争议将延误全部提案。"),
        ),
    ),
)
