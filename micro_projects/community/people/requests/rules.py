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
MOST_WAITING = 300
"""Maximum pending requests per community."""
LAPSES = timedelta(days=60)

TOO_MANY = Refusal(
    "register_too_many",
    N_("从这里填得太多次了，为保护居民的信息需要稍等。"),
    N_("请 %(minutes)d 分钟后再试；着急的，带身份证到社区服务窗口当场办。"),
    429,
)
PROOF_NEEDED = Refusal(
    "identity_proof_needed",
    N_("只凭姓名、证件号码和手机号，不能开通账号或重设密码。"),
    N_("请带身份证到社区服务窗口领激活单。"),
    403,
)
FULL = Refusal(
    "requests_full",
    N_("现在等社区核对的人很多，这一份没有交上。"),
    N_("请带身份证到社区服务窗口，当场就能办好。"),
    503,
)
NEW_PHONE_WAIT = timedelta(days=7)
"""How long a changed phone number proves nothing: staff, or anyone at an open session, could enter their own."""
PHONE_CODE_LIFE = timedelta(minutes=10)
WRONG_PHONE_CODE = Refusal(
    "phone_code_wrong",
    N_("和短信里的数字对不上，手机号没有改。"),
    N_("请再看一遍短信；过了十分钟，或者没有收到，请重新填一次手机号。"),
    422,
)
NO_REQUEST = Refusal("no_person_request", N_("没有这份申请。"), N_("请从“待办”重新打开。"), 404)
DECIDED = Refusal("request_decided", N_("这份申请已经有人办过了。"), N_("请从“待办”打开下一份。"))
LEFT = Refusal(
    "request_of_who_left",
    N_("申请人已经不在本社区的名册上，这里不能更正。"),
    N_("请在下面写明原因，告诉本人到现在住的社区办理。"),
)
IN_OFFICE = Refusal(
    "request_of_who_is_in_office",
    N_("申请人担任职务，账号须由管理员开通或重设。"),
    N_("请把这份申请留给管理员：他们的待办里已经有这件事。"),
    403,
)
BY_PHONE_ALONE = Refusal(
    "request_by_phone_alone",
    N_("已经有一个姓名和电话相同的人，没有登记证件号码，看不出申请人是不是本人。"),
    N_("请本人带证件来，先列入名册或者补上号码（有任职的由管理员办理），再回来确认。"),
)
"""Neighbours know a name and phone number, and a confirmed request's code would open the account."""
SAY_WHY = Refusal("refuse_request_why", N_("请写明为什么不予办理。"), N_("本人会看到这句话。"), 422)
SAME_AS_BEFORE = Refusal("nothing_new", N_("和现在登记的一样，没有要改的。"), N_("请核对后再交。"), 422)
NOT_CONFIRMED = Refusal(
    "number_not_confirmed",
    N_("证件号码和名册上的对不上，没有更改。"),
    N_("请核对号码；改不了的，带身份证到社区服务窗口。"),
    422,
)
"""For signed-in users changing their own details."""
WRONG_PASSWORD = Refusal("password_not_confirmed", N_("密码不对，没有更改。"), N_("请核对后再交。"), 422)
