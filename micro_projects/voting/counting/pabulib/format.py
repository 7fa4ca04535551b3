"""Constraints on a written ``.pb`` file: the order of keys and columns, and the format of their values.

Source: the field list and checker published at pabulib.org.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from micro_projects.kernel.refusal import N_, Refusal, require

META_KEYS = tuple(
    """description country unit district subunit instance num_projects num_votes budget vote_type rule
    date_begin date_end min_length max_length min_sum_cost max_sum_cost min_points max_points
    min_sum_points max_sum_points default_score min_project_cost max_project_cost
    min_project_score_threshold neighborhoods subdistricts categories edition language currency
    fully_funded experimental comment acknowledgments leftover_budget budget_per_category
    budget_per_neighborhood min_length_per_category max_length_per_category min_sum_cost_per_category
    max_sum_cost_per_category""".split()
)
REQUIRED = ("description", "country", "unit", "instance")
DATES = ("date_begin", "date_end")
"""The format requires these too, but dates are not invented for a round imported without them."""
COMPUTED = frozenset(
    "num_projects num_votes budget vote_type rule min_project_score_threshold fully_funded comment".split()
)
WHOLE = frozenset(
    """min_length max_length min_points max_points min_sum_points max_sum_points default_score
    min_project_cost max_project_cost""".split()
)
PROJECT_COLUMNS = tuple(
    """project_id cost votes score name category beneficiaries selected neighborhood subunit district
    description proposer public_id latitude longitude""".split()
)
MAY_BE_EMPTY = frozenset("category beneficiaries latitude longitude".split())
LISTS = frozenset("category beneficiaries categories neighborhoods subdistricts".split())
METHODS = ("internet", "paper")

UNWRITABLE = Refusal(
    "pb_unwritable",
    N_("本轮数据无法导出为 Pabulib 文件：%(what)s（%(where)s）。"),
    N_("请补全或改正后重新导出；JSON 和 CSV 导出不受影响。"),
    422,
)
_DATE = re.compile(r"(?:(\d\d)\.(\d\d)\.)?(\d{4})")
_YEAR_FIRST = re.compile(r"(\d{4})[-/.](\d\d)[-/.](\d\d)(?:[ T].*)?")
_VALUE_PATTERNS = {"language": re.compile(r"[a-z]{2}"), "currency": re.compile(r"[A-Z]{3}")}


def require_writable(condition: object, what: str, where: object) -> None:
    """Raise `Refused` unless `condition` holds, since the round cannot be exported.

    `what` names the Pabulib format's requirement, and `where` the offending item.
    """
    require(condition, UNWRITABLE, what=what, where=str(where))


def cell(text: str, *, items: bool = False) -> str:
    """Collapse whitespace in `text` for a cell. With `items`, also remove spaces around commas and empty items."""
    if items:
        return ",".join(" ".join(item.split()) for item in text.split(",") if item.strip())
    return " ".join(text.split())


def normalize_metadata(about: Mapping[str, str]) -> dict[str, str]:
    """Return the metadata for an exported file.

    Drop empty values, and refuse one that breaks the format or a required one that is missing.
    """
    metadata = {key: cell(value, items=key in LISTS) for key, value in about.items()}
    metadata = {key: value for key, value in metadata.items() if value}
    for key, value in metadata.items():
        require_writable(key in META_KEYS and key not in COMPUTED, "key", key)
        require_writable(key not in WHOLE or re.fullmatch(r"-?\d+", value), "integer", key)
        pattern = _VALUE_PATTERNS.get(key)
        require_writable(pattern is None or pattern.fullmatch(value), "ISO", f"{key} {value}")
    for key in REQUIRED:
        require_writable(key in metadata, "required", key)
    dates = [_DATE.fullmatch(metadata[key]) for key in DATES if key in metadata]
    require_writable(all(dates), "YYYY, DD.MM.YYYY", "date_begin, date_end")
    days = [_to_date_tuple(date) for date in dates if date]
    require_writable(days == sorted(days), "date_begin ≤ date_end", metadata.get("date_end"))
    return metadata


def dates_of(meta: Mapping[str, str]) -> dict[str, str]:
    """Return the begin and end dates from a parsed META, in Pabulib's format, omitting invalid ones."""
    dates = {key: _YEAR_FIRST.sub(r"\3.\2.\1", meta.get(key, "")) for key in DATES}
    return {key: day for key, day in dates.items() if _DATE.fullmatch(day) and "1970" < day[-4:] < "2200"}


def _to_date_tuple(date: re.Match[str]) -> tuple[int, int, int]:
    """Return (year, month, day) for a matched date. A bare year means 1 January, as in Pabulib's checker."""
    day, month, year = date.groups()
    return int(year), int(month or 1), int(day or 1)


def join_comments(comments: Iterable[str]) -> str:
    """Join comments as ``#1: … #2: …``, the only form Pabulib allows."""
    return " ".join(f"#{number}: {cell(text)}" for number, text in enumerate(comments, start=1))
