"""Pure construction of the area hierarchy from workbook rows, and lookup of areas by loosely written names."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import replace

from micro_projects.community.places.name_matching import LEVELS, Key, Names, shorten_grid, standardize_name
from micro_projects.kernel.refusal import N_
from micro_projects.onboarding import area_names, cell_parsers
from micro_projects.onboarding.plan import NewPlace, Remark, WorkbookRow

TWICE = N_("“%(place)s”和第%(other)d行重复。")
TWO_HOMES = N_(
    "“%(place)s”在第%(other)d行属于%(above)s，同一社区不能属于两个街道。如确为两个同名社区，请各写一行，"
    "并分别填写辖区编号（如 WJ-LY）。"
)
NO_ABOVE = N_("未填写“%(place)s”所属的街道或社区。")
TOO_LONG = N_("辖区名称过长或含有无效字符：%(place)s。")
NO_PLACE = N_("未找到辖区“%(place)s”。")
SEVERAL = N_("名为“%(place)s”的辖区有%(count)d个，请同时写明上级辖区，例如%(example)s。")
CODE_TAKEN = N_("辖区编号“%(code)s”已被“%(place)s”使用。")
ODD_CODE = N_("编号“%(code)s”未被采用，暂按名称拼音生成。编号用于网址和文件号，请按 %(example)s 的格式填写。")
_CODES = ("LJ", "WJ", "WJ-LY", "WJ-LY-G1")
"""Example codes, by level."""
_OFFICE = re.compile("(?:[局办科所站室部]|中心|政府|党委|[委员事]会|本级|机关)$")  # zh only
_NAME = re.compile(r"[^\W_][\w·（）()\-#]{0,39}")


def _fill_contact_details(community: NewPlace, grids: Sequence[WorkbookRow]) -> NewPlace:
    """Fill in a community's missing address and phone.

    Use values on which the grid rows agree, but no grid worker's phone, which may be personal.
    """

    def get_common_value(column: str) -> str:
        """Return the column's value if all grid rows that fill it agree, otherwise an empty string."""
        values = {row.cells[column] for row in grids if row.cells.get(column)}
        return values.pop() if len(values) == 1 else ""

    phone = "" if any(row.cells.get("warden") for row in grids) else get_common_value("phone")
    return replace(
        community, address=community.address or get_common_value("address"), phone=community.phone or phone
    )


def _is_code(text: str, depth: int) -> bool:
    """Return whether `text` is a valid code for an area at this depth (1 is the district)."""
    return bool(re.fullmatch("[A-Z]{2,8}" + "-[A-Z0-9]{1,8}" * _CODES[depth - 1].count("-"), text.upper()))


def _normalize_key(key: Key) -> Key:
    if len(key) == 4:
        return (*key[:-1], shorten_grid(key[3], key[2]))
    return (*key[:-1], standardize_name(LEVELS[len(key) - 1], key[-1]))


