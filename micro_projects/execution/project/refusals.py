"""Business-rule errors for projects, each with an explanation and a next step."""

from micro_projects.kernel.refusal import N_, Refusal

NO_PROJECT = Refusal("no_project", N_("未找到该项目。"), N_("请从社区主页的项目列表查找。"), 404)
NO_SUCH_PART = Refusal("no_such_part", N_("本项目中未找到该记录。"), N_("请返回项目页，从列表中打开。"), 404)
# Procurement (X3)
NO_SUCH_FIRM = Refusal(
    "no_such_part", N_("未找到该单位。"), N_("请核对统一社会信用代码，或在承接单位列表中查找。"), 404
)
NO_CONTRACTOR = Refusal(
    "no_contractor",
    N_("您尚未登记承接单位信息，无法办理。"),
    N_("请先在“待办”的“我的单位”中填写单位名称和统一社会信用代码。"),
)
CODE_FIXED = Refusal(
    "code_fixed",
    N_("您的单位已参与过报价，履约记录和付款均以统一社会信用代码为准，该代码不得再修改。"),
    N_("名称、地址和法定代表人仍可修改；其他单位请使用各自的账号登记。"),
    422,
)
CODE_TAKEN = Refusal(
    "code_taken",
    N_("该统一社会信用代码已登记。"),
    N_("请核对代码。如原经办人已离职或代码被他人误登记，请将您的登录名告知街道专员，由街道更换经办人。"),
    422,
)
WRONG_CREDIT_CODE = Refusal(
    "wrong_credit_code",
    N_("统一社会信用代码有误：应为18位，末位为校验码。"),
    N_("请对照营业执照逐位核对，代码中不含字母I、O、S、V、Z。"),
    422,
)
REASON_NEEDED = Refusal("reason_needed", N_("此操作须填写理由。"), N_("请写明理由，理由将公开。"), 422)
OPENS_TOO_SOON = Refusal(
    "opens_too_soon", N_("报价开启时间须晚于当前时间。"), N_("请重新选择，为各单位留足报价时间。"), 422
)
TOO_SHORT_TO_QUOTE = Refusal(
    "too_short_to_quote",
    N_("报价期过短，不得少于%(days)d个工作日。"),
    N_("请将开启时间设在%(at)s之后。"),
    422,
)
NO_DAYS = Refusal("no_days", N_("未填写完成所需天数。"), N_("请填写大于零的天数。"), 422)
QUOTED_MEANWHILE = Refusal(
    "quoted_meanwhile",
    N_("在您填写期间，您的单位已提交、更换或撤回报价，本次提交未受理。"),
    N_("已填内容保留在下方。如需以本次填写的报价为准，请重新核对后密封提交。"),
)
NOT_QUOTED = Refusal("not_quoted", N_("您的单位没有待开启的报价。"), N_("如有需要，可在截止前重新提交。"))
QUOTING_OVER = Refusal(
    "quoting_over", N_("报价已截止，本次报价未受理。"), N_("截止时间为%(at)s，您可在下次邀请时再报价。")
)
WITHDRAWING_OVER = Refusal(
    "quoting_over", N_("报价已经截止，不能再撤回。"), N_("截止时间为%(at)s，此前提交的报价保持不变。")
)
NOT_YET_OPEN = Refusal(
    "not_yet_open",
    N_("尚未到开启时间，任何人不得提前查看报价。"),
    N_("请在%(at)s之后开启。"),
)
ALREADY_OPENED = Refusal("already_opened", N_("报价已经开启。"), N_("请查看报价并确定中选单位。"))
TOO_FEW = Refusal(
    "too_few_quotations",
    N_("仅收到%(have)d份报价，少于规定的%(need)d份，无法直接确定中选单位。"),
    N_("请再次邀请报价。如报价数量仍不足，可写明理由后从已有报价中确定中选单位。"),
)
CUT_SHORT = Refusal(
    "quoting_cut_short",
    N_("报价数量不足，无法确定中选单位。本次报价期内有工作日调整为假日，各单位准备时间不足。"),
    N_("请再次邀请报价；本次因时间不足，不计入邀请次数。"),
)
TOO_FEW_TIED = Refusal(
    "too_few_independent",
    N_("收到%(came)d份报价，关联单位合并计算后仅%(have)d家，少于规定的%(need)d家。"),
    N_("请再次邀请报价。如报价数量仍不足，可写明理由后从已有报价中确定中选单位。"),
)
ASKED_ALONE = Refusal(
    "asked_alone",
    N_("按项目金额须邀请多家单位报价，本次仅向一家询价，无法确定中选单位。"),
    N_("请面向所有单位重新邀请报价。"),
)
TIED = Refusal(
    "tied",
    N_("您与该单位存在关联，不得将其确定为中选单位。"),
    N_("关联情况见报价页。请改选其他单位，或由另一位街道专员办理；如无其他人员，请管理员另行登记。"),
    403,
)
INVITATION_VOID = Refusal(
    "invitation_void",
    N_("本次邀请的报价已作废，无法从中确定中选单位。"),
    N_("请重新邀请报价，邀请次数重新计算。"),
)
AWARD_FELL = Refusal(
    "award_fell",
    N_("因异议成立、单位被暂停承接或被更换，该报价的中选资格已取消，不得再次选定。"),
    N_("请改选其他报价，或重新邀请报价。"),
)
NO_QUOTATION = Refusal(
    "no_quotation", N_("没有可选的报价。"), N_("请再次邀请报价；如仍无报价，可提请终止项目。")
)
TOO_DEAR = Refusal(
    "too_dear",
    N_("报价%(amount)s超过项目可用金额%(limit)s。"),
    N_("请改选其他报价、再次邀请报价，或在报价页点击“调整内容或金额”；也可提请终止项目。"),
)
ALREADY_REINVITED = Refusal(
    "already_reinvited",
    N_("已邀请报价两次，不得再次邀请。"),
    N_("请从现有报价中选定一份并写明理由；也可调整内容或金额后重新邀请，或提请终止项目。"),
)
NOT_OPENED = Refusal("not_opened", N_("报价尚未开启。"), N_("请先在规定时间开启报价。"))
AWARD_STANDS = Refusal("award_stands", N_("中选单位已确定。"), N_("请在中选公示结束后签订合同。"))
NO_AWARD = Refusal("no_award", N_("尚未确定中选单位。"), N_("请先开启报价，确定中选单位并公示。"))
SUSPENDED = Refusal(
    "suspended",
    N_("%(firm)s已被暂停承接项目，目前不得报价或中选。"),
    N_("承接资格将于%(until)s自动恢复，暂停原因见该单位的公开页面。"),
    403,
)
SUSPENDED_SINCE = Refusal(
    "suspended_since",
    N_("中选单位已被暂停承接项目，不得与其签订合同。"),
    N_("中选公示结束后，其中选资格将自动取消；届时请改选其他报价或重新邀请。"),
)
OWN_PROPOSAL = Refusal(
    "own_proposal",
    N_("提案人及其同户家人不得承接该提案的项目。"),
    N_("请由其他单位报价。"),
    403,
)
# Contract (X4)
OVER_APPROVED = Refusal(
    "over_approved",
    N_("合同金额%(amount)s超过可用金额%(limit)s。"),
    N_("请调整合同金额，不得超过立项金额和中选报价。"),
    422,
)
NOT_FILLED_IN = Refusal(
    "not_filled_in",
    N_("合同信息不完整，无法打印。"),
    N_("请返回上一页，填写编号、金额、日期和各节点后再打印。"),
    422,
)
WEIGHTS = Refusal("weights", N_("各节点比重合计为%(sum)d%%，须等于100%%。"), N_("请调整各节点的比重。"), 422)
PLAN_OVER_CONTRACT = Refusal(
    "plan_over_contract",
    N_("付款计划合计%(sum)s，超过合同金额%(amount)s。"),
    N_("请调整预付款和各节点的付款金额。"),
    422,
)
ADVANCE_OVER = Refusal(
    "advance_over", N_("预付款%(amount)s超过上限%(limit)s。"), N_("请将预付款调整至上限以内。"), 422
)
WRONG_DATES = Refusal(
    "wrong_dates", N_("日期先后顺序有误。"), N_("开始日期须早于结束日期，各节点日期须在两者之间。"), 422
)
# Milestones (X5)
NOT_SUPERVISOR = Refusal(
    "not_supervisor",
    N_("您不是本项目的监督员，无法办理。"),
    N_("监督员名单见项目页。"),
    403,
)
NOT_YOUR_CONTRACT = Refusal(
    "not_your_contract", N_("您的单位不是本项目的承接单位。"), N_("请打开您承接的项目。"), 403
)
OWN_WORK = Refusal(
    "own_work",
    N_("经办与审核不得为同一人，此环节须由他人办理。"),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)
