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
    "greedy_threshold": N_("从得票最多的开始选，钱不够就看下一个；得票太少的不选"),
    "greedy": N_("从得票最多的开始选，钱不够就看下一个"),
    "greedy_no_skip": N_("从得票最多的开始选，遇到第一个钱不够的就停"),
    "mes": N_("均等份额法：预算平均分给投票的人，一个项目由支持它的人一起出钱"),
    "mes_add1": N_("均等份额法，每人的份额逐次增加，直到再加就超出预算"),
    "mes+greedy": N_("均等份额法；剩下的钱再从得票最多的开始选"),
    "mes_add1+greedy": N_("均等份额法，每人的份额逐次增加；剩下的钱再从得票最多的开始选"),
}
"""The available counting rules."""
FORMS = {
    "approval": N_("勾选赞成的项目"),
    "budgeted": N_("在预算内勾选赞成的项目"),
    "ranked": N_("按先后给项目排序"),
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
    N_("谁投票、怎么投、投几天，票数怎样变成入选项目。"),
    (
        RuleSpec(
            "resolve_by",
            N_("由谁决议"),
            N_("先办哪几件，由居民投票决定，还是由居民议事会一件一件表决。"),
            unit=ONE,
            words=RESOLVE_BY,
        ),
        RuleSpec(
            "unit",
            N_("投票单位"),
            N_(
                "一人一票：名册上每位居民各投一张。一户一票：同一户号的人合投一张，谁去投都行，以最后投的为准。"
            ),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=UNITS,
        ),
        RuleSpec(
            "channels",
            N_("可以怎样投票"),
            N_("网上和纸质至少选一种；投票点和投票码给不会上网、没有账号的人。"),
            unit=SEVERAL,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=CHANNELS,
        ),
        RuleSpec(
            "ballot_form",
            N_("选票怎么填"),
            N_("勾选最简单；排序和打分能看出更想要哪一件，但是填起来难一些。"),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=FORMS,
        ),
        RuleSpec(
            "ballot_choices",
            N_("每张选票最多选几项"),
            N_("只用于勾选和排序：一张选票最多选这么多个项目。"),
            1,
            20,
            N_("%(n)s 项"),
            N_("至少要能选一项；太多了，大家都选满，就分不出先后。"),
            (_WHEN_RESIDENTS_VOTE, "ballot_form=approval ballot_form=ranked"),
        ),
        RuleSpec(
            "ballot_points",
            N_("每张选票共有几分"),
            N_("只用于打分：一张选票上的分加起来不超过这么多。"),
            1,
            100,
            N_("%(n)s 分"),
            N_("至少要有一分；太多不好算。"),
            (_WHEN_RESIDENTS_VOTE, "ballot_form=points"),
        ),
        RuleSpec(
            "round_days",
            N_("投票天数"),
            N_("投票开放这么多天，到最后一天 24:00 截止。"),
            3,
            60,
            DAYS,
            N_("太短赶不上，太长大家就忘了。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "rule",
            N_("计票规则"),
            N_(
                "票数按这条规则变成入选名单，排序和打分的选票按得分算；由系统计算，谁都可以重算。"
                "除了“得票太少的不选”，凡是“从得票最多的开始选”的，只要钱还够，没有人选的项目也会入选。"
            ),
            unit=ONE,
            when=(_WHEN_RESIDENTS_VOTE,),
            words=RULES,
        ),
        RuleSpec(
            "min_score_floor",
            N_("至少要得几票"),
            N_("只用于“得票太少的不选”：不到这么多票的项目，钱够也不选；排序和打分的选票按分算。"),
            1,
            10_000,
            VOTES,
            N_("低于一票，没有人选的项目也会入选。"),
            _WHEN_THRESHOLD_APPLIES,
        ),
        RuleSpec(
            "min_score_share",
            N_("至少要得到多少选票"),
            N_("只用于“得票太少的不选”，和上一条取高的；排序和打分时，1% 就是平均每张选票 0.01 分。"),
            0,
            5_000,
            SHARE,
            N_("要求超过一半的选票，多半什么也选不出来。"),
            _WHEN_THRESHOLD_APPLIES,
        ),
        RuleSpec(
            "add_step",
            N_("均等份额法每人每次加多少"),
            N_("只用于“份额逐次增加”：每次给每位投票人加这么多，直到再加就超出预算。"),
            10,
            1_000_00,
            MONEY,
            N_("太小要算很久，太大选得不准。"),
            (_WHEN_RESIDENTS_VOTE, "rule=mes_add1 rule=mes_add1+greedy"),
        ),
        RuleSpec(
            "overshoot",
            N_("最后一项可超出预算的比例"),
            N_("最后一个项目差一点点钱时，可以超出这么多，从应急预备金里出；填 0 就是一分也不能超。"),
            0,
            1_000,
            SHARE,
            N_("超得多了，预算就没有意义。"),
            _WHEN_OVERSHOOT_APPLIES,
        ),
        RuleSpec(
            "min_turnout",
            N_("最低投票率"),
            N_("投票的不到名册的这个比例，或者没有人投票，延长一次；还是不够，由居民议事会决议。"),
            0,
            10_000,
            SHARE,
            N_("最多是名册上的全部。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "extension_days",
            N_("投票率不足时延长天数"),
            N_("只延长一次，延长这么多天。"),
            1,
            30,
            DAYS,
            N_("太短没有用，太长后面的步骤都要往后推。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "entering_days",
            N_("纸质选票录入时限"),
            N_("投票截止后，在这个期限内由两个人把交来的纸质选票各录一遍。"),
            1,
            3,
            why=N_("拖得越久，选票越难保管，大家等结果也越久。"),
            when=(_WHEN_RESIDENTS_VOTE, "channels=paper"),
        ),
        RuleSpec(
            "receipts",
            N_("投票后给回执码"),
            N_("凭它可以在公布的匿名记录里找到自己的选票；也可能有人要别人出示。"),
            unit=YES,
            when=_WHEN_ELECTRONIC,
        ),
        RuleSpec(
            "key_keepers",
            N_("开票的钥匙由三个人保管"),
            N_(
                "主持人、监督委员会、审计员各拿一份，任意两份才能开票。不选这一项，投票期间钥匙在服务器上，运维人员技术上能打开选票。"
            ),
            unit=YES,
            when=_WHEN_ELECTRONIC,
        ),
        RuleSpec(
            "records_from",
            N_("公布匿名投票记录的最少票数"),
            N_("收到的选票不到这么多张，就只公布每个项目的总数：票太少，可能猜出是谁投的。"),
            10,
            1_000,
            VOTES,
            N_("少于十张就容易猜出是谁投的；太多，小社区就永远不能自己重算。"),
            (_WHEN_RESIDENTS_VOTE,),
        ),
        RuleSpec(
            "freeze_days",
            N_("最迟多久开始投票准备"),
            N_("第一批提案开始商议公示以后，最多等这些天；到时还有异议没答复的，留到以后。"),
            10,
            90,
            why=N_("要等得过公示期；太长，一件有争议就耽误了所有人。"),
        ),
    ),
)
