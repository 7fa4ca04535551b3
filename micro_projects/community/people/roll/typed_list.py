"""Read a list of residents that has no headings, as typed in a chat, line by line."""

from __future__ import annotations

import re
from collections.abc import Sequence
from unicodedata import normalize

from micro_projects.community.people.roll.file_columns import MOST, WITH_HOME
from micro_projects.kernel.refusal import N_, require
from micro_projects.tables import Note, ParsedTable, cell_types
from micro_projects.tables.columns import CellError, ColumnFormat, normalize_heading
from micro_projects.tables.delimited import MARKS
from micro_projects.tables.reading import NO_ROWS, TOO_MANY_ROWS
from micro_projects.tables.rows import Fault, Row

_LONGEST_LINE = 120
_HEADING_LINES = 30
_MOST_TO_CHECK = 200
_NO_FLAT = N_(
    "“%(typed)s”中没有房号，或不止一个。请改成“张三 6栋302”的样子，每户一行；不是居民的，请删除该行。"
)
_NO_NAME = N_(
    "“%(typed)s”中的姓名无法确定。请删去备注，多个姓名用顿号分开；仍无法读取的，请改用带列名的表格。"
)
_WHOSE_PHONE = N_("“%(typed)s”中的电话无法确定。请每人一行，最多填写一个完整的号码。")
_TITLE = N_("第 %(line)d 行“%(typed)s”视为标题，不导入。")
_CHECK_NAMES = N_("请核对以下各行读出的姓名：%(names)s")

_NUMERAL = "[零〇一二两三四五六七八九十百]"  # zh only
_UNIT = "(?:号楼|#楼|单元|[栋棟幢座楼层期区号门#/-])"  # zh only
_NUMBER = "(?<![0-9A-Za-z])[A-Za-z]?[0-9]{1,5}[A-Za-z]?(?![0-9A-Za-z])"
# Numerals that run on from a name could end it, so only a lone one counts there.
_SPELLED = rf"(?<![^\W园苑区期栋幢座楼元]){_NUMERAL}{{1,3}}|(?<!{_NUMERAL}){_NUMERAL}"  # zh only
_FLAT = re.compile(
    rf"(?:(?:{_NUMBER}|(?<![A-Za-z])[A-Za-z]|{_SPELLED}) ?{_UNIT}[\s,-]*){{0,5}}"
    rf"(?:{_NUMBER}|(?<=[栋幢座楼元]){_NUMERAL}{{3,4}})"  # zh only
    r"(?:室|[号房户栋幢座](?!\w)|(?![号房户栋幢座楼年月日]|单元))"  # zh only
)
_PHONE = re.compile(
    r"(?:(?<!\d)(?:\+?86[ -]?)?|(?<=\D\d{3})|(?<=\D\d{4}))1[3-9]\d[ -]?\d{4}[ -]?\d{4}(?!\d)"
    r"|(?<!\d)(?:0\d{2,3}[ -]?)?\d{7,8}(?!\d)"
)
_LIST_NUMBER = re.compile(r"\(?\d{1,4} ?(?:[、)]|\.(?!\d+(?![\d栋幢座号#-])))")  # zh only
_BARE_NUMBER = re.compile(r"\d{1,3}(?:[\s,:]+(?=\D|\d+[栋幢座号#-])|-(?=[^\x00-\x7f]))")  # zh only
_LABEL = re.compile(r"(?:姓名|房号|(?:联系)?电话|手机号?) ?:|(?<!\w)(?:户主|本人|无)(?!\w)")  # zh only
_SEPARATOR = re.compile(r"[\t,;:|、。/+()~_\"]|(?<![A-Za-z])[ .-]|[ .-](?![A-Za-z])")  # zh only
_SPACED_NAME = re.compile(r"(?<!\w)([^\W\x00-\x7f]) +([^\W\x00-\x7f])(?!\w)")
_ESTATE = re.compile(r"(?<![\w、])\w{1,10}(?:小区|花园|公寓|大厦|[园苑区村路街巷城府湾])[ -]?$")  # zh only
_TITLE_WORD = re.compile("接龙|名单|名册|登记|统计|格式|示例|例如|^例|^#")  # zh only
_NO_HEADINGS = re.compile(r"接龙|格式|^请|(?<!\d)\d{3}(?!\d)")  # zh only
_DASHES = str.maketrans(dict.fromkeys("‐‑‒–—―−", "-"))


