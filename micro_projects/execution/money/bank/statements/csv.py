"""Pure parser for CSV and spreadsheet statements from Chinese online banking.

Handles titles and footers, amounts in two columns or one with a debit/credit mark, and either sort order. Running
balances, where present, are checked line by line.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import pairwise
from unicodedata import normalize

from micro_projects.execution.money.bank.rules import digits, says_sent_back
from micro_projects.execution.money.bank.statements import columns, labels
from micro_projects.execution.money.bank.statements.rules import (
    ParseResult,
    Statement,
    StatementLine,
    require_balanced,
)
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.kernel.text import normalize_width
from micro_projects.tables import Note, cell_types, read_workbook
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import offer_layouts
from micro_projects.tables.reading import PASSED, UNREAD
from micro_projects.tables.rows import Fault, format_rows

FOREIGN = Refusal(
    "statement_not_in_yuan",
    N_("币种为“%(typed)s”，系统仅支持导入人民币账户的对账单。"),
    N_("请从网银下载人民币账户的明细。"),
    422,
)
NEEDS_BALANCES = Refusal(
    "needs_balances",
    N_("该文件缺少余额列，无法核对流水是否完整。"),
    N_("请按纸质或网银对账单，在下方填写期初余额和期末余额后重新上传。"),
    422,
)
_BALANCE_MISSING = Refusal(
    "balance_missing",
    N_("第 %(rows)s 行缺少余额，无法核对流水是否完整。"),
    NEEDS_BALANCES.next,
    422,
)
_ORDER_UNCLEAR = Refusal(
    "statement_order_unclear",
    N_("这些流水发生在同一天，正序和倒序的余额都能衔接，无法判断先后。"),
    NEEDS_BALANCES.next,
    422,
)
QUIET = Refusal(
    "no_lines",
    N_("文件中没有流水记录。"),
    N_("如该期间确无收支，请填写期初余额和期末余额后重新上传；否则请检查是否选错文件。"),
    422,
)
NO_DAY = N_("缺少交易日期。如原为合并单元格，请直接上传网银下载的原文件。")
BAD_DAY = N_("无法识别交易日期“%(typed)s”。")
DAY_COUNT = N_("交易日期被表格软件转换为数字“%(typed)s”，请直接上传网银下载的原文件。")
WHICH_DAY = N_("交易日期“%(typed)s”无法区分月和日，请直接上传网银下载的原文件。")
LATER = N_("交易日期“%(typed)s”晚于今天。")
BAD_SUM = N_("“%(typed)s”不是有效金额。")
NO_SUM = N_("缺少金额。")
TWO_SUMS = N_("借方和贷方都有金额。")
NO_WAY = N_("无法判断是收入还是支出。")
NOT_YUAN = N_("币种为“%(typed)s”，系统仅支持导入人民币账户的对账单。")
LOST_SERIAL = N_("流水号被表格软件改成了“%(typed)s”，请直接上传网银下载的原文件。")
LOST_SUM = N_("金额被表格软件改成了“%(typed)s”，请直接上传网银下载的原文件。")
LOST_NUMBER = N_("对方账号被表格软件改成了“%(typed)s”，请直接上传网银下载的原文件。")
TOO_WIDE = N_("金额中的逗号导致单元格被拆分，此行列数多于表头。请直接上传网银下载的原文件。")
ZERO_LINES = N_("第 %(rows)s 行金额为 0，已跳过。")
OTHER_OWN = N_("文件中包含两个账户的流水，请按账户分别下载。")
NO_OWN = N_("文件中未找到本方账号，无法核对所属账户，请确认所选文件无误。")
BREAKS = N_("余额与上一笔不衔接，其间可能有缺行或改动。")

_FOOT = re.compile(
    "[合总小累共]计|笔数|总额|本页|期初|期末|上期|承前|打印|制表|说明|提示|[Tt]otal"  # zh only
)
_CARRIED = re.compile("(?:期初|期末|上期|承前)(?:余额|结[余转存]|页|(?!\\w))")  # zh only
_DAY = re.compile(
    r"(\d{4})[-/.年](\d{1,2})[-/.月](\d{1,2})日?(?:[ T\-].*)?"  # zh only
    r"|(\d{4})(\d{2})(\d{2})(?:[ T]?\d{2}:?\d{2}.*)?"
)
_DAY_WITHIN = re.compile(r"(20\d{2})[-/.年]?(\d{1,2})[-/.月]?(\d{1,2})")  # zh only
_SCIENTIFIC = re.compile(r"\d(?:\.\d+)?E\+?\d+", re.IGNORECASE)
_NEGATIVE_AMOUNT = re.compile(r"¥?-(\d[\d,.]*)|¥?\(¥?(\d[\d,.]*)\)|¥?(\d[\d,.]*)-")
_AMOUNT_COLUMNS = ("out", "in", "amount", "balance")
_OUT = ("转出", "汇出", "取出", "取款", "减少", *"借支付出往D-")  # zh only
_IN = ("转入", "存入", "汇入", "存款", "增加", *"贷收入进来C+")  # zh only
_MARK = re.compile(
    "([借贷][方记]?|[收支付]款?|[收转存]入|[支转付]出|支取|[出入进][账帐]?|[DC]R?|DEBIT|CREDIT|[+-])?"  # zh only
)


@dataclass(frozen=True, slots=True)
class _Row:
    line: int
    cells: dict[str, str]
    text: str


class _InvalidRow(Exception):  # noqa: N818 - becomes a line of the answer
    def __init__(self, why: str, typed: str = "") -> None:
        """Record an invalid row of a bank statement: `why` is the message, `typed` the offending cell text."""
        super().__init__(why)
        self.why = why
        self.typed = typed


def read(
    data: bytes,
    today: date,
    opening: Money | None = None,
    closing: Money | None = None,
    told: Mapping[str, str] | None = None,
) -> ParseResult:
    """Parse a CSV or spreadsheet statement; bad rows are returned as faults.

    `opening` and `closing` are typed balances for files that have none. `told` maps headings by hand to
    `columns.STATEMENT` keys.
    """
    table = columns.find(read_workbook(data), told)
    with offer_layouts(table.layouts):
        result = _parse_table(table, today, opening, closing)
    return replace(result, notes=(*table.notes, *result.notes), unread=table.unread, layouts=table.layouts)


def _parse_lines(rows: Sequence[_Row], today: date) -> tuple[list[StatementLine], list[Fault]]:
    lines, faults = [], []
    for row in rows:
        if _is_zero(row.cells):
            continue
        try:
            lines.append(_parse_line(row, today))
        except _InvalidRow as error:
            faults.append(_build_fault(row, error))
    return lines, faults


def _parse_table(
    table: columns.StatementTable, today: date, opening: Money | None, closing: Money | None
) -> ParseResult:
    """Convert a located table into a balance-checked statement, or into a list of faults."""
    body = [*_skip_footers(_iter_keyed_rows(table), table.day)]
    remarks = [row.line for row in body if _is_remark(row)]
    rows = _strip_minus_signs(_split_by_direction([row for row in body if not _is_remark(row)]), "out")
    transactions = {row.line for row in rows}
    others = (
        row
        for number, row in table.rows
        if number not in transactions and table.day not in map(normalize_heading, row)
    )
    surrounding_text = "\t".join([table.above, *("\t".join(row) for row in others)])
    currency = labels.find_foreign_currency(surrounding_text)
    require(not currency, FOREIGN, typed=currency[:40])
    lines, faults = _parse_lines(rows, today)
    if _lacks_direction(rows):
        faults.insert(0, Fault(rows[0].line, NO_WAY))
    zero = [row.line for row in rows if _is_zero(row.cells)]
    own_accounts = {digits(row.cells["own"]): row.line for row in reversed(rows) if row.cells.get("own")}
    if len(own_accounts) > 1:
        faults.append(Fault(max(own_accounts.values()), OTHER_OWN))
    labelled = labels.find_accounts(surrounding_text)
    if set(labelled[1:]) - set(labels.find_accounts(table.above)):  # a second account's lines follow
        faults.append(Fault(0, OTHER_OWN))
    if faults:
        return ParseResult(faults=tuple(sorted(faults, key=lambda fault: fault.line)))
    account = next(filter(None, (*own_accounts, *labelled)), "")
    possible = (
        (zero, Note(ZERO_LINES, {"rows": format_rows(zero)})),
        (remarks, Note(PASSED, {"rows": format_rows(remarks)})),
        (table.unread, Note(UNREAD, {"heading": "、".join(name[:40] for name in table.unread)})),
        (not account.strip("*"), Note(NO_OWN)),
    )
    notes = tuple(note for applies, note in possible if applies)
    if not lines:
        return ParseResult(
            (_build_empty_statement(table.above, today, opening, closing, account),), notes=notes
        )
    without_balance = [line.line for line in lines if line.balance is None]
    if 0 < len(without_balance) < len(lines) and (opening is None or closing is None):
        raise Refused(_BALANCE_MISSING, rows=format_rows(without_balance))
    looks_reversed = _is_newest_first(rows, lines[0], lines[-1], opening, closing)
    has_direction = looks_reversed or _is_newest_first(rows, lines[-1], lines[0], opening, closing)
    if not has_direction and opening is None and closing is None:
        require(not _fits_both_ways(lines), _ORDER_UNCLEAR)
    ordered, broken = _order_by_running_balance(lines, looks_reversed)
    if broken:
        return ParseResult(faults=(Fault(broken, BREAKS),))
    statement = replace(
        _build_statement(ordered, opening, closing, account),
        either_side=table.either_side,
        former=tuple(_read_as_before(table, ordered)),
    )
    require_balanced(statement)
    return ParseResult((statement,), notes=notes)


def _build_fault(row: _Row, error: _InvalidRow) -> Fault:
    """Return a row's fault, as a question if the user can say what a direction or date means."""
    facts = {"typed": error.typed[:40]}
    if error.why == NO_WAY:
        return Fault(row.line, NO_WAY, facts, "way", row.cells["way"], ("收入", "支出"))  # zh only
    key = "on" if error.why in (BAD_DAY, DAY_COUNT, WHICH_DAY) else ""
    return Fault(row.line, error.why, facts, key, error.typed)


