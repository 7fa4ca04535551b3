"""Pure rules for leave and substitutes: who records leave, who names a substitute, and who is suitable."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, timedelta

from micro_projects.community.people.independence import HANDLES, overlap
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.state_machine import CLOCK, Machine, step

DUTIES = tuple(
    "worker moderator officer finance district affairs committee auditor mediator counsel admin".split()
)
"""The roles that a substitute can fill. Where several would do for a step, the earliest is used."""
OFFICES = (*DUTIES, "council_member", "supervisor")
"""The roles whose holders can be on leave."""
APPOINTERS = ("admin", "moderator", "affairs", "district", "officer")
OPTIONAL = ("committee", "mediator", "counsel")
"""The duties that a community can do without."""
_ABOVE_COMMUNITY = frozenset({"officer", "district", "finance", "auditor", "admin"})

MACHINE = Machine(
    "substitution",
    (
        step("named", "appoint", "acting", " ".join(APPOINTERS), "roles"),
        step("acting", "end", "ended", " ".join(OFFICES), "roles"),
        step("acting", "expire", "ended", CLOCK, "roles"),
    ),
    finals=("ended",),
)
USUAL_TERM = timedelta(days=7)
LONGEST_TERM = timedelta(days=30)
LONGEST_LEAVE = timedelta(days=366)
CAUSES = {
    "leave": N_("任职的人请假。"),
    "vacancy": N_("这个岗位现在没有人能办事。"),
    "recusal": N_("任职的人要回避，或者按规定不能经手这一步。"),
}

_BARRED_ROLES = {
    "worker": {"officer", "finance"},
    "officer": {"worker", "finance"},
    "finance": {"worker", "officer", "admin"},
    "district": {"officer"},
    "moderator": {"officer"},
    "affairs": {"worker", "finance", "committee"},
    "committee": {"affairs"},
    "auditor": HANDLES,
    "admin": {"worker", "officer", "finance"},  # they could no longer sign payments
}
"""By role, who cannot fill it because they act before or after it on the same record."""

NOT_A_COLLEAGUE = Refusal(
    "not_a_colleague",
    N_("您无权为此人登记请假或销假。"),
    N_("请由其本人、同级工作人员或上级登记。"),
    403,
)
WRONG_END = Refusal(
    "wrong_end_date",
    N_("日期不在允许范围内。"),
    N_("请填写%(first)s至%(last)s之间的日期，到期后可再次登记。"),
    422,
)
NOT_ON_LEAVE = Refusal("not_on_leave", N_("此人目前未请假。"), N_("无需再办理。"))
NO_SUBSTITUTION = Refusal("no_substitution", N_("该代理记录不存在。"), N_("请刷新页面后再试。"), 404)
NOT_NEEDED = Refusal(
    "substitute_not_needed", N_("该事项目前无需代理人。"), N_("请返回并刷新页面，查看最新进展。")
)
UNSUITABLE = Refusal(
    "unsuitable_substitute",
    N_("此人须回避、正在请假或须办理该事项的其他环节，无法担任代理人。"),
    N_("请从列表中另选一人。"),
    422,
)
OWN_DECISION = Refusal(
    "own_decision", N_("该决定由您在代理期间作出，不得由您复核。"), N_("请由另一位同事办理。"), 403
)
NOT_ONESELF = Refusal("not_oneself", N_("不得为本人增加权限。"), N_("请由另一位同事办理。"), 403)


def require_end_date(until_on: date, today: date, longest: timedelta) -> None:
    """Raise `Refused` unless a period from today until `until_on` (exclusive) has an allowed length."""
    require(
        today < until_on <= today + longest, WRONG_END, first=today + timedelta(days=1), last=today + longest
    )


def may_record_leave(by: Actor, holder: Actor) -> bool:
    """Return whether `by` is the office holder, or has a duty in or above all of the holder's areas."""
    paths = holder.paths(*OFFICES)
    return bool(paths) and (by.id == holder.id or all(by.holds(frozenset(DUTIES), path) for path in paths))


def list_appointing_roles(role: str, path: str) -> tuple[str, ...]:
    """Return the roles that may name a substitute for `role`.

    The order is that of asking. In a district, no community picks who approves, pays or audits it.
    """
    if _is_top_area(path):
        return APPOINTERS
    if role in _ABOVE_COMMUNITY:
        return "admin", "district", "officer"
    return "moderator", "officer", "affairs", "district", "admin"


def may_appoint(by: Actor, role: str, path: str) -> bool:
    """Return whether `by` may name a substitute for `role`. A borrowed role cannot be used to lend another."""
    return role in DUTIES and by.holds_own(frozenset(list_appointing_roles(role, path)), path)


def may_end_term(by: Actor, substitute_id: int, role: str, path: str) -> bool:
    """Return whether `by` is the substitute, holds the role in their own right, or could name a substitute."""
    return by.id == substitute_id or by.holds_own(frozenset({role}), path) or may_appoint(by, role, path)


def may_substitute(person: Actor, role: str, path: str) -> bool:
    """Return whether a person's other roles allow them to fill `role`. A supervisor would lose their seat.

    But a reviewer who supervises may pay: among six people, only the auditor would be left to repay the treasurer.
    """
    held = _get_roles_around(person, path)
    barred = {"contractor", "supervisor", *_BARRED_ROLES.get(role, ())}
    if role == "finance" and "district" in held:
        barred.remove("supervisor")
    return role not in person.roles_in(path) and not barred & held


def shortlist(people: Iterable[Actor], role: str, path: str) -> list[Actor]:
    """Return the people whose standing in weakens the fewest checks, the most natural choice first."""
    drawbacks = {person: _rate_drawback(person, role, path) for person in people}
    least = min(drawbacks.values(), default=0)
    # The reviewer has no part in a project's ordinary course, so is not missed at a later step.
    preferred = "council_member" if role in ("moderator", "admin", "affairs") else "district"
    return sorted(
        (person for person, drawback in drawbacks.items() if drawback == least),
        key=lambda person: (
            role not in person.roles,
            preferred not in person.roles,
            len(person.roles),
            person.id,
        ),
    )


def _rate_drawback(person: Actor, role: str, path: str) -> int:
    """Return 0 for a suitable substitute, and more for those who are only a last resort."""
    held = _get_roles_around(person, path)
    is_local = not _is_top_area(path) and all(holding.path.startswith(path) for holding in person.holdings)
    if role in _ABOVE_COMMUNITY and is_local:
        return 3
    if role in HANDLES and held & {"auditor", "affairs"}:
        return 2
    if role == "district":
        return int(bool(held & {"worker", "finance"}))
    return int("supervisor" in held or (role in ("worker", "officer") and "admin" in held))


def _get_roles_around(person: Actor, path: str) -> set[str]:
    return {holding.role for holding in person.holdings if overlap(holding.path, path)}


def _is_top_area(path: str) -> bool:
    return path.count("/") == 1
