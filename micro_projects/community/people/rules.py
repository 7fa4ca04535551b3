"""Pure rules for roles, terms, passwords and rate limits."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from unicodedata import normalize

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal

ROLES = {
    "council_member": N_("议事会成员"),
    "moderator": N_("议事会召集人"),
    "worker": N_("社区工作者"),
    "committee": N_("社区党委 · 居委会"),
    "affairs": N_("居务监督委员会"),
    "officer": N_("街道专员"),
    "district": N_("区专员"),
    "finance": N_("财务"),
    "supervisor": N_("居民监督员"),
    "contractor": N_("承接单位"),
    "mediator": N_("人民调解员"),
    "counsel": N_("社区法律顾问"),
    "auditor": N_("审计员"),
    "admin": N_("管理员"),
}
"""Labels of all roles. Being a resident is not a role; it comes from the roll."""

ROLL_WAYS = {"invitation": N_("凭邀请码加入"), "counter": N_("工作人员逐个登记"), "file": N_("从表格导入")}
"""How residents get onto a roll."""

WRONG_SIGN_IN = Refusal(
    "wrong_sign_in",
    N_("账号或密码错误。"),
    N_("请核对后重试。如忘记密码，请点击下方的“注册 · 忘记密码”。"),
    422,
)
AMBIGUOUS_PHONE = Refusal(
    "ambiguous_phone",
    N_("该手机号由多人共用，无法确定您的身份。"),
    N_("请改用账号登录。如忘记账号，请咨询社区窗口。"),
    422,
)
WAIT = Refusal(
    "wait",
    N_("登录尝试次数过多，为保护账号安全，请稍后再试。"),
    N_("您的账号未被锁定，请 %(minutes)d 分钟后再试。"),
    429,
)
PHONE_WAIT = replace(WAIT, why=N_("更改手机号的尝试次数过多，为保护账号安全，请稍后再试。"))
WEAK_PASSWORD = Refusal(
    "weak_password", N_("密码太短。"), N_("请设置至少 12 个字符的密码，可以是一句好记的话。"), 422
)
UNKNOWN_ROLE = Refusal("unknown_role", N_("该角色不存在。"), N_("请从列表中选择。"), 422)
UNNAMED = frozenset({"supervisor", "contractor"})
"""Roles whose holders keep a masked public name; any other role unmasks it permanently."""
MONEY_ROLES = frozenset({"worker", "officer", "district", "finance"})
"""Roles that claim, approve or release money."""
BY_SEATS = frozenset({"council_member"})
"""Roles that only the council package grants and ends, together with their seats."""
THROUGH_SEATS = Refusal(
    "through_seats",
    N_("议事会成员的任职和离任按席位管理，不在此处登记。"),
    N_("请在本社区的“议事会成员”页面登记当选或离任；任期内空缺的席位通过补选填补。"),
)
WRONG_TERM = Refusal("wrong_term", N_("任期的结束日期早于开始日期。"), N_("请核对任期。"), 422)
TERM_OF_NO_DAY = replace(WRONG_TERM, why=N_("任期的结束日期须晚于开始日期。"))
FORM_INCOMPLETE = Refusal("form_incomplete", N_("部分内容填写有误。"), N_("请按提示修改后重新提交。"), 422)
HOLDS_ALREADY = Refusal("holds_already", N_("此人已在本辖区担任该职务。"), N_("请先结束原任期，或核对账号。"))
NO_HOLDING = Refusal("no_holding", N_("该任职记录不存在。"), N_("请刷新页面后再试。"), 404)
ENDED_IN_PAST = Refusal("left_in_past", N_("离任日期不得早于今天。"), N_("请填写今天或以后的日期。"), 422)
"""An earlier day would change who was entitled to act."""
ENDED_ALREADY = Refusal(
    "ended_already", N_("该任期已设有更早的结束日期。"), N_("如需延长任期，请重新授予角色。")
)
SUCCEEDED = timedelta(days=365)
"""How far ahead other district administrators must be in place before a term can be ended early."""
LAST_ADMINISTRATOR = Refusal(
    "last_administrator",
    N_("无法结束该任期，否则自%(day)s起全区将没有管理员。"),
    N_("请先在本页将“管理员”角色授予接任者（任期开始不晚于该日），再结束该任期。"),
)
NO_ACCOUNT = Refusal("no_account", N_("该账号不存在。"), N_("请核对账号；如无账号，请填写证件号码。"), 422)
NO_SUCH_LOGIN = replace(NO_ACCOUNT, next=N_("请核对账号；如尚无账号，请先开通。"))
WHO_IS_IT = Refusal(
    "who_is_it",
    N_("未找到该账号或证件号码的登记记录。"),
    N_("请核对号码；如为新增人员，请同时填写姓名和电话。"),
    422,
)
OTHER_NAME = replace(
    WHO_IS_IT,
    why=N_("该账号或证件号码登记的姓名与所填姓名不符。"),
    next=N_("请核对号码和姓名；如确为同一人，请将姓名留空后重新提交。"),
)
NO_ENTRY = Refusal("no_entry", N_("名册中无此人。"), N_("此人可能已被移出，请返回名册查找。"), 404)
SHARED_PHONE = Refusal(
    "shared_phone", N_("名册中有多位居民使用该电话号码。"), N_("请改填该居民的证件号码或名册编号。"), 422
)
NO_PERSON = Refusal("no_person", N_("未找到此人。"), N_("请从名册或任职名单中重新打开。"), 404)
SAME_PERSON = Refusal("same_person", N_("两个编号已对应同一人。"), N_("请填写两个不同的编号。"), 422)
DOUBLE_HAS_ACTED = Refusal(
    "double_has_acted",
    N_("待合并的人员已有任职或办理记录，无法合并。"),
    N_("请对调两个编号后重试；如两者均有办理记录，请将其中一条移出名册，记录予以保留。"),
)
VOTE_JOINED = N_("重复登记，已合并；按保留的那一份投票")
"""Removal reason of a merged duplicate, which can no longer vote even though it is on a frozen roll."""
HAS_ACCOUNT = Refusal("has_account", N_("此人已有账号。"), N_("如忘记密码，请重设。"))
NOT_THEIR_ACCOUNT = Refusal(
    "not_their_account",
    N_("您无权重设该账号的密码。"),
    N_("社区工作者可为本社区名册中未担任职务的居民重设密码，其他人员请联系管理员。"),
    403,
)
REMOVED_ALREADY = Refusal("removed_already", N_("此人已被移出名册。"), N_("请刷新名册。"))
GIVES_ACCOUNTS = Refusal(
    "gives_accounts",
    N_("管理员有权开设账号、重设密码，存在一人冒用多个身份的风险，因此不能办理此项。"),
    N_("请由财务、社区工作者或监督员办理。"),
    403,
)
NOT_YET_THEIRS = Refusal(
    "not_yet_theirs",
    N_("您的账号刚由他人开通，或密码刚由他人重设，%(until)s前不能办理此项。"),
    N_("设置等待期是为了便于本人及时发现账号被冒用。如有急事，请交由其他同事办理。"),
    403,
)
JUST_RESET = Refusal(
    "password_just_reset",
    N_("您的密码刚由他人重设，%(until)s前不得担任第二确认人。"),
    N_("设置等待期是为了便于本人及时发现账号被冒用。请交由其他人员确认，或待期满后办理。"),
    403,
)
NEW_PASSWORD_WAIT = N_("办理人的账号刚开通或密码刚重设，为防止冒用，须等待七天。")
LOGIN_TAKEN = Refusal("login_taken", N_("该账号已有人使用。"), N_("请改用其他账号。"), 422)

THEIRS_AFTER = timedelta(days=7)
"""How long an account cannot handle payments after someone else created it or set its password.

