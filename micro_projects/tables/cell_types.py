"""Cell parsers shared by all imports. Values that a spreadsheet corrupted are reported, never guessed.

Text files do not record whether a number was entered as text; a leading apostrophe marks it as text.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import date, datetime
from functools import lru_cache, partial
from typing import Any

from micro_projects.kernel import text
from micro_projects.kernel.id_numbers import compute_check_character, lengthen_id_number
from micro_projects.kernel.money import Money, standardize_amount
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.rare_characters import RARE, standardize_characters
from micro_projects.kernel.refusal import N_
from micro_projects.tables.columns import CellError, ColumnFormat, Kind, other_unit, without_limit
from micro_projects.tables.workbook import Value

LOST = N_("“%(column)s”被表格软件转为科学计数法“%(typed)s”，末尾数字已丢失。请将该列设为“文本”后重新填写。")
CUT = N_(
    "表格软件仅保留 15 位数字，“%(column)s”的末几位已变为 0。请将该列设为“文本”后重新填写。如号码确实如此，"
    "请在前面加英文撇号（'）。"
)
BECAME_DATE = N_("“%(column)s”被表格软件转为日期“%(typed)s”。请将该列设为“文本”后重新填写。")
NOT_ID = N_("“%(column)s”的位数或字符有误。")
WRONG_ID = N_("“%(column)s”校验未通过，请核对是否录入有误。")
TWO_PHONES = N_("“%(column)s”中有两个号码“%(typed)s”，请只保留一个。")
NOT_PHONE = N_("“%(column)s”中的“%(typed)s”不是有效的电话号码。")
NOT_DAY = N_("“%(column)s”中的“%(typed)s”无法识别为日期，请按 2026-03-02 的格式填写。")
SEVERAL_DAYS = N_("“%(column)s”中的“%(typed)s”包含多个日期，请每个日期单独填写一行。")
DAY_COUNT = N_("表格软件以天数存储日期，“%(column)s”已变为数字“%(typed)s”。请将该列设为日期格式后重新保存。")
WHICH_DAY = N_("“%(column)s”中的“%(typed)s”无法区分月和日，请将年份写在最前，如 2026-03-02。")
NOT_AMOUNT = N_(
    "“%(column)s”中的“%(typed)s”不是有效金额。请按 1200.50 或 1,200.50 的格式填写，最多两位小数。"
)
OTHER_UNIT = N_("“%(column)s”的单位为“%(typed)s”，无法读取。请将金额换算为人民币元，单位填写“元”。")
NOT_NAME = N_("“%(column)s”中的“%(typed)s”含有不能用于姓名的符号。")
NAME_REMARK = N_("“%(column)s”为“%(typed)s”，括号内的内容无法识别。请只填写姓名。")
_SEVERAL_NAMES = N_("“%(column)s”中的“%(typed)s”不止一个姓名，或带有备注。请只填写一个姓名。")
NOT_CHOICE = N_("“%(column)s”中的“%(typed)s”无效，只能填写：%(choices)s。")

_APOSTROPHES = "'\u2019\u2018`"
EXPONENT = re.compile(r"[+-]?\d+(?:\.\d+)?E\+?\d+", re.IGNORECASE)
_DASHES = str.maketrans(dict.fromkeys("‐‑‒–—―−﹣－ー", "-"))
_PLACEHOLDERS = frozenset(
    {"", "无", "没有", "暂无", "不详", "-", "--", "/", "\\", "0", "none", "n/a"}
)  # zh only
_NO_AMOUNT = re.compile(r"[-—/\\]+|暂?无")  # zh only
_OTHER_ID = re.compile(r"[0-9A-Z]{6,24}")
_MOBILE = re.compile(r"(?:\+?86|0086)?(1[0-9]{10})")
_LANDLINE = re.compile(r"(?:\+?86)?(0(?:10|2[0-9])|0[3-9][0-9]{2})([0-9]{7,8})")
_OTHER_PHONE = re.compile(r"\+?[0-9][0-9\-]{4,18}")
_TWO_PHONE_NUMBERS = re.compile(r"\d{7}\s+[\d\-()（）]*\d{7}")
_DATE = re.compile(
    r"(\d{4})\s*[-/.年]\s*(\d{1,2})\s*[-/.月]\s*(\d{1,2})\s*[日号]?(?:[ T].*)?|(\d{4})(\d{2})(\d{2})"  # zh only
)
_FURTHER_DAY = re.compile(
    r"\D*[-–—至到~〜、]\s*\d|.*\D(?:(?:19|20)\d\d[-/.]\d|\d+[月日号])"  # zh only
)
"""Matches a second date after the first, where only a time or weekday is allowed."""
_YEAR_LAST = re.compile(r"\d{1,2}\s*[-/.]\s*\d{1,2}\s*[-/.]\s*(?:\d{4}|\d{2})")
_SERIAL_DATE = re.compile(r"[34]\d{4}(?:\.0+)?")
"""Matches a spreadsheet serial date (days since 1900) from 1982 to 2036."""
_LIKE_DATE = re.compile(
    r"\d{1,2}月\d{1,2}日|\d{4}年\d{1,2}月(?:\d{1,2}日)?|(?:19|20)\d\d[-/]\d{1,2}[-/]\d{1,2}"  # zh only
    r"|(?:\d{1,4}-)?(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)(?:-\d{1,4})?",
    re.IGNORECASE,
)
_DECIMAL_NUMBER = re.compile(r"([0-9]{1,3}(?:,[0-9]{3})+|[0-9]{1,13})(?:\.([0-9]+))?")
_TWO_NUMBERS = re.compile(r"\d(?:\s*[\r\n]\s*|\d{3}\s+|\s+(?!\d{3}(?!\d)))\d")
"""Matches digits separated by whitespace that is not a thousands separator."""
_CHINESE_GAP = re.compile(f"(?<=[{text.CJK}{RARE}]) (?=[{text.CJK}{RARE}])")
_SEVERAL_WORDS = re.compile(r"(?!欧阳 |夏侯 )\w{2,3} +\w{2}")  # zh only
_GAP_IN_NUMBERS = re.compile(r"(?<=\d)\s+(?=\d)")
_KNOWN_REMARK = re.compile(r"\s*[(（](?:户主|本人)[)）]\s*$")  # zh only
_LETTER = rf"(?:(?![{RARE}])[^\W\d_]|[{RARE}])[\ufe00-\ufe0f\U000e0100-\U000e01ef]?"
_NAME = re.compile(rf"{_LETTER}(?:(?:{_LETTER}|[ ·•・‧.\-'’]){{0,38}}{_LETTER})?")
_USUAL_NAME = re.compile(
    "[王李张刘陈杨黄赵吴周徐孙马朱胡郭何林高罗郑梁谢宋唐许邓韩冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁任卢"  # zh only
    "姚沈钟姜崔谭陆范汪廖石金韦贾夏付方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万覃武钱戴严欧莫孔向"  # zh only
    f"常汤康易乔赖文施洪温][{text.CJK}{RARE} ]{{1,2}}(?<![区村镇族栋楼])"  # zh only
)
_WAN = 10_000


def compact(value: Value) -> str:
    """Return a cell as half-width text without whitespace; integral floats lose their ``.0``."""
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    if isinstance(value, str) and value.isascii() and value.isprintable():
        return "".join(value.split())
    return "".join(text.normalize_width(text.clean_line(str(value))).translate(_DASHES).split())


def says_none(typed: str) -> bool:
    """Return whether the text is a placeholder for "no value", such as 无, ``-`` or ``n/a``."""
    return typed.casefold() in _PLACEHOLDERS


def is_like_date(typed: str) -> bool:
    """Return whether the text looks like a date that a spreadsheet auto-converted from ``1-10`` or ``3/7``."""
    return _LIKE_DATE.fullmatch(typed) is not None


def _read_identifier_text(value: Value, column_format: ColumnFormat) -> tuple[str, bool]:
    """Return (text, certainly stored as text); a date or scientific notation raises `CellError`."""
    if isinstance(value, date):
        raise CellError(BECAME_DATE, _format_date(value))
    if isinstance(value, int | float) and abs(value) >= 1e15:
        raise CellError(LOST, f"{value:.5E}")
    cell_text = compact(value)
    stripped = cell_text.lstrip(_APOSTROPHES)
    if EXPONENT.fullmatch(stripped):
        raise CellError(LOST, stripped)
    return stripped, len(stripped) < len(cell_text) or (column_format.typed and isinstance(value, str))


def _format_date(value: date) -> str:
    return value.isoformat()[:10]


def _parse_id_number(value: Value, column_format: ColumnFormat) -> str:
    """Parse an ID number, verifying and lengthening a national one; "" for a placeholder. Raises `CellError`."""
    stripped, stored_as_text = _read_identifier_text(value, column_format)
    if stripped.casefold() in _PLACEHOLDERS:
        return ""
    number = stripped.upper().removesuffix(".0").replace("(", "").replace(")", "")
    if RESIDENT_ID.fullmatch(number):
        if number.endswith("000") and not stored_as_text:
            raise CellError(CUT)
        if compute_check_character(number) != number[17]:
            raise CellError(WRONG_ID)
    elif not _OTHER_ID.fullmatch(number) or re.search(r"[0-9]{17}", number):
        raise CellError(NOT_ID)
    return lengthen_id_number(number)


def telephone(typed: str) -> str:
    """Normalise a phone number.

    A mobile gets 11 digits and a landline a dash after its area code; an invalid one is empty.
    """
    stripped = typed.removesuffix(".0")
    digits = re.sub(r"[\-()]", "", stripped)
    mobile = _MOBILE.fullmatch(digits)
    landline = _LANDLINE.fullmatch(digits)
    if mobile:
        return mobile[1]
    if landline:
        return f"{landline[1]}-{landline[2]}"
    return stripped if _OTHER_PHONE.fullmatch(stripped) else ""


def _parse_phone(value: Value, column_format: ColumnFormat) -> str:
    """Parse a single phone number; "" for a placeholder. Raises `CellError` if it is invalid."""
    stripped, _ = _read_identifier_text(value, column_format)
    if stripped.casefold() in _PLACEHOLDERS:
        return ""
    if _TWO_PHONE_NUMBERS.search(str(value)):
        raise CellError(TWO_PHONES, text.clean_line(str(value)))
    number = telephone(stripped.lstrip("=@"))
    if not number:
        phone_numbers = [part for part in re.split(r"[/、,;|]|或", stripped) if telephone(part)]  # zh only
        raise CellError(TWO_PHONES if len(phone_numbers) > 1 else NOT_PHONE, stripped)
    return number


def _parse_date(value: Value, _: ColumnFormat) -> date:
    if isinstance(value, datetime):
        return value.date()
    if isinstance(value, date):
        return value
    cell_text = text.normalize_width(text.clean_line(str(value))).lstrip(_APOSTROPHES)
    match = _DATE.fullmatch(compact(value) if isinstance(value, int | float) else cell_text)
    if match:
        if match[3] and _FURTHER_DAY.match(cell_text, match.end(3)):
            raise CellError(SEVERAL_DAYS, cell_text)
        try:
            return date(*(int(part) for part in match.groups() if part))
        except ValueError:
            pass  # no such day
    raise CellError(choose_date_error(cell_text, WHICH_DAY, DAY_COUNT, NOT_DAY), cell_text)


def choose_date_error(typed: str, which: str, counted: str, other: str) -> str:
    """Choose `which` if day and month are ambiguous, `counted` for a serial date, else `other`."""
    return which if _YEAR_LAST.fullmatch(typed) else counted if _SERIAL_DATE.fullmatch(typed) else other


def _parse_optional_date(
    placeholders: frozenset[str], value: Value, column_format: ColumnFormat
) -> date | None:
    """Parse a date, or return None if the cell is one of `placeholders`."""
    return (
        None
        if isinstance(value, str) and compact(value) in placeholders
        else _parse_date(value, column_format)
    )


def money(value: Value, heading: str = "") -> Money | None:
    """Parse a signed amount in the cell's unit, else the heading's; a placeholder gives None."""
    cell_text = compact(value)
    if _NO_AMOUNT.fullmatch(cell_text):
        return None
    _require_single_number(value, NOT_AMOUNT)
    stripped = standardize_amount(cell_text.lstrip(_APOSTROPHES))
    is_negative = stripped.startswith(("-", "¥-")) or (stripped.startswith("(") and stripped.endswith(")"))
    scale = _get_yuan_multiplier(stripped.strip("()"), heading)
    stripped = stripped.strip("()").lstrip("+-").lstrip("¥").lstrip("+-").removesuffix("元")  # zh only
    if isinstance(value, float):
        stripped = f"{abs(value):.6f}".rstrip("0").rstrip(".")
    match = _DECIMAL_NUMBER.fullmatch(stripped.removesuffix("万"))  # zh only
    if not match or isinstance(value, bool | date):
        raise CellError(NOT_AMOUNT, cell_text)
    cents = match[2] or ""
    fen, rest = divmod(int(match[1].replace(",", "") + cents) * 100 * scale, 10 ** len(cents))
    if rest:
        raise CellError(NOT_AMOUNT, cell_text)
    return Money(-fen if is_negative else fen)


def _require_single_number(value: Value, message: str) -> None:
    if isinstance(value, str) and _TWO_NUMBERS.search(value):
        raise CellError(message, text.clean_line(value))


def _get_yuan_multiplier(cell_text: str, heading: str) -> int:
    """Use the cell's unit, else the heading's. Raises `CellError` for an unsupported unit."""
    usual = _read_heading_multiplier(heading)
    if cell_text.endswith(("万", "元")):  # zh only
        return _WAN if "万" in cell_text else 1  # zh only
    return usual


@lru_cache(maxsize=64)
def _read_heading_multiplier(heading: str) -> int:
    if unsupported_unit := other_unit(heading):
        raise CellError(OTHER_UNIT, unsupported_unit)
    unit = re.sub("(?<=元)[/／].*", "", without_limit(heading))  # zh only
    return _WAN if "万" in unit else 1000 if "千元" in unit else 1  # zh only


def _parse_amount(value: Value, column_format: ColumnFormat) -> Money | None:
    """Parse an amount using the unit in the column's heading."""
    return money(value, column_format.heading)


