"""Rule definitions for proposing, screening and discussion."""

from micro_projects.cycles.ruleset.rule_spec import PEOPLE, PIECES, Group, RuleSpec
from micro_projects.kernel.refusal import N_

PROPOSING = Group(
    "proposing",
    N_("提案和讨论"),
    N_("每人提几件、几个人附议、多久初审、提问多久答复。"),
    (
        RuleSpec(
            "proposals_per_resident",
            N_("每人每年度提案数"),
            N_("一个人在一个年度里最多正式提交几件；草稿不算。"),
            1,
            20,
            PIECES,
            N_("至少要能提一件；太多了，初审和讨论都看不过来。"),
        ),
        RuleSpec(
            "seconders",
            N_("附议人数"),
            N_("一件提案有这么多位邻居附议，才进入初审；提案人自己不算。"),
            1,
            100,
            PEOPLE,
            N_("至少要有一位邻居也想办；太多了，小区里的小事就提不上来。"),
        ),
        RuleSpec(
            "seconding_days",
            N_("附议截止"),
            N_("征集结束以后，还可以再等这些天凑够附议；到时不够的不进入初审。"),
            1,
            30,
            why=N_("等得太久，后面的步骤都要往后推。"),
        ),
        RuleSpec(
            "screening_days",
            N_("初审时限"),
            N_("街道只看要件和负面清单，在这个期限内给出结论和理由；逾期会公开。"),
        ),
        RuleSpec(
            "appeal_council_days",
            N_("议事会处理申诉的时限"),
            N_("初审没有通过的可以申诉一次，议事会在这个期限内表决；项目要终止时也照此办理。"),
        ),
        RuleSpec(
            "opinion_days",
            N_("专业意见时限"),
            N_("街道在这个期限内说明能不能办、要花多少钱；逾期由议事会另外委托询价。"),
        ),
        RuleSpec(
            "answer_days",
            N_("答复提问的时限"),
            N_("居民对提案或项目提出的问题，在这个期限内答复；没有答复的会公开标明。"),
        ),
        RuleSpec(
            "feedback_days",
            N_("协商会后反馈的时限"),
            N_("开过协商会，主办单位在这个期限内逐条说明意见采纳了没有、为什么。"),
        ),
        RuleSpec(
            "said_per_hour",
            N_("每人每小时最多发表几条"),
            N_("评论、提问、理由和观点合在一起算，举报另外算；免得一个人把讨论刷满。"),
            1,
            100,
            N_("%(n)s 条"),
            N_("至少要能说一条；太多就起不到作用。"),
        ),
        RuleSpec(
            "report_days",
            N_("处理举报的时限"),
            N_("有人举报一段话违反规则，在这个期限内决定隐藏还是保留；逾期换上一级处理。"),
            high=30,
        ),
    ),
)