def read_typed_list(text: str) -> ParsedTable | None:
    """Return a row for each resident and a fault for each unreadable line, or None if the text is a table."""
    lines = {number: line for number, line in enumerate(text.splitlines(), 1) if line.strip()}
    require(len(lines) <= MOST, TOO_MANY_ROWS, rows=len(lines), most=MOST)
    if _has_headings(list(lines.values())[:_HEADING_LINES]):
        return None
    rows: list[Row] = []
    notes = []
    faults: list[Fault] = []
    doubtful = []
    for number, typed in lines.items():
        line = normalize("NFKC", typed).translate(_DASHES).strip()
        if not (rows or faults) and _is_title(line):
            notes.append(Note(_TITLE, {"line": number, "typed": typed.strip()[:_LONGEST_LINE]}))
            continue
        try:
            names, flat, phone = _read_line(line)
        except CellError as error:
            faults.append(Fault(number, error.why, {"typed": typed.strip()[:_LONGEST_LINE]}))
            continue
        rows += [Row(number, {"name": name, "household": flat, "phone": phone}) for name in names]
        if len(names) > 1 or not all(map(cell_types.is_usual_name, names)):
            doubtful.append(f"{'、'.join(names)}（{flat}）")  # zh only
    if _has_more_columns(list(lines.values())) and (faults or not rows):
        return None
    require(rows or faults, NO_ROWS)
    if doubtful:
        listed = "；".join(doubtful[:_MOST_TO_CHECK])  # zh only
        notes.append(Note(_CHECK_NAMES, {"names": listed + ("…" if doubtful[_MOST_TO_CHECK:] else "")}))
    return ParsedTable(rows, notes, faults, {"name": "姓名", "household": "房号", "phone": "电话"})  # zh only


def _has_headings(lines: Sequence[str]) -> bool:
    """Return whether a line names columns and is divided like the rest, unlike a chat's instructions."""
    has_marks = any(mark in line for line in lines for mark in MARKS)
    for line in lines:
        cells = re.split(f"[{MARKS}]", line) if has_marks else line.split()
        has_heading = any(normalize_heading(cell.strip('"')) in WITH_HOME.names for cell in cells)
        if has_heading and len(cells) > 1 and not _NO_HEADINGS.search(line):
            return True
    return False


def _has_more_columns(lines: Sequence[str]) -> bool:
    """Return whether the lines are a regular table, whose columns staff can name, with more than name and flat."""
    counts = ({line.count(mark) for line in lines} for mark in MARKS)
    return len(lines) > 1 and any(len(count) == 1 and min(count) > 1 for count in counts)


def _is_title(line: str) -> bool:
    """Return whether a line above the first resident only introduces the list."""
    if _LIST_NUMBER.match(line):
        return False
    has_name = any(map(cell_types.is_usual_name, _SEPARATOR.split(line)))
    return bool(_TITLE_WORD.search(line)) or not (has_name or len(line) < 4 or re.search(r"\d", line))


def _read_line(line: str) -> tuple[list[str], str, str]:
    """Return a line's names, flat and phone. Raises `CellError` unless there is one way to read it."""
    if len(line) > _LONGEST_LINE:
        raise CellError(_NO_FLAT)
    phones = _PHONE.findall(line)
    line = _LABEL.sub(",", _PHONE.sub(",", line))
    if len(phones) > 1 or re.search(r"\d{6}", line):
        raise CellError(_WHOSE_PHONE)
    if numbering := _LIST_NUMBER.match(line):
        line = line[numbering.end() :]
        if not (line or phones):  # the next number of a sign-up list
            return [], "", ""
    elif (numbering := _BARE_NUMBER.match(line)) and re.search(r"\d{3}", line[numbering.end() :]):
        line = line[numbering.end() :]
    flats = list(_FLAT.finditer(line))
    if len(flats) != 1:
        raise CellError(_NO_FLAT)
    before = line[: flats[0].start()]
    after = line[flats[0].end() :]
    flat = flats[0][0]
    if (estate := _ESTATE.search(before)) and not cell_types.is_usual_name(estate[0].strip(" -")):
        before = before[: estate.start()]
        flat = estate[0] + flat
    sides = [names for side in (before, after) if (names := _read_names(side))]
    if len(sides) != 1:
        raise CellError(_NO_NAME)
    if phones and len(sides[0]) > 1:
        raise CellError(_WHOSE_PHONE)
    phone = cell_types.telephone(cell_types.compact(phones[0])) if phones else ""
    return sides[0], re.sub(r"[\s,]", "", flat), phone


def _read_names(text: str) -> list[str]:
    """Return the names on one side of a flat. Raises `CellError` if a word may be a remark or two names."""
    words = filter(None, _SEPARATOR.split(_SPACED_NAME.sub(r"\1\2", text)))
    try:
        names: list[str] = [cell_types.NAME.read(word, ColumnFormat("")) for word in words]
    except CellError:
        raise CellError(_NO_NAME) from None
    for name in names:
        has_short_surname = cell_types.is_usual_name(name[:2]) and not name.startswith("欧阳")  # zh only
        runs_on = len(name) > (3 if has_short_surname else 4)
        is_foreign = name.isascii() or "·" in name
        is_remark = len(names) > 1 and "、" not in text and not cell_types.is_usual_name(name)  # zh only
        if len(name) < 2 or (runs_on and not is_foreign) or is_remark:
            raise CellError(_NO_NAME)
    return names
