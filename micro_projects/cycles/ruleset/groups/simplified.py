"""Rule definitions for the simplified procedure (简易程序) and for rules by kind of project."""

from micro_projects.cycles.ruleset.groups.voting import RESOLVE_BY
from micro_projects.cycles.ruleset.rule_spec import DAYS, MONEY, ONE, YES, Group, RuleSpec
from micro_projects.kernel.refusal import N_

_ENABLED = "procedure=simplified"

SIMPLIFIED = Group(
    "simplified",
    N_("简易程序"),
    N_("小项目少填表、少等待；三议三公开、异议和回避照常。"),
    (
        RuleSpec(
            "procedure",
            N_("小额项目的办理程序"),
            N_("简易程序：初审、可行性和价格一次填完；上一步公示生效就进入下一步，不等日程上的日期。"),
            unit=ONE,
            words={"simplified": N_("简易程序"), "standard": N_("一般程序")},
        ),
        RuleSpec(
            "simplified_limit",
            N_("简易程序限额"),
            N_("不超过这个金额的项目走简易程序；后来超过的，改走一般程序。"),
            100_00,
            200_000_00,
            MONEY,
            N_("太低用不上，太高就不是小项目了。"),
            (_ENABLED,),
        ),
        RuleSpec(
            "simplified_notice_days",
            N_("简易程序公示期"),
            N_("简易程序项目的公示挂这么久；一般程序规定得更短的，按短的算。"),
            1,
            30,
            why=N_("太短看不到，太长后面的步骤都要往后推。"),
            when=(_ENABLED,),
        ),
        RuleSpec(
            "open_discussion",
            N_("以公开讨论代替商议会"),
            N_("小额提案在网上和窗口讨论，由召集人写小结；召集人或三分之一的成员可以要求开会商议。"),
            unit=YES,
            when=(_ENABLED,),
        ),
        RuleSpec(
            "simplified_resolve_by",
            N_("简易程序由谁决议"),
            N_("小额项目由居民议事会记名表决，还是请居民用几天时间投票。"),
            unit=ONE,
            when=(_ENABLED,),
            words=RESOLVE_BY,
        ),
        RuleSpec(
            "simplified_round_days",
            N_("简易程序投票天数"),
            N_("小额项目的居民投票开放这么多天。"),
            3,
            60,
            DAYS,
            N_("太短赶不上，太长大家就忘了。"),
            (_ENABLED, "simplified_resolve_by=residents"),
        ),
        RuleSpec(
            "by_kind",
            N_("按项目类别办理"),
            N_("服务和货物各用各的验收办法，不要求管养承诺；服务和小额货物不扣质保金。"),
            unit=YES,
        ),
        RuleSpec(
            "small_repairs",
            N_("小额维修凭票报销"),
            N_("按项目类别办理时，限额以内的工程可以凭票据和维修前后的照片报销；签合同的不留质保金。"),
            unit=YES,
            when=(_ENABLED,),
        ),
    ),
)
