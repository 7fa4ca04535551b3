"""Business-rule errors for banking."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

NO_SUCH = Refusal(
    "no_such_bank_part", N_("该事项不存在，或不属于您的办理范围。"), N_("请从“银行账户”页重新进入。"), 404
)
NO_FIRM = Refusal("no_firm", N_("尚未登记单位。"), N_("请先在“我的单位”登记单位名称和信用代码。"), 409)
NOT_THE_FIRM = Refusal(
    "account_not_the_firms",
    N_("户名“%(typed)s”与登记的单位名称“%(name)s”不一致，未保存。"),
    N_(
        "款项只能付至本单位账户，请按银行开户许可证填写。如单位已更名，请先在“我的单位”更新。由他人垫付的，请退回报销单，改选“付给其他垫付人”。"
    ),
    422,
)
NOT_THE_CONTRIBUTOR = Refusal(
    "account_not_the_contributors",
    N_("户名“%(typed)s”与出资单位“%(name)s”不一致，未保存。"),
    N_("单位出资只能退回该单位的账户，请按出资协议填写。"),
    422,
)
NOT_A_NUMBER = Refusal(
    "not_an_account_number",
    N_("账号须为8至32位数字。"),
    N_("请对照银行开户许可证或网银逐位核对，空格和连字符不影响识别。"),
    422,
)
SAME_ACCOUNT = Refusal(
    "same_account",
    N_("该账户已登记，无需重复填写。"),
    N_("如无变更，无需办理；如尚未核实，请等待财务回拨电话。"),
)
NOT_WAITING = Refusal(
    "no_such_bank_part",
    N_("当前没有待核实的账户，可能已由他人办理。"),
    N_("请返回并刷新页面，查看最新进展。"),
    404,
)
ENTERED_ANEW = Refusal(
    "account_entered_anew",
    N_("原账户已被新登记的账户（尾号%(tail)s）替换，本次操作未生效。"),
    N_("请从“待办”重新进入，电话核实新登记的账户。"),
)
HEARD_OTHER = Refusal(
    "heard_other",
    N_("对方在电话中提供的账号与登记的不一致，未予确认。"),
    N_("请当场再次核对。如仍不一致，请选择“核实不通过”，并提醒对方其登录账号可能被冒用。"),
    422,
)
HEARD_OTHER_SELLER = Refusal(
    "heard_other_seller",
    N_("对方在电话中提供的账号与登记的不一致，未予确认。"),
    N_("请当场再次核对。如仍不一致，说明报销人填写的账号有误，请选择“核实不通过”。"),
    422,
)
HEARD_OTHER_REFUND = Refusal(
    "heard_other_refund",
    N_("对方在电话中提供的账号与登记的不一致，未予确认。"),
    N_("请当场再次核对。如仍不一致，请选择“核实不通过”，由经办出资协议的工作人员重新登记。"),
    422,
)
ACCOUNT_ELSEWHERE = Refusal(
    "account_elsewhere",
    N_("该账号已被其他单位使用，无法确认。"),
    N_("两家单位共用一个账户，情况可疑。请选择“核实不通过”，并向街道和审计员报告。"),
)
OVERLAPS = Refusal(
    "paying_account_there",
    N_("本辖区的资金已通过“%(place)s”的付款账户支付。"),
    N_("每个社区的资金只能通过一个账户收支。如需更换，请到该辖区的“银行账户”页办理。"),
)
NO_PAYING_ACCOUNT = Refusal("no_paying_account", N_("尚未登记付款账户。"), N_("请先登记用于付款的银行账户。"))
NOTHING_CHOSEN = Refusal("nothing_chosen", N_("未选择要支付的款项。"), N_("请至少勾选一笔。"), 422)
NOT_TO_ORDER = Refusal(
    "not_to_order",
    N_("付款单未生成。部分款项已列入其他付款单、已冲回或被冻结，或其收款账户尚未核实。"),
    N_("请刷新页面，按最新清单重新选择。"),
)
PAID_BY_BANK = Refusal(
    "paid_by_bank",
    N_("银行流水中已有款项%(code)s，为避免重复支付，付款单未生成。"),
    N_("请在“待核对流水”中点击“重新自动核对”，或对该笔流水作出说明。"),
)
_ORDER_ANEW = N_("如尚未提交银行，请作废后重新生成；如已提交但银行未付款，请登记“银行未支付”后重新生成。")
NOT_AS_ORDERED = Refusal(
    "not_as_ordered",
    N_(
        "本付款单生成后，第%(number)d行发生变动（已冲回、被冻结、账户已更换、银行已支付或承接单位已确认收款），本付款单无法继续使用。"
    ),
    _ORDER_ANEW,
)
ACCOUNT_CLOSED = Refusal(
    "order_account_closed",
    N_("付款账户已更换，本付款单所列为原账户，无法继续使用。"),
    _ORDER_ANEW,
)
ALL_SHOWN = Refusal(
    "order_all_shown",
    N_("本付款单所列款项均已由银行支付。"),
    N_("支付日期见各笔付款申请的页面。"),
)
SHOWN_OR_GONE = Refusal(
    "shown_or_gone",
    N_("所选款项中有一笔已登记，或银行流水显示已支付，本次操作未生效。"),
    N_("请刷新页面，按最新清单重新选择。支付后被退回的款项，请在银行流水中核对。"),
)
REASON_NEEDED = Refusal("bank_reason_needed", N_("须写明理由。"), N_("请简要说明，以备审计。"), 422)

KNOWN_STATEMENT = Refusal(
    "known_statement",
    N_("该对账单此前已导入（第%(number)d份），本次未重复导入。"),
    N_("请确认所选文件是否正确。"),
)
NOTHING_NEW = Refusal(
    "nothing_new",
    N_("该对账单的%(count)d笔流水此前均已导入，本次未重复导入。"),
    N_("请从网银下载后续日期的对账单。"),
)
OTHER_ACCOUNT = Refusal(
    "statement_of_other_account",
    N_("该对账单属于其他账户（尾号%(tail)s），未导入。"),
    N_("请在网银中选择本系统已登记的账户（当前账户尾号%(ours)s）重新下载。"),
    422,
)
NOT_EQUAL = Refusal(
    "not_equal",
    N_("该笔流水与所选账目金额不一致，无法匹配。"),
    N_("金额须完全一致，请重新选择或写明原因。"),
)
DECIDED_ALREADY = Refusal(
    "line_decided", N_("该笔流水已核对。"), N_("如需更正，请先撤销原核对结果并写明理由。")
)
NO_LINES = Refusal("no_lines_chosen", N_("未选择要说明的流水。"), N_("请至少勾选一笔。"), 422)
NOT_TOGETHER = Refusal(
    "not_explained_together",
    N_("所选流水中有一笔已核对或可能属于项目款，本次说明均未保存。"),
    N_("请刷新页面，按最新清单重新选择。"),
)
RULE_TOO_WIDE = Refusal(
    "bank_rule_too_wide",
    N_("如需保存为规则，请填写对方户名或摘要关键词（至少两个字）。"),
    N_("请尽量填写具体的内容，以免误匹配其他款项。"),
    422,
)
RULE_TAKES_MORE = Refusal(
    "bank_rule_takes_more",
    N_("有%(count)d笔同类流水未勾选，但该规则也会适用于这些流水，因此未保存。"),
    N_("请填写更具体的户名或摘要后重新查找，或不保存为规则。"),
    422,
)
RULE_ENDED = Refusal("bank_rule_ended", N_("该规则已停用。"), N_("无需再次办理。"))
NOT_SHOWN = Refusal(
    "not_shown_by_bank",
    N_("银行流水中尚无该笔付款，暂时无法确认收款。"),
    N_("对账单一般每月导入一次。如已到账，可待财务核对后再确认。"),
)
NO_RECEIPT = Refusal(
    "no_receipt", N_("承接单位尚未确认收款，无法打印收据。"), N_("请承接单位登录后在付款页确认。"), 404
)
NO_RECEIPT_OF_RETURNED = Refusal(
    "no_receipt", N_("该款项已退回，无法打印收据。"), N_("请查看付款页上的最新进展。"), 404
)
NO_LINE_FOR_RECEIPT = Refusal(
    "no_receipt",
    N_("该笔付款与银行流水的核对已撤销，暂时无法打印收据。"),
    N_("财务重新核对一致后即可打印。"),
    404,
)
CONFIRMED_BEFORE_PAID = Refusal(
    "no_receipt",
    N_("承接单位确认收款的时间早于本次银行付款，无法打印收据。"),
    N_("如已到账，请承接单位另开收据交街道财务；如未到账，请立即告知财务。"),
    404,
)
OWN_EXPLANATION = Refusal(
    "own_bank_explanation",
    N_("该说明由您填写，不得由本人复核。"),
    N_("请交由另一位财务人员或街道专员复核。"),
    403,
)
REVIEW_CLOSED = Refusal(
    "bank_review_closed",
    N_("部分所选说明已被复核或修改，本次未保存。"),
    N_("请按最新清单重新选择。"),
)
REJECTION_NEEDS_REASON = Refusal(
    "bank_rejection_needs_reason",
    N_("退回该说明时，须填写理由。"),
    N_("请填写退回理由，再点击“退回财务”。"),
    422,
)
NO_LINES_TO_REVIEW = Refusal("no_lines_to_review", N_("未选择要复核的流水。"), N_("请至少勾选一笔。"), 422)
CALLED_CLAIMANT = Refusal(
    "called_claimant",
    N_("该号码属于报销人或其他须回避的人员。"),
    N_("请自行查找收款方的电话（如店面招牌或居民名册），不要向报销人索要。"),
    422,
)
NUMBER_LOST = Refusal(
    "account_number_lost",
    N_("登记人或收款人的个人信息已删除，该账户只剩尾号%(tail)s。"),
    N_(
        "请重新登记并核实账户：承接单位在“收款账户”页登记；商家或垫付人的账户，退回报销单（已拨付的先撤回）后重新填写。"
    ),
)
