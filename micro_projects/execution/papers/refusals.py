"""Why a paper cannot be entered or confirmed. No rule of the procedure is among them: see `facts.outcomes`."""

from micro_projects.kernel.refusal import N_, Refusal

FUTURE = Refusal(
    "paper_future", N_("单据日期不能晚于今天。"), N_("请按单据填写；尚未发生的，可先存为草稿。"), 422
)
NO_DAY = Refusal("paper_undated", N_("请填写单据上的日期。"), N_("尚未发生的，可先存为草稿。"), 422)
NO_SCAN = Refusal("paper_no_scan", N_("请上传单据的照片或扫描件。"), N_("暂时没有的，可先存为草稿。"), 422)
EXCESS = Refusal(
    "paper_excess",
    N_("退款或退还的质保金超过了已登记的付款或质保金。"),
    N_("请核对金额和所属合同，或将相应的付款凭证一并提交、一并确认。"),
)
WHICH_CONTRACT = Refusal(
    "paper_which_contract",
    N_("无法确定单据属于哪份合同或哪个收款方。"),
    N_("请打开该单据，选择后重新提交。"),
    422,
)
SECOND_CONTRACT = Refusal(
    "paper_second_contract", N_("所选的收款方已有一份合同。"), N_("请退回这份合同，由录入人改选后重新提交。")
)
UNANSWERED = Refusal(
    "paper_unanswered",
    N_("有付款与已登记的合同不符，尚未回答是否另有单据。"),
    N_("请在该单据下选择“有”或“没有”。"),
    422,
)
NO_PAPER = Refusal("no_paper", N_("该单据不存在，或已被删除。"), N_("请返回单据页。"), 404)
NO_DRAFT = Refusal("no_draft", N_("该草稿已提交核对，或已被删除。"), N_("请返回单据页。"), 404)
NONE_CHOSEN = Refusal("no_paper_chosen", N_("尚未填写或勾选任何单据。"), N_("请至少选择一份。"), 422)
CONFIRMED = Refusal(
    "paper_confirmed", N_("该单据已经确认，不能再修改。"), N_("如有错误，请在单据页点击“更正或撤回”。")
)
WITHDRAWN = Refusal("paper_withdrawn", N_("该单据已经撤回。"), N_("请返回单据页。"))
STILL_COUNTS = Refusal(
    "paper_still_counts", N_("更正后的单据须与原单据的撤回一并确认。"), N_("请同时勾选这两项。")
)
PRIVATE_NUMBER = Refusal(
    "paper_private_number",
    N_("此项将公开，但其中的%(number)s像是银行卡号、手机号码或证件号码。"),
    N_("请删去该号码。如确是单据或票据的编号，只填末6位即可。"),
    422,
)
HOLDS_PRIVATE_NUMBER = Refusal(
    "paper_private_number",
    N_("%(day)s的%(kind)s不能公开：其中的%(number)s像是银行卡号、手机号码或证件号码。"),
    N_("请只勾选这一份并退回，由录入人修改；其余单据可照常确认。"),
    422,
)
SCAN_LOST = Refusal(
    "paper_scan_lost",
    N_("%(day)s的%(kind)s缺少原件：文件已丢失，无法核对。"),
    N_("请只勾选这一份并退回，由录入人在单据页重新上传；其余单据可照常确认。"),
)
NOT_INDEPENDENT = Refusal(
    "paper_not_independent",
    N_("录入人、收款方及其同户家属不能核对这份单据。"),
    N_("请其他任职人员核对，在单据上签过字的也可以。"),
    403,
)
SEALED = Refusal(
    "paper_sealed_quotations",
    N_("本项目还有尚未开启的密封报价。"),
    N_("请先开启报价或撤回报价邀请，再确认单据；已录入的单据不会丢失。"),
)
REVERSING = Refusal(
    "paper_reversal_open",
    N_("本项目有一笔付款正在办理冲回。"),
    N_("请先确认或拒绝冲回，再确认单据；已录入的单据不会丢失。"),
)
ON_PAPER = Refusal(
    "project_on_paper", N_("本项目按单据登记，不再逐步在线办理。"), N_("请在项目页点击“录入单据”。")
)
NOT_APPLYING = Refusal(
    "not_applying", N_("只有通过初审、尚待立项的提案才能打印申报表。"), N_("请返回提案页查看进展。")
)
