"""Business-rule errors for banking."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

NO_SUCH = Refusal(
    "no_such_bank_part", N_("没有这一项，或者不归您办理。"), N_("请从“银行账户”页重新进入。"), 404
)
NO_FIRM = Refusal("no_firm", N_("还没有登记单位。"), N_("请先在“我的单位”登记单位名称和信用代码。"), 409)
NOT_THE_FIRM = Refusal(
    "account_not_the_firms",
    N_("户名“%(typed)s”与登记的单位名称“%(name)s”不一致，没有保存。"),
    N_("款项只能付到单位自己的账户。请按银行开户许可证填写；单位改了名的，先到“我的单位”更新。"),
    422,
)
NOT_THE_CONTRIBUTOR = Refusal(
    "account_not_the_contributors",
    N_("户名“%(typed)s”与出资单位“%(name)s”不一致，没有保存。"),
    N_("单位出的钱只能退回单位自己的账户。请照出资协议填写。"),
    422,
)
NOT_A_NUMBER = Refusal(
    "not_an_account_number",
    N_("账号应当是8到32位数字。"),
    N_("请照银行开户许可证或网银逐位核对，空格和横线可以不管。"),
    422,
)
SAME_ACCOUNT = Refusal(
    "same_account",
    N_("这个账户已经登记过，不用再填。"),
    N_("没有变化就不用办理；还没有核实的，等财务回拨电话即可。"),
)
NOT_WAITING = Refusal(
    "no_such_bank_part",
    N_("现在没有等着核实的账户，可能刚刚办过了。"),
    N_("请返回并刷新页面，查看最新进展。"),
    404,
)
ENTERED_ANEW = Refusal(
    "account_entered_anew",
    N_("刚刚又登记了一个账户（尾号%(tail)s），原来那个已经不用，什么也没有改动。"),
    N_("请从“待办”重新打开，打电话核实新登记的账户。"),
)
HEARD_OTHER = Refusal(
    "heard_other",
    N_("电话里报的账号与登记的不一致，没有确认。"),
    N_("请当场再核对一遍。仍不一致的，选“没有通过”，并提醒对方：可能有人冒用了他们的登录账号。"),
    422,
)
HEARD_OTHER_SELLER = Refusal(
    "heard_other_seller",
    N_("电话里报的账号与登记的不一致，没有确认。"),
    N_("请当场再核对一遍。仍不一致的，选“没有通过”：报销人填写的账号有误。"),
    422,
)
HEARD_OTHER_REFUND = Refusal(
    "heard_other_refund",
    N_("电话里报的账号与登记的不一致，没有确认。"),
    N_("请当场再核对一遍。仍不一致的，选“没有通过”，请经办出资协议的工作人员重新登记。"),
    422,
)
ACCOUNT_ELSEWHERE = Refusal(
    "account_elsewhere",
    N_("另一家单位已经在用这个账号，不能确认。"),
    N_("两家单位共用一个账户是疑点：请选“没有通过”，并报告街道和审计员。"),
)
OVERLAPS = Refusal(
    "paying_account_there",
    N_("这里的钱已经从“%(place)s”的付款账户付出。"),
    N_("一个社区的钱只从一个账户进出。要换账户，请到那个辖区的“银行账户”页更换。"),
)
NO_PAYING_ACCOUNT = Refusal(
    "no_paying_account", N_("还没有登记付款账户。"), N_("请先登记钱从哪个银行账户付出。")
)
NOTHING_CHOSEN = Refusal("nothing_chosen", N_("没有选要付的款。"), N_("请至少勾选一笔。"), 422)
NOT_TO_ORDER = Refusal(
    "not_to_order",
    N_("有一笔款已经列入别的付款单、已经冲回、被冻结，或者收款账户还没有核实，付款单没有生成。"),
    N_("请刷新页面，按现在的清单重新选择。"),
)
PAID_BY_BANK = Refusal(
    "paid_by_bank",
    N_("银行流水里已经有%(code)s这笔款，再付就重复了，付款单没有生成。"),
    N_("请到“等着核对的流水”里按“再自动核对一遍”，或者说明那一行是什么。"),
)
_ORDER_ANEW = N_(
    "还没有交给银行的，请作废后重新列单；已经交给银行而没有付的，请登记“银行没有付”，再重新列单。"
)
NOT_AS_ORDERED = Refusal(
    "not_as_ordered",
    N_(
        "这张付款单生成以后，第%(number)d行有了变化（已冲回、被冻结、换了账户、银行已经付过，或者承接单位确认过收款），不能再用。"
    ),
    _ORDER_ANEW,
)
ACCOUNT_CLOSED = Refusal(
    "order_account_closed",
    N_("这张付款单列的是从旧账户付款，付款账户已经更换，不能再用。"),
    _ORDER_ANEW,
)
ALL_SHOWN = Refusal(
    "order_all_shown",
    N_("这张付款单里的款，银行都已经付出，没有要付的了。"),
    N_("付出的日期见各笔付款申请的页面。"),
)
SHOWN_OR_GONE = Refusal(
    "shown_or_gone",
    N_("选中的款里，有一笔银行流水显示已经付出，或者已经登记过，没有办理。"),
    N_("请刷新页面，按现在的清单重新选择。付出后又退回来的，请在银行流水里核对。"),
)
REASON_NEEDED = Refusal("bank_reason_needed", N_("要写明理由。"), N_("请写一两句话，审计时要看。"), 422)

KNOWN_STATEMENT = Refusal(
    "known_statement",
    N_("这份对账单已经导入过（第%(number)d份），没有重复导入。"),
    N_("请核对是不是选错了文件。"),
)
NOTHING_NEW = Refusal(
    "nothing_new",
    N_("这份对账单里的%(count)d笔流水都已经导入过，没有重复导入。"),
    N_("请到网银下载后面的日期。"),
)
OTHER_ACCOUNT = Refusal(
    "statement_of_other_account",
    N_("这是另一个账户的对账单（尾号%(tail)s），没有导入。"),
    N_("请在网银里选这里登记过的账户（现在用的尾号%(ours)s）重新下载。"),
    422,
)
NOT_EQUAL = Refusal(
    "not_equal",
    N_("这一笔流水的金额与所选账目不相等，没有核对上。"),
    N_("金额差一分也不能核对；请重新选择，或写明原因。"),
)
DECIDED_ALREADY = Refusal(
    "line_decided", N_("这一笔流水已经核对过了。"), N_("要更正，请先撤销原来的核对，写明理由。")
)
NO_LINES = Refusal("no_lines_chosen", N_("没有选要说明的流水。"), N_("请至少勾选一笔。"), 422)
NOT_TOGETHER = Refusal(
    "not_explained_together",
    N_("选中的流水里，有一笔已经核对过，或者可能是项目的款，一笔也没有说明。"),
    N_("请刷新页面，按现在的清单重新选择。"),
)
RULE_TOO_WIDE = Refusal(
    "bank_rule_too_wide",
    N_("要记住的话，请写明对方是谁，或者摘要里有哪些字（至少两个字）。"),
    N_("写得越具体，越不会把别的款也算进去。"),
    422,
)
RULE_TAKES_MORE = Refusal(
    "bank_rule_takes_more",
    N_("有%(count)d笔同样的流水没有勾选；记住以后，它们也会这样说明，所以没有保存。"),
    N_("请把对方或者摘要写得更具体，再找一遍；或者不勾“记住”。"),
    422,
)
RULE_ENDED = Refusal("bank_rule_ended", N_("这条规则已经停用。"), N_("不用再办理。"))
NOT_SHOWN = Refusal(
    "not_shown_by_bank",
    N_("银行流水里还没有这笔付款，现在不能确认收款。"),
    N_("对账单一般每月导入一次；已经到账的，可以等核对后再确认。"),
)
NO_RECEIPT = Refusal(
    "no_receipt", N_("承接单位还没有确认收款，没有收据可以打印。"), N_("请承接单位登录后在付款页确认。"), 404
)
NO_RECEIPT_OF_RETURNED = Refusal(
    "no_receipt", N_("这笔款已经退回，没有收据可以打印。"), N_("请查看付款页上的最新进展。"), 404
)
NO_LINE_FOR_RECEIPT = Refusal(
    "no_receipt",
    N_("这笔付款和银行流水的核对已经撤销，现在没有收据可以打印。"),
    N_("财务重新核对上以后可以再打印。"),
    404,
)
CONFIRMED_BEFORE_PAID = Refusal(
    "no_receipt",
    N_("承接单位确认收款在银行这次付款以前，没有收据可以打印。"),
    N_("钱到了的，请承接单位另开收据交给街道财务；没有到的，请马上告诉财务。"),
    404,
)
OWN_EXPLANATION = Refusal(
    "own_bank_explanation",
    N_("这条说明是您自己写的，不能由您复核。"),
    N_("请另一位财务或街道专员复核。"),
    403,
)
REVIEW_CLOSED = Refusal(
    "bank_review_closed",
    N_("选中的说明里，有的已经复核过或者改过了，这次没有保存。"),
    N_("请按现在的清单重新选择。"),
)
REJECTION_NEEDS_REASON = Refusal(
    "bank_rejection_needs_reason", N_("退回说明要写理由。"), N_("请填写退回理由，再按“退回财务”。"), 422
)
NO_LINES_TO_REVIEW = Refusal("no_lines_to_review", N_("没有选要复核的流水。"), N_("请至少勾选一笔。"), 422)
CALLED_CLAIMANT = Refusal(
    "called_claimant",
    N_("这个电话属于报销人或其他须回避的人。"),
    N_("请自行查找商家的电话（如店面招牌），不要向报销人索要。"),
    422,
)