def _read_as_before(
    table: columns.StatementTable, lines: Sequence[StatementLine]
) -> Iterator[tuple[StatementLine, ...]]:
    """Yield the lines as they read without guessed or mapped columns, so that an earlier import is recognised."""
    for places, texts in table.former:
        rows = {row.line: row for row in _iter_keyed_rows(replace(table, places=places, texts=texts))}
        before = []
        for line in lines:
            row = rows[line.line]
            side = "payee" if line.amount < ZERO else "payer"
            name, number = _read_counterparty(row.cells, side, f"{side}_number", number_first=False)
            balance = line.balance if "balance" in places else None
            serial = row.cells.get("serial", "")
            before.append(
                StatementLine(
                    line.line, line.on, line.amount, balance, name, _clean_number(number), row.text, serial
                )
            )
        yield tuple(before)


def _clean_number(text: str) -> str:
    """Return a counterparty's account number as digits and asterisks, or "" if it is something else."""
    number = digits(text.replace(",", "").removesuffix(".0"))
    return number if re.fullmatch(r"[0-9*]+", number) else ""


def _is_remark(row: _Row) -> bool:
    """Return whether a row has neither a date nor an amount, or starts with a label, and so is no transaction."""
    if _DAY.fullmatch(row.cells["on"]):
        return False
    amounts = (cell_types.compact(row.cells.get(column, "")) for column in ("out", "in", "amount"))
    labelled = re.match(r"\D{2,20}[:：]", row.cells["first"]) and not row.cells["on"][:1].isdigit()
    return bool(labelled) or not any(re.fullmatch(r"\D{0,4}\d[\d,.E+]*\D{0,2}", cell) for cell in amounts)