HAS_INTEREST = Refusal(
    "has_interest",
    N_(
        "您是本项目的提案人、报销人、垫付人或其同户家人，或与承接单位有关联。因存在利害关系，您不得办理此事项。"
    ),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)
TIED_TO_FIRM = Refusal(
    "tied_to_firm",
    N_("您是收款方或与其存在关联，不得办理此事项。"),
    N_("请由另一位财务办理；如无其他财务，请管理员在“待办”中指定代理人。"),
    403,
)
TIED_TO_MENDER = Refusal(
    "tied_to_mender",
    N_("您与代修单位存在关联，不得核对其付款申请或办理拨付。"),
    N_("请由其他有权限的人员办理；如无其他人员，请管理员在“待办”中指定代理人。"),
    403,
)
EVIDENCE_NEEDED = Refusal(
    "evidence_needed", N_("提交查验前须写明完成情况。"), N_("请填写完成情况，最好附上照片。"), 422
)
ENOUGH_FILES = Refusal(
    "enough_files",
    N_("每次提交的照片和文件合计不得超过%(most)d份。"),
    N_("请先移除次要的照片或文件再添加，其余内容可写入说明。"),
    422,
)
NOT_RUNNING = Refusal("not_running", N_("项目当前阶段无法办理此事项。"), N_("请查看项目页上的最新进展。"))
RESUMES_TOO_SOON = Refusal(
    "resumes_too_soon",
    N_("预计恢复日期须晚于暂停日期。"),
    N_("请填写预计恢复日期；到期未恢复的，将公开逾期情况。"),
    422,
)
# Variations (X6)
WITHDRAWAL_OPEN = Refusal("withdrawal_open", N_("撤回申请尚待财务确认。"), N_("请待财务作出决定后再办理。"))
VARIATION_OPEN = Refusal(
    "variation_open", N_("已有一项变更正在办理。"), N_("请在该变更办结后再提出新的变更。")
)
NO_VARIATION = Refusal(
    "no_such_part", N_("没有待确认的变更，可能已由他人办理。"), N_("请查看项目页上的最新进展。"), 404
)
NEEDS_COUNCIL = Refusal(
    "needs_council",
    N_("该变更的金额超过合同金额的%(share)s%%，或涉及项目内容调整，须先经议事会表决。"),
    N_("该变更已列入待议事项，请等待议事会表决。"),
)
OVER_CAP = Refusal(
    "over_cap",
    N_("变更后合计%(total)s，超过这类项目的上限%(cap)s。"),
    N_("请减少追加金额，或留待下一年度另行提案。"),
    422,
)
OVER_RESERVE = Refusal(
    "over_reserve",
    N_("变更预备金可用余额仅%(left)s，不足以追加%(amount)s。"),
    N_("请将追加金额调至%(left)s以内。如已提出变更，请先由街道作出不予确认的决定，再重新提出。"),
    422,
)
NOTHING_VARIED = Refusal(
    "nothing_varied", N_("未填写任何变更内容。"), N_("请填写金额、期限或内容的变更情况。"), 422
)
VERIFIED_ALREADY = Refusal(
    "verified_already",
    N_("“%(milestone)s”已核实，金额不得再变更，以免为未经核实的工作付款，或扣减承接单位的应得款项。"),
    N_("如仍有未核实的节点，请将变更计入该节点；如全部节点均已核实，金额不得再变更，请按现有金额办理。"),
)
TERMINATED = Refusal("terminated", N_("项目已经终止。"), N_("请查看项目页上的最新进展。"))
SOONER_BY_FIRM = Refusal(
    "sooner_by_firm",
    N_("缩短期限须由承接单位自行提出，因为逾期违约金由该单位承担。"),
    N_("请与承接单位协商，由其登录后提出变更，再由街道确认。提前交付无需变更。"),
    403,
)
DAYS_FIXED = Refusal(
    "days_fixed",
    N_("项目已进行过验收，逾期天数按首次验收计算，期限不得再变更。"),
    N_("请将延长天数留空。整改期限见验收清单，违约金可向街道申请减免。"),
    422,
)
OVER_REDUCED = Refusal("over_reduced", N_("核减金额超过尚未支付的%(limit)s。"), N_("请调低核减金额。"), 422)
# Payments (X7)
INVOICE_USED = Refusal(
    "invoice_used",
    N_("发票%(invoice)s已用于项目%(code)s“%(title)s”的第%(number)d号付款申请，不得重复使用。"),
    N_("请核对发票号码。一张发票只能用于一笔付款申请，跨项目也不得重复使用；分次付款须分别开票。"),
    422,
)
INVOICE_MISSING = Refusal("invoice_missing", N_("尚未填写发票号码。"), N_("请按发票上的号码填写。"), 422)
INVOICE_NOT_THEIRS = Refusal(
    "invoice_not_theirs",
    N_("该发票的开票方不是%(firm)s。"),
    N_("发票须由签订合同的承接单位（%(code)s）开具，不得使用其他单位的发票。"),
    422,
)
PAYMENT_BLOCKED = Refusal(
    "payment_blocked",
    N_("暂不能付款：%(conditions)s"),
    N_("请在满足全部条件后办理，未满足的条件已在页面列出。"),
)
NOT_PAYABLE = Refusal(
    "not_payable", N_("暂不能申请付款：%(conditions)s"), N_("请在满足全部条件后提交。"), 422
)
WITH_FINANCE = Refusal(
    "with_finance", N_("该付款申请已核对，仅可由财务退回。"), N_("如发现错误，请立即告知财务。"), 403
)
NOT_RELEASED = Refusal(
    "not_released",
    N_("该笔款项未拨付或已冲回，无需办理。"),
    N_("请在付款页查看最新进展；如办理中的付款申请有误，可在该页退回。"),
)
REVERSAL_OPEN = Refusal("reversal_open", N_("该笔款项正在办理冲回。"), N_("请等待另一人确认款项已退回账户。"))
ORDERED_ANEW = Refusal(
    "ordered_anew",
    N_("该笔款项已重新列入付款单，银行可能已支付或正在支付，此时冲回将导致重复付款。"),
    N_(
        "如重新支付的款项也被退回，请导入对账单（须涵盖付款单交付银行后的%(days)d天），核对全部同额流水后再冲回。"
        "如进账流水未注明退回的是哪笔款项，请先匹配支出流水，再将进账认定为该款项已退回。如承接单位已确认收款，"
        "请先向该单位和银行查明情况。如银行拒付，请在该付款单上登记“银行未支付”。如付款单尚未交付银行，"
        "请先将其作废。"
    ),
)
NO_REVERSAL = Refusal("no_reversal", N_("没有待确认的冲回。"), N_("请查看付款页上的最新进展。"))
REVERSAL_SAME_PERSON = Refusal(
    "reversal_same_person",
    N_("提出冲回、办理拨付或申请该笔付款的人员，均不得确认冲回。"),
    N_("请由另一位财务或街道专员确认。"),
    403,
)
RETENTION_GONE = Refusal(
    "retention_gone",
    N_("该笔款项无法单独冲回，因其暂扣的质保金%(withheld)s已退还或已支付给代修单位。"),
    N_(
        "如从质保金支付的款项也已退回账户，请先冲回该笔付款。如款项被银行退回但仍须支付，则无需冲回，请依次办理："
        "撤销支出流水的核对结果；在付款单上登记“银行未支付”；重新匹配该流水；将进账认定为该款项已退回；"
        "重新列入付款单。如无需再支付，请在银行流水中注明退回款项的性质。"
    ),
)
RETENTION_GONE_AND_CONFIRMED = Refusal(
    "retention_gone",
    N_("该笔款项无法单独冲回，因其暂扣的质保金%(withheld)s已退还或已支付给代修单位。"),
    N_(
        "承接单位已确认收款，该笔款项也无法重新列入付款单。如仍须支付，请通知收到质保金的单位将其转回账户，"
        "依次冲回质保金付款和本笔付款，再分别重新申请付款。如无需再支付，请在银行流水中注明退回款项的性质。"
    ),
)
RETENTION_PROMISED = Refusal(
    "retention_promised",
    N_("该笔款项无法冲回，因其暂扣的质保金%(withheld)s中已有部分预留给代修单位。"),
    N_("请先在银行流水中注明退回款项的性质；如代修单位逾期未申请付款，可再办理冲回。"),
)
PARTLY_RECOVERED = Refusal(
    "partly_recovered",
    N_("该合同已追回%(amount)s，本笔付款无法再全额冲回。"),
    N_("如另有退回的款项，请在发现事项页面登记。"),
)
ADVANCE_RECLAIMED = Refusal(
    "advance_reclaimed",
    N_("未抵扣的预付款%(reclaim)s已登记收回，该笔付款不再冲回。"),
    N_("如收回登记有误，请先冲销；如账户另有退回款项，请在银行流水中注明其性质。"),
)
# Acceptance (X8)
ACCEPTANCE_EARLY = Refusal(
    "acceptance_early",
    N_("尚有%(open)d个节点未核实，无法申请验收。"),
    N_("请先完成并核实全部节点。"),
)
NOT_COSIGNED = Refusal(
    "not_cosigned",
    N_("监督员尚未签署验收单。"),
    N_("请等待监督员签署；如逾期，将转由下一位监督员办理并予以公开。"),
)
ALREADY_COSIGNED = Refusal("already_cosigned", N_("验收单已签署。"), N_("请等待街道专员确认。"))
# Settlement (X9)
PAYMENTS_OPEN = Refusal(
    "payments_open",
    N_("尚有%(open)d笔付款申请未办结，暂无法办理。"),
    N_("请先拨付或退回这些付款申请。"),
)
WORK_UNPAID = Refusal(
    "work_unpaid",
    N_("已核实的节点尚有%(amount)s未付清，无法办理。"),
    N_("请先通知承接单位申请付款，再办理拨付。"),
)
# Termination
NO_MOTION = Refusal("no_motion", N_("议事会尚未通过终止本项目的动议。"), N_("请等待议事会开会表决。"))
TERMINATION_OPEN = Refusal("termination_open", N_("已有一项终止提议正在办理。"), N_("请等待该提议办结。"))
NOTHING_TO_RECLAIM = Refusal(
    "nothing_to_reclaim", N_("没有待收回的预付款。"), N_("请核对项目页上的付款记录。")
)
NOT_RATIFIED = Refusal(
    "project_not_ratified",
    N_("议事会未追认该应急项目，不得再采购或签订合同。"),
    N_("请在项目页提请终止；如议事会不同意终止，项目继续实施。"),
)
CORRECTION_OPEN = Refusal(
    "project_correction_open",
    N_("项目记录有一项更正尚待确认。"),
    N_("请先在“更正记录”中确认或退回该项更正，再办理验收、付款和决算。"),
)
UNDESCRIBED = Refusal(
    "project_undescribed",
    N_("提案已隐藏，补写公开说明前不得采购或付款。"),
    N_("请在项目的“更正”中补写公开说明，并交他人确认。"),
)
VOTE_VOID = Refusal(
    "project_vote_void",
    N_("本项目所依据的表决因会议记录有误而无效，重新表决前暂停采购、开工和付款。"),
    N_("请召集人通知开会，重新表决。"),
)
VOTE_REVERSED = Refusal(
    "project_vote_reversed",
    N_("重新表决未通过，在议事会决定是否终止前，暂停采购、开工和付款。"),
    N_("请在项目页提请终止；如议事会不同意终止，项目继续实施。"),
)
NOT_SMALL = Refusal(
    "not_small_purchase",
    N_("按实施细则，本项目的类别或金额不符合凭票报销条件。"),
    N_("请由街道专员邀请报价。"),
)
DATE_PASSED = Refusal(
    "date_passed",
    N_("预告日期已过。"),
    N_("请填写今天或之后的日期。已经办完的无需预告，请直接登记完成情况。"),
    422,
)