def _parse_household(value: Value, column_format: ColumnFormat) -> str:
    """Parse a household number. Raises `CellError` if a spreadsheet turned it into a date."""
    if isinstance(value, str):  # 1 1101 is not 11 101
        value = _GAP_IN_NUMBERS.sub("-", value)
    stripped, stored_as_text = _read_identifier_text(value, column_format)
    if not stored_as_text and _LIKE_DATE.fullmatch(stripped):
        raise CellError(BECAME_DATE, stripped)
    return stripped.removesuffix(".0")


def _parse_name(value: Value, _: ColumnFormat) -> str:
    if not isinstance(value, str):
        raise CellError(NOT_NAME, value)
    cell_text = standardize_characters(text.clean_line(value)).lstrip(_APOSTROPHES)
    if _SEVERAL_WORDS.match(cell_text) and is_usual_name(cell_text.split()[0]):
        raise CellError(_SEVERAL_NAMES, cell_text)
    name = _CHINESE_GAP.sub("", _KNOWN_REMARK.sub("", cell_text))
    if not _NAME.fullmatch(name):
        raise CellError(NAME_REMARK if re.search(r"[(（\[【]", name) else NOT_NAME, cell_text)
    return name


def _parse_text(value: Value, _: ColumnFormat) -> str:
    return as_text(value)


