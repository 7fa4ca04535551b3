"""Give values the Chinese names and formats that templates use."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping, Sequence
from datetime import date
from functools import cache
from io import BytesIO
from pathlib import Path
from typing import Any

import segno

from micro_projects.execution.papers.printing.code_placement import SIZES
from micro_projects.execution.papers.printing.filling import Picture, Rows, Template, Values
from micro_projects.execution.papers.printing.refusals import NOT_WORD
from micro_projects.kernel.money import Money
from micro_projects.kernel.money_words import in_words
from micro_projects.kernel.refusal import Refused
from micro_projects.web import formatting

IN_CAPITALS = "大写"  # zh only
PHOTO_MM = (76, 50)


@cache
def load_catalogue() -> dict[str, dict[str, list[Any]]]:
    return tomllib.loads(Path(__file__).with_suffix(".toml").read_text("utf-8"))


def fill(template: Template, known: Mapping[str, Any], code: str) -> bytes:
    """Return the form. Keys of the catalogue that `known` lacks print blank, like an empty QR `code`."""
    picture = _draw_code(code) if code else None
    return template.fill(_name_values(known, picture), picture)


def fill_example(template: Template, *, has_code: bool = True) -> bytes:
    return fill(template, _build_example(), "EXAMPLE" if has_code else "")


def check(body: bytes) -> None:
    from docx.exceptions import PythonDocxError
    from docx.oxml.exceptions import XmlchemyError

    try:
        fill_example(Template(body))
    except (
        LookupError,
        ValueError,
        TypeError,
        AttributeError,
        SyntaxError,
        PythonDocxError,
        XmlchemyError,
    ) as error:
        raise Refused(NOT_WORD) from error


def list_unknown(template: Template) -> list[str]:
    return template.list_unknown(_name_values(_build_example(), _draw_code("EXAMPLE")))


def list_names() -> list[str]:
    catalogue = load_catalogue()
    lists = [*catalogue["lists"].values(), catalogue["pictures"]["photos"]]
    columns = [f"{name}.{column}" for name, columns, *_rest in lists for column in columns]
    return [*_name_values(_build_example(), _draw_code("EXAMPLE")), *columns]


def spell(amount: Money) -> str:
    return ("负" if amount.fen < 0 else "") + in_words(Money(abs(amount.fen)))  # zh only


def _name_values(known: Mapping[str, Any], code: Picture | None) -> Values:
    catalogue = load_catalogue()
    values: dict[str, str | Picture | Rows] = {catalogue["pictures"]["code"][0]: code or ""}
    for key, (name, *_rest) in catalogue["texts"].items():
        values[name] = _format(known.get(key))
    for key, (name, *_rest) in catalogue["amounts"].items():
        values[name] = _format(known.get(key))
        values[name + IN_CAPITALS] = "" if known.get(key) is None else spell(known[key])
    for key, (name, columns, *_rest) in (
        *catalogue["lists"].items(),
        ("photos", catalogue["pictures"]["photos"]),
    ):
        rows: Sequence[Sequence[Any]] = known.get(key, ())
        values[name] = Rows(columns, [[_format(cell) for cell in row] for row in rows])
    return values


def _format(value: object) -> str | Picture:
    if isinstance(value, Money):
        return str(value).replace("¥", "")
    if isinstance(value, date):
        return formatting.day(value, lang="zh", weekday=False)
    return value if isinstance(value, Picture) else "" if value is None else str(value)


def _draw_code(text: str) -> Picture:
    output = BytesIO()
    segno.make_qr(text, error="q").save(output, kind="png", scale=12)
    return Picture(output.getvalue(), SIZES[0], SIZES[0])


def _build_example() -> dict[str, Any]:
    from PIL import Image

    catalogue, grey = load_catalogue(), BytesIO()
    Image.new("L", (4, 3), 210).save(grey, "PNG")
    return {
        **{key: entry[1] for key, entry in catalogue["texts"].items()},
        **{key: Money.yuan(entry[1]) for key, entry in catalogue["amounts"].items()},
        **{key: entry[2] for key, entry in catalogue["lists"].items()},
        "photos": [(Picture(grey.getvalue(), *PHOTO_MM), catalogue["pictures"]["photos"][2])] * 2,
    }
