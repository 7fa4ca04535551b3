"""What matching a project's papers can show: a paper still missing, a breach or a doubt."""

from datetime import date, timedelta
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

PATIENCE = timedelta(days=30)
"""How long a paper may be missing or unconfirmed before it becomes a lead."""


class Rule(NamedTuple):
    """A rule of the procedure, in public words."""

    breach: str
    missing: str = ""
    """The paper that could show that it was kept; empty if none can."""
    kind: str = ""
    """The kind under which that paper is entered. Empty if it takes a correction, a vote or more money."""
    needs_answer: bool = False
    """Whether the confirmer must say if that paper exists, because the facts so far contradict the rule."""


RULES = {
    "before_approval": Rule(N_("日期早于立项")),
    "over_money": Rule(N_("超出已批准的资金"), N_("超出部分的追加资金或出资记录")),
    "few_quotations": Rule(N_("报价家数少于规定")),
    "dearer_winner": Rule(N_("未选最低价，也未写明理由")),
    "tied_supplier": Rule(N_("该单位与议事会成员或经办人有利害关系")),
    "suspended_supplier": Rule(N_("该单位当时被暂停承接")),
    "short_notice": Rule(N_("公示天数少于规定")),
    "no_comparison": Rule(N_("此前没有比价记录"), N_("签约前的比价记录"), "comparison"),
    "no_award_notice": Rule(N_("此前没有期满的中选公示"), N_("事先已期满的中选公示"), "award_notice"),
    "during_objection": Rule(N_("当时尚有异议未办结")),
    "no_vote": Rule(N_("此前没有议事会同意变更的表决记录"), N_("议事会事先同意变更的表决记录")),
    "no_supervisor": Rule(N_("没有居民监督员签字")),
    "no_contract": Rule(N_("此前没有合同记录"), N_("与对方的合同"), "contract"),
    "overpaid": Rule(N_("付款超过合同或决算的金额"), N_("多付部分的变更签证或退款凭证"), "change", True),
    "other_payee": Rule(N_("收款方不是合同约定的一方"), N_("改由他人收款的书面约定"), "change", True),
    "over_advance": Rule(
        N_("付款超过预付比例，此前没有完工或验收记录"), N_("付款前的完工或送货单"), "delivery"
    ),
    "no_delivery": Rule(N_("没有全部完工或交付就已结清"), N_("全部完工或交付的记录"), "delivery"),
    "few_signers": Rule(N_("签字的人少于三位"), N_("有三人签字的付款审批")),
    "short_receipts": Rule(N_("票据合计少于付出的金额"), N_("发票或收据"), "invoice"),
    "during_hold": Rule(N_("当时付款已被暂停，或资金已被冻结")),
    "disputed": Rule(N_("经向签字人或收款人核实，记录有误")),
    "early_release": Rule(N_("质保期未满就退还质保金"), N_("表明质保期已满的验收单"), "acceptance", True),
    "open_defect": Rule(N_("当时尚有问题未整改")),
    "no_acceptance": Rule(N_("此前没有验收合格的记录"), N_("此前验收合格的验收单"), "acceptance"),
    "totals_disagree": Rule(N_("决算总额与合同、付款记录不符"), N_("付款多于决算的部分的退款凭证"), "refund"),
    "above_review": Rule(
        N_("决算或付款高于审定金额"), N_("按审定金额重做的决算表，或多付部分的退款凭证"), "account"
    ),
    "unexplained_total": Rule(
        N_("决算总额中有一部分没有依据"), N_("决算总额中其余部分的发票或付款凭证"), "payment"
    ),
}
DOUBTS = {
    "repeated": N_("与另一笔付款的票据、原件或日期和金额相同"),
    "unknown_signers": N_("签字人中没有本站登记的人员，无法通知核实"),
    "similar_payee": N_("收款方的名称与合同上的相近，但不相同"),
    "beside_contract": N_("收款方的名称与某份合同的承接单位相近，却没有计入该合同"),
    "other_seller": N_("票据不是收款方开具的"),
    "unlike_bid": N_("承接单位或合同金额与比价结果不一致"),
    "repeated_contract": N_("与同一单位另有一份金额相同或日期相近的合同，可能重复或拆分"),
    "third_payee": N_("款项按约定付给了承接单位以外的人"),
    "insider_payee": N_("收款人也是本项目单据的录入人或签字人"),
    "no_retention": N_("合同约定了质保金，付款时却没有足额暂扣"),
    "late_receipt": N_("票据的日期晚于报销到账的日期"),
    "unearned": N_("合同已终止或项目已停止，已付的款项却没有完工、送货或验收记录"),
    "paid_after_ending": N_("合同终止之后仍在付款"),
    "accepted_in_part": N_("记录中只交付了一部分，合同款却已付清"),
    "early_acceptance": N_("验收日期早于签订合同或完工的日期"),
    "large_claim": N_("本应签订合同的大额开支，由个人报销"),
}
"""Only the confirmer and the auditor see these. Release 2.0.0 published the first two."""
BREACH_LABELS = {code: rule.breach for code, rule in RULES.items()}
MISSING_LABELS = {code: rule.missing for code, rule in RULES.items() if rule.missing}


class Outcome(NamedTuple):
    """What was found about one paper."""

    code: str
    amount: Money = ZERO
    """The sum concerned, if there is one."""
    is_certain: bool = False
    """Whether no other paper can explain it: it was dated too late, or staff said that there is none."""
    since: date | None = None
    """When it was first published."""

    @property
    def is_doubt(self) -> bool:
        return self.code in DOUBTS

    @property
    def is_missing(self) -> bool:
        return self.code in MISSING_LABELS and not self.is_certain

    @property
    def is_breach(self) -> bool:
        return not (self.is_doubt or self.is_missing)

    @property
    def label(self) -> str:
        """A message id: the doubt, the missing paper or the breach."""
        return (DOUBTS if self.is_doubt else MISSING_LABELS if self.is_missing else BREACH_LABELS)[self.code]
