"""Chinese and English messages for the vote and money checks, merged into `messages.WORDS`."""

from __future__ import annotations

from collections.abc import Mapping

FIGURES: Mapping[str, tuple[str, str]] = {
    # tally
    "by_council": (
        "%(round)s由议事会决议，但缺少可重算的记名表决（纪要未公开、无记名、交街道决定，或见上文）",
        "%(round)s was left to the council, but no named vote here confirms it (no minutes yet, a secret vote, "
        "referred to the sub-district, or see above)",
    ),
    "frozen_hash": ("冻结内容的校验值不符", "the finalised ballot does not match its checksum"),
    "no_records": (
        "%(round)s未公开逐张选票记录，无法重新计票",
        "%(round)s cannot be recounted because its cast-vote records are not published",
    ),
    "not_frozen": (
        "缺少%(round)s的冻结内容，无法重新计票",
        "%(round)s cannot be recounted because the finalised ballot is missing",
    ),
    "record_twice": ("%(round)s的选票记录编号重复", "%(round)s: a cast-vote record appears twice"),
    "receipt_twice": (
        "%(round)s有两条选票记录的回执相同",
        "%(round)s: two cast-vote records have the same receipt",
    ),
    "record_wrong": (
        "%(round)s有一条选票记录不符合投票规则",
        "%(round)s: a cast-vote record breaks the ballot's rules",
    ),
    "records_unreadable": ("%(round)s的选票记录无法读取", "%(round)s: the cast-vote records cannot be read"),
    "tally_other": (
        "%(round)s的“%(what)s”记为%(said)s，重新计票为%(right)s",
        "%(round)s: “%(what)s” says %(said)s, but the recount gives %(right)s",
    ),
    "tie_not_drawn": (
        "%(round)s的并列须由抽签决定，但缺少抽签记录，无法重算",
        "%(round)s cannot be recounted because the random draw to break a tie is missing",
    ),
    # ledger
    "below_zero": (
        "第%(number)s笔账目导致“%(account)s”余额为负（%(fen)s分）",
        "posting %(number)s leaves “%(account)s” at %(fen)s fen",
    ),
    "carried_other": (
        "从%(cycle)s转入%(said)s分，但该年度的结转金额为%(right)s分",
        "brings %(said)s fen forward from %(cycle)s, which carried over %(right)s",
    ),
    "carried_twice": (
        "%(cycle)s的结转资金重复转入",
        "the funds carried over from %(cycle)s are recorded twice",
    ),
    "carried_unknown": (
        "缺少%(cycle)s的账目，无法核对结转金额",
        "the ledger of %(cycle)s is missing, so the amount carried over cannot be checked",
    ),
    "grant_twice": ("后续批次重复登记了年度拨款", "a later batch records the year's grant again"),
    "transfer_other": (
        "转入资金与%(cycle)s第%(number)s笔账目不符、重复转入或不属于同一年度",
        "the transfer differs from posting %(number)s of %(cycle)s, repeats it or crosses years",
    ),
    "transfer_unknown": (
        "缺少%(cycle)s第%(number)s笔账目，无法核对转入资金",
        "posting %(number)s of %(cycle)s is missing, so the transfer cannot be checked",
    ),
    "final_postings": (
        "决算所列账目与逐笔公开的账目不符",
        "the postings in the final account differ from those published",
    ),
    "flow": (
        "第%(number)s笔账目（%(act)s）的资金流向不符合规定",
        "posting %(number)s (%(act)s) moves money in a way that is not allowed",
    ),
    "no_postings": ("未列出账目，无法核对", "lists no postings, so it cannot be checked"),
    "posting_act": (
        "第%(number)s笔账目的业务类型与条目不符",
        "posting %(number)s and its log entry record different actions",
    ),
    "posting_gap": ("第%(number)s笔账目从未公开", "posting %(number)s was never disclosed"),
    "posting_order": ("第%(number)s笔账目的编号顺序有误", "posting %(number)s is out of order"),
    "struck_other": (
        "第%(number)s笔账目的冲销与原记录不符，或重复冲销",
        "posting %(number)s does not match its cancellation, or was cancelled twice",
    ),
    "posting_other": ("第%(number)s笔账目前后记载不一致", "the records of posting %(number)s do not match"),
    "posting_twice": ("第%(number)s笔账目出现两次", "posting %(number)s appears twice"),
    "posting_unsaid": (
        "月报中的第%(number)s笔账目未曾单独公开",
        "posting %(number)s in the monthly report was never published separately",
    ),
    "postings_missing": (
        "共%(total)s笔账目，缺少%(count)s笔，无法重算余额",
        "%(count)s of %(total)s postings are missing, so balances cannot be recalculated",
    ),
    "sum_other": (
        "“%(what)s”记为%(said)s分，重算为%(right)s分",
        "“%(what)s” says %(said)s fen, but adds up to %(right)s",
    ),
    "year_other": (
        "年度决算的“%(part)s”与已公开账目的计算结果不符",
        "“%(part)s” in the year's final account does not match the published postings",
    ),
    # quotation
    "opened_early": ("开启时间早于询价邀请约定的时间", "opened before the time named in the invitation"),
    "receipt_other": ("第%(n)s份报价与其回执不符", "quotation %(n)s does not match its receipt"),
    "no_quotations": ("缺少该项目的报价", "the project's quotations are missing"),
    "not_sealed": (
        "报价由工作人员登记，未经本系统密封，没有回执可以核对",
        "staff recorded these quotations; they were not sealed here and have no receipts",
    ),
    "not_quoted": (
        "中选单位或金额与已开启的报价不符",
        "the chosen contractor or price does not match any opened quotation",
    ),
    # payment
    "hands_unknown": (
        "经手人未公开，无法核对是否由三人分别办理",
        "the record does not show whether different people claimed, verified and released the payment",
    ),
    "invoice_twice": ("发票%(number)s已在%(first)s支付", "invoice %(number)s was already paid in %(first)s"),
    "no_contract": ("缺少项目%(project)s的合同", "the contract for project %(project)s is missing"),
    "no_invoice": ("发票号码未公开", "the invoice number is not published"),
    "no_payment": (
        "缺少被冲回的第%(number)s号付款的记录",
        "the original record of reversed payment %(number)s is missing",
    ),
    "sent_unknown": (
        "缺少第%(number)s号付款的拨付记录",
        "the release record for payment %(number)s is missing",
    ),
    "withdrawn_sent": (
        "第%(number)s号付款已支付，但按未支付撤回",
        "payment %(number)s was paid, but was withdrawn as unpaid",
    ),
    "written_off_alone": ("核销由同一个人提出和决定", "one person both proposed and decided the write-off"),
    "reversed_alone": (
        "冲回的确认人与提出人或拨付人为同一人",
        "the person who confirmed the reversal also proposed it or released the payment",
    ),
    "reversed_other": (
        "第%(number)s号付款金额为%(paid)s分，冲回金额为%(fen)s分",
        "payment %(number)s was for %(paid)s fen, but the reversal was for %(fen)s",
    ),
    "not_resolved": (
        "缺少项目%(project)s的议定金额",
        "the agreed budget for project %(project)s is missing",
    ),
    "over_resolved": (
        "项目%(project)s的金额为%(fen)s分，超过议定及追加金额合计%(most)s分",
        "project %(project)s: %(fen)s fen exceeds the agreed budget of %(most)s, including extra funding",
    ),
    "overpaid": (
        "项目%(project)s已付%(paid)s分，超过合同及追加金额合计%(most)s分",
        "project %(project)s: %(paid)s fen was paid, but the contract and extra funding total %(most)s",
    ),
    "paper_alone": (
        "第%(number)s号单据由同一人录入和确认",
        "one person entered and confirmed paper %(number)s",
    ),
    "paper_other": (
        "第%(number)s号单据缺失，或与其账目、撤回记录不符",
        "paper %(number)s is missing, or disagrees with its postings or its withdrawal",
    ),
    "paper_refund": (
        "按单据退给出资人的份额未重新计算",
        "a contributor's share of a remainder on paper is not recomputed",
    ),
    "same_hand": (
        "付款的申请、核实和拨付未由三人分别办理",
        "the payment was not handled by three different people",
    ),
}