Otherwise an administrator could act as the second and third signer of a payment (invariant 9).
"""
SET_BY_OTHERS = (
    "people.add_account",
    "people.open_resident_account",
    "people.reset_password",
    "people.activate",
    "people.register",
    "people.renew_password",
)
"""Audited actions after which someone else may know the password, or may have chosen it with a slip they printed."""
TYPED_BY_OTHERS = ("people.open_resident_account", "people.reset_password")
"""Those of `SET_BY_OTHERS` in which a worker types a resident's password."""
ATTEMPTS = 10
FORGOTTEN = 500
"""Maximum expired attempts deleted per new one, to keep the write lock short after a flood."""
WINDOW = timedelta(minutes=15)


def compute_wait_minutes(attempts: list[datetime], now: datetime, most: int = ATTEMPTS) -> int:
    """Return the minutes until the next attempt is allowed; 0 if fewer than `most` fall within the last `WINDOW`."""
    recent = sorted(attempt for attempt in attempts if attempt > now - WINDOW)
    if len(recent) < most:
        return 0
    wait = recent[-most] + WINDOW - now
    return max(1, -(-int(wait.total_seconds()) // 60))


WARNED = timedelta(days=31)
"""How far ahead to warn that a role will be vacant; covers December for terms that end with the year."""


def first_day_unheld(terms: Collection[tuple[date | None, date | None]], today: date) -> date | None:
    """Return the first day within `WARNED` of `today` that no term covers. A None bound is open."""
    days = {today, *(until for _, until in terms if until and today < until <= today + WARNED)}
    unheld = (
        day
        for day in sorted(days)
        if not any((first or date.min) <= day < (until or date.max) for first, until in terms)
    )
    return next(unheld, None)


@dataclass(frozen=True, slots=True)
class Ties:
    """The area paths of a person's roles, and of the community whose roll they are on."""

    roles: tuple[str, ...]
    roll: str | None


def may_help(by: Actor, path: str, theirs: Ties) -> bool:
    """Return whether `by`, a worker or administrator of the area at `path`, may restore a person's account access.

    A worker may help that roll's residents who have no role. Anyone else needs an administrator of all their areas.
    """
    if not theirs.roles and theirs.roll == path:
        return True
    paths = (path, *theirs.roles, *([theirs.roll] if theirs.roll else ()))
    return all(by.holds(frozenset({"admin"}), area_path) for area_path in paths)


def is_strong_password(password: str) -> bool:
    """Return whether a password has 12 to 256 characters. There are no composition rules (ASVS 5.0, 6.2.1)."""
    return 12 <= len(password) <= 256


def typed_login(typed: str) -> str:
    """Return a login in stored form: trimmed, half-width and lower case."""
    return normalize("NFKC", typed).strip().lower()


LOCAL_SECOND_PERSON_ROLES = ("worker", "moderator", "affairs")
SECOND_PERSON_ROLES = (*LOCAL_SECOND_PERSON_ROLES, "district")
"""Who may confirm a colleague's removals from the roll, or the ratings that they entered."""
