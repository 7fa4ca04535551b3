"""Pure rules for what the columns of an office's own list hold, beyond one name and one flat."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from micro_projects.community.people.roll.file_columns import HOME, OTHER_NAMES, ROLL, read_heading
from micro_projects.community.people.roll.kind_columns import (
    KIND_COLUMNS,
    RELATION,
    Sorter,
    find_sorters,
    names_kinds,
)
from micro_projects.community.people.roll.name_rules import read_names
from micro_projects.tables import Table, cell_types, guessing
from micro_projects.tables.columns import fold_heading, normalize_heading
from micro_projects.tables.headings import NUMBERED, Headings, read_groups
from micro_projects.tables.row_kinds import SORTING
from micro_projects.tables.workbook import Value

ADDRESS_KEYS = ("estate", "zone", "address", "building", "staircase", "floor")
PERSONAL = re.compile(
    "关系|称谓|性别|年龄|出生|生日|电话|手机|联系|身份|证件|证号|民族|职[业务]|单位|政治|学历|"  # zh only
    "程度|状[况态]|情况|是否|备注|说明|日期|时间|类[型别]|性质|户[籍口型]|籍贯|面积|费|金额|车|"  # zh only
    "份额|比例|微信|邮|通[讯信]|人[数口]|签[字名]|标签|用途"  # zh only
)
"""Headings of facts about a person or a flat, which are neither names nor part of an address."""
_ZONE = re.compile(
    "(?:所[属在])?(?:[分工]?(期)[数别次]?|[分片苑园]?(区)[域号]?|[路街][名道]?|"  # zh only
    "([弄巷排组])[号别]?|村民小(组)|组团|(?:自然)?村)"  # zh only
)
_HOUSE_NUMBER = re.compile("门牌号?|号")  # zh only
_SERIAL = re.compile("户号|编[号码]")  # zh only
_MAIL = re.compile("通[讯信]|户[籍口]|联系|邮寄|身份证|工作|单位")  # zh only
_FAMILY = re.compile("共有|共同|配偶|成员|同住|家属|家人|子女|其他|^姓名.")  # zh only
_OWNER = re.compile("业主|产权|权利|户主|房主|购房|所有")  # zh only
_OWNER_NAME = re.compile("(?:业主|产权人|权利人|房主)(?:姓名|名称)?")  # zh only
"""Not a head of household, whose name stands beside each member's ID number."""
_OUTSIDER = re.compile(
    "紧急|网格|管家|[楼栋组元]长|经办|负责|责任|登记|录入|填表|[原前]业主|曾用|民警|顾问|销售|"  # zh only
    "代理|提交|填写人|创建|操作|昵称"  # zh only
)
_CONTACT = re.compile("紧急|代理|监护")  # zh only
_TENANT = re.compile("租|使用人|实际居?住[人户]|房东|联系人")  # zh only
_DETAILS = {
    "phone": "电话|手机|联系方式",  # zh only
    "national_id": "(?:身份证|证件)(?!件?[类种])",  # zh only
    "age": "年龄(?!段)|出生|生日",  # zh only
    "age_band": "年龄段",  # zh only
    "sex": "性别",  # zh only
}
_NAMED = re.compile(
    f"{_FAMILY.pattern}|{_OWNER.pattern}|{_TENANT.pattern}|姓名|常住|居住人|住户|居民"
)  # zh only
_ORDINALS = "0123456789一二三四五六七八九()"  # zh only
_GROUP_WORDS = re.compile("信息|情况|联系人|及.*")  # zh only
_RELATION = re.compile("关系|称谓|身份(?!证)")  # zh only
_MANNER = re.compile("(?:情况|方式|形式)$")  # zh only
_NUMBERED_PARTS = ("building", "staircase", "floor")
_CODE = re.compile("[0-9A-Za-z]{8}")
_PARTS_BY_UNIT = {
    "building": re.compile("[0-9A-Za-z一二三四五六七八九十]{1,3}(?:[栋幢座]|号楼)"),  # zh only
    "staircase": re.compile("[0-9A-Za-z一二三四五六七八九十]{1,3}单元"),  # zh only
}


