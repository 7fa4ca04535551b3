"""Pure rules for an address that a list spreads over columns, bands, titles and sheet names."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import astuple, dataclass, replace

from micro_projects.community.people.roll.flat_rules import folded, split_flat
from micro_projects.community.people.roll.household_rules import prefix_door_number
from micro_projects.community.people.roll.name_rules import is_name, read_names
from micro_projects.community.people.roll.rules import LONGEST_HOUSEHOLD, is_none
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.text import normalize_width
from micro_projects.tables.cell_types import compact

PLACE_NAME = re.compile(
    r"\D{1,12}(?:小区|社区|公寓|大厦|广场|宿舍|胡同|别墅|商铺|平房"  # zh only
    r"|[园苑院区村路街道巷弄城府湾庭邸阁轩居里坊庄寨屯楼座栋])"  # zh only
)
"""The name of an estate, street or building."""
_NUMBER = "(?:[A-Za-z]?[0-9]{1,4}[A-Za-z]?|[A-Za-z]|[一二两三四五六七八九十]{1,3})"  # zh only
_BAND = re.compile(
    rf"(?P<place>\D*?)(?P<area>(?:第?(?:{_NUMBER}|[东南西北中])(?:[期区弄巷排组]|号院))*)"  # zh only
    rf"(?P<building>第?(?:{_NUMBER}(?:号楼?|#楼?|[栋幢座])|[甲乙丙丁东南西北][栋幢座]))?-?"  # zh only
    rf"(?P<staircase>第?(?:{_NUMBER}|[东南西北中])(?:单元|[门梯]))?(?P<floor>第?负?{_NUMBER}[层楼F])?"  # zh only
)
_TITLE = re.compile(
    "(?:(?:全体)?(?:业主|住户|居民|村民|人员|产权|房屋|住宅)|花?名[单册]|登记|统计|台账"  # zh only
    "|通讯录|一览|明细|销控).*"  # zh only
)
_BAND_NOISE = re.compile(
    r"\((?:[^()]*[户人套长][^()]*|[^()\d区期座元]*)\)|[共计]+\d+[户人套].*|(?:楼栋?|单元|栋|组)长.*|管家.*"  # zh only
    r"|(?:19|20)\d\d年(?:度|\d+月)?|^[一二三四五六七八九十]+、|^(?:以下[为是]?|楼[栋号]:)"  # zh only
)
_LIST_NAME = re.compile(r"名[单册]|台账|通讯录|一览|明细|表(?![^\W\d])")  # zh only
_NUMBERS = (
    rf"(?<![0-9A-Za-z一二两三四五六七八九十共计])(?:{_NUMBER}[、,至到和及~/-]){{0,30}}{_NUMBER} ?"  # zh only
)
_NAMED_PARTS = (
    re.compile(rf"(?:(?<![第年]){_NUMBERS}[期区]|(?<!\w)[东南西北中]区)+"),  # zh only
    re.compile(rf"{_NUMBERS}(?:号楼|#楼?|[栋幢座])"),  # zh only
    re.compile(rf"(?:{_NUMBERS}|[东南西北中])单元"),  # zh only
)
_STREET_NUMBER = re.compile(r"[^\W\d]{1,12}[路街道巷]\d{1,5}[号弄](?:\d{1,4}号)?(?![楼\d])")  # zh only
_LABELLED_PART = re.compile(rf"(?:楼[栋号]|(单元))号? ?: *({_NUMBER})(?![\w#、,~-])")  # zh only
_WHOLE_FLAT = re.compile(r"(?:[栋幢座楼元#]-?|\d-)\d{3,4}(?![\d年])")  # zh only
_DECORATION = re.compile(r"^[\W_]+|[^\w#]+$|[()【】\[\]·:]")
_REGION = re.compile(
    r"^(?:\w{2,7}?(?:省|自治区))?\w{2,6}?市(?:\w{1,5}?[区县])?(?:\w{2,5}?(?:街道|镇))?(?=\D)"  # zh only
)
_OWN_BUILDING = re.compile(r"[栋幢座#弄巷]|号楼|\d号\d|^[^-]*-.*-\d{3}")  # zh only
_SIDES = "东西南北中左右前后甲乙丙丁"  # zh only
_PART = rf"(?:负?{_NUMBER}?(?:单元|[栋幢座楼层室房号户门梯院排组队社#F{_SIDES}])|[0-9A-Za-z-])"  # zh only
_PART_IN_BRACKETS = re.compile(rf".(?:{_NUMBER}|[{_SIDES}])(?:单元|[期区]).")  # zh only
_ASIDE = re.compile(r"[(\[【][^()\[\]【】]*[)\]】]|[^\w\s#()\[\]【】、,;/&+.·~-]")  # zh only
_TO_DOOR = re.compile(
    r".*?(?<!\d)([1-9]\d?)\d\d(?=-\1\d\d(?!\d))"  # the first of two doors on one floor
    r"|(?:.*?(?<!\d)\d{3,4}(?![\d号弄栋幢座巷#-])|.*?\d号?(?=[、,;&+和及]\d+号)|.*\d)"  # zh only
    rf"(?:(?:,(?=\w{{1,2}}[栋幢座单]))?{_PART}|[零一二三四五六七八九十])*+"  # zh only
)
_FURTHER_DOOR = re.compile(r"(?:[、,;/&+~.-]|[和及与])+((?:\w+[-#])*[^\W和及与]*\d[室房号]?)")  # zh only
_FIGURE = re.compile("[0-9A-Za-z一二两三四五六七八九十]+")  # zh only


@dataclass(frozen=True, slots=True)
class Address:
    """What stands before a door number, largest part first."""

    place: str = ""
    """The estate or street that a band, title or sheet names. It is left out if the whole list is there."""
    area: str = ""
    building: str = ""
    staircase: str = ""
    floor: str = ""

    def continue_with(self, band: Address) -> Address:
        """Return the address below a further band, which replaces its own parts and the smaller ones."""
        parts = astuple(band)
        first = next((level for level, part in enumerate(parts) if part), len(parts))
        area = band.area
        if first == 1 and "期" not in area and (phase := re.match(".+期", self.area)):  # zh only
            area = phase[0] + area
        return replace(Address(*astuple(self)[:first], *parts[first:]), **({"area": area} if area else {}))

    def fill_from(self, other: Address) -> Address:
        """Return this address with the other's parts in place of its empty ones."""
        is_within = "期" in other.area and "期" not in self.area  # zh only
        return Address(
            self.place or other.place,
            other.area + self.area if is_within else self.area or other.area,
            self.building or other.building,
            self.staircase or other.staircase,
            self.floor or other.floor,
        )

    def contradicts(self, other: Address) -> bool:
        """Return whether the two name different areas of one kind, buildings or staircases."""
        pairs = [(self.building, other.building), (self.staircase, other.staircase)]
        if self.area[-1:] == other.area[-1:]:
            pairs.append((self.area, other.area))
        return any(own and theirs and folded(own) != folded(theirs) for own, theirs in pairs)


