"""Read a list of residents that has no headings, as typed in a chat, line by line."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import astuple, dataclass, replace
from itertools import pairwise, takewhile

from micro_projects.community.people.roll import name_rules
from micro_projects.community.people.roll.address_rules import (
    PLACE_NAME,
    Address,
    is_house,
    names_building,
    read_band,
)
from micro_projects.community.people.roll.file_columns import MOST, WITHOUT_IDS, read_heading
from micro_projects.community.people.roll.flat_rules import split_flat
from micro_projects.community.people.roll.list_reader import (
    NO,
    YES,
    Household,
    ListReader,
    ParsedList,
    People,
    Source,
)
from micro_projects.community.people.roll.name_rules import is_name, read_names
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.text import clean_line, normalize_width
from micro_projects.tables import Choices, Note, Sheet
from micro_projects.tables.columns import CellError, normalize_heading
from micro_projects.tables.delimited import MARKS
from micro_projects.tables.reading import NO_ROWS, SKIPPED, TOO_MANY_ROWS, is_foot
from micro_projects.tables.rows import format_rows

WRITTEN = {"name": "姓名", "household": "房号", "phone": "电话"}  # zh only
"""The columns that a list without headings is read into."""
_LONGEST_LINE = 400
_LONGEST_QUOTE = 120
_HEADING_LINES = 30
_FEW_LINES = 9
_NO_FLAT = N_(
    "“%(typed)s”中没有房号，或不止一个。请改成“张三 6栋302”的样子，每户一行；不是居民的，请删除该行。"
)
_WHOSE_PHONE = N_("“%(typed)s”中的电话无法确定。请每人一行，最多填写一个完整的号码。")
_TITLE = N_("第 %(line)d 行“%(typed)s”视为标题，不导入。")
_FIRST_NUMBER = N_("“%(typed)s”等行开头的数字是什么？")
_FIRST_NUMBERS = {YES: Note(N_("楼栋号或单元号")), NO: Note(N_("序号"))}
_ALSO_FLAT = {"flat": Note(N_("同一户的另一个房号"))}

_NUMERAL = "[零〇一二两三四五六七八九十百]"  # zh only
_UNIT = "(?:号[楼院]|#楼|单元|[栋棟幢座楼樓层期区號号门弄巷排组梯#/-])"  # zh only
_NUMBER = "(?<![0-9A-Za-z])[A-Za-z]?[0-9]{1,5}[A-Za-z]?(?![0-9A-Za-z])"
# Numerals that run on from a name could end it, so only a lone one counts there.
_SPELLED = rf"(?<![^\W园苑区期栋幢座楼元村路街]){_NUMERAL}{{1,3}}|(?<!{_NUMERAL}){_NUMERAL}"  # zh only
_SIDE = r"[东西南北中左右前后]{1,2}(?:[户门室]|(?!\w))"  # zh only
_PART = rf"{_NUMBER}|(?<![A-Za-z])[A-Za-z]|{_SPELLED}|(?<=[栋幢座楼期])(?:[东西南北中]|负\d)"  # zh only
_FLAT = re.compile(
    r"(?:(?<=[巷街路同弄号])[甲乙丙丁])?"  # zh only
    rf"(?:(?:{_PART}) ?{_UNIT}[\s,-]*|(?<![0-9A-Za-z])[0-9]{{1,2}}[ .,](?=[0-9])){{0,6}}"  # zh only
    rf"(?:(?<=[楼层]){_SIDE}|(?:{_NUMBER}|(?<=[栋幢座楼元]){_NUMERAL}{{3,4}})"  # zh only
    rf"(?:室|号(?![楼院])|{_SIDE}|[房户](?!\w)|(?![号栋幢座楼层年月日岁人口]|单元|户(?!主))))"  # zh only
    r"(?:(?:[ ,]\w{1,2}(?:号楼|单元|[栋幢座])){1,2}(?![ ,-]*[0-9]))?"  # zh only
    r"(?:[、/和及]\d{3,4}(?![\d栋幢座号-])室?)*"  # zh only
)
_LIST_NUMBER = re.compile(r"\(?(\d{1,4}) ?(?:[、)]|\.(?!\d+(?![\d栋幢座号#-])))|()[•·*-]")  # zh only
_BARE_NUMBER = re.compile(r"(\d{1,4})(?:[\s,:]+|-(?=[^\x00-\x7f])|\.(?=\d+\D{1,2}\d))")
_FIELD = re.compile(r"([^\W\d]{2,5}) ?[:：]")  # zh only
_NOISE = re.compile(r"(?:房号|住址|地址|门牌号?) ?:|[\d.]+ ?(?:m2|平方?米?)")  # zh only
_LAST_WORD = re.compile(r"(?<![\w、])([^\W\d]{2,14})[ ,-]?$")  # zh only
_TITLE_WORD = re.compile("接龙|名单|名册|登记|统计|格式|示例|例如|^例|^#")  # zh only
_NO_HEADINGS = re.compile(r"接龙|格式|^请(?!问|填写您|输入)|(?<!\d)\d{3}(?!\d)")  # zh only
_DASHES = str.maketrans(dict.fromkeys("‐‑‒–—―−", "-") | dict.fromkeys("\t", ","))


@dataclass(frozen=True, slots=True)
class _Line:
    """A line, divided after the number that may count it."""

    source: Source
    number: str
    text: str
    door: str
    """The door, if the number could also be its building."""


def read_typed_list(text: str, choices: Choices | None = None) -> ParsedList | None:
    """Return a row for each resident and a fault for each unreadable line, or None if the text is a table."""
    lines = [line for line in text.splitlines() if line.strip()]
    require(len(lines) <= MOST, TOO_MANY_ROWS, rows=len(lines), most=MOST)
    if _has_headings(lines):
        return None
    choices = Choices.of(choices)
    reader = ListReader(choices)
    skipped = choices.list_skipped(Sheet("", [[line] for line in text.splitlines()]))
    if skipped:
        reader.notes.append(Note(SKIPPED, {"rows": format_rows([index + 1 for index in sorted(skipped)])}))
    sources = [Source(number, line.strip()) for number, line in enumerate(text.splitlines(), 1)]
    read_lines(reader, [source for source in sources if source.text and source.line - 1 not in skipped])
    settle_first_lines(reader, 0, sources)
    parsed = reader.finish(WRITTEN)
    if _has_more_columns(lines) and len(parsed.faults) > len(parsed.rows) and not parsed.questions:
        return None
    require(parsed.rows or parsed.faults, NO_ROWS)
    return parsed


def read_lines(reader: ListReader, sources: Sequence[Source], address: Address | None = None) -> None:
    """Add to the reader the households in lines of text, which may stand below bands that name a building."""
    lines = [_split_number(source) for source in _join_fields(sources)]
    address = address or Address()
    places = Counter(
        word[1]
        for line in lines
        if (flats := _find_flats(line.text)) and (word := _LAST_WORD.search(line.text[: flats[0].start()]))
    )
    is_counting = _is_counting(lines)
    doors = [line.door for line in lines if line.door]
    # In a short list, a door that recurs may be told apart only by the number before it.
    is_plain = len(set(doors)) == len(doors) or len(doors) > _FEW_LINES
    has_begun = False
    for line, following in zip(lines, [*(line.text for line in lines[1:]), ""], strict=False):
        source = line.source
        quote = {"typed": source.text[:_LONGEST_QUOTE]}
        if (band := read_band(line.text)) and not is_house(band, following):
            address = address.continue_with(band)
        elif (
            _is_heading(line.text)
            or is_foot(line.text, like_a_row=True)
            or not (has_begun or line.number or _has_resident(line.text))
        ):
            reader.notes.append(Note(_TITLE, {"line": source.line, **quote}))
        elif re.search(r"\w", line.text):
            has_begun = True
            answer = NO
            if line.door and not (is_counting and (is_plain or address.building)):
                options = _FIRST_NUMBERS | (_ALSO_FLAT if len(line.number) > 2 else {})
                answer = reader.ask((_FIRST_NUMBER, *options), source, Note(_FIRST_NUMBER, quote), options)
            try:
                if not answer:
                    raise CellError(_FIRST_NUMBER)
                readings = {YES: f"{line.number}-{line.door}", "flat": f"{line.number}/{line.door}"}
                text = line.text.replace(line.door, readings.get(answer, line.door), 1)
                reader.households += _read_line(source, text, address, places)
            except CellError as error:
                reader.set_aside(source, Note(error.why, quote))


def settle_first_lines(reader: ListReader, start: int, sources: Iterable[Source]) -> None:
    """Ask about an address in the lines above the households from `start` on, unless it is an example's."""
    if households := reader.households[start:]:
        above = takewhile(lambda source: source.line < households[0].source.line, sources)
        titles = (source.text for source in above if not _find_flats(source.text[:_LONGEST_LINE]))
        reader.households[start:] = reader.settle_titles(households, titles)