def _is_split(row: Sequence[str], table: columns.StatementTable, usual: int) -> bool:
    """Return whether a stray comma shifted a row's cells, as opposed to commas that merely trail it."""
    if not 0 < table.width < len(row):
        return False
    if any(row[table.width :]):
        return True
    sums = [table.places[column] for column in _AMOUNT_COLUMNS if column in table.places]
    thousands = any(re.fullmatch(r"\D?\d{1,3},\d{3}(?:\.\d+)?", ",".join(row[at : at + 2])) for at in sums)
    at = table.places.get("number", len(row))
    return len(row) > usual and (thousands or any(cell[:1].isalpha() for cell in row[at : at + 1]))


def _build_empty_statement(
    title_text: str, today: date, opening: Money | None, closing: Money | None, account_number: str
) -> Statement:
    """Build a bank statement with no transactions for account number `account_number`, ending on the last date in
    the title text `title_text`, or else at the end of last month.

    Raises `Refused` unless both balances are given and equal.
    """
    require(opening is not None and closing is not None, QUIET)
    assert opening is not None and closing is not None
    days = [
        _as_date(match)
        for match in _DAY_WITHIN.finditer(labels.ACCOUNT.sub("", normalize("NFKC", title_text)))
    ]
    past_days = sorted(day for day in days if day and day <= today)
    until = past_days[-1] if past_days else today.replace(day=1) - timedelta(days=1)
    statement = Statement((), opening, closing, past_days[0] if past_days else until, until, account_number)
    require_balanced(statement)
    return statement