def read_band(text: str) -> Address | None:
    """Return the address that a band, title or sheet name gives; None if it gives none, or also a door."""
    if len(text) > 60:
        return None
    band = _match_band(text)
    title = _LIST_NAME.search(simplified := to_simplified(text))
    if not title or _WHOLE_FLAT.search(simplified):
        return band
    named = find_address(text)
    if street := _STREET_NUMBER.search(compact(simplified[title.end() :])):
        named = replace(named, place=street[0] + (band.place if band else ""))
        text = _STREET_NUMBER.sub("", simplified)
    if band:
        return replace(band, place=named.place or band.place).fill_from(named)
    return None if named == Address() or read_names(text).has_name else named


def find_address(text: str) -> Address:
    """Return the area, building and staircase that a text names anywhere, each if it names only one."""
    text = to_simplified(normalize_width(text[:200]))
    text = _LABELLED_PART.sub(lambda part: f" {part[2]}{part[1] or '栋'}", text)  # zh only
    found = ("、".join({*map(compact, pattern.findall(text))}) for pattern in _NAMED_PARTS)  # zh only
    return Address("", *("" if re.search("[、,至到和及~/-]", part) else part for part in found))  # zh only


def _match_band(text: str) -> Address | None:
    untitled = _TITLE.sub("", _BAND_NOISE.sub("", to_simplified(compact(text))))
    band = _BAND.fullmatch(_DECORATION.sub("", untitled))
    if band is None or not band[0] or is_name(band[0]):
        return None
    place = band["place"]
    if place and not PLACE_NAME.fullmatch(place) and not (place != band[0] and _TITLE.search(text)):
        return None
    if re.search("[、,至~-]", place):  # zh only
        return None
    if place == band[0] and re.search("[楼座栋阁]$|商铺$|平房$", place):  # zh only
        return Address(building=place)
    return Address(*((part or "").removeprefix("第") for part in band.groups()))  # zh only


def is_house(band: Address, next_door: str) -> bool:
    """Return whether what looks like a band is a house without residents: a house number above no room."""
    return (
        band.building.endswith("号")
        and not band.staircase
        and not re.match(r"\d{3}(?!\d*号)|\d\d?[楼层单]", next_door)
    )  # zh only