@dataclass(slots=True)
class NameColumn:
    """A column of names, and by key the columns that are about these people."""

    position: int
    is_certain: bool
    """Whether its people are residents without asking."""
    details: dict[str, int] = field(default_factory=dict)


@dataclass(slots=True)
class ListColumns:
    """What a sheet's columns hold."""

    headings: dict[int, str]
    """Each heading with the one above it, if the headings take two rows."""
    address: dict[int, tuple[str, str]] = field(default_factory=dict)
    """For each part of the address, its column key and the unit that a bare number takes."""
    names: list[NameColumn] = field(default_factory=list)
    unknown: list[int] = field(default_factory=list)
    """The columns that are read at most as remarks or kinds, and that staff did not choose to ignore."""
    sorters: dict[int, Sorter] = field(default_factory=dict)
    unsure: dict[int, list[str]] = field(default_factory=dict)
    """The words of each column that may sort people, until staff say whether it does."""
    relation: int | None = None
    numbering: int | None = None


def revise_guesses(found: Headings, table: Table) -> Headings:
    """Correct what similar headings suggested, by what an online form asks and by what the cells hold."""
    samples = guessing.sample_columns(found.sheet, found.below)
    # Columns of kinds are found later, and a register's code for a flat is no part of its address.
    places = {
        key: at
        for key, at in found.places.items()
        if at in found.chosen
        or not (key in KIND_COLUMNS or (key in _NUMBERED_PARTS and _are_all(_CODE.search, samples.get(at))))
    }
    settled = {key: at for key, at in places.items() if key not in found.guessed}
    free = {at: text for at, text in found.written.items() if at not in {*settled.values(), *found.chosen}}
    matches = [
        (*table.names[asked], at)
        for at, heading in free.items()
        if (asked := read_heading(heading)) != normalize_heading(heading) and asked in table.names
    ]
    adopted: dict[str, int] = {}
    for key, _rank, at in sorted(matches):
        if key not in settled and key not in KIND_COLUMNS:
            adopted.setdefault(key, at)
    places = {key: at for key, at in places.items() if at not in adopted.values()} | adopted
    for key, pattern in _PARTS_BY_UNIT.items():
        for at, heading in free.items():
            is_other = PERSONAL.search(heading) or _OUTSIDER.search(heading) or at in places.values()
            if key not in places and not is_other and _are_all(pattern.fullmatch, samples.get(at)):
                places[key] = at
    return replace(
        found,
        places=places,
        guessed=tuple(key for key in places if key not in settled),
        doubts={
            at: key for at, key in found.doubts.items() if key not in adopted and at not in adopted.values()
        },
    )


def _are_all(test: Callable[[str], object], cells: Sequence[Value] | None) -> bool:
    return bool(cells) and all(test(cell_types.compact(cell)) for cell in cells or ())


def adopt_columns(found: Headings) -> Headings:
    """Find the name and flat where the headings do not say it plainly.

    The first column of owners is the name, a unit on a floor is the door, and an address beats a serial number.
    """
    places = dict(found.places)
    free = {
        at: heading for at, heading in found.written.items() if at not in {*places.values(), *found.chosen}
    }
    owners = [
        at
        for at, heading in free.items()
        if (_OWNER.search(first := re.split("[/／、及]", heading)[0]) or first == "姓名")  # zh only
        and not (PERSONAL.search(first) or _OUTSIDER.search(heading))
    ]
    guessed = [*found.guessed]
    if "name" not in places and owners and "household" in places:
        places["name"] = owners[0]
        guessed.append("name")
    if "household" not in places and {"name", "floor", "staircase"} <= places.keys() and not free:
        places["household"] = places.pop("staircase")
        guessed = [*(key for key in guessed if key != "staircase"), "household"]
    homes = [at for at, heading in free.items() if read_heading(heading) in HOME["address"].headings]
    is_serial = (
        _SERIAL.search(found.written.get(places.get("household", -1), "")) and "building" not in places
    )
    if is_serial and homes and places["household"] not in found.chosen:
        places["household"] = homes[0]
    return replace(found, places=places, guessed=tuple(guessed))


