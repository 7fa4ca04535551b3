"""Rule definitions for sessions of the residents' council."""

from micro_projects.cycles.ruleset.rule_spec import DAYS, PEOPLE, SHARE, Group, RuleSpec
from micro_projects.kernel.refusal import N_

COUNCIL = Group(
    "council",
    N_("居民议事会"),
    N_("会议的法定人数、通过比例和召集方式。"),
    (
        RuleSpec(
            "quorum",
            N_("议事会法定人数"),
            N_("到会成员达到此比例方可开会和表决，须回避的成员不计入。"),
            5_001,
            10_000,
            SHARE,
            N_("不得由少数成员代替全体作出决定。"),
        ),
        RuleSpec(
            "majority",
            N_("议事会通过比例"),
            N_("赞成人数占到会有权表决人数的比例须超过此值，弃权者计入到会人数。"),
            5_000,
            9_999,
            SHARE,
            N_("通过比例不得低于半数，且须低于 100%。"),
        ),
        RuleSpec(
            "convene_days",
            N_("会议提前通知天数"),
            N_("召开议事会会议和协商会须提前通知的最少天数，议题和材料须随通知一并发出。"),
            1,
            30,
            DAYS,
            N_("时间过短则成员来不及阅读材料，过长则无法及时审议紧急事项。"),
        ),
        RuleSpec(
            "minutes_days",
            N_("会议纪要签署时限"),
            N_(
                "散会后，主持人和两位成员（轮值或抽签确定）须在此期限内签署纪要。纪要经签署后方可生效并公开。"
            ),
            high=30,
        ),
        RuleSpec(
            "residents_require",
            N_("居民联名要求开会的人数"),
            N_("名册内居民联名达到此人数，或五分之一的成员联名时，召集人须召集会议。"),
            1,
            10_000,
            PEOPLE,
            N_("不得少于一人。"),
        ),
        RuleSpec(
            "require_days",
            N_("应要求召集会议的时限"),
            N_("联名人数达标后，召集人须在此期限内召集会议；逾期由街道召集。"),
            high=30,
        ),
        RuleSpec(
            "observers",
            N_("会议旁听席"),
            N_("每次会议为居民预留的旁听席位数，先报先得。"),
            0,
            1_000,
            PEOPLE,
            N_("可不设旁听席，设置时不得超过会场容量。"),
        ),
        RuleSpec(
            "speech_seconds",
            N_("每次发言时限"),
            N_("会上单次发言的最长时间，大屏幕和主持人页面将显示倒计时。"),
            30,
            3_600,
            N_("%(n)s 秒"),
            N_("时间过短难以充分表达，过长则挤占他人的发言时间。"),
        ),
        RuleSpec(
            "recall_minutes",
            N_("会议中途人数不足的等候时限"),
            N_("会议中途人数不足时，等候离场成员返回的时间；超时自动休会。"),
            1,
            120,
            N_("%(n)s 分钟"),
            N_("至少等候一分钟；时间过长，在场成员也可能离开。"),
        ),
        RuleSpec(
            "recusal_metres",
            N_("须回避的距离范围"),
            N_("如成员登记的住所或房产与项目地点的距离在此范围内，该成员自动回避表决。"),
            0,
            1_000,
            N_("%(n)s 米"),
            N_("范围过大，全体成员都须回避，会议将无法召开。"),
        ),
        RuleSpec(
            "vacancy_days",
            N_("席位空缺后补选的时限"),
            N_("议事会席位出现空缺后，须在此期限内补选；逾期将予公开。"),
            7,
            365,
            DAYS,
        ),
    ),
)