def add_unit(part: str, unit: str) -> str:
    """Return a bare number such as ``2`` or ``二`` with its unit, and any other text as it is."""  # zh only
    return part + unit if _FIGURE.fullmatch(part) else part


def compose_flats(homes: Sequence[tuple[Address, str]]) -> list[tuple[Address, str, str]]:
    """Return for each (address, door) of one list the address that applies, the door with its floor, and the flat."""
    has_places = len({address.place for address, _door in homes}) > 1
    floors = [(_read_floor(address.floor), door) for address, door in homes]
    is_floor_in_door = all(
        door[:-2].lstrip("0") == floor for floor, door in floors if floor and re.fullmatch(r"\d{3,4}", door)
    )
    doors_restart = (
        len({floor for floor, door in floors if door.rstrip("室号") in ("1", "01")}) > 1
    )  # zh only
    # Below a building, 1-101 repeats the building only if no door there begins with another number.
    has_units = any(
        (unit := _read_unit(address, door))
        and folded(unit + "栋") != folded(add_unit(address.building, "栋"))  # zh only
        for address, door in homes
    )
    composed = []
    for (address, _door), (floor, door) in zip(homes, floors, strict=True):
        unit = _read_unit(address, door) if has_units else ""
        if unit and re.fullmatch(r"\d+-\d{3,4}\D?", door):
            address = replace(address, staircase=unit)
            door = door.partition("-")[2]
            unit = ""
        if floor.isdigit() and re.fullmatch(r"\d\d?[室号]?" if doors_restart else r"0\d", door):  # zh only
            door = floor + door.rstrip("室号").zfill(2)  # zh only
        elif floor and not _OWN_BUILDING.search(door) and not re.search("[-层楼元]", door):  # zh only
            is_redundant = re.search(r"\d{3}", door) and (
                is_floor_in_door or "楼" not in address.floor
            )  # zh only
            door = door if is_redundant else add_unit(address.floor, "层") + door  # zh only
        address = replace(address, place="", area=(address.place if has_places else "") + address.area)
        flat = (
            address.area + add_unit(address.building, "栋") + door if unit else _compose_flat(address, door)
        )  # zh only
        composed.append((address, door, flat))
    return composed


def _read_floor(floor: str) -> str:
    return floor and folded(add_unit(floor, "层")).rstrip("层楼F").replace("-", "负")  # zh only


def _read_unit(address: Address, door: str) -> str:
    """Return the first number of a door such as ``2-301`` or ``3-01``, below a building without a staircase."""
    found = (
        re.fullmatch(r"(\d{1,2})-(?:\d{3,4}|\d\d?(?:-\d\d?)?)\D?", door)
        if address.building and not address.staircase
        else None
    )
    return found[1] if found else ""


def _compose_flat(address: Address, door: str) -> str:
    if is_none(door):
        return door
    building = add_unit(address.building, "栋")  # zh only
    staircase = add_unit(address.staircase, "单元")  # zh only
    flat = prefix_door_number(door, (address.area, building, staircase))
    return _REGION.sub("", flat) if len(flat) > LONGEST_HOUSEHOLD else flat


def cut_door(cell: str) -> tuple[str, str]:
    """Divide a flat cell into the flat and everything else, such as a remark or further flats. Nothing is lost."""
    if (cell.isalnum() and cell.isascii()) or len(cell) > 2 * LONGEST_HOUSEHOLD or is_none(cell):
        return cell, ""
    asides = [aside for aside in _ASIDE.findall(cell) if not _PART_IN_BRACKETS.fullmatch(aside)]
    words = re.split(r"[\dA-Za-z(]", cell)[0]
    if words and not PLACE_NAME.fullmatch(words) and read_names(words).remarks:  # a shop, an office
        return "", cell
    for aside in asides:
        cell = cell.replace(aside, "", 1)
    end = found.end() if (found := _TO_DOOR.match(cell)) else len(cell)
    if re.fullmatch(r"(?:\(\w+\))+", cell[end:]):  # the asides that were kept
        end = len(cell)
    return cell[:end], cell[end:] + "".join(asides)


def list_doors(door: str, rest: str) -> list[str]:
    """Return all the flats of a cell that `cut_door` divided; nothing unless its rest is only further flats."""
    if not door or _FURTHER_DOOR.sub("", rest):
        return []
    building = door.removesuffix(split_flat(door).door)
    return [
        door,
        *(each if split_flat(each).building else building + each for each in _FURTHER_DOOR.findall(rest)),
    ]


def names_building(door: str) -> bool:
    """Return whether a flat says which building it is in."""
    return _OWN_BUILDING.search(door) is not None


def shorten_address(address: str) -> str:
    """Return a postal address without its province, city, district and sub-district."""
    return _REGION.sub("", address)