def adopt_owner(found: Headings) -> Headings:
    """In a roll with ID numbers, take the owner for the name if no other column names anybody."""
    named = [
        at for at, heading in found.written.items() if _NAMED.search(heading) and not PERSONAL.search(heading)
    ]
    if "name" in found.places or len(named) != 1 or named[0] in {*found.chosen, *found.places.values()}:
        return found
    if not _OWNER_NAME.fullmatch(normalize_heading(found.written[named[0]])):
        return found
    doubts = {at: key for at, key in found.doubts.items() if key != "name"}
    return replace(
        found, places={**found.places, "name": named[0]}, guessed=(*found.guessed, "name"), doubts=doubts
    )


def adopt_address(found: Headings) -> Headings:
    """In a roll with ID numbers and no column of households, take the address for one if it names flats."""
    position = found.places.get("address")
    if position is None or "household" in found.places or position in found.chosen:
        return found
    samples = guessing.sample_columns(found.sheet, found.below)
    guesses, _doubts = guessing.guess_columns(
        ROLL, found.places, {position: found.written[position]}, samples
    )
    if "household" not in guesses:
        return found
    places = {"household" if key == "address" else key: at for key, at in found.places.items()}
    return replace(
        found, places=places, guessed=tuple(key for key in (*found.guessed, "household") if key in places)
    )


def classify_columns(found: Headings, *, needs_id_number: bool) -> ListColumns:
    """Return what each column holds. Where residents need an ID number, a row names only one."""
    columns = ListColumns(_join_heading_rows(found))
    keys = {position: key for key, position in found.places.items()} | dict(found.chosen)
    samples = guessing.sample_columns(found.sheet, found.below)
    for position, heading in columns.headings.items():
        name = read_heading(found.written[position])
        key = keys.get(position, "address" if name in HOME["address"].headings else None)
        zone = _ZONE.fullmatch(name)
        # Beside a building and a door, a present address is where an absent owner lives.
        is_present = (
            heading.startswith("现") and "building" in found.places and not needs_id_number
        )  # zh only
        is_elsewhere = is_present or _MAIL.search(heading)
        if zone and key in (None, "zone"):
            columns.address[position] = ("zone", "".join(filter(None, zone.groups())))
        elif key == "address" and is_elsewhere and position not in found.chosen:
            columns.unknown.append(position)
        elif key in ADDRESS_KEYS:
            columns.address[position] = (key, "")
        elif (
            key is None
            and _HOUSE_NUMBER.fullmatch(name)
            and "building" not in found.places
            and _are_short(samples.get(position, ()))
        ):
            columns.address[position] = ("building", "号")  # zh only
        elif key is None and name in NUMBERED:
            columns.numbering = position
        elif key is None or key in KIND_COLUMNS:
            columns.unknown.append(position)
            columns.relation = position if _RELATION.search(heading) else columns.relation
    columns.names = [NameColumn(found.places["name"], True)]
    if needs_id_number:
        columns.names[0].details = {key: found.places[key] for key in ("age",) if key in found.places}
    else:
        _add_name_columns(columns, keys, samples)
        _add_detail_columns(columns, found)
    _add_sorters(columns, found, needs_id_number)
    return columns


def _add_sorters(columns: ListColumns, found: Headings, needs_id_number: bool) -> None:
    """A relation is that of the person before it, to the owner. An emergency contact's sorts nobody."""
    names = [column.position for column in columns.names]
    contacts = [at for at in columns.unknown if _CONTACT.search(columns.headings[at])]
    related = [*contacts, *(at for at in names if not _OWNER.search(columns.headings[at]))]

    def find_person(position: int) -> int:
        is_relation = RELATION.search(columns.headings[position])
        return max((at for at in related if is_relation and at <= position), default=names[0])

    unread = {
        at: columns.headings[at]
        for at in columns.unknown
        if at not in found.chosen and find_person(at) in names
    }
    rows = found.sheet.rows[found.below :]
    answers = found.choices.meanings.get(SORTING, {})
    sorters, columns.unsure = find_sorters(
        unread, found.chosen, answers, rows, needs_id_number=needs_id_number
    )
    for at, sorter in sorters.items():
        person = find_person(at)
        columns.sorters[at] = replace(sorter, person=person) if person in names[1:] else sorter


