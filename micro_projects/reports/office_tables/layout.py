"""Pure rules for where a sheet's list is: its heading, body and summary rows. The clerk can correct each."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import pairwise

from micro_projects.kernel.refusal import N_
from micro_projects.reports.office_tables.meanings import is_known_heading
lazy from micro_projects.reports.office_tables.grid import Grid
lazy from micro_projects.reports.office_tables.opening import MOST_COLUMNS

SUMMARIES = {
    "total": N_("合计行"),
    "opening": N_("期初余额行"),
    "cumulative": N_("本年累计行"),
    "closing": N_("期末余额行"),
}
_SUMMARY_WORDS = {
    "total": r"(本[月期页]|当月|总|全[区街镇]\w?|金额|资金)?(合计|总计|共计|汇总)(?!划)"  # zh only
    r"|本[月期](小计|发生额?)$",  # zh only
    "opening": r"(上[月期年]末?|期初|月初|年初)(结转|结余|结存|余额|数)$|承[上前]页|期初$",  # zh only
    "cumulative": r"(本年|全年|年度|年初至\w{1,3})?累计(发生额?|合计|数)?$",  # zh only
    "closing": r"(本[月期]末?|期末|月末)(结余|结存|余额)$|结转下[月期]$",  # zh only
}
_SUBTOTAL = re.compile(r".{0,12}(小计|合计)(\(.*|（.*)?")  # zh only
_FOOTER = re.compile(
    r"(填表|填报|制表|审核|审批|复核|经办|负责|单位负责|联系|报账|盖章|签字|签名|主任|书记|会计|出纳)"  # zh only
    r"[人员]?([(（].{1,5}[)）])?$|[^:：]{0,12}(签字|盖章|签章)|[^:：\d]{1,14}[:：]|(备?注|(填表)?说明)(\d|$)"  # zh only
)
_COLUMN_NUMBER = re.compile(r"[(（]?(\d{1,2}|[甲乙丙丁A-Z])[)）]?(=.*)?|栏次|[-—]+|[①-⑳](=.*)?")  # zh only
_NUMBER = re.compile(r"[\d.,%-]+")
_SEARCHED_ROWS = 15
_MOST_HEADING_ROWS = 5
_FEWEST_COLUMNS = 3


@dataclass(frozen=True, slots=True)
class Layout:
    """Rows count from 1, and each range includes its last."""

    heading_first: int
    heading_last: int
    body_first: int
    body_last: int
    summaries: Mapping[str, int] = field(default_factory=dict)
    """The row of each of `SUMMARIES` that the table has."""

    @property
    def heading(self) -> range:
        return range(self.heading_first, self.heading_last + 1)

    @property
    def body(self) -> range:
        return range(self.body_first, self.body_last + 1)

    def resize(self, rows: int) -> Layout:
        """Return the layout once the body has this many rows."""
        shift = rows - len(self.body)
        moved = {name: row + shift * (row > self.body_last) for name, row in self.summaries.items()}
        return replace(self, body_last=self.body_last + shift, summaries=moved)


def find_layout(grid: Grid) -> Layout | None:
    """Return None for a sheet that is no list, such as a form about one project."""
    blocks = [block for row in sorted(grid.rows)[:_SEARCHED_ROWS] if (block := _find_block(grid, row))]
    if not blocks:
        return None
    heading = max(blocks, key=lambda block: _score(grid, block))  # the first of equals
    columns = find_columns(grid, heading)
    if _numbers_columns(grid, heading.stop, columns):
        heading = range(heading.start, heading.stop + 1)
    layout = _find_body(grid, heading, columns)
    return layout if layout and not _is_form(grid, layout, columns) else None


def find_columns(grid: Grid, heading: range) -> range:
    """Return the longest run of columns with a heading. A single one between others may lack it."""
    named = [
        column for column in range(1, MOST_COLUMNS + 1) if any(grid.get_shown(row, column) for row in heading)
    ]
    runs: list[range] = []
    for column in named:
        is_joined = runs and (
            column == runs[-1].stop or (column == runs[-1].stop + 1 and (heading[-1], column) in grid.framed)
        )
        runs.append(range(runs.pop().start if is_joined else column, column + 1))
    return max(runs, key=len, default=range(0))


def read_heading(grid: Grid, heading: range, column: int) -> list[str]:
    """Return a column's headings from the widest to its own, without a row that only numbers the columns."""
    levels = (squeeze(grid.get_shown(row, column)) for row in heading)
    return [level for level in dict.fromkeys(levels) if level and not _COLUMN_NUMBER.fullmatch(level)]


