"""Rule definitions that fit the procedure to a local programme."""

from micro_projects.cycles.ruleset.rule_spec import LINES, TEXT, YES, Group, RuleSpec
from micro_projects.kernel.refusal import N_

LOCAL = Group(
    "local",
    N_("本地做法"),
    N_("前置审议、本社区的负面清单、居委会提案。"),
    (
        RuleSpec(
            "prior_review_body",
            N_("前置审议机构"),
            N_(
                "写上名称（如社区党委），每批提案就在初审后由它审议，同意提交或者退回，时限与初审相同；空着就没有这一步。"
            ),
            high=40,
            unit=TEXT,
        ),
        RuleSpec(
            "negative_list",
            N_("本社区的负面清单"),
            N_("每行一条，取代系统自带的清单；违法和要件不齐两条始终适用。空着就用系统自带的。"),
            high=2000,
            unit=LINES,
        ),
        RuleSpec(
            "committee_proposals",
            N_("居委会可以用自己的名义提案"),
            N_("标明“居委会提案”，不用附议；初审、公示和表决与居民的提案相同。"),
            unit=YES,
        ),
    ),
)
