"""Pure recusal (回避) rules: the grounds, distance calculation and the state machine for challenges."""

from __future__ import annotations

from math import asin, cos, radians, sin, sqrt
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

CHALLENGE = Machine(
    "recusal_challenge",
    (
        step("open", "carry", "carried", "moderator", "sessions"),
        step("open", "lose", "lost", "moderator", "sessions"),
        # The member was recused before the vote, or the item ended without one.
        step("open", "settle", "moot", f"council_member moderator {CLOCK}", "sessions"),
    ),
    finals=("carried", "lost", "moot"),
)
CHALLENGE_STATES = {
    "open": N_("待会议表决"),
    "carried": N_("会议决定回避"),
    "lost": N_("会议决定不必回避"),
    "moot": N_("无需再表决"),
}
assert CHALLENGE.states == set(CHALLENGE_STATES)

SOURCES = {
    "declared": N_("本人申报"),
    "found": N_("系统查出"),
    "challenged": N_("会议决定"),
}
GROUNDS = {
    "author": N_("是提案人"),
    "party": N_("是项目的提案人，或代表承接单位"),  # only in recusals stored by earlier releases
    "party_or_tied": N_("是项目的提案人，或与承接单位有关联"),
    "interested": N_("与本件有直接利害关系"),
    "household": N_("与提案人同户"),
    "household_party": N_("与项目的提案人或承接单位负责人同户"),
    "kin": N_("是提案人的亲属"),
    "kin_party": N_("是项目的提案人或承接单位负责人的亲属"),
    "firm": N_("在承接单位工作或任职"),
    "property": N_("房产或住处离项目地点不到规定的距离"),
}
"""Public wording of each automatic recusal ground. It never reveals where a member lives."""
CARRIED = N_("会议表决认为应当回避")
GRANTED = N_("上次会议交街道决定，街道认为应当回避")

EARTH_METRES = 6_371_008.8
"""Mean radius of the Earth (IUGG)."""

NO_CHALLENGE = Refusal("no_challenge", N_("未找到该回避申请。"), N_("请在会议的回避页面查找。"), 404)
CHALLENGED_ALREADY = Refusal(
    "challenged_already",
    N_("您已申请该成员回避本项议题。"),
    N_("每人就同一议题对同一成员限申请一次。审议该项时将先表决您的申请。"),
)
ITEM_BEGUN = Refusal(
    "challenge_item_begun",
    N_("本项已开始审议，回避申请须在审议前提出。"),
    N_("请当场告知召集人。该成员可主动回避，召集人也可将本项留待下次会议。"),
)
NOT_YOURSELF = Refusal(
    "challenge_not_yourself", N_("本人回避无需申请。"), N_("请在“我的席位”页面直接登记回避。"), 422
)
NO_REASON = Refusal(
    "challenge_no_reason", N_("未写明具体的利害关系。"), N_("请具体说明，供该成员和会议判断。"), 422
)


class Location(NamedTuple):
    """A WGS-84 location in millionths of a degree."""

    lon: int
    lat: int


def metres(a: Location, b: Location) -> float:
    """Return the great-circle (haversine) distance between two locations, in metres."""
    lat_a = radians(a.lat / 1e6)
    lat_b = radians(b.lat / 1e6)
    lon = radians((b.lon - a.lon) / 1e6)
    h = sin((lat_b - lat_a) / 2) ** 2 + cos(lat_a) * cos(lat_b) * sin(lon / 2) ** 2
    return 2 * EARTH_METRES * asin(min(1.0, sqrt(h)))


def is_near(a: Location | None, b: Location | None, within: int) -> bool:
    """Return whether two locations are at most `within` metres apart; False if either is unknown."""
    return a is not None and b is not None and metres(a, b) <= within


def ground_of(kind: str, ground: str) -> str:
    """Adapt the code of a recusal ground to the subject's kind.

    Contractors count for a project, so `author` becomes `party_or_tied` and `kin` `kin_party`.
    """
    if ground == "author":
        return {"proposal": "author", "project": "party_or_tied"}.get(kind, "interested")
    variant = f"{ground}_party"
    return variant if kind != "proposal" and variant in GROUNDS else ground