def _join_fields(sources: Sequence[Source]) -> list[Source]:
    """Join the lines of a record that has one labelled field on each, until its first label recurs."""
    joined: list[Source] = []
    labels: list[str] = []
    for source in sources:
        field = _FIELD.match(source.text)
        label = field[1] if field and normalize_heading(field[1]) in WITHOUT_IDS.names else ""
        if label and labels and label not in labels:
            joined[-1] = replace(joined[-1], text=f"{joined[-1].text} {source.text}")
            labels.append(label)
        else:
            joined.append(source)
            labels = [label] if label else []
    return joined


def _split_number(source: Source) -> _Line:
    """Divide a line after the number that may count it. One without a mark does so only before a flat."""
    text = re.sub("^[①-⑳]", "-", source.text[: _LONGEST_LINE + 1]).translate(_DASHES)
    text = clean_line(normalize_width(text)).strip(", ")
    number = _LIST_NUMBER.match(text) or _BARE_NUMBER.match(text)
    rest = text[number.end() :].strip() if number else text
    flat = next(iter(_find_flats(rest)), None)
    has_building = flat is not None and (names_building(flat[0]) or "-" in flat[0])
    if number is None or (number.re is _BARE_NUMBER and not (flat and (len(number[1]) < 3 or has_building))):
        return _Line(source, "", text, "")
    is_open = flat and not names_building(flat[0]) and (number.re is _BARE_NUMBER or not has_building)
    is_bare = flat and number[1] and is_open and (number.re is _BARE_NUMBER or not flat.start())
    return _Line(source, number[1] or "0", rest, flat[0] if flat and is_bare else "")


