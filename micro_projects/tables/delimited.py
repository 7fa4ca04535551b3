"""Parsing of delimited text (CSV, TSV): decoding, delimiter detection and row splitting."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator

from charset_normalizer import from_bytes

from micro_projects.kernel.refusal import N_, Refusal, Refused, require

MARKS = ",\t;，；|"  # zh only
SEEN_FIRST = 60
"""Number of leading lines used to detect the delimiter."""

NOT_TEXT = Refusal(
    "not_csv",
    N_("该文件不是表格或文本文件，无法打开。"),
    N_("请在表格软件中另存为 XLSX 或 CSV 后上传。"),
    422,
)
OPEN_QUOTE = Refusal(
    "open_quote",
    N_("第 %(row)d 行有未配对的双引号，其后内容被合并为一个单元格。"),
    N_("请删除该双引号，或直接上传原表格文件（XLSX）。"),
    422,
)
_ENCODINGS = ["utf_8", "gb18030", "utf_16"]
_CONTROL = re.compile("[\x01-\x08\x0e-\x19]|\n\0|\0\n")
_END = "\uffffend"
_SEP_DECLARATION = re.compile(r"sep=(.)\r?\n", re.IGNORECASE)
_FORMULA_TEXT = re.compile(r'="([^"]*)"')


def decoded(data: bytes) -> str:
    """Decode a file of UTF-8, GB18030 or marked UTF-16. Raises `Refused` (422) if it is not such text."""
    # An empty sample turns off guessing by style, which takes short UTF-8 with symbols for GB18030.
    matches = from_bytes(data, cp_isolation=_ENCODINGS, steps=1, chunk_size=0, preemptive_behaviour=False)
    text = str(matches.best() or "")
    require(text.strip("\0") and not _CONTROL.search(text[:4096]), NOT_TEXT)
    return text.replace("\0", "")  # some banks pad cells


def detect_delimiters(text: str) -> list[str]:
    """List the most frequent first; `sep=` declares the only one, and a comma is the fallback."""
    declaration = _SEP_DECLARATION.match(text)
    if declaration:
        return [declaration[1]]
    start = "\n".join(text[:100_000].splitlines()[:SEEN_FIRST])
    return sorted((mark for mark in MARKS if mark in start), key=start.count, reverse=True) or [","]


def split_rows(text: str, mark: str) -> list[list[str]]:
    """Split at `mark`, keeping empty rows so that row numbers match a spreadsheet's."""
    declaration = _SEP_DECLARATION.match(text)
    return list(_parse_rows(text[declaration.end() :] if declaration else text, mark))


def _parse_rows(text: str, delimiter: str) -> Iterator[list[str]]:
    """Yield the CSV rows, using a sentinel line to detect an unclosed quote."""
    end = "" if text.endswith(("\n", "\r")) else "\n"
    reader = csv.reader(io.StringIO(f"{text}{end}{_END}", newline=""), delimiter=delimiter)
    number = 0
    try:
        for number, row in enumerate(reader, 1):
            if row == [_END]:
                return
            require(not (row and row[-1].endswith(_END)), OPEN_QUOTE, row=number)
            yield [_unwrap_text_formula(cell) if cell[:2] == '="' else cell for cell in row]
    except csv.Error as error:
        raise Refused(OPEN_QUOTE, row=number + 1) from error


def _unwrap_text_formula(cell: str) -> str:
    """Convert ``="0012"``, which exporters use to mark a number as text, to ``'0012``."""
    match = _FORMULA_TEXT.fullmatch(cell.strip())
    return f"'{match[1]}" if match else cell