def as_text(value: Value) -> str:
    """Return any cell as one cleaned line of text."""
    if isinstance(value, date):
        return _format_date(value)
    if isinstance(value, float):
        return compact(value)
    return text.clean_line(str(value)).lstrip("'")


def _parse_choice(
    choices: Mapping[str, Any], choice_labels: str, ignored_chars: str, value: Value, _: ColumnFormat
) -> Any:
    cell_text = _normalize_choice(value, ignored_chars)
    if cell_text not in choices:
        raise CellError(NOT_CHOICE, _parse_text(value, _), choices=choice_labels)
    return choices[cell_text]


def _normalize_choice(word: Value, ignored_chars: str) -> str:
    normalized = compact(word).casefold().replace("~", "-")
    return "".join(
        char
        for char in (normalized[:1] if re.fullmatch(r"\d\.0+", normalized) else normalized)
        if char not in ignored_chars
    )


def choice(choices: Mapping[str, Any], blank: Any = None, without: str = "") -> Kind:
    """Map words to values, ignoring the characters in `without`; a value's first word is its label."""
    labels: dict[Any, str] = {}
    for word, value in choices.items():
        labels.setdefault(value, word)
    folded = {_normalize_choice(word, without): value for word, value in choices.items()}
    # Yes, no and digits fill all sorts of columns, so they do not identify one.
    typical = {word for word in folded if not word.isascii()} - set("是否有无√×")  # zh only
    return Kind(
        partial(_parse_choice, folded, "、".join(labels.values()), without),
        blank,
        words=labels,
        looks=(lambda typed: _normalize_choice(typed, without) in typical) if typical else None,
    )