def _as_date(match: re.Match[str]) -> date | None:
    try:
        return date(*(int(part) for part in match.groups() if part))
    except ValueError:
        return None


def _is_zero(cells: Mapping[str, str]) -> bool:
    """Return whether the row's amounts are all zero, such as tax on zero interest."""
    amounts = [cells[column] for column in ("out", "in", "amount") if cells.get(column)]
    return bool(amounts) and all(re.fullmatch(r"[-+]?0+(?:\.0+)?", amount) for amount in amounts)


def _build_statement(
    lines: Sequence[StatementLine], opening: Money | None, closing: Money | None, account_number: str
) -> Statement:
    """Build a statement from its lines.

    The lines must be in order; missing opening and closing balances derive from running ones.
    """
    first = lines[0]
    last = lines[-1]
    if first.balance is not None and last.balance is not None:
        opening = opening if opening is not None else first.balance - first.amount
        closing = closing if closing is not None else last.balance
    if opening is None or closing is None:
        raise Refused(NEEDS_BALANCES)
    days = [line.on for line in lines]
    return Statement(tuple(lines), opening, closing, min(days), max(days), account_number)


def _iter_keyed_rows(table: columns.StatementTable) -> Iterator[_Row]:
    """Yield each table row with its cells keyed by column, signs normalised and memo columns joined."""
    lengths = Counter(len(row) for _, row in table.rows)
    usual = next((length for length, count in lengths.most_common(1) if count > 1), 0)
    for number, row in table.rows:
        cells = {column: row[index] if index < len(row) else "" for column, index in table.places.items()}
        cells |= {column: normalise_sign(cells[column]) for column in _AMOUNT_COLUMNS if column in cells}
        memos = dict.fromkeys(row[index] for index in table.texts if index < len(row) and row[index])
        first = next((cell for cell in row if cell), "")
        wide = "1" if _is_split(row, table, usual) else ""
        yield _Row(number, {**cells, "first": first, "wide": wide}, " ".join(memos))


def normalise_sign(text: str) -> str:
    """Rewrite a negative number written with brackets, a trailing minus or another dash to use a leading minus."""
    negative = _NEGATIVE_AMOUNT.fullmatch(cell_types.compact(text))
    return "-" + "".join(negative.groups("")) if negative else text


def _skip_footers(rows: Iterable[_Row], day: str) -> Iterator[_Row]:
    """Yield the transaction rows, without footers.

    Also skip the count row that some banks put below 笔数; the heading `day` spots repeated headings.
    """
    before = ""
    for row in rows:
        first = row.cells["first"]
        counts = before.endswith("笔数") and re.fullmatch("[0-9]{1,5}", first)  # zh only
        if not _is_footer(row, day) and not (counts and not _DAY.fullmatch(row.cells["on"])):
            yield row
        before = first


def _is_footer(row: _Row, day: str) -> bool:
    """Return whether a row is a total, remark, repeated heading or carried-over balance rather than a transaction."""
    if _DAY.fullmatch(row.cells["on"]):
        has_amount = any(row.cells.get(column, "").strip("-—") for column in ("out", "in", "amount"))
        return not has_amount and _CARRIED.search(row.text) is not None
    return _FOOT.search(row.cells["first"]) is not None or normalize_heading(row.cells["on"]) == day


