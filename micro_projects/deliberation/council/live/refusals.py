"""Error messages for door check-in and requests to speak. The council's others are in ``council/refusals.py``."""

from micro_projects.kernel.refusal import N_, Refusal

DOOR_CODE_OLD = Refusal(
    "door_code_old",
    N_("签到码已过期，签到未成功。签到码每30秒更新，转发的旧链接无效。"),
    N_("请到会场门口重新扫描屏幕上的二维码。如无法扫码，请向召集人报到。"),
)
NOT_CHECKING_IN = Refusal(
    "not_checking_in",
    N_("签到尚未开始或会议已结束，无法签到。"),
    N_("请在会议页面查看开会时间。"),
)
NO_SPEECH = Refusal("no_speech", N_("未找到该发言申请。"), N_("请返回会议页面，刷新后重试。"), 404)
NO_ITEM_TO_SPEAK_ON = Refusal(
    "no_item_to_speak_on", N_("当前没有正在审议的议题，无法申请发言。"), N_("请等待召集人宣布开始审议。")
)
NO_SPEECH_WHILE_VOTING = Refusal(
    "no_speech_while_voting",
    N_("表决期间不得发言。"),
    N_("请在宣布结果后发言。如对程序有疑问，可提出程序问题。"),
)
RECUSED_SILENT = Refusal(
    "recused_silent",
    N_("您须回避本项议题，不得发言。"),
    N_("您可旁听本项议题，审议其他议题时仍可发言。"),
    403,
)
ALREADY_ASKED = Refusal("already_asked", N_("该发言申请已登记。"), N_("请等待召集人安排发言。"))
SOMEBODY_SPEAKS = Refusal(
    "somebody_speaks", N_("其他成员正在发言。"), N_("同一时间仅限一人发言。请先结束当前发言，再安排下一位。")
)
SPEECH_OVER = Refusal(
    "speech_over",
    N_("该发言申请已处理或已撤回，可能刚在其他设备上操作过。"),
    N_("请查看页面上最新的发言顺序。"),
)
NOT_YOUR_SPEECH = Refusal(
    "not_your_speech", N_("此操作仅限本人或召集人进行。"), N_("如需发言，请点击“我要发言”。"), 403
)
OUT_OF_ORDER = Refusal(
    "out_of_order",
    N_("按发言顺序，应由%(name)s先发言。"),
    N_("请先安排该成员发言。如确需调整顺序，请填写理由，理由将公开。"),
    422,
)
POINT_NEEDS_RULING = Refusal(
    "point_needs_ruling",
    N_("程序问题须由召集人裁定，不得直接结束。"),
    N_("请简要填写理由，并选择“裁定成立”或“裁定不成立”。裁定后，原发言人继续发言。"),
)
RULING_MISSING = Refusal(
    "ruling_missing", N_("尚未选择裁定结果。"), N_("请选择“裁定成立”或“裁定不成立”。"), 422
)
RULING_NEEDS_REASON = Refusal(
    "ruling_needs_reason",
    N_("裁定须简要说明理由。"),
    N_("请填写理由，例如“第六条规定先议修正案”。理由将公开并写入纪要。"),
    422,
)
WITHIN_RECALL = Refusal("within_recall", N_("到会人数已恢复至法定人数，或等候时间未满。"), N_("请继续开会。"))
