"""Error messages for motions and votes."""

from micro_projects.kernel.refusal import N_, Refusal

NO_SECOND_AMENDMENT = Refusal(
    "no_second_amendment",
    N_("不得对修正案再提出修正案。"),
    N_("请先表决该修正案。如不同意，可投反对票，再另提修正案并写明全文。"),
)
NOT_DIVISIBLE = Refusal(
    "not_divisible",
    N_("只有已获附议且尚未表决的成员动议，方可拆分表决。"),
    N_("提案和按程序提出的动议须整项表决。如有修正案，请处理完毕后再拆分。"),
)
WRONG_PARTS = Refusal(
    "wrong_parts",
    N_("拆分后的内容与原动议不一致，或不足两部分。"),
    N_("拆分不得改动原文。如需修改，请提出修正案。"),
    422,
)
NOT_SECRET = Refusal(
    "not_secret",
    N_("本项须记名表决。"),
    N_("提案和程序事项的表决须记名公示，请采用公开表决或唱名表决。"),
)
TOO_FEW_FOR_SECRET = Refusal(
    "too_few_for_secret",
    N_("在场可表决的成员仅%(present)d人，不足五人，无法进行无记名表决。"),
    N_("人数过少时难以保密。请采用公开表决或唱名表决，或等待更多成员签到。"),
)
TOO_FEW_BALLOTS = Refusal(
    "too_few_ballots",
    N_("仅%(voted)d人投票，不足%(least)d人，无法开票。"),
    N_("请等待更多成员投票。如人数仍不足，请点击“停止无记名表决，重新表决”，改用其他方式表决。"),
)
SECRET_BY_PHONE = Refusal(
    "secret_by_phone",
    N_("电话表态无法保密，电话参会的成员不能参加无记名表决。"),
    N_("如能上网，请改为线上签到后自行投票，否则按在场未投票计。"),
)
SECRET_IS_OWN = Refusal(
    "secret_is_own",
    N_("无记名表决不能由召集人代为登记。"),
    N_("请成员用本人手机投票。如无手机，可领取表决码，在平板电脑上自行投票。"),
)
KEY_GONE = Refusal(
    "secret_key_gone",
    N_("本次无记名表决的密钥或票箱已丢失，无法开票。"),
    N_("请点击“停止无记名表决，重新表决”。已投的票将作废。"),
)
NOT_CALLED_OFF = Refusal(
    "not_called_off",
    N_("投票人数已达要求，无法停止表决。"),
    N_("请宣布结果。"),
)
VOTED_NOW = Refusal(
    "voted_now",
    N_("该成员已在本次表决中投票。退席或回避会使该票失效，召集人不得代为登记。"),
    N_("可由成员本人在手机上登记，或由召集人宣布结果后再登记退席。"),
)
TOO_SOON = Refusal(
    "too_soon",
    N_("尚有%(left)d位成员未表态，结果未定，暂无法宣布。"),
    N_("请等待成员表态。%(until)s起可宣布结果，届时未表态的成员按在场未投票计。"),
)
NOT_YOUR_TURN = Refusal(
    "not_your_turn",
    N_("唱名表决尚未轮到该成员，当前轮到%(name)s。"),
    N_("请在点名后表态。"),
)
ROLL_ENDED = Refusal(
    "roll_ended",
    N_("唱名已结束。"),
    N_("请召集人宣布结果。"),
)
SECONDED_MEANWHILE = Refusal(
    "seconded_meanwhile",
    N_("该动议已获附议或属于按程序提出的动议，内容不得修改。"),
    N_("如需修改内容，请提出修正案。"),
)
ROLL_FINAL = Refusal(
    "roll_final",
    N_("唱名表决一经表态，不得更改。"),
    N_("表态已记录。如需说明，可申请发言。"),
)
ROLL_NOT_ENDED = Refusal(
    "roll_not_ended",
    N_("唱名尚未结束，下一位是%(name)s。"),
    N_("请在唱名结束后宣布结果。如成员未应答，请点击“无应答，转下一位”。"),
)
SLIP_IN_ROOM = Refusal(
    "slip_in_room",
    N_("表决码仅发放给现场参会的成员。"),
    N_("线上参会的成员请用本人手机投票。"),
)
HAS_VOTED = Refusal(
    "has_voted",
    N_("该成员已投票，无法再发放表决码。"),
    N_("无记名投票提交后不能更改。如非本人所投，请立即告知召集人。"),
)
NO_SLIP = Refusal(
    "no_slip",
    N_("该表决码不存在或已更换。"),
    N_("请对照纸条重新输入。如仍无法使用，请向召集人重新领取。"),
    422,
)
SLIP_MISTYPED = Refusal(
    "slip_mistyped",
    N_("表决码的字符或位数有误。"),
    N_("表决码共八位，不含字母I、L、O、U，请对照纸条重新输入。"),
    422,
)
VOTED_ALREADY = Refusal(
    "voted_already",
    N_("这位成员已经投过票，本次未计入。"),
    N_("无记名投票提交后不能更改。如非本人所投，请立即告知召集人。"),
)
SLIP_USED = Refusal(
    "slip_used",
    N_("该表决码已使用。"),
    N_("如该票并非您本人所投，请立即当场提出，并请召集人将本项留待下次会议。已投的票未被任何人查看。"),
)
SLIP_WAIT = Refusal(
    "slip_wait",
    N_("该表决码不存在，且输错次数过多。"),
    N_("请%(minutes)d分钟后重试，正确的表决码不受此限制。"),
    429,
)
NOTHING_SECRET = Refusal(
    "nothing_secret",
    N_("当前没有进行中的无记名表决。"),
    N_("请等待召集人宣布开始。"),
)
"""Shown on the shared tablet while no secret vote is in progress."""
NOT_GRANTED_ANY_MORE = Refusal(
    "not_granted_any_more",
    N_("该事项移交街道后已发生变化，或已无需决定，无法同意原动议。"),
    N_("请选择“不同意”并说明情况。如仍需决定，将按新材料重新列入议程。"),
)
OWN_ORDER = Refusal(
    "own_order", N_("该应急项目由您立项，不得由您本人追认。"), N_("请交由其他专员或区里决定。"), 403
)
OWN_DECISION = Refusal("own_decision", N_("该动议针对您作出的决定，不得由您本人驳回。"), OWN_ORDER.next, 403)