def _find_flats(text: str) -> list[re.Match[str]]:
    return [*_FLAT.finditer(name_rules.PHONE.sub(lambda phone: "\0" * len(phone[0]), text))]


def _is_counting(lines: Sequence[_Line]) -> bool:
    """Return whether the lines count up from one, perhaps again in each building."""
    numbers = [int(line.number) for line in lines if line.number]
    steps = sum(later == earlier + 1 or later == 1 < earlier for earlier, later in pairwise([0, *numbers]))
    return 5 * steps >= 4 * len(numbers)


def _is_heading(line: str) -> bool:
    words = re.split(rf"[\s{MARKS}]+", line)
    return (
        not _NO_HEADINGS.search(line) and sum(read_heading(word) in WITHOUT_IDS.names for word in words) > 1
    )


def _has_headings(lines: Sequence[str]) -> bool:
    """Return whether a line names columns and is divided like the rest, unlike a chat's instructions."""
    has_marks = any(mark in line for line in lines[:_HEADING_LINES] for mark in MARKS)
    for position, line in enumerate(lines[:_HEADING_LINES]):
        cells = re.split(f"[{MARKS}]", line) if has_marks else line.split()
        has_heading = any(read_heading(cell.strip('"')) in WITHOUT_IDS.names for cell in cells)
        if has_heading and len(cells) > 1 and not _NO_HEADINGS.search(line):
            # Spaces also divide names, and do not mark an empty cell.
            widths = {len(row.split()) for row in lines[position:]}
            return has_marks or widths <= {1, len(cells)} or not _is_heading(line)
    return False


