"""Error messages for the council."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace

from micro_projects.kernel.refusal import N_, Refusal, Refused

NO_SESSION = Refusal("no_session", N_("未找到该会议。"), N_("请在社区的会议列表中查找。"), 404)
NO_ITEM = Refusal("no_item", N_("本次会议中未找到该议题或动议。"), N_("请返回会议页面，刷新后重试。"), 404)
NO_SUCH_MEMBER = Refusal(
    "no_such_member",
    N_("此人不是本社区议事会的在任成员。"),
    N_("请核对姓名和任期；成员名单见议事会页面。"),
    422,
)
SEEN_ANOTHER = Refusal(
    "seen_another",
    N_("名单在您提交前已有变动，本次登记未生效。"),
    N_("名单已更新，请核对后重新选择。"),
    409,
)
NO_ACCOUNT = Refusal("no_account", N_("该账号不存在。"), N_("请先为其开通账号，再登记为成员。"), 422)
ALREADY_MEMBER = Refusal(
    "already_member",
    N_("此人在该任期内已有席位。"),
    N_("同一人不得同时占有两个席位。如此人经补选当选，请不予确认补选结果，并重新补选。"),
)
ALREADY_HELD = Refusal(
    "too_late_to_call",
    N_("所填的开会时间已过。"),
    N_("如会议已经召开，请由召集人点击本页的“补录已召开的会议”；否则请改为%(earliest)s或之后。"),
    422,
)
TOO_LATE_TO_CALL = Refusal(
    "too_late_to_call",
    N_("会议须至少提前%(days)d天（按整天计）通知。"),
    N_("请将开会时间改为%(earliest)s或之后。"),
    422,
)
EMPTY_AGENDA = Refusal(
    "empty_agenda",
    N_("当前没有待议事项，也未填写其他议题。"),
    N_("请至少填写一项其他议题。"),
    422,
)
NOT_THIRD = Refusal(
    "not_third",
    N_("只有连续两次会议人数不足，街道才能召集第三次会议。"),
    N_("请由议事会召集人按常规召集会议。"),
)
THIRD_IS_OFFICERS = Refusal(
    "third_is_officers", N_("第三次会议由街道专员召集。"), N_("请联系街道专员。"), 403
)
ORDINARY_IS_MODERATORS = Refusal(
    "ordinary_is_moderators",
    N_("会议由议事会召集人召集。仅在连续两次会议人数不足，或会议逾期未召开时，方可由街道专员召集。"),
    N_("请联系本社区议事会召集人。"),
    403,
)
FOR_ANOTHER = replace(ORDINARY_IS_MODERATORS, why=N_("此操作仅限本人或召集人进行。"))
ALREADY_STARTED = Refusal(
    "already_started",
    N_("已到开会时间，无法取消。"),
    N_("如会议未召开，请在会议页面登记为未召开；如已开始签到，请宣布开会或休会。"),
)
NOT_MOVED_ANY_MORE = Refusal(
    "not_moved_any_more",
    N_("会议已开始签到、已取消或已到开会时间，无法改期。"),
    N_("如会议已改日召开，请按实际时间补录纸面记录；如未召开，请登记为未召开，再另行通知。"),
)
APOLOGY_LATE = Refusal(
    "apology_late",
    N_("会议已召开或不再举行，无需请假。"),
    N_("如会议仍在进行，到会请签到，中途离开请登记退席。"),
)
TOO_EARLY = Refusal("too_early", N_("尚未到签到时间。"), N_("会议时间为%(starts)s，会前2小时起可签到。"))
NOT_YET_DUE = Refusal(
    "not_yet_due",
    N_("尚未到开会时间，无法宣布开会或休会。"),
    N_("会议时间为%(starts)s，请届时核对到会人数。"),
)
NOT_ALL_HERE = replace(NOT_YET_DUE, why=N_("全体成员到会后，方可提前开会，最多提前30分钟。"))
EARLY_UNEXPLAINED = Refusal(
    "early_reason_needed", N_("尚未到通知的开会时间。"), N_("请填写提前开会的原因，或等到%(starts)s。"), 422
)
OBSERVERS_AWAITED = Refusal(
    "observers_awaited",
    N_("有居民报名旁听本次会议。"),
    N_("请确认他们均已到场或同意提前开会，并勾选确认；否则请等到%(starts)s。"),
    422,
)
NO_QUORUM = Refusal(
    "no_quorum",
    N_("到会人数不足：应到%(base)d人，法定人数%(needed)d人，实到%(present)d人。"),
    N_("请等待更多成员签到。如人数仍不足，请宣布休会，另行召集。"),
)
WOULD_ADJOURN = Refusal(
    "would_adjourn",
    N_("当前到会%(present)d人，不足法定人数%(needed)d人，无法表决或宣布结果。本次操作未生效。"),
    N_("请在成员返回后重试。如确需休会，请点击“人数不足，宣布休会”。"),
)
NO_QUORUM_FOR_ITEM = Refusal(
    "no_quorum_for_item",
    N_("扣除回避成员后，本项未达法定人数：应到%(base)d人，需%(needed)d人，在场可表决%(present)d人。"),
    N_("请待更多成员签到后再表决，或将本项留待下次会议。其他议题可继续审议。"),
)
HAS_QUORUM = Refusal(
    "has_quorum",
    N_("已达法定人数，不得以人数不足为由休会。"),
    N_("请宣布开会，审议完毕后点击“闭会，起草纪要”。"),
)
NOT_OPEN = Refusal("not_open", N_("会议尚未开始或已结束。"), N_("请返回会议页面，查看最新进展。"))
ALREADY_HERE = Refusal("already_here", N_("已完成签到。"), N_("无需再办理。"))
NOT_HERE = Refusal("not_here", N_("该成员尚未签到或已退席。"), N_("请先签到，不得委托他人代签、代投。"))
ONLINE_ONLY = Refusal(
    "online_only", N_("自行签到只能选择“线上”。"), N_("如您在现场或通过电话参会，请向召集人报到。"), 422
)
OTHER_ITEM_OPEN = Refusal(
    "other_item_open", N_("另有一项议题尚未审议完毕。"), N_("请先完成该项审议，或将其留待下次会议。")
)
ITEM_NOT_OPEN = Refusal("item_not_open", N_("当前未在审议该议题。"), N_("请等待召集人宣布审议该议题。"))
NOT_DUE_ANY_MORE = Refusal(
    "not_due_any_more",
    N_("该事项已无需议事会表决，或通知后内容有改动，与成员收到的材料不一致。"),
    N_("请将本项留待下次会议，届时向成员发送最新材料。"),
)
ALREADY_RECUSED = Refusal("already_recused", N_("本项已登记回避。"), N_("无需再办理。"))
ITEM_OVER = Refusal("item_over", N_("该议题已审议完毕。"), N_("请查看会议结果。"))
RECUSED = Refusal(
    "recused",
    N_("须回避本项的成员不得提出动议、附议或表决。"),
    N_("您可旁听本项议题，并照常参加其他议题的审议。"),
    403,
)
NO_AMENDMENT = Refusal(
    "no_amendment",
    N_("本项内容不得在会上修改。对提案和程序规定的动议，议事会只能按原文表决。"),
    N_("商议阶段可动议顺延，待提案人修改；决议阶段可投反对票，或在实施细则允许时请召集人登记缩减方案。"),
)
NOT_THIS_KIND = Refusal("not_this_kind", N_("该议题不适用此类动议。"), N_("请从页面所列动议中选择。"), 422)
HAS_MAIN = Refusal(
    "has_main", N_("该议题已有动议。"), N_("如需修改内容，请提出修正案；如不同意，可投反对票。")
)
NO_MAIN = Refusal("no_main", N_("该议题尚无可修改的动议。"), N_("请先提出动议并获得附议。"))
EMPTY_TEXT = Refusal("empty_text", N_("未填写动议内容。"), N_("请写明需要会议决定的事项。"), 422)
SAME_PERSON = Refusal("same_person", N_("动议人不得附议本人的动议。"), N_("请另一位成员附议。"), 422)
NOT_MOVER = Refusal("not_mover", N_("仅动议人可修改、拆分或撤回动议。"), N_("如不同意，可投反对票。"), 403)
VOTE_RUNNING = Refusal("vote_running", N_("另有一项表决尚未宣布结果。"), N_("请先宣布该项表决的结果。"))
FIRST_OTHERS = Refusal(
    "first_others", N_("尚有修正案或程序动议须先行表决。"), N_("请先表决，或由动议人撤回。")
)
NOT_VOTING = Refusal("not_voting", N_("本项表决尚未开始或已结束。"), N_("请刷新页面。结果宣布后不可更改。"))
TOO_LATE_FOR_SECRET = replace(NOT_VOTING, why=N_("本项已开始表决或已结束，无法再申请无记名表决。"))
OWN_VOTE = Refusal("own_vote", N_("该成员已自行表决。"), N_("如需更改，请本人在手机上操作。"))
VOTES_ONLINE = Refusal(
    "votes_online", N_("线上参会的成员须自行表决。"), N_("请成员在本人手机上选择赞成、反对或弃权。")
)
WORD_ONLY_IN_ROOM = Refusal(
    "word_only_in_room",
    N_("召集人只能为现场或电话参会的成员登记。"),
    N_("线上参会的成员请在手机上自行办理。"),
)
OFFICE_INTERESTED = Refusal(
    "office_interested", N_("您与该事项有利害关系，不得作出决定。"), N_("请交由其他专员或区里决定。"), 403
)
EMPTY_REASON = Refusal("empty_reason", N_("未填写理由。"), N_("请写明理由，理由将公开。"), 422)
LOT_NAMED = Refusal(
    "lot_named",
    N_("签署人抽签已安排，或无需抽签。"),
    N_("请查看纪要页面。如已安排但尚未抽签，请按约定录入号码。"),
)
NO_LOT = Refusal("no_lot", N_("尚未安排签署人抽签。"), N_("请召集人先约定号码的来源和时间。"))
NUMBER_PAST = Refusal("number_past", N_("号码的产生时间须晚于当前时间。"), N_("请填写晚于当前的时间。"), 422)
NOT_ATTENDEE = Refusal(
    "not_attendee", N_("仅议事会成员和召集人可对纪要提出更正。"), N_("如发现纪要有误，可向召集人反映。"), 403
)
NO_PARAGRAPH = Refusal("no_paragraph", N_("纪要中未找到该段落。"), N_("请按段落编号填写。"), 422)
ALREADY_DECIDED = Refusal("already_decided", N_("该更正已处理，或纪要已生效。"), N_("请查看处理结果。"))
OPEN_SUGGESTIONS = Refusal(
    "open_suggestions", N_("尚有%(open)d条更正未处理，暂无法签署。"), N_("请召集人先逐条处理。")
)
NOT_SIGNER = Refusal(
    "not_signer", N_("纪要由召集人和两位成员签署，两位成员按轮值或抽签确定。"), N_("您无需办理。"), 403
)
ALREADY_SIGNED = Refusal("already_signed", N_("您已签署。"), N_("无需再办理。"))
MINUTES_STAND = replace(ALREADY_SIGNED, why=N_("纪要已生效或尚未起草，当前无需签署。"))
NO_REQUIREMENT = Refusal("no_requirement", N_("该开会要求不存在或已办结。"), N_("请在会议列表中查看。"), 404)
ONE_AT_A_TIME = Refusal("one_at_a_time", N_("已有一份开会要求正在征集联署。"), N_("请联署已有的开会要求。"))
NOBODY_RECUSED = Refusal(
    "nobody_recused",
    N_("确认投票结果属于程序性事项，成员无需回避。"),
    N_("如认为程序有问题，可投反对票并说明理由。"),
)
WRONG_CHOICE = Refusal("wrong_choice", N_("该选项无效。"), N_("请使用页面上的按钮选择。"), 422)
ORDER_UNREAD = Refusal(
    "order_unread", N_("“议程顺序”中填写的“%(typed)s”不是数字。"), N_("请只填数字，例如 2。"), 422
)
NOT_LEFT_OUT = Refusal(
    "not_left_out",
    N_("有一项议题填写了不列入的理由“%(typed)s”，但未勾选“本次暂不列入”。"),
    N_("如不列入，请勾选；如需列入，请清空该项的理由。"),
    422,
)
REASON_TOO_LONG = Refusal(
    "omission_reason_too_long",
    N_("不列入的理由“%(typed)s…”超过了%(most)d个字。"),
    N_("请精简后重新提交。"),
    422,
)
NOBODY_CHOSEN = Refusal("nobody_chosen", N_("未选择成员。"), N_("请先勾选成员，再点击按钮。"), 422)
MEMBERS_SIGN = Refusal(
    "members_sign",
    N_("该开会要求仅限议事会成员联署。"),
    N_("居民可在会议列表页另行联名要求开会。"),
    403,
)
FOR_WHOM = Refusal("for_whom", N_("未填写委托代办的居民信息。"), N_("请核对证件后，按名册填写。"), 422)
COUNTER_ONLY = Refusal(
    "counter_only",
    N_("仅社区工作者可在窗口代为登记。"),
    N_("请居民本人登录办理，或到社区服务窗口办理。"),
    403,
)
MAY_NOT_LEAVE_OUT = Refusal(
    "may_not_leave_out",
    N_("“%(code)s”有规定的办理时限，须列入本次会议议程。"),
    N_("仅启动年度工作、项目变更和终止项目可暂不列入，请将该项重新列入议程。"),
    422,
)
LEFT_OUT_WITHOUT_REASON = Refusal(
    "left_out_without_reason",
    N_("未填写“%(code)s”不列入本次议程的理由。"),
    N_("请写明理由，理由将随会议通知一并公开。"),
    422,
)
TOO_LATE_TO_SUPPLEMENT = Refusal(
    "too_late_to_supplement",
    N_("补充议题须提前%(days)d天（按整天计）通知，现已超过时限。"),
    N_("请列入下一次会议。"),
)
NOTHING_TO_ADD = Refusal(
    "nothing_to_add", N_("未选择补充事项，也未填写其他议题。"), N_("请至少选择或填写一项。"), 422
)
OBSERVERS_CLOSED = Refusal(
    "observers_closed",
    N_("本次会议的旁听报名已结束，无法报名或取消。"),
    N_("您可到会场询问是否还有空位。"),
)
NO_OBSERVER_SEATS = Refusal(
    "no_observer_seats", N_("本次会议不预留旁听席，无需报名。"), N_("您可到会场询问是否还有空位。")
)
ALREADY_OBSERVER = Refusal("already_observer", N_("已有报名记录。"), N_("无需重复报名。"))
MEMBER_IS_NO_OBSERVER = Refusal(
    "member_is_no_observer", N_("议事会成员到会签到即可，不占旁听席。"), N_("请按时到会。"), 422
)
NOT_OBSERVER = Refusal("not_observer", N_("未找到该旁听报名。"), N_("该报名可能已取消。"), 404)
TOO_LATE_TO_OPEN = Refusal(
    "too_late_to_open",
    N_("原定会议日期已过，无法签到或开会。"),
    N_("如会议已召开，请在会议页面补录纸面记录；如未召开，请另行通知。"),
)


@contextmanager
def name_item(number: int) -> Iterator[None]:
    """Add an agenda item's number to any `Refused` raised in the block, for forms that cover several items."""
    try:
        yield
    except Refused as refused:
        refused.facts["agenda_item"] = number
        raise
