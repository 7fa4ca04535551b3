"""Who counts as a second person behind a money role. Pure."""

from __future__ import annotations

from collections.abc import Collection
from datetime import timedelta

from micro_projects.community.people.independence import overlap
from micro_projects.community.people.leave.rules import DUTIES
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal

CONFIRMERS = frozenset({*DUTIES, "council_member"})
PROBATION = timedelta(days=90)
"""How long an office that one person granted must have been public before its holder counts as a second person."""
ISSUER_MEMORY = timedelta(days=30)
"""From how long before a request the issuer of a password is taken to know it, for as long as the request is open."""

NONE_CHOSEN = Refusal("no_appointment_chosen", N_("尚未勾选任职记录。"), N_("请勾选需处理的任职记录。"), 422)
DECIDED = Refusal("appointment_decided", N_("该项任职已处理。"), N_("请刷新页面后再试。"))
OUTDATED = Refusal(
    "appointment_outdated",
    N_("该任期已届满，或此人已担任该职务、已去世。"),
    N_("请退回，由管理员重新提出。"),
)
NOT_SECOND = Refusal(
    "appointment_second_person",
    N_("您无法确认该任职。提出人、任职者本人、新近任职或刚由他人设置密码的人员，均不得担任第二确认人。"),
    N_("请由另一位同事确认。"),
    403,
)
SAME_HANDS = Refusal(
    "second_person_same_hands",
    N_("该事项提出前30日内或提出后，您与提出人的密码由对方或同一人经手设置，您始终不得确认该事项。"),
    N_("请由另一位同事确认；如无人可确认，请撤回，待设置密码满30日后重新提出。"),
    403,
)


def find_linked(first_id: int, issues: Collection[tuple[int, int]]) -> set[int]:
    """Return the other accounts that could be in the same hands as the first, given (issuer, holder) of passwords."""
    linked = {first_id}
    while issuers := {issuer for issuer, holder in issues if holder in linked} - linked:
        linked |= issuers
    while holders := {holder for issuer, holder in issues if issuer in linked} - linked:
        linked |= holders
    return linked - {first_id}


def are_two_people(first_id: int, second: Actor, unproven: Collection[int]) -> bool:
    """Return whether two accounts cannot both be an administrator's, who may control any `unproven` one."""
    may_control_first = first_id in unproven and second.is_bound_by(frozenset({"admin"}))
    return second.id != first_id and second.id not in unproven and not may_control_first


def holds_office_near(person: Actor, path: str) -> bool:
    """Return whether a person holds an office in, above or below an area."""
    return any(holding.role in CONFIRMERS and overlap(holding.path, path) for holding in person.holdings)