def _has_more_columns(lines: Sequence[str]) -> bool:
    """Return whether the lines are a regular table, whose columns staff can name, with more than name and flat."""
    counts = ({line.count(mark) for line in lines} for mark in MARKS)
    return len(lines) > 1 and any(len(count) == 1 and min(count) > 1 for count in counts)


def _has_resident(line: str) -> bool:
    """Return whether a line above the first resident may be more than an introduction to the list."""
    return not _TITLE_WORD.search(line) and (
        len(line) < 4 or read_names(line).has_name or bool(_FLAT.search(line))
    )


def _read_line(source: Source, line: str, address: Address, places: Mapping[str, int]) -> list[Household]:
    """Return a line's households. Raises `CellError` unless each flat has its own names."""
    if len(source.text) > _LONGEST_LINE:
        raise CellError(_NO_FLAT)
    line = _NOISE.sub(",", line)
    if re.search(r"\d{6}", name_rules.PHONE.sub(",", line)):
        raise CellError(_WHOSE_PHONE)
    flats = _find_flats(line)
    if flats and (band := read_band(line[: flats[0].start()])) and band != Address(band.place):
        if len(re.findall(r"[^\s,:()【】\[\]-]", line[: flats[0].start()])) > len("".join(astuple(band))):
            raise CellError(_NO_FLAT)  # a band ignores remarks, which here may be about these people
        return _read_line(source, line[flats[0].start() :], address.continue_with(band), places)
    if not flats:
        raise CellError(_NO_FLAT)
    edges = [0, *(edge for flat in flats for edge in flat.span()), len(line)]
    gaps = [line[start:end] for start, end in zip(edges[::2], edges[1::2], strict=True)]
    place, gaps[0] = _cut_place(gaps[0], gaps[1], places)
    if len(flats) == 1:
        cells = [_join_sides(*gaps)]
    else:
        cells = [read_names(gap) for gap in gaps]
        unused = cells.pop(-1 if cells[0].mentions else 0)
        if unused.mentions or unused.remarks or not all(cell.mentions or cell.remarks for cell in cells):
            raise CellError(_NO_FLAT)
    households: list[Household] = []
    for flat, cell in zip(flats, cells, strict=True):
        door = re.sub(r"[\s,]", "", re.sub(r"(?<=\d)[ .,]+(?=\d)", "-", flat[0]))
        home = Address(address.place, address.area) if place or names_building(door) else address
        if households and not split_flat(door).building:
            door = households[0].door.removesuffix(split_flat(households[0].door).door) + door
            home = households[0].address
        home = Address() if place and not place.endswith("区") else home  # zh only
        households.append(Household(source, replace(home, area=place or home.area), door, [People(cell)]))
    return households


def _cut_place(before: str, after: str, places: Mapping[str, int]) -> tuple[str, str]:
    """Return the estate or street at the end of the text before a flat, if there is one, and the rest."""
    word = _LAST_WORD.search(before)
    if word is None:
        return "", before
    rest = before[: word.start()]
    has_names_after = read_names(after).has_name
    has_names = has_names_after or bool(read_names(rest).mentions)
    if PLACE_NAME.fullmatch(word[1]):
        is_place = has_names and (has_names_after or places[word[1]] > 1 or not is_name(word[1]))
    else:
        cell = read_names(word[1])
        is_place = has_names and places[word[1]] > 1 and bool(cell.mentions) and not is_name(word[1])
    return (word[1], rest) if is_place else ("", before)


def _join_sides(before: str, after: str) -> name_rules.NameCell:
    """Return the people around a flat. Names on both sides may be a nickname and a name, or one and a remark."""
    cell = read_names(f"{before},{after}")
    if (first := read_names(before)).has_name:
        count = len(first.mentions)
        cell.mentions[count:] = [mention.doubt() for mention in cell.mentions[count:]]
    return cell