def _split_by_direction(rows: list[_Row]) -> list[_Row]:
    """Return bank statement rows with a single amount column split into out and in columns by its debit/credit
    mark.

    Signed amounts are left unsplit if the mark column holds business types such as 收费.
    """
    if not rows or "way" not in rows[0].cells or {"out", "in"} <= rows[0].cells.keys():
        return rows
    directions = [row.cells["way"].upper() for row in rows]
    signs = {row.cells["amount"][0] for row in rows if re.search("[1-9]", row.cells["amount"])}
    if ("-" in signs or signs == {"+"}) and not all(map(_MARK.fullmatch, directions)):
        return [
            replace(row, cells={column: value for column, value in row.cells.items() if column != "way"})
            for row in rows
        ]
    sides = [
        "out" if direction.startswith(_OUT) else "in" if direction.startswith(_IN) else ""
        for direction in directions
    ]
    split_rows = [
        replace(row, cells=row.cells | {"out": "", "in": "", side: row.cells["amount"]}) if side else row
        for row, side in zip(rows, sides, strict=True)
    ]
    return _strip_minus_signs(split_rows, "in")


def _strip_minus_signs(rows: list[_Row], side: str) -> list[_Row]:
    """Strip the minus signs from column `side` if all its amounts are negative, as some banks write them."""
    if not all(
        row.cells[side].startswith("-") for row in rows if re.search("[1-9]", row.cells.get(side, ""))
    ):
        return rows
    return [
        replace(row, cells=row.cells | {side: row.cells[side].lstrip("-")}) if side in row.cells else row
        for row in rows
    ]


def _lacks_direction(rows: Sequence[_Row]) -> bool:
    """Return whether there is one amount column, with no debit/credit mark and no signed amount."""
    cells = [row.cells for row in rows]
    if not cells or "way" in cells[0] or {"out", "in"} <= cells[0].keys():
        return False
    return not any(row["amount"].startswith(("-", "+")) for row in cells)


def _parse_line(row: _Row, today: date) -> StatementLine:
    cells = row.cells
    if cells["wide"]:
        raise _InvalidRow(TOO_WIDE)
    if not labels.is_yuan(cells.get("currency", "")):
        raise _InvalidRow(NOT_YUAN, cells["currency"])
    serial = cells.get("serial", "")
    if _SCIENTIFIC.fullmatch(serial):
        raise _InvalidRow(LOST_SERIAL, serial)
    amount = _read_signed_amount(cells)
    counterparty_columns = ("payee", "payee_number") if amount < ZERO else ("payer", "payer_number")
    name, number = _read_counterparty(cells, *counterparty_columns)
    if _SCIENTIFIC.fullmatch(number):
        raise _InvalidRow(LOST_NUMBER, number)
    return StatementLine(
        row.line,
        _parse_date(cells["on"], today),
        amount,
        _parse_amount(cells["balance"]) if cells.get("balance") else None,
        name,
        _clean_number(number),
        row.text,
        serial,
        amount > ZERO and says_sent_back(row.text),
    )


def _read_counterparty(
    cells: Mapping[str, str], name: str, number: str, *, number_first: bool = True
) -> tuple[str, str]:
    """Return (name, account), falling back to the payer or payee columns, then to a combined cell."""
    explicit = cells.get("name") or cells.get(name, ""), cells.get("number") or cells.get(number, "")
    if any(explicit) or not cells.get("other"):
        return explicit
    if number_first and (leading := re.fullmatch(r"([0-9*]{8,34})[\s/|,，]*([^0-9*].*)", cells["other"])):
        return leading[2].strip("/"), leading[1]
    match = re.fullmatch(r"(.*?)[\s/|,，]*([0-9*]{8,34})?", cells["other"])
    return (match[1], match[2] or "") if match else (cells["other"], "")


def match_day(text: str) -> date | None:
    """Return the day of a date or time as banks write it, or None."""
    match = _DAY.fullmatch(normalize("NFKC", text))
    return _as_date(match) if match else None