def day_or(*placeholders: str) -> Kind:
    """Return a cell type for a date, where any of `words` means None."""
    return Kind(partial(_parse_optional_date, frozenset(placeholders)), None)


def make_validated_type(read: Callable[[str], Any], blank: Any = "") -> Kind:
    """Return a cell type that passes the cleaned text to `read`, which may raise `CellError`."""
    return Kind(lambda value, column_format: read(_parse_text(value, column_format)), blank)


def is_national_id(typed: str) -> bool:
    """Return whether the text is an 18-digit ID number with the right check digit."""
    try:
        return RESIDENT_ID.fullmatch(_parse_id_number(typed, ColumnFormat("", typed=True))) is not None
    except CellError:
        return False


def is_usual_name(typed: str) -> bool:
    """Return whether the text is a short Chinese name with a common surname."""
    return _USUAL_NAME.fullmatch(typed) is not None


def _is_usual_phone(typed: str) -> bool:
    return re.fullmatch(r"1[3-9]\d{9}|0\d{2,3}-\d{7,8}", telephone(compact(typed))) is not None


IDENTITY = Kind(_parse_id_number, merges=False, looks=is_national_id)
PHONE = Kind(_parse_phone, looks=_is_usual_phone)
DAY = Kind(_parse_date, None, looks=_DATE.fullmatch)
AMOUNT = Kind(_parse_amount, None, merges=False)
HOUSEHOLD = Kind(_parse_household)
NAME = Kind(_parse_name, looks=is_usual_name)
TEXT = Kind(_parse_text)
YES_NO = choice(
    {
        "是": True,
        "1": True,
        "yes": True,
        "true": True,
        "√": True,
        "有": True,
        "否": False,
        "0": False,
        "no": False,
        "false": False,
        "×": False,
        "无": False,
    }
)  # zh only
