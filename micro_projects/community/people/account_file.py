"""Parse and validate the staff file of ``people import``, which has one row per role."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.community.people.roll.clue_rules import plain
from micro_projects.community.people.rules import BY_SEATS, ROLES
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Column, Table, kinds
from micro_projects.tables.rows import Fault, Row, harmless

TABLE = Table(
    (
        Column("name", "姓名", kinds.NAME, required=True),
        Column("login", "账号", kinds.TEXT, "登录账号 用户名 登录名"),
        Column("national_id", "证件号码", kinds.IDENTITY, "身份证号 身份证号码 身份证 居民身份证号码 证件号"),
        Column("phone", "电话", kinds.PHONE, "联系电话 手机 手机号 手机号码 联系方式"),
        Column("role", "角色", kinds.TEXT, "职务 岗位", required=True),
        Column("place", "辖区", kinds.TEXT, "辖区编号 辖区代码 辖区名称 所在辖区", required=True),
        Column(
            "from",
            "任期开始",
            kinds.DAY,
            "任期开始日期 开始日期 任期起 任期自 上任日期 任职日期 起始日期",
            required=True,
        ),
        Column(
            "until",
            "任期结束",
            kinds.day_or("长期", "无", "至今", "不限", "无固定期限"),
            "任期结束日期 任期截止 任期截止日期 结束日期 截止日期 任期至 任期止 到期日期 到期日",
        ),
    ),
    most=20_000,
)

TURN = 2
"""Rows per transaction; each holds the write lock for about 4 ms."""


_NAME = N_("姓名是空的或太长。")
_DAY = N_("日期要写成 2026-03-02 这样。")
_LOGIN = N_("账号只能用字母、数字、点、横线和下划线，2 到 80 个字。")
_TAKEN = N_("账号“%(login)s”已有人使用。")
_OTHER = N_("同一个账号在第%(other)d行写了另一个姓名。")
_OTHER_NUMBER = N_("同一个账号在第%(other)d行写了另一个证件号码。")
_TWO_NAMES = N_("同一个证件号码在第%(other)d行写了另一个姓名。")
STRANGER = N_("这个证件号码登记的是另一个姓名。请核对号码；确实是同一个人的，请写登记的姓名。")
_ROLE = N_("没有“%(role)s”这个角色。")
_SEAT = N_("“%(role)s”要有议事会的席位，不能从文件导入；请在社区的“议事会成员”页登记。")
_PLACE = N_("没有“%(place)s”这个辖区。现有：%(known)s。")
_TERM = N_("任期的结束日期早于开始日期。")
_LOGIN_FORM = re.compile(r"[a-z0-9][a-z0-9._\-]{1,79}")


@dataclass(frozen=True, slots=True)
class RoleLine:
    """A valid row. `login` is empty if the person will choose it."""

    name: str
    login: str
    role: str
    place_id: int
    from_on: date
    until_on: date | None
    national_id: str = ""
    phone: str = ""
    within: int = 0
    """The area in which the name alone identifies the person: the row's area, or a grid's community."""

    @property
    def same(self) -> tuple[str, ...]:
        """Return the key that identifies this person in the file: login, else ID number, else name with phone or
        area.
        """
        if self.login:
            return ("login", self.login)
        if self.national_id:
            return (self.national_id,)
        return (self.name, self.phone) if self.phone else (self.name, "", str(self.within))


def read(
    rows: Sequence[Row],
    places: Mapping[str, int],
    taken: frozenset[str],
    grids: Mapping[int, int] | None = None,
) -> tuple[list[RoleLine], list[Fault]]:
    """Validate the rows; return the valid lines and all faults.

    `taken` holds existing logins, and `grids` maps grid ids to community ids.
    """
    words = {**{key: key for key in ROLES}, **{name: key for key, name in ROLES.items()}}
    roles, areas = [name for key, name in ROLES.items() if key not in BY_SEATS], list(places)
    good: list[RoleLine] = []
    faults: list[Fault] = []
    first: dict[tuple[str, str], tuple[str, int]] = {}
    for row in rows:
        cells = row.cells
        name, login = harmless(cells.get("name", "")), cells.get("login", "").lower()
        role, place = cells.get("role", ""), cells.get("place", "")
        from_on, until_on = _day(cells.get("from")), _day(cells.get("until"))
        number = cells.get("national_id", "")
        checks: tuple[tuple[bool, str, dict[str, object]], ...] = (
            (not 0 < len(name) <= 40, _NAME, {}),
            (bool(login) and not _LOGIN_FORM.fullmatch(login), _LOGIN, {}),
            (login in taken, _TAKEN, {"login": login}),
            _otherwise(first, _OTHER, login, name, row.line),
            _otherwise(first, _OTHER_NUMBER, login, number, row.line),
            _otherwise(first, _TWO_NAMES, number, plain(name), row.line),
            (role not in words, _ROLE, {"role": role[:40]}),
            (words.get(role) in BY_SEATS, _SEAT, {"role": role[:40]}),
            (place not in places, _PLACE, {"place": place[:40], "known": "、".join(areas[:40])}),
            (from_on is None or (until_on is None and bool(cells.get("until"))), _DAY, {}),
            (bool(from_on and until_on and until_on < from_on), _TERM, {}),
        )
        unknown = {_ROLE: ("role", role, roles), _PLACE: ("place", place, areas)}
        wrong = [
            Fault(row.line, why, facts, *unknown.get(why, ("", "", ()))) for bad, why, facts in checks if bad
        ]
        faults += wrong
        if not wrong and from_on is not None:
            told = (number, cells.get("phone", ""))
            within = (grids or {}).get(places[place], places[place])
            good.append(RoleLine(name, login, words[role], places[place], from_on, until_on, *told, within))
    return good, faults


def _otherwise(
    first: dict[tuple[str, str], tuple[str, int]], why: str, of: str, said: str, line: int
) -> tuple[bool, str, dict[str, object]]:
    """Check that a staff file gives the login or ID number `of` the same value `said` as on its first row,
    remembered in `first`; return (conflicts, message, message values).
    """
    before, at = first.setdefault((why, of), (said, line)) if of and said else (said, line)
    return before != said, why, {"other": at}


def namesakes(lines: Iterable[RoleLine]) -> dict[str, tuple[int, int]]:
    """Return (row count, assumed number of people) for each name on several rows without a login, ID number or
    phone.
    """
    of: dict[str, list[int]] = {}
    for line in lines:
        if not (line.login or line.national_id or line.phone):
            of.setdefault(line.name, []).append(line.within)
    return {name: (len(where), len(set(where))) for name, where in of.items() if len(where) > 1}


def in_turns(lines: Iterable[RoleLine]) -> Iterator[list[RoleLine]]:
    """Split a staff file's lines into batches for short transactions, with each person's lines in one batch."""
    of: dict[tuple[str, ...], list[RoleLine]] = {}
    for line in lines:
        of.setdefault(line.same, []).append(line)
    turn: list[RoleLine] = []
    for theirs in of.values():
        if turn and len(turn) + len(theirs) > TURN:
            yield turn
            turn = []
        turn += theirs
    if turn:
        yield turn


def _day(cell: object) -> date | None:
    """Return a cell as a date, or None if it is blank or invalid."""
    if isinstance(cell, date):
        return cell
    try:
        return date.fromisoformat(str(cell or ""))
    except ValueError:
        return None
