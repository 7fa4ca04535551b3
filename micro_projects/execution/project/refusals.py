"""Business-rule errors for projects, each with an explanation and a next step."""

from micro_projects.kernel.refusal import N_, Refusal

NO_PROJECT = Refusal("no_project", N_("没有这个项目。"), N_("请从社区主页的项目列表查找。"), 404)
NO_SUCH_PART = Refusal("no_such_part", N_("这个项目里没有这一项。"), N_("请回到项目页，从列表里打开。"), 404)
# Procurement (X3)
NO_SUCH_FIRM = Refusal(
    "no_such_part", N_("没有这家单位。"), N_("请核对统一社会信用代码，或从承接单位的列表查找。"), 404
)
NO_CONTRACTOR = Refusal(
    "no_contractor",
    N_("您还没有登记承接单位的信息，不能办理。"),
    N_("请先在“待办”的“我的单位”里填写单位名称和统一社会信用代码。"),
)
CODE_FIXED = Refusal(
    "code_fixed",
    N_("您的单位报过价，统一社会信用代码不能再改：履约记录和付款都认这个代码。"),
    N_("名称、地址、法定代表人变了的照样可以改；另一家单位请用它自己的账号登记。"),
    422,
)
CODE_TAKEN = Refusal(
    "code_taken",
    N_("这个统一社会信用代码已经登记。"),
    N_("请核对代码。原来的经办人离开了，或被他人误登的，请把您的登录名告诉街道专员，由街道更换经办人。"),
    422,
)
WRONG_CREDIT_CODE = Refusal(
    "wrong_credit_code",
    N_("统一社会信用代码不对：应是18位，最后一位是校验码。"),
    N_("请照营业执照逐位核对；里面没有字母I、O、S、V、Z。"),
    422,
)
REASON_NEEDED = Refusal("reason_needed", N_("这一步要写明理由。"), N_("请写清理由；理由会公开。"), 422)
OPENS_TOO_SOON = Refusal(
    "opens_too_soon", N_("开启报价的时间要晚于现在。"), N_("请另选时间，给各单位留出报价的时间。"), 422
)
TOO_SHORT_TO_QUOTE = Refusal(
    "too_short_to_quote",
    N_("留给各单位报价的时间太短，至少要%(days)d个工作日。"),
    N_("请把开启时间定在%(at)s之后。"),
    422,
)
NO_DAYS = Refusal("no_days", N_("要写明多少天完成。"), N_("请填写大于零的天数。"), 422)
QUOTED_MEANWHILE = Refusal(
    "quoted_meanwhile",
    N_("您单位的报价在这期间已经收下、更换或撤回过，这一次没有再收。"),
    N_("填好的内容还在下面；要以它为准，请再检查一遍并密封。"),
)
NOT_QUOTED = Refusal("not_quoted", N_("您的单位没有在等开启的报价。"), N_("需要的话，截止前可以重新提交。"))
QUOTING_OVER = Refusal(
    "quoting_over", N_("报价已经截止，这份报价没有收下。"), N_("截止时间是%(at)s；下一次邀请时可以再报。")
)
WITHDRAWING_OVER = Refusal(
    "quoting_over", N_("报价已经截止，不能再撤回。"), N_("截止时间是%(at)s；在那之前提交的报价没有变。")
)
NOT_YET_OPEN = Refusal(
    "not_yet_open",
    N_("还没到约定的开启时间，谁也不能先看报价。"),
    N_("请在%(at)s之后开启。"),
)
ALREADY_OPENED = Refusal("already_opened", N_("报价已经开启。"), N_("请查看报价并确定中选单位。"))
TOO_FEW = Refusal(
    "too_few_quotations",
    N_("收到%(have)d份报价，规定至少%(need)d份，不能直接确定中选。"),
    N_("请再邀请一次；第二次仍不足的，写明理由后可以从已有报价中确定。"),
)
CUT_SHORT = Refusal(
    "quoting_cut_short",
    N_("报价不足，而这次报价期间有工作日改为放假，各单位的时间不够，不能确定中选。"),
    N_("请再邀请一次；时间不够的这一次不计入邀请次数。"),
)
TOO_FEW_TIED = Refusal(
    "too_few_independent",
    N_("收到%(came)d份报价，但有关联的单位合算一家，只算%(have)d家，规定至少%(need)d家。"),
    N_("请再邀请一次；第二次仍不足的，写明理由后可以从已有报价中确定。"),
)
ASKED_ALONE = Refusal(
    "asked_alone",
    N_("这个金额要邀请几家报价，而这次只向一家询了价，不能确定中选。"),
    N_("请重新邀请报价，让各单位都能来报。"),
)
TIED = Refusal(
    "tied",
    N_("您与这家单位有关联，不能由您确定它中选。"),
    N_("关联情况列在报价页上。请由另一位街道专员办理，或改选其他单位。"),
    403,
)
INVITATION_VOID = Refusal(
    "invitation_void", N_("这次邀请的报价已经作废，不能从中确定。"), N_("请重新邀请报价；重新算第一次。")
)
AWARD_FELL = Refusal(
    "award_fell",
    N_("这份报价中选后取消了（异议成立，或者单位被暂停承接、已经换下），不能再次选它。"),
    N_("请改选其他报价，或重新邀请报价。"),
)
NO_QUOTATION = Refusal(
    "no_quotation", N_("没有可选的报价。"), N_("请再邀请报价；再次邀请仍没有的，可提请终止项目。")
)
TOO_DEAR = Refusal(
    "too_dear",
    N_("报价%(amount)s超过项目可用金额%(limit)s。"),
    N_("请改选其他报价、再邀请一次，或提请终止项目。"),
)
ALREADY_REINVITED = Refusal(
    "already_reinvited",
    N_("已经再邀请过一次，不能第三次邀请。"),
    N_("请从已有报价中确定并写明理由；也可以调整内容或金额后再邀请，或提请终止项目。"),
)
NOT_OPENED = Refusal("not_opened", N_("报价还没有开启。"), N_("请先到时开启报价。"))
AWARD_STANDS = Refusal("award_stands", N_("已经确定了中选单位。"), N_("请等中选公示结束后签订合同。"))
NO_AWARD = Refusal("no_award", N_("还没有确定中选单位。"), N_("请先开启报价，确定中选单位并公示。"))
SUSPENDED = Refusal(
    "suspended",
    N_("%(firm)s暂停承接项目，现在不能报价，也不能中选。"),
    N_("到%(until)s自动恢复；原因见这家单位的公开页面。"),
    403,
)
SUSPENDED_SINCE = Refusal(
    "suspended_since",
    N_("中选的单位已被暂停承接项目，不能和它签合同。"),
    N_("中选公示结束后，它的中选会自动取消；到时请改选其他报价，或重新邀请。"),
)
OWN_PROPOSAL = Refusal(
    "own_proposal",
    N_("提案人不能承接自己提出的项目，同户家人也不能。"),
    N_("请由其他单位报价。"),
    403,
)
# Contract (X4)
OVER_APPROVED = Refusal(
    "over_approved",
    N_("合同金额%(amount)s超过可用金额%(limit)s。"),
    N_("请把合同金额改到不超过立项金额和中选报价。"),
    422,
)
NOT_FILLED_IN = Refusal(
    "not_filled_in",
    N_("合同还没有填完整，不能打印。"),
    N_("请返回上一页，把编号、金额、日期和各节点填好再打印。"),
    422,
)
WEIGHTS = Refusal(
    "weights", N_("各节点的比重加起来是%(sum)d%%，要正好是100%%。"), N_("请调整各节点的比重。"), 422
)
PLAN_OVER_CONTRACT = Refusal(
    "plan_over_contract",
    N_("付款计划合计%(sum)s，超过合同金额%(amount)s。"),
    N_("请调整预付款和各节点的付款金额。"),
    422,
)
ADVANCE_OVER = Refusal(
    "advance_over", N_("预付款%(amount)s超过上限%(limit)s。"), N_("请把预付款改到上限以内。"), 422
)
WRONG_DATES = Refusal(
    "wrong_dates", N_("日期先后不对。"), N_("请让开始日期早于结束日期，各节点的日期落在两者之间。"), 422
)
# Milestones (X5)
NOT_SUPERVISOR = Refusal(
    "not_supervisor",
    N_("您不是这个项目的监督员，不能办理。"),
    N_("监督员名单见项目页。"),
    403,
)
NOT_YOUR_CONTRACT = Refusal(
    "not_your_contract", N_("您的单位不是这个项目的承接单位。"), N_("请打开您承接的项目。"), 403
)
OWN_WORK = Refusal(
    "own_work",
    N_("同一个人不能既做又查：这一步要由另一个人办理。"),
    N_("请由另一位有权限的人办理。"),
    403,
)
HAS_INTEREST = Refusal(
    "has_interest",
    N_("您与这个项目有利害关系（提案人或其同户家人、承接单位或与它有关联），这件事不能由您办理。"),
    N_("请由另一位有权限的人办理；没有别人的，请管理员再登记一位。关联情况列在项目的报价页上。"),
    403,
)
TIED_TO_FIRM = Refusal(
    "tied_to_firm",
    N_("您与这家单位有关联，这件事不能由您办理。"),
    N_("请由另一位财务办理；没有别人的，请管理员再登记一位。"),
    403,
)
TIED_TO_MENDER = Refusal(
    "tied_to_mender",
    N_("您与代修的单位有关联，不能核对或拨付它的付款申请。"),
    N_("请由另一位有权限的人办理。"),
    403,
)
EVIDENCE_NEEDED = Refusal(
    "evidence_needed", N_("要写明完成了什么，才能提交查验。"), N_("请填写完成情况，最好附上照片。"), 422
)
ENOUGH_FILES = Refusal(
    "enough_files",
    N_("一次最多提交%(most)d张照片和文件。"),
    N_("请先移除不重要的，再添加；其余的可以写在说明里。"),
    422,
)
NOT_RUNNING = Refusal(
    "not_running", N_("项目现在所处的阶段不能办理这一步。"), N_("请查看项目页上的最新进展。")
)
RESUMES_TOO_SOON = Refusal(
    "resumes_too_soon", N_("预计恢复的日期要晚于今天。"), N_("请填写预计哪天恢复；到期没有恢复会公开。"), 422
)
# Variations (X6)
VARIATION_OPEN = Refusal("variation_open", N_("已有一项变更正在办理。"), N_("请等它办完后再提下一项。"))
NO_VARIATION = Refusal(
    "no_such_part", N_("没有等着确认的变更，可能别人刚刚办过了。"), N_("请查看项目页上的最新进展。"), 404
)
NEEDS_COUNCIL = Refusal(
    "needs_council",
    N_("这项变更超过合同金额的%(share)s%%，或改变了内容，要先由议事会表决。"),
    N_("请等议事会会议表决；它已列入待议事项。"),
)
OVER_CAP = Refusal(
    "over_cap",
    N_("变更后合计%(total)s，超过这类项目的上限%(cap)s。"),
    N_("请减少追加金额，或分到下一年度另行提案。"),
    422,
)
OVER_RESERVE = Refusal(
    "over_reserve",
    N_("变更预备金只剩%(left)s可以用，不够追加%(amount)s。"),
    N_("请把追加的金额改到%(left)s以内；已经提出的，请街道不确认，再重新提出。"),
    422,
)
NOTHING_VARIED = Refusal(
    "nothing_varied", N_("这项变更什么也没有改。"), N_("请填写金额、期限或内容的变化。"), 422
)
VERIFIED_ALREADY = Refusal(
    "verified_already",
    N_("“%(milestone)s”已经核实，金额不能再变：追加的没有人核实过，核减的是已经挣得的。"),
    N_("还有节点没有核实的，请把变更写进那个节点；全部节点都已核实的，金额不能再变更，请照现在的金额办理。"),
)
TERMINATED = Refusal("terminated", N_("项目已经终止。"), N_("请查看项目页上的最新进展。"))
SOONER_BY_FIRM = Refusal(
    "sooner_by_firm",
    N_("缩短期限要由承接单位自己提出：逾期要扣它的违约金。"),
    N_("请和承接单位商量，由它提出变更，街道再确认。"),
    403,
)
DAYS_FIXED = Refusal(
    "days_fixed",
    N_("项目验收过一次，期限不能再变：逾期天数按第一次验收算。"),
    N_("请把期限变化留空；整改的期限见验收清单，违约金可以请街道减免。"),
    422,
)
OVER_REDUCED = Refusal(
    "over_reduced", N_("核减的金额超过还没有支付的部分%(limit)s。"), N_("请减少核减金额。"), 422
)
# Payments (X7)
INVOICE_USED = Refusal(
    "invoice_used",
    N_("发票%(invoice)s已经用在项目%(code)s“%(title)s”的第%(number)d号付款申请，不能再次申请付款。"),
    N_("请核对发票号码；一张发票只能用于一笔付款申请，在任何项目都一样。分几次付的，每次另开发票。"),
    422,
)
INVOICE_MISSING = Refusal("invoice_missing", N_("还没有填写发票号码。"), N_("请照发票上的号码填写。"), 422)
INVOICE_NOT_THEIRS = Refusal(
    "invoice_not_theirs",
    N_("这张发票不是%(firm)s开的。"),
    N_("发票要由签合同的承接单位（%(code)s）自己开具，别的单位开的不能用。"),
    422,
)
PAYMENT_BLOCKED = Refusal(
    "payment_blocked",
    N_("还不能付款：%(conditions)s"),
    N_("条件齐全后再办；哪一项还没有满足，页面上都有写明。"),
)
NOT_PAYABLE = Refusal("not_payable", N_("还不能申请付款：%(conditions)s"), N_("条件齐全后再提交。"), 422)
WITH_FINANCE = Refusal(
    "with_finance", N_("这笔付款申请已经核对，现在只有财务能退回。"), N_("发现有错的，请马上告诉财务。"), 403
)
NOT_RELEASED = Refusal(
    "not_released",
    N_("这笔款没有拨付，或者已经冲回，不用再办。"),
    N_("请查看付款页上的最新进展；还在办理的付款申请有错，可以在那里退回。"),
)
REVERSAL_OPEN = Refusal("reversal_open", N_("这笔款已经在办冲回。"), N_("请等另一个人确认钱已经回到账上。"))
ORDERED_ANEW = Refusal(
    "ordered_anew",
    N_("这笔款重新列过付款单，银行可能已经付出或者正在付；再冲回就会付两次。"),
    N_(
        "重新付的也退回了，请把对账单导到交给银行%(days)d天以后，核对完同额的流水，再来冲回。"
        "退回的进账没有写明是哪笔款的，先对上付出的那笔流水，再把进账认定为这笔款已退回；承接单位已经确认收到的，请先向它和银行查明。"
        "银行拒付的，请在那张付款单上登记“银行没有付”；还没有交给银行的，请先作废。"
    ),
)
NO_REVERSAL = Refusal("no_reversal", N_("没有等着确认的冲回。"), N_("请查看付款页上的最新进展。"))
REVERSAL_SAME_PERSON = Refusal(
    "reversal_same_person",
    N_("提出冲回的人、拨付的人和申请付款的人，都不能来确认冲回。"),
    N_("请由另一位财务或街道专员确认。"),
    403,
)
RETENTION_GONE = Refusal(
    "retention_gone",
    N_("这笔款留下的质保金%(withheld)s已经退还，或者付给了代修的单位，不能单独冲回。"),
    N_(
        "从质保金付出的那一笔也回到账上的，请先冲回它。"
        "银行退回、还要再付的款不用冲回：撤销付出那笔流水的核对，在付款单上登记“银行没有付”；再把那笔流水对上，把进账认定为这笔款已退回，然后重新列单。"
        "不用再付的，请在银行流水里写明退回的钱是什么。"
    ),
)
RETENTION_GONE_AND_CONFIRMED = Refusal(
    "retention_gone",
    N_("这笔款留下的质保金%(withheld)s已经退还，或者付给了代修的单位，不能单独冲回。"),
    N_(
        "承接单位确认过收款，这笔款也不能重新列单。"
        "钱还要付的，请让收到质保金的单位把那一笔转回账户，先冲回那一笔，再冲回这一笔；然后两笔都重新请款。"
        "不用再付的，请在银行流水里写明退回的钱是什么。"
    ),
)
RETENTION_PROMISED = Refusal(
    "retention_promised",
    N_("这笔款留下的质保金%(withheld)s里，有的已经留给了代修的单位，不能冲回。"),
    N_("退回的钱请先在银行流水里写明它是什么；代修的单位过期不申请付款的，可以再办。"),
)
PARTLY_RECOVERED = Refusal(
    "partly_recovered",
    N_("这份合同已经追回%(amount)s，这笔付款不能再整笔冲回。"),
    N_("其余退回的钱，请在发现事项的页面登记。"),
)
ADVANCE_RECLAIMED = Refusal(
    "advance_reclaimed",
    N_("没有挣得的预付款%(reclaim)s已经登记收回，这笔付款不再冲回。"),
    N_("收回登记错了的，请先冲销那笔登记；账上另有退回的钱，请在银行流水里写明它是什么。"),
)
# Acceptance (X8)
ACCEPTANCE_EARLY = Refusal(
    "acceptance_early",
    N_("还有%(open)d个节点没有核实，不能申请验收。"),
    N_("请先完成并核实全部节点。"),
)
NOT_COSIGNED = Refusal(
    "not_cosigned",
    N_("监督员还没有签署验收单。"),
    N_("请等监督员签署；逾期会由下一位监督员办理，并公开。"),
)
ALREADY_COSIGNED = Refusal("already_cosigned", N_("验收单已经签署。"), N_("请等街道专员确认。"))
# Settlement (X9)
PAYMENTS_OPEN = Refusal(
    "payments_open",
    N_("还有%(open)d笔付款申请没有办完，这一步还不能办。"),
    N_("请先拨付或退回这些付款申请。"),
)
WORK_UNPAID = Refusal(
    "work_unpaid",
    N_("已核实的节点还有%(amount)s没有付清，不能办理。"),
    N_("请先由承接单位申请付款并拨付。"),
)
# Termination
NO_MOTION = Refusal("no_motion", N_("议事会还没有通过终止这个项目的动议。"), N_("请等议事会会议表决。"))
TERMINATION_OPEN = Refusal("termination_open", N_("已有一项终止提议正在办理。"), N_("请等它办完。"))
NOTHING_TO_RECLAIM = Refusal(
    "nothing_to_reclaim", N_("没有要收回的预付款。"), N_("请核对项目页上的付款记录。")
)
NOT_RATIFIED = Refusal(
    "project_not_ratified",
    N_("议事会没有追认这个应急项目，不能再采购或签合同。"),
    N_("请在项目页提请终止；议事会不同意终止的，项目继续。"),
)
CORRECTION_OPEN = Refusal(
    "project_correction_open",
    N_("项目记录有一项更正还在等确认。"),
    N_("请先在“更正记录”里确认或退回这项更正，再验收、付款和决算。"),
)
UNDESCRIBED = Refusal(
    "project_undescribed",
    N_("提案已隐藏，补写公开说明以前不能采购和付款。"),
    N_("请在项目的“更正”里补写公开说明，由另一个人确认。"),
)
VOTE_VOID = Refusal(
    "project_vote_void",
    N_("这个项目依据的表决因会议记录有误而无效，重新表决以前暂停采购、开工和付款。"),
    N_("请召集人通知开会，重新表决。"),
)
VOTE_REVERSED = Refusal(
    "project_vote_reversed",
    N_("重新表决没有通过，议事会决定是否终止以前暂停采购、开工和付款。"),
    N_("请在项目页提请终止；议事会不同意终止的，项目继续。"),
)
