"""Limits and errors for self-service requests."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.kernel.refusal import N_, Refusal

KINDS = {
    "register": N_("开通账号或重设密码"),
    "name": N_("更正姓名"),
    "household": N_("更改住址"),
}
"""Labels of the request kinds."""

# Attempts allowed per `community.people.rules.WINDOW`: per IP address, per ID number, and in total.
TRIES = 10
PER_NUMBER = 5
ALL_TRIES = 300
MOST_WAITING = 1_000
"""Maximum pending requests per community."""
LAPSES = timedelta(days=60)

TOO_MANY = Refusal(
    "register_too_many",
    N_("您所在网络的提交次数过多，为保护居民信息，系统已暂停受理。"),
    N_("请 %(minutes)d 分钟后再试。如急需办理，请带身份证到社区服务窗口当场办理。"),
    429,
)
FULL = Refusal(
    "requests_full",
    N_("待社区核对的申请已达 %(most)d 份上限，您的申请未能提交。"),
    N_("请带身份证到社区服务窗口，可当场办结。"),
    503,
)
NEW_PHONE_WAIT = timedelta(days=7)
"""How long a changed phone number proves nothing: staff, or anyone at an open session, could enter their own."""
PHONE_CODE_LIFE = timedelta(minutes=10)
WRONG_PHONE_CODE = Refusal(
    "phone_code_wrong",
    N_("验证码不正确，手机号未更改。"),
    N_("请核对短信。如已超过十分钟或未收到短信，请重新填写手机号。"),
    422,
)
NO_REQUEST = Refusal("no_person_request", N_("该申请不存在。"), N_("请从“待办”重新打开。"), 404)
DECIDED = Refusal("request_decided", N_("该申请已办结。"), N_("请从“待办”打开下一份申请。"))
LEFT = Refusal(
    "request_of_who_left",
    N_("申请人已不在本社区名册中，无法更正。"),
    N_("请在下方写明原因，告知申请人向现居住社区申请办理。"),
)
IN_OFFICE = Refusal(
    "request_of_who_is_in_office",
    N_("申请人担任职务，须由管理员为其开通账号或重设密码。"),
    N_("该申请已列入管理员的待办，请留待管理员办理。"),
    403,
)
BY_PHONE_ALONE = Refusal(
    "request_by_phone_alone",
    N_("系统中已有姓名、电话均相同的人员，但未登记证件号码，无法确定是否为申请人本人。"),
    N_("请通知本人持证件到场，先列入名册或补录证件号码（任职人员由管理员办理），再确认申请。"),
)
"""Neighbours know a name and phone number, and a confirmed request's code would open the account."""
NEEDS_NUMBER = Refusal(
    "request_needs_number",
    N_("确认该申请须输入申请人的核对号。"),
    N_("请向本人询问其手机上显示的核对号。"),
    422,
)
HAS_NAMESAKE = Refusal(
    "request_has_namesake",
    N_("名册中有同名居民，确认该申请可能造成重复登记。"),
    N_("请不予办理，并请申请人重新申请，届时可从名册中选择本人。"),
)
SAY_WHY = Refusal("refuse_request_why", N_("请填写不予办理的原因。"), N_("申请人可查看该原因。"), 422)
SAME_AS_BEFORE = Refusal(
    "nothing_new", N_("所填内容与现有登记信息相同，无需更改。"), N_("请核对后重新提交。"), 422
)
NOT_CONFIRMED = Refusal(
    "number_not_confirmed",
    N_("证件号码与名册不一致，未作更改。"),
    N_("请核对号码。如仍无法更改，请带身份证到社区服务窗口办理。"),
    422,
)
"""For signed-in users changing their own details."""
WRONG_PASSWORD = Refusal(
    "password_not_confirmed", N_("密码不正确，未作更改。"), N_("请核对后重新提交。"), 422
)