def list_plain_rows(grid: Grid, layout: Layout, columns: range) -> list[int]:
    """Return the body's rows that hold a record, as opposed to subtotals and bands."""
    rows = [row for row in layout.body if not _SUBTOTAL.fullmatch(_read_label(grid, row, columns))]
    rows = rows or list(layout.body)
    patterns = {row: list_spans(grid, row, columns) for row in rows}
    counts = Counter(patterns.values())
    usual = max(counts, key=lambda spans: (len(spans) >= _FEWEST_COLUMNS, counts[spans], len(spans)))
    return [row for row in rows if patterns[row] == usual]


def list_spans(grid: Grid, row: int, columns: range) -> tuple[range, ...]:
    """Return the columns that each of a row's cells covers."""
    if row not in grid.merged_rows:
        return _list_single_spans(columns)
    areas = (grid.get_area(row, column) for column in columns)
    return tuple(dict.fromkeys(range(area.left, area.right + 1) for area in areas))


@lru_cache(maxsize=16)
def _list_single_spans(columns: range) -> tuple[range, ...]:
    return tuple(range(column, column + 1) for column in columns)


def squeeze(text: str) -> str:
    """Remove the spaces and line breaks with which Chinese headings are spread out."""
    return re.sub(r"(?<![A-Za-z]) | (?![A-Za-z])", "", " ".join(text.split()))


def _find_block(grid: Grid, first: int) -> range | None:
    """Return the heading that begins in this row, if one does."""
    texts = grid.rows[first]
    labels = sum(bool(re.search("[:：]", text.partition("\n")[0][:15])) for text in texts.values())
    if len(texts) < 2 or labels * 2 >= len(texts) or first in grid.hidden_rows:
        return None
    last = max(grid.get_area(first, column).bottom for column in texts)
    while last - first < _MOST_HEADING_ROWS and _has_subheadings(grid, last):
        last = max(grid.get_area(last + 1, column).bottom for column in grid.rows[last + 1])
    block = range(first, last + 1)
    columns = find_columns(grid, block)
    names = {tuple(read_heading(grid, block, column)) for column in columns} - {()}
    if len(block) > _MOST_HEADING_ROWS or len(names) < _FEWEST_COLUMNS:
        return None
    gaps = sum(not read_heading(grid, block, column) for column in columns)
    return block if gaps * 5 <= len(columns) else None


def _has_subheadings(grid: Grid, row: int) -> bool:
    """Return whether the next row divides a heading of this row that spans several columns."""
    below = grid.rows.get(row + 1, {})
    if any(_NUMBER.fullmatch(text) for text in below.values()):
        return False
    parents = Counter(grid.get_area(row, column) for column in below if grid.get_shown(row, column))
    return any(count > 1 for count in parents.values())


def _score(grid: Grid, block: range) -> int:
    columns = find_columns(grid, block)
    headings = {tuple(levels) for column in columns if (levels := read_heading(grid, block, column))}
    numbers = sum(bool(_NUMBER.fullmatch(text)) for row in block for text in grid.rows.get(row, {}).values())
    return len(headings) + sum(map(is_known_heading, headings)) - 2 * numbers


def _numbers_columns(grid: Grid, row: int, columns: range) -> bool:
    texts = [squeeze(text) for column, text in grid.rows.get(row, {}).items() if column in columns]
    numbers = [int(digits[0]) for text in texts if (digits := re.search(r"\d{1,2}", text))]
    is_counting = all(later == earlier + 1 for earlier, later in pairwise(numbers))
    return is_counting and len(texts) * 2 > len(columns) and all(map(_COLUMN_NUMBER.fullmatch, texts))