class Tree:
    """The existing areas together with those that a file adds."""

    def __init__(self, known: Mapping[Key, str]) -> None:
        """Start the area hierarchy for a setup import; `known` maps each existing area's path of names to its code."""
        self.codes = dict(known)
        self.new: list[NewPlace] = []
        self.faults: list[Remark] = []
        self.odd: list[Remark] = []
        """Notes about supplied codes that could not be used."""
        self.contacts: list[NewPlace] = []
        """Existing communities, with the address and phone given in the file."""
        self._at: dict[tuple[str, Key], int] = {}
        self._taken = {code: key for key, code in reversed(self.codes.items())}
        self._homes: dict[str, dict[Key, int]] = {}
        """Community name -> its keys in the file, each with its first row number."""
        self._sure = set(known)
        """Areas that exist or have an explicit code. Two of these may share a name without being a typo."""
        self._there = self._names = Names(known)
        self._named = len(known)
        self._usual = {_normalize_key(key): key for key in known}

    def add(self, key: Key, code: str = "", address: str = "", phone: str = "") -> None:
        """Add an area and any missing ancestors, generating codes as needed. Existing areas are unchanged."""
        for depth in range(1, len(key) + 1):
            prefix = key[:depth]
            if prefix in self.codes:
                continue
            level = LEVELS[depth - 1]
            parent_code = self.codes.get(prefix[:-1], "")
            is_leaf = depth == len(key)
            area_code = (
                code if is_leaf and code else area_names.code(level, prefix[-1], parent_code, self._taken)
            )
            self.codes[prefix] = area_code
            self._taken.setdefault(area_code, prefix)
            self._usual.setdefault(_normalize_key(prefix), prefix)
            contact_details = (address, phone) if is_leaf else ("", "")
            self.new.append(
                NewPlace(prefix, area_code, area_names.english(level, prefix[-1]), *contact_details)
            )

    def read(self, lines: Iterable[WorkbookRow], district: Key) -> None:
        grids: dict[Key, list[WorkbookRow]] = {}
        existing = {key: NewPlace(key, code, "") for key, code in self.codes.items() if len(key) == 3}
        for row in lines:
            cells = row.cells
            street = cells.get("subdistrict", "")
            community = cells.get("community", "")
            key = self._meant(district, filter(None, (street, community, cells.get("grid", ""))))
            if _is_code(cells.get("code", ""), len(key)):
                self._sure.add(key)
            if len(key) == len(district) or self._wrong(row, key, street, community):
                continue
            self._at[row.sheet, key] = row.line
            if len(key) >= 3:
                self._homes.setdefault(key[2], {}).setdefault(key[:3], row.line)
            code = "" if key in self.codes else self._code(row, len(key))
            self.add(key, code, cells.get("address", ""), cells.get("phone", ""))
            if len(key) == 4:
                grids.setdefault(key[:3], []).append(row)
            elif key in existing:
                existing[key] = replace(
                    existing[key], address=cells.get("address", ""), phone=cells.get("phone", "")
                )
        self.new = [
            _fill_contact_details(place, grids[place.key]) if place.key in grids else place
            for place in self.new
        ]
        grid_counts = Counter[Key](key[:3] for key in self.codes if len(key) == 4)
        # A community's contact details are inferred only if the file lists all its grids.
        fully_listed = {key: rows for key, rows in grids.items() if len(rows) == grid_counts[key]}
        self.contacts = [
            _fill_contact_details(place, fully_listed.get(key, ())) for key, place in existing.items()
        ]

    def add_implied(self, district: Key, path: Sequence[str], closed: Container[int]) -> None:
        """Add the areas on a path named beside a person, except at the `closed` depths."""
        key = self._meant(district, path)
        for depth in range(2, len(key) + 1):
            if key[:depth] not in self.codes and (depth in closed or not _NAME.fullmatch(key[depth - 1])):
                return
            self.add(key[:depth])

    def list_names(self, under: Key, depths: Container[int]) -> list[str]:
        """Return an unambiguous name for each area of these depths below `under`."""
        keys = [key for key in self.codes if len(key) in depths and key[: len(under)] == under]
        counts = Counter(key[-1] for key in keys)
        return [key[-1] if counts[key[-1]] == 1 else "".join(key[-2:]) for key in keys]

    def _meant(self, key: Key, below: Iterable[str]) -> Key:
        """Follow the names `below` from `key`, resolving variant spellings of known areas."""
        for name in below:
            matches = [candidate for candidate in self._there.found(name, key) if candidate[:-1] == key]
            key = (*key, name)
            if key not in self.codes:
                key = matches[0] if len(matches) == 1 else self._usual.get(_normalize_key(key), key)
        return key

    def _code(self, row: WorkbookRow, depth: int) -> str:
        """Return the row's explicit code, if any; a malformed one gets a note, and a taken one a fault."""
        code = row.cells.get("code", "").upper()
        example = _CODES[depth - 1]
        if code and not _is_code(code, depth):
            self.odd.append(Remark(row.sheet, row.line, ODD_CODE, {"code": code[:20], "example": example}))
            return ""
        if code in self._taken:
            other = self._taken[code][-1]
            self.faults.append(Remark(row.sheet, row.line, CODE_TAKEN, {"code": code, "place": other}))
        return code

    def _wrong(self, row: WorkbookRow, key: Key, street: str, community: str) -> bool:
        """Record a fault and return True for a bad name, no parent, a duplicate or two subdistricts."""

        def record_fault(message: str, **facts: object) -> bool:
            self.faults.append(Remark(row.sheet, row.line, message, facts))
            return True

        bad = next((part for part in key if not _NAME.fullmatch(part)), None)
        if bad is not None:
            return record_fault(TOO_LONG, place=bad[:40])
        if (row.cells.get("grid") and not community) or (community and not street):
            missing = "subdistrict" if community else "community"
            self.faults.append(
                Remark(row.sheet, row.line, NO_ABOVE, {"place": community or key[-1]}, missing)
            )
            return True
        if (row.sheet, key) in self._at and len(key) > 2 and "name" not in row.cells:
            return record_fault(TWICE, place=key[-1], other=self._at[row.sheet, key])
        if community:
            for other, line in self._homes.get(key[2], {}).items():
                if other != key[:3] and not {other, key[:3]} <= self._sure:
                    return record_fault(TWO_HOMES, place=community, other=line, above=other[1])
        return False

    def find(self, typed: str, under: Key = ()) -> Key | Remark:
        """Return the key of the matching area below `under`, or a `Remark` if none or several match."""
        if self._named != len(self.codes):
            self._names = Names(self.codes)
            self._named = len(self.codes)
        matches = self._names.found(typed, under)
        if not matches and len(under) == 3:
            matches = self._names.found(shorten_grid(typed, under[2]), under)
        if not matches and (office := _OFFICE.search(typed) or re.search(r"[\s/>\-—·]", typed)):
            path = cell_parsers.split_path(typed)  # an office is named after its area: 云岭区民政局
            if office.re is _OFFICE or len(path) > 1:
                matches = self._names.found("".join(path.values()), under)
            if not path and typed.startswith(("区", "县")):  # zh only
                matches = [next(iter(self.codes))[:1]]
        if len(matches) == 1:
            return matches[0]
        if not matches:
            return Remark("", 0, NO_PLACE, {"place": typed[:40]})
        example = "".join(matches[0][-2:])
        return Remark("", 0, SEVERAL, {"place": typed[:40], "count": len(matches), "example": example})
