"""The formulas that a table may keep: arithmetic on the other cells of its own row.

They are computed here as well, because a viewer that does not calculate shows only stored results.
"""

import ast
import operator
import re
from collections.abc import Callable, Mapping
from decimal import ROUND_HALF_UP, Decimal
from functools import lru_cache
from typing import Any

from micro_projects.tables.choices import letter, parse_letter

type Result = Decimal | str | None
_REFERENCE = re.compile(r"\$?\b([A-Z]{1,2})(\d+)\b")
_ALLOWED = re.compile(r'(?:[A-Z]{1,2}#|IFERROR|IF|ROUND|SUM|[\d.+*/(),:<>= -]|"[-—/是否]?")+')  # zh only
_LONGEST = 200
_OPERATORS: dict[type, Callable[[Any, Any], Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
}
_ARGUMENTS = {"IF": (3,), "IFERROR": (2,), "ROUND": (2,), "SUM": range(1, _LONGEST)}


def generalise(formula: str, row: int) -> str:
    """Return a cell's formula with # for its row, such as ``E#-F#``, or "" if it is not of the allowed kind."""
    if not formula.startswith("=") or len(formula) > _LONGEST or "#" in formula:
        return ""
    pattern = _REFERENCE.sub(lambda cell: f"{cell[1]}#" if int(cell[2]) == row else "?", formula[1:].upper())
    if not (_ALLOWED.fullmatch(pattern) and list_inputs(pattern)):
        return ""
    try:
        return pattern if all(map(_is_supported, ast.walk(_parse(pattern)))) else ""
    except SyntaxError:
        return ""


def list_inputs(pattern: str) -> set[int]:
    return {parse_letter(name) + 1 for name in re.findall("([A-Z]+)#", _expand_ranges(pattern))}


def is_ratio(pattern: str) -> bool:
    """Return whether it divides by a cell, so that its total is no sum."""
    return bool(re.search(r"/\(*(SUM\()?[A-Z]+#", pattern.replace(" ", "")))


def spell(pattern: str, row: int) -> str:
    return "=" + pattern.replace("#", str(row))


def compute(pattern: str, cells: Mapping[int, object]) -> Result:
    """Return the result for a row's values by column, or None where a spreadsheet would show an error."""
    try:
        result = _evaluate(_parse(pattern), cells)
    except ArithmeticError, TypeError, ValueError:
        return None
    return result if isinstance(result, Decimal | str) else Decimal(0) if result is None else None


def _expand_ranges(pattern: str) -> str:
    def list_cells(cells: re.Match[str]) -> str:
        return ",".join(
            f"{letter(place)}#" for place in range(parse_letter(cells[1]), parse_letter(cells[2]) + 1)
        )

    return re.sub("([A-Z]+)#:([A-Z]+)#", list_cells, pattern)


@lru_cache(maxsize=256)
def _parse(pattern: str) -> ast.expr:
    source = re.sub("(?<![<>])=", "==", _expand_ranges(pattern)).replace("<>", "!=").replace("#", "")
    return ast.parse(source.strip(), mode="eval").body


def _is_supported(node: ast.AST) -> bool:
    match node:
        case ast.Call(ast.Name(name), arguments):
            return len(arguments) in _ARGUMENTS.get(name, ())
        case ast.Compare(ops=comparisons):
            return len(comparisons) == 1
        case ast.Constant(value):
            return isinstance(value, int | float | str)
        case _:
            return type(node) in (*_OPERATORS, ast.Name, ast.Load, ast.BinOp, ast.UnaryOp, ast.USub, ast.UAdd)


def _evaluate(node: ast.expr, cells: Mapping[int, object]) -> Any:
    match node:
        case ast.Name(name):
            return Decimal(value) if isinstance(value := cells.get(parse_letter(name) + 1), int) else value
        case ast.Constant(value):
            return value if isinstance(value, str) else Decimal(str(value))
        case ast.UnaryOp(sign, operand):
            return _read_number(operand, cells) * (-1 if isinstance(sign, ast.USub) else 1)
        case ast.BinOp(left, sign, right):
            return _OPERATORS[type(sign)](_read_number(left, cells), _read_number(right, cells))
        case ast.Compare(left, [sign], [right]):
            values = [_evaluate(left, cells), _evaluate(right, cells)]
            blank = "" if any(isinstance(value, str) for value in values) else 0
            return _OPERATORS[type(sign)](*(blank if value is None else value for value in values))
        case ast.Call(ast.Name(name), arguments):
            return _call(name, arguments, cells)
    raise ValueError(node)


def _call(name: str, arguments: list[ast.expr], cells: Mapping[int, object]) -> Any:
    match name, arguments:
        case "IF", [condition, then, otherwise]:
            return _evaluate(then if _evaluate(condition, cells) else otherwise, cells)
        case "IFERROR", [attempt, otherwise]:
            try:
                return _evaluate(attempt, cells)
            except ArithmeticError, TypeError:
                return _evaluate(otherwise, cells)
        case "ROUND", [number, digits]:
            step = Decimal(1).scaleb(-int(_read_number(digits, cells)))
            return _read_number(number, cells).quantize(step, ROUND_HALF_UP)
        case _, terms:
            return sum(
                (value for term in terms if isinstance(value := _evaluate(term, cells), Decimal)), Decimal(0)
            )


def _read_number(operand: ast.expr, cells: Mapping[int, object]) -> Decimal:
    value = _evaluate(operand, cells)
    if isinstance(value, str):
        raise TypeError(value)
    return Decimal(value or 0)
