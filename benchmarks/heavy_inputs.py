"""The largest files that the product accepts, for `memory_cap.py`. Each is made once and kept in a folder."""

from __future__ import annotations

import random
import zipfile
from collections.abc import Callable, Mapping
from datetime import date, timedelta
from io import BytesIO
from pathlib import Path

import numpy as np
import openpyxl
import pillow_heif
from PIL import Image, ImageDraw

from machine import progress

_ID_WEIGHTS = (7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2)
_SURNAMES = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何高林罗"
_GIVEN_NAMES = "伟芳娜秀英敏静丽强磊军洋勇艳杰娟涛明超兰霞平刚桂梅玉萍红玲志建国华文斌晨雨"
_WORKSHEET = '<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData>'


def write_missing(folder: Path, makers: Mapping[str, Callable[[], bytes]]) -> None:
    folder.mkdir(exist_ok=True)
    for name, make in makers.items():
        if not (folder / name).exists():
            progress(f"making {name}")
            (folder / name).write_bytes(make())


def draw_page(seed: int, size: tuple[int, int]) -> Image.Image:
    """Return a page of small print with a sensor's noise."""
    numbers = np.random.default_rng(seed)
    page = Image.fromarray(numbers.integers(215, 235, size[::-1], dtype="uint8"))
    for top in range(size[1] // 12, size[1] * 11 // 12, size[1] // 40):
        line = " ".join(map(str, numbers.integers(10**6, size=11)))
        ImageDraw.Draw(page).text((size[0] // 12, top), line, fill=40, font_size=size[0] // 50)
    return page


def make_jpeg(seed: int, size: tuple[int, int]) -> bytes:
    output = BytesIO()
    draw_page(seed, size).convert("RGB").save(output, "JPEG", quality=85)
    return output.getvalue()


def make_heic(size: tuple[int, int]) -> bytes:
    picture = draw_page(0, (size[0] // 4, size[1] // 4)).resize(size).convert("RGB")
    output = BytesIO()
    pillow_heif.from_pillow(picture).save(output, quality=45, enc_params={"preset": "ultrafast"})
    return output.getvalue()


def make_scan(seed: int, pages: int) -> bytes:
    """Return a scanner's PDF at 150 dpi."""
    first, *others = (draw_page(seed * pages + number, (1240, 1754)) for number in range(pages))
    output = BytesIO()
    first.save(output, "PDF", save_all=True, append_images=others, quality=40, resolution=150)
    return output.getvalue()


def list_roll_rows(count: int, columns: int) -> list[list[str | int]]:
    """Return a heading and valid residents. The columns beyond the fourth are not imported."""
    chance = random.Random(count)
    rows: list[list[str | int]] = [
        ["姓名", "证件号码", "手机号", "户", *(f"其他{number}" for number in range(4, columns))]
    ]
    for number in range(count):
        born = date(1940, 1, 1) + timedelta(days=number // 10)
        digits = f"440304{born:%Y%m%d}{number % 10:03d}"
        check = "10X98765432"[sum(int(a) * b for a, b in zip(digits, _ID_WEIGHTS, strict=True)) % 11]
        name = chance.choice(_SURNAMES) + "".join(chance.choices(_GIVEN_NAMES, k=2))
        home = f"{number // 400 + 1}栋{number // 4 % 100 + 101}"
        others: list[str | int] = [
            "已核对" if column % 2 else chance.randrange(9) for column in range(4, columns)
        ]
        rows.append([name, digits + check, f"138{number:08d}", home, *others])
    return rows


def make_roll(count: int, columns: int) -> bytes:
    """Return an XLSX. Its worksheet is written as text, because openpyxl would take minutes."""
    empty, output = BytesIO(), BytesIO()
    openpyxl.Workbook().save(empty)
    lines = [_WORKSHEET]
    for number, row in enumerate(list_roll_rows(count, columns), 1):
        cells = (
            f'<c r="{letter}{number}"><v>{cell}</v></c>'
            if isinstance(cell, int)
            else f'<c r="{letter}{number}" t="str"><v>{cell}</v></c>'
            for letter, cell in zip("ABCDEFGHIJKLMNOPQRSTUVWXYZ", row, strict=False)
        )
        lines.append(f'<row r="{number}">{"".join(cells)}</row>')
    sheet = "".join([*lines, "</sheetData></worksheet>"])
    with zipfile.ZipFile(empty) as source, zipfile.ZipFile(output, "w", zipfile.ZIP_DEFLATED) as book:
        for name in source.namelist():
            book.writestr(name, sheet if name.endswith("sheet1.xml") else source.read(name))
    return output.getvalue()
