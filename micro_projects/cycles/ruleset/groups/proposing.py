"""Rule definitions for proposing, screening and discussion."""

from micro_projects.cycles.ruleset.rule_spec import PEOPLE, PIECES, Group, RuleSpec
from micro_projects.kernel.refusal import N_

PROPOSING = Group(
    "proposing",
    N_("提案和讨论"),
    N_("每人提案数、附议人数，以及初审和答复提问的时限。"),
    (
        RuleSpec(
            "proposals_per_resident",
            N_("每人每批次提案数"),
            N_("每人每批次最多可正式提交的提案数，草稿不计入。"),
            1,
            20,
            PIECES,
            N_("至少1件。数量不宜过多，以免影响审查和讨论。"),
        ),
        RuleSpec(
            "seconders",
            N_("附议人数"),
            N_("附议居民达到此人数后，提案方可进入初审；提案人本人不计入。"),
            1,
            100,
            PEOPLE,
            N_("至少须有一位居民附议；门槛过高，涉及人数较少的提案将难以进入初审。"),
        ),
        RuleSpec(
            "seconding_days",
            N_("附议截止期限"),
            N_("提案征集结束后仍可附议的天数。到期附议人数不足的提案，不进入初审。"),
            1,
            30,
            why=N_("等待过久将延误后续环节。"),
        ),
        RuleSpec(
            "screening_days",
            N_("初审时限"),
            N_("街道仅对照必填材料和负面清单审查，须在此期限内作出结论并说明理由；逾期将予公开。"),
        ),
        RuleSpec(
            "appeal_council_days",
            N_("议事会处理申诉的时限"),
            N_("提案初审未通过的，可申诉一次，议事会须在此期限内表决。终止项目的表决同样适用此期限。"),
        ),
        RuleSpec(
            "opinion_days",
            N_("专业意见时限"),
            N_("街道须在此期限内就可行性和所需金额出具意见；逾期由议事会另行委托询价。"),
        ),
        RuleSpec(
            "answer_days",
            N_("答复提问的时限"),
            N_("居民对提案或项目的提问，须在此期限内答复；未答复的将公开标注。"),
        ),
        RuleSpec(
            "feedback_days",
            N_("协商会后反馈的时限"),
            N_("协商会结束后，主办单位须在此期限内逐条说明意见采纳情况及理由。"),
        ),
        RuleSpec(
            "said_per_hour",
            N_("每人每小时发言条数上限"),
            N_("评论、提问、理由和观点合并计数，举报单独计数，以防刷屏。"),
            1,
            100,
            N_("%(n)s 条"),
            N_("不得少于一条；上限过高则起不到限制作用。"),
        ),
        RuleSpec(
            "report_days",
            N_("处理举报的时限"),
            N_("发言被举报违规后，须在此期限内决定隐藏或保留；逾期转上一级处理。"),
            high=30,
        ),
    ),
)
