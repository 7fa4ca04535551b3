"""Error messages for forums."""

from micro_projects.kernel.refusal import N_, Refusal

NO_FORUM = Refusal("no_forum", N_("未找到该协商会。"), N_("请从社区的协商会列表查找。"), 404)
TOO_LATE = Refusal(
    "forum_too_late",
    N_("协商会须至少提前%(days)d天（按整天计）通知。"),
    N_("请将时间改为%(earliest)s或之后。"),
    422,
)
UNKNOWN = Refusal("forum_unknown_choice", N_("该选项无效。"), N_("请从页面所列选项中选择。"), 422)
NO_SUBJECT = Refusal(
    "forum_no_subject",
    N_("本社区没有编号为%(code)s的提案。"),
    N_("请核对提案编号；如不涉及提案，无需填写。"),
    422,
)
NO_MODERATOR = Refusal(
    "forum_no_moderator", N_("未填写主持人或记录人。"), N_("请至少填写一名主持人和一名记录人。"), 422
)
NOBODY_INVITED = Refusal(
    "forum_nobody_invited", N_("未填写邀请对象。"), N_("请每行填写一位，并注明邀请理由。"), 422
)
NO_PLACES = Refusal("forum_no_places", N_("名额须在1至200之间。"), N_("请修改名额。"), 422)
CLOSED = Refusal(
    "forum_closed", N_("报名已结束，参加人名单不可更改。"), N_("协商会举行后，反馈将在协商会页面公开。")
)
NOT_BY_SIGN_UP = Refusal(
    "forum_not_by_sign_up", N_("本场协商会不接受报名。"), N_("参加人的产生方式见协商会页面。")
)
FULL = Refusal("forum_full", N_("名额已报满。"), N_("如有人退出将空出名额，请稍后查看。"))
ALREADY = Refusal("forum_already", N_("已有报名记录。"), N_("无需重复报名。"))
EMPTY_WHY = Refusal("forum_empty_why", N_("未填写理由。"), N_("请简要说明理由。"), 422)
NOT_TAKING_PART = Refusal(
    "forum_not_taking_part", N_("此人不在参加人名单中。"), N_("请返回页面，刷新后重试。"), 404
)
NOT_MINE = Refusal("forum_not_mine", N_("此操作须由本人或窗口工作人员办理。"), N_("请本人登录办理。"), 403)
NOT_LOT = Refusal("forum_not_lot", N_("本场协商会不采用抽签方式。"), N_("参加人的产生方式见协商会页面。"))
TOO_FEW = Refusal(
    "forum_too_few",
    N_("名册上仅有%(people)d人，无法抽取%(places)d人。"),
    N_("请取消本场协商会，减少名额或改为公开报名后重新通知。"),
    422,
)
NUMBER_PAST = Refusal(
    "forum_number_past",
    N_("号码的产生时间须晚于当前时间，且早于协商会开始时间。"),
    N_("请选择晚于当前时间、早于协商会开始的时间。"),
    422,
)
NOT_DRAWN = Refusal(
    "forum_not_drawn", N_("尚未抽取参加人。"), N_("请先录入公开号码并完成抽签，再开始协商会。")
)
TOO_EARLY = Refusal(
    "forum_too_early", N_("尚未到规定时间。"), N_("协商会于%(starts)s开始，会前2小时起可签到。")
)
NOT_OPEN = Refusal("forum_not_open", N_("协商会尚未开始或已结束。"), N_("请返回页面，查看最新进展。"))
NOT_RECORDABLE = Refusal(
    "forum_not_recordable",
    N_("本场协商会尚未举行、已有记录或已经取消，无法补录。"),
    N_("请返回页面，查看最新进展。"),
)
NO_TEXT = Refusal("forum_no_text", N_("未填写意见内容。"), N_("请简要记录意见。"), 422)
NOT_RESPONSIBLE = Refusal(
    "forum_not_responsible", N_("本场协商会由%(who)s负责反馈。"), N_("请由责任方办理。"), 403
)
WHY_TOO_LONG = Refusal(
    "why_too_long", N_("第%(number)d条的答复超过了%(most)d个字。"), N_("请精简后重新提交。"), 422
)
UNANSWERED = Refusal(
    "forum_unanswered",
    N_("第%(number)d条意见尚未填写处理结果和理由。"),
    N_("请逐条填写结果和理由后再公开反馈。"),
    422,
)
STARTED = Refusal("forum_started", N_("已到开始时间，无法取消。"), N_("请照常举行，并公开反馈。"))
CAME_ALREADY = Refusal("forum_came_already", N_("已完成签到。"), N_("无需再办理。"))
NOT_BY_INVITATION = Refusal(
    "forum_not_by_invitation",
    N_("已填写邀请对象，但未将参加人的产生方式设为邀请。"),
    N_("请改选“邀请，名单和理由公开”，或清空邀请名单。到场介绍情况的人员请填入专业人员一栏。"),
    422,
)
