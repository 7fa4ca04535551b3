"""What a cycle's statement says first: the money that came in, divided into where it is now. It adds up."""

from __future__ import annotations

from typing import Any

from flask_babel import gettext as _

from micro_projects.execution.funds.rules import SOURCES
from micro_projects.execution.funds.statement.adding_up import Statement
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

INCOME = {
    "open": N_("年初拨款"),
    "top_up": N_("追加拨款"),
    "bring": N_("上年结转"),
    "contribute": N_("居民和单位出资"),
}
"""What the acts are called by which money comes in."""
FREE = ("pool", "reserved", "variation_reserve", "urgent_reserve")
BOUND = ("committed", "contracted")


def received(made: Statement) -> Money:
    """All that came in."""
    return Money(sum(fen for _, _, fen in made.came_in()))


def used(made: Statement) -> list[tuple[str, Money]]:
    """Where all that came in is now; the parts make the whole."""
    balances = made.balances
    parts = [
        (_("付给承接单位"), balances["paid"]),
        (_("质保金（到期再付）"), balances["retention"]),
        (_("已经安排给项目（还没有付）"), sum(balances[kind] for kind in BOUND)),
        (_("还没有安排"), sum(balances[kind] for kind in FREE)),
        (_("结转到下一年"), balances["carried"]),
        (_("退回财政"), balances["returned"]),
        (_("退回居民和单位"), made.given_back()),
    ]
    return [(label, Money(fen)) for label, fen in parts if fen]


def came_in(made: Statement) -> list[tuple[str, Money]]:
    """What came in, by how it came."""
    return [(_(INCOME[act]), Money(fen)) for act, _source, fen in made.came_in()]


def where(made: Statement, year: int) -> str:
    """One sentence: how much there is, and where it is; the parts make the whole."""
    parts = used(made)
    if not parts:
        return str(_("本年度还没有启动，钱还没有到账。"))
    said = _("，").join(
        _("%(what)s%(sum)s", what=label[:1].lower() + label[1:], sum=sum_) for label, sum_ in parts
    )
    return str(_("%(year)d年一共有%(sum)s：%(parts)s。", year=year, sum=received(made), parts=said))


def picture(made: Statement) -> dict[str, Any] | None:
    """The way of the money from its sources to what went back; None while nothing came in."""
    whole, balances = received(made), made.balances
    if not whole:
        return None
    given = Money(sum(one.public + one.others for one in made.projects))
    bound = Money(balances["contracted"] + balances["retention"] + balances["paid"])
    back = Money(balances["carried"] + balances["returned"] + made.given_back())
    return {
        "stages": [
            (_("到账"), whole, ""),
            (_("安排给项目"), given, _("立项的金额，加上变更追加和其他出资")),
            (_("签了合同"), bound, _("已付、质保金和待付")),
            (
                _("已经付出"),
                Money(balances["paid"]),
                _("质保金%(sum)s另存", sum=Money(balances["retention"])),
            ),
        ],
        "sources": sources(made),
        "returned": (_("没有用完，退回或结转"), back) if back else None,
    }


def sources(made: Statement) -> list[tuple[str, Money]]:
    """Whose money it is."""
    sums = dict.fromkeys(SOURCES, ZERO)
    for _act, source, fen in made.came_in():
        sums[source] += Money(fen)
    return [
        (_("区财政拨款"), sums["grant"]),
        (_("上年结转"), sums["brought"]),
        (_("居民和单位出资"), sums["contributed"]),
    ]