def _join_heading_rows(found: Headings) -> dict[int, str]:
    groups = dict(enumerate(read_groups(found.sheet, found.first))) if found.below - found.first > 1 else {}
    return {
        at: fold_heading(heading if groups.get(at, "") in heading else groups[at] + heading)
        for at, heading in found.written.items()
    }


def _are_short(cells: Sequence[Value]) -> bool:
    return all(len(cell_types.compact(cell)) < 6 for cell in cells)


def _add_name_columns(
    columns: ListColumns, keys: Mapping[int, str], samples: Mapping[int, Sequence[Value]]
) -> None:
    """Put first the name a row is about. Tenants, occupants, and owners in a list of residents are uncertain."""
    chosen = [at for at, key in keys.items() if key in (OTHER_NAMES, "name")]
    unread = [at for at in columns.unknown if at not in keys and not names_kinds(columns.headings[at])]
    found = [at for at in unread if _is_name_column(columns.headings[at], samples.get(at, ()))]
    columns.unknown = [at for at in columns.unknown if at not in found]
    headings = {at: columns.headings[at] for at in sorted({columns.names[0].position, *chosen, *found})}
    first = columns.names[0].position
    if _OUTSIDER.search(headings[first]) and len(headings) > 1:
        del headings[first]
        first = min(headings)
    owners = [at for at, heading in headings.items() if _OWNER.search(heading)]
    members = [at for at, heading in headings.items() if re.search("成员", heading)]  # zh only
    is_of_owners = bool(owners) and bool(
        _OWNER.search(headings[first]) or re.search("共有|配偶|租|成员|子女|家[属人]|同住", headings[first])
    )  # zh only
    heads = {name for at in headings if at not in members for name in samples.get(at, ())}
    if columns.relation is not None and len(members) == 1 and heads & {*samples.get(members[0], ())}:
        first = members[0]
        is_of_owners = False
    elif is_of_owners and first not in owners:
        first = owners[0]
    columns.names = [NameColumn(first, True)]
    for at, heading in headings.items():
        is_alike = heading.rstrip(_ORDINALS) == headings[first].rstrip(_ORDINALS)
        is_family = _FAMILY.search(heading) or is_alike or (is_of_owners and at in owners)
        if at != first:
            is_certain = keys.get(at) == OTHER_NAMES or bool(is_family and not _TENANT.search(heading))
            columns.names.append(NameColumn(at, is_certain))


def _is_name_column(heading: str, cells: Sequence[Value]) -> bool:
    """Return whether a column's heading says that it holds residents' names, or its cells look so."""
    is_named = _NAMED.search(heading) is not None
    is_fact = PERSONAL.search(_GROUP_WORDS.sub("", heading)) is not None
    if _MANNER.search(heading) and not any(read_names(str(cell)).has_name for cell in cells):
        return False
    if _OUTSIDER.search(heading) or is_named != is_fact:
        return is_named and not _OUTSIDER.search(heading)
    named = [cell for cell in cells if read_names(str(cell)).has_name]
    return 2 * len(named) > len(cells) and 3 * len(set(named)) > len(named)


def _add_detail_columns(columns: ListColumns, found: Headings) -> None:
    """Give each column of phones, ID numbers or ages to the names that its heading means, or else to the first names.

    A further such column is about the names before it.
    """
    keys = {position: key for key, position in found.places.items() if key in _DETAILS}
    for key, pattern in _DETAILS.items():
        keys |= {at: key for at in columns.unknown if re.search(pattern, columns.headings[at])}
    first = columns.names[0]
    for position, key in sorted(keys.items()):
        whose = re.sub(f"(?:联系|移动|固定)?(?:{_DETAILS[key]}).*", "", columns.headings[position])  # zh only
        before = sorted(
            (column for column in columns.names if column.position < position),
            key=lambda column: column.position,
        )
        named = [column for column in before if whose and whose in columns.headings[column.position]]
        if named or not whose or (found.places.get(key) == position and not _OUTSIDER.search(whose)):
            owner = (named or (before if key in first.details else []) or [first])[-1]
            if owner.details.setdefault(key, position) == position and position in columns.unknown:
                columns.unknown.remove(position)
