"""Parse and validate the staff file of ``people import``, which has one row per role."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.community.people.roll.blind_index_rules import plain
from micro_projects.community.people.rules import BY_SEATS, ROLES
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Column, Table, cell_types
from micro_projects.tables.rows import Fault, Row, strip_formula_prefix

TABLE = Table(
    (
        Column("name", "姓名", cell_types.NAME, required=True),
        Column("login", "账号", cell_types.TEXT, "登录账号 用户名 登录名"),
        Column(
            "national_id", "证件号码", cell_types.IDENTITY, "身份证号 身份证号码 身份证 居民身份证号码 证件号"
        ),
        Column("phone", "电话", cell_types.PHONE, "联系电话 手机 手机号 手机号码 联系方式"),
        Column("role", "角色", cell_types.TEXT, "职务 岗位", required=True),
        Column("place", "辖区", cell_types.TEXT, "辖区编号 辖区代码 辖区名称 所在辖区", required=True),
        Column(
            "from",
            "任期开始",
            cell_types.DAY,
            "任期开始日期 开始日期 任期起 任期自 上任日期 任职日期 起始日期",
            required=True,
        ),
        Column(
            "until",
            "任期结束",
            cell_types.day_or("长期", "无", "至今", "不限", "无固定期限"),
            "任期结束日期 任期截止 任期截止日期 结束日期 截止日期 任期至 任期止 到期日期 到期日",
        ),
    ),
    most=20_000,
)

TURN = 2
"""Rows per transaction; each holds the write lock for about 4 ms."""


_NAME = N_("姓名为空或过长。")
_DAY = N_("请按 2026-03-02 的格式填写日期。")
_LOGIN = N_("账号须为 2 至 80 个字符，只能包含字母、数字、点、连字符和下划线。")
_TAKEN = N_("账号“%(login)s”已有人使用。")
_OTHER = N_("该账号与第%(other)d行相同，但姓名不一致。")
_OTHER_NUMBER = N_("该账号与第%(other)d行相同，但证件号码不一致。")
_TWO_NAMES = N_("该证件号码与第%(other)d行相同，但姓名不一致。")
STRANGER = N_("该证件号码登记的姓名与所填姓名不符。请核对号码；如确为同一人，请填写已登记的姓名。")
DECEASED = N_("%(name)s已登记为去世，无法任职。请删除该行；如登记有误，请在“去世登记”页申请撤销。")
_ROLE = N_("角色“%(role)s”不存在。")
_SEAT = N_("“%(role)s”须有议事会席位，无法从文件导入，请在社区的“议事会成员”页登记。")
_PLACE = N_("辖区“%(place)s”不存在。现有辖区：%(known)s。")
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
        """Identify a person in the file by login, else ID number, else name with phone or area."""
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
    """Validate the rows.

    Return the valid lines and all faults; `taken` holds logins, `grids` maps grids to communities.
    """
    role_by_label = {**{key: key for key in ROLES}, **{name: key for key, name in ROLES.items()}}
    roles = [name for key, name in ROLES.items() if key not in BY_SEATS]
    areas = list(places)
    valid_lines: list[RoleLine] = []
    faults: list[Fault] = []
    first_seen: dict[tuple[str, str], tuple[str, int]] = {}
    for row in rows:
        cells = row.cells
        name = strip_formula_prefix(cells.get("name", ""))
        login = cells.get("login", "").lower()
        role = cells.get("role", "")
        place = cells.get("place", "")
        from_on = _parse_date(cells.get("from"))
        until_on = _parse_date(cells.get("until"))
        national_id = cells.get("national_id", "")
        checks: tuple[tuple[bool, str, dict[str, object]], ...] = (
            (not 0 < len(name) <= 40, _NAME, {}),
            (bool(login) and not _LOGIN_FORM.fullmatch(login), _LOGIN, {}),
            (login in taken, _TAKEN, {"login": login}),
            _check_consistent(first_seen, _OTHER, login, name, row.line),
            _check_consistent(first_seen, _OTHER_NUMBER, login, national_id, row.line),
            _check_consistent(first_seen, _TWO_NAMES, national_id, plain(name), row.line),
            (role not in role_by_label, _ROLE, {"role": role[:40]}),
            (role_by_label.get(role) in BY_SEATS, _SEAT, {"role": role[:40]}),
            (place not in places, _PLACE, {"place": place[:40], "known": "、".join(areas[:40])}),
            (from_on is None or (until_on is None and bool(cells.get("until"))), _DAY, {}),
            (bool(from_on and until_on and until_on < from_on), _TERM, {}),
        )
        unknown = {_ROLE: ("role", role, roles), _PLACE: ("place", place, areas)}
        row_faults = [
            Fault(row.line, message, facts, *unknown.get(message, ("", "", ())))
            for failed, message, facts in checks
            if failed
        ]
        faults += row_faults
        if not row_faults and from_on is not None:
            identifiers = (national_id, cells.get("phone", ""))
            community_id = (grids or {}).get(places[place], places[place])
            valid_lines.append(
                RoleLine(
                    name,
                    login,
                    role_by_label[role],
                    places[place],
                    from_on,
                    until_on,
                    *identifiers,
                    community_id,
                )
            )
    return valid_lines, faults


def _check_consistent(
    first_seen: dict[tuple[str, str], tuple[str, int]], message: str, key: str, value: str, line: int
) -> tuple[bool, str, dict[str, object]]:
    """`key` must keep the `value` of its first row; return (conflicts, message, message values)."""
    first_value, first_line = (
        first_seen.setdefault((message, key), (value, line)) if key and value else (value, line)
    )
    return first_value != value, message, {"other": first_line}


def namesakes(lines: Iterable[RoleLine]) -> dict[str, tuple[int, int]]:
    """Return (rows, assumed people) for each repeated name without a login, ID number or phone."""
    places_by_name: dict[str, list[int]] = {}
    for line in lines:
        if not (line.login or line.national_id or line.phone):
            places_by_name.setdefault(line.name, []).append(line.within)
    return {
        name: (len(place_ids), len(set(place_ids)))
        for name, place_ids in places_by_name.items()
        if len(place_ids) > 1
    }


def split_into_batches(lines: Iterable[RoleLine]) -> Iterator[list[RoleLine]]:
    """Split a staff file's lines into batches for short transactions, with each person's lines in one batch."""
    by_person: dict[tuple[str, ...], list[RoleLine]] = {}
    for line in lines:
        by_person.setdefault(line.same, []).append(line)
    batch: list[RoleLine] = []
    for person_lines in by_person.values():
        if batch and len(batch) + len(person_lines) > TURN:
            yield batch
            batch = []
        batch += person_lines
    if batch:
        yield batch


def _parse_date(cell: object) -> date | None:
    if isinstance(cell, date):
        return cell
    try:
        return date.fromisoformat(str(cell or ""))
    except ValueError:
        return None