def _parse_date(text: str, today: date) -> date:
    if not text:
        raise _InvalidRow(NO_DAY)
    if (on := match_day(text)) is None:
        raise _InvalidRow(
            cell_types.choose_date_error(normalize("NFKC", text), WHICH_DAY, DAY_COUNT, BAD_DAY), text
        )
    if on > today:
        raise _InvalidRow(LATER, text)
    return on


def _read_signed_amount(cells: Mapping[str, str]) -> Money:
    """A positive amount is incoming. Raises `_InvalidRow` if it is missing or ambiguous."""
    if "out" in cells and "in" in cells:
        out = _parse_amount(cells["out"])
        in_ = _parse_amount(cells["in"])
        if out and in_:
            raise _InvalidRow(TWO_SUMS)
        if not out and not in_:
            raise _InvalidRow(NO_SUM)
        return in_ - out
    amount = _parse_amount(cells["amount"])
    if not amount:
        raise _InvalidRow(NO_SUM)
    if "way" in cells:
        raise _InvalidRow(NO_WAY)
    return amount


def _parse_amount(text: str) -> Money:
    """Parse a signed amount, treating blanks and dashes as zero. Raises `_InvalidRow` if it is invalid."""
    plain = normalize_width(text).replace(" ", "")
    if plain in ("", "-", "--", "—"):
        return ZERO
    try:
        amount = Money.parse(plain.lstrip("+-"))
    except Refused as refused:
        raise _InvalidRow(LOST_SUM if _SCIENTIFIC.fullmatch(plain) else BAD_SUM, text) from refused
    return -amount if plain.startswith("-") else amount


def _is_newest_first(
    rows: Sequence[_Row],
    first: StatementLine,
    last: StatementLine,
    opening: Money | None,
    closing: Money | None,
) -> bool:
    """Compare the first and last lines by date, then typed balances, time and serial number."""
    date_texts = {row.line: row.cells["on"] for row in rows}
    has_sequential_serials = len(first.serial) == len(last.serial) and (first.serial + last.serial).isdigit()

    def get_recency_key(line: StatementLine) -> tuple[object, ...]:
        """Return a key by which later bank statement lines compare as greater."""
        opens = line.balance is not None and line.balance - line.amount == opening
        time = [int(part) for part in re.findall(r"\d{1,14}", date_texts[line.line])]
        return line.on, not opens, line.balance == closing, time, has_sequential_serials and line.serial

    return get_recency_key(first) > get_recency_key(last)


def _fits_both_ways(lines: Sequence[StatementLine]) -> bool:
    """Return whether the balances follow in both orders but end differently, as for a payment and its return."""
    return lines[0].balance != lines[-1].balance and not any(map(_find_balance_breaks, (lines, lines[::-1])))


def _order_by_running_balance(
    lines: Sequence[StatementLine], looks_reversed: bool
) -> tuple[Sequence[StatementLine], int]:
    """Return a bank statement's lines oldest first, and the row number at which the running balance breaks (0 if it
    never does).

    If the balances fit in both directions, `looks_reversed` (the file seems to be newest first) decides.
    """
    newest_first = lines[0].on > lines[-1].on
    if any(line.balance is None for line in lines):
        ordered = [replace(line, balance=None) for line in lines]
        return (ordered[::-1] if newest_first else ordered), 0
    orderings = (lines[::-1], lines) if looks_reversed else (lines, lines[::-1])
    by_day = [sorted(ordering, key=lambda line: line.on) for ordering in orderings]
    attempts = [(ordering, _find_balance_breaks(ordering)) for ordering in (*orderings, *by_day)]
    consistent = next((ordering for ordering, broken in attempts if not broken), None)
    if consistent is not None:
        return consistent, 0
    ordering, broken = min(attempts, key=lambda pair: len(pair[1]))
    return ordering, broken[0]


def _find_balance_breaks(lines: Sequence[StatementLine]) -> list[int]:
    """Return the row numbers whose balance does not follow from the previous line's."""
    return [
        after.line
        for before, after in pairwise(lines)
        if before.balance is not None and after.balance != before.balance + after.amount
    ]