def _find_body(grid: Grid, heading: range, columns: range) -> Layout | None:
    rows = list(range(heading.stop, max(_list_ruled_or_filled(grid, heading.stop, columns), default=0) + 1))
    summaries: dict[str, int] = {}
    while rows[1:] and (name := _name_summary(grid, rows[0], columns)):
        summaries[name] = rows.pop(0)
    # The last group of summary rows ends the list. Those above it total a part.
    named = {row: name for row in rows if (name := _name_summary(grid, row, columns))}
    if len(named) > 1 and "大写" in _read_label(grid, rows[-1], columns):  # zh only
        named.pop(rows.pop(), None)  # it repeats the total above it in words
    if named and (summaries.get("total") is None or max(named) == rows[-1]):
        end = max(named)
        while end in named and named[end] not in summaries:
            summaries[named[end]] = end
            end -= 1
        rows = rows[: rows.index(end) + 1] if end in rows else []
    if not (rows or summaries or heading.stop in grid.rows):
        rows = [heading.stop]
    while (
        not summaries
        and rows
        and rows[-1] + 1 < min((row for row in grid.rows if row > rows[-1]), default=0) - 1
    ):
        rows.append(rows[-1] + 1)  # unruled room for records, less a line before the signatures
    return Layout(heading.start, heading[-1], rows[0], rows[-1], summaries) if rows else None


def _list_ruled_or_filled(grid: Grid, first: int, columns: range) -> Iterator[int]:
    """Yield the rows below the heading that look like a part of the list."""
    for row in range(first, grid.last_row + 1):
        texts = [text for column, text in grid.rows.get(row, {}).items() if column in columns]
        is_record = bool(texts and _NUMBER.fullmatch(squeeze(texts[0])))
        if _name_summary(grid, row, columns):
            yield row
        elif is_record or not (texts and _FOOTER.match(squeeze(texts[0]))):
            is_ruled = sum((row, column) in grid.framed for column in columns) * 2 > len(columns)
            is_divided = len(list_spans(grid, row, columns)) >= _FEWEST_COLUMNS
            has_formula = any((row, column) in grid.formulas for column in columns)
            if is_divided and (is_ruled or is_record or has_formula or len(texts) >= _FEWEST_COLUMNS):
                yield row


def _read_label(grid: Grid, row: int, columns: range) -> str:
    """Return a row's first words."""
    texts = (squeeze(text) for column, text in grid.rows.get(row, {}).items() if column in columns)
    return next((text for text in texts if not re.fullmatch(r"[\d.,%年月日/—-]+", text)), "")  # zh only


def _name_summary(grid: Grid, row: int, columns: range) -> str:
    label = _read_label(grid, row, columns).rstrip(":：")
    return next((name for name, words in _SUMMARY_WORDS.items() if re.match(words, label)), "")


def _is_form(grid: Grid, layout: Layout, columns: range) -> bool:
    """A form has ruled rows of labels above its grid, or rows that are each divided in their own way."""
    ruled_above = [
        row
        for row in range(1, layout.heading_first)
        if row in grid.rows and sum((row, column) in grid.framed for column in columns) * 2 > len(columns)
    ]
    plain = list_plain_rows(grid, layout, columns)
    spans = list_spans(grid, plain[0], columns)
    own = {grid.get_area(layout.heading_last, column).left for column in columns}
    is_aligned = len(spans) >= _FEWEST_COLUMNS and own <= {span.start for span in spans}
    records = [row for row in layout.body if not _SUBTOTAL.fullmatch(_read_label(grid, row, columns))]
    has_labels_only = not any(
        is_known_heading(tuple(read_heading(grid, layout.heading, column))) for column in own
    )
    is_irregular = len(plain) * 2 < len(records) or (has_labels_only and len(plain) < len(records))
    return len(ruled_above) > _FEWEST_COLUMNS or is_irregular or not is_aligned
