"""Render printed pages and simulate phone photos, to test that QR codes can be read."""

from __future__ import annotations

import re
from io import BytesIO

import pypdfium2
import zxingcpp
from PIL import Image, ImageDraw


def render_pdf_page(pdf: bytes, page: int = -1, dpi: int = 150) -> Image.Image:
    """Render one PDF page, the last by default, as a greyscale image."""
    document = pypdfium2.PdfDocument(pdf)
    number = page if page >= 0 else len(document) + page
    return document[number].render(scale=dpi / 72).to_pil().convert("L")


def rasterise_qr_svg(svg: str) -> Image.Image:
    """Rasterise the SVG of a QR code."""
    size = int(re.findall(r'viewBox="0 0 (\d+)', svg)[0])
    picture = Image.new("L", (size * 8, size * 8), 255)
    pen, x, y = ImageDraw.Draw(picture), 0.0, 0.0
    (path,) = re.findall(r'<path[^>]* d="([^"]+)"', svg)
    for command, numbers in re.findall(r"([Mmh])([-\d. ]+)", path):
        values = [float(v) for v in re.findall(r"-?\d*\.?\d+", numbers)]
        if command == "M":
            x, y = values
        elif command == "m":
            x, y = x + values[0], y + values[1]
        else:
            pen.rectangle([x * 8, (y - 0.5) * 8, (x + values[0]) * 8 - 1, (y + 0.5) * 8 - 1], fill=0)
            x += values[0]
    return picture


def photographed(page: Image.Image) -> Image.Image:
    """Return a page image degraded like a poor phone photo: small, rotated, skewed, dark, noisy and compressed."""
    small = page.resize((page.width // 2, page.height // 2), Image.Resampling.BILINEAR)
    turned = small.rotate(7, expand=True, fillcolor=210, resample=Image.Resampling.BICUBIC)
    w, h = turned.size
    corners = [(w * 0.04, h * 0.03), (w * 0.97, 0.0), (w * 1.0, h * 0.98), (0.0, h * 1.0)]
    from_the_side = turned.transform(
        (w, h),
        Image.Transform.PERSPECTIVE,
        _perspective(corners, [(0, 0), (w, 0), (w, h), (0, h)]),
        Image.Resampling.BICUBIC,
        fillcolor=200,
    )
    dark = from_the_side.point([int(40 + value * 0.62) for value in range(256)])
    noisy = Image.blend(dark, Image.effect_noise((w, h), 48), 0.12)
    kept = BytesIO()
    noisy.save(kept, "JPEG", quality=60)
    return Image.open(kept)


def read_code(picture: Image.Image) -> str:
    """Return the text of the single QR code in an image; empty unless exactly one is found."""
    found = zxingcpp.read_barcodes(picture, formats=zxingcpp.BarcodeFormat.QRCode)
    return found[0].text if len(found) == 1 else ""


def _perspective(to: list[tuple[float, float]], source: list[tuple[float, float]]) -> list[float]:
    """Solve for the eight perspective coefficients that map the points `to` onto the points `source`."""
    rows: list[list[float]] = []
    for (x, y), (u, v) in zip(to, source, strict=True):
        rows.append([x, y, 1, 0, 0, 0, -u * x, -u * y, u])
        rows.append([0, 0, 0, x, y, 1, -v * x, -v * y, v])
    for i in range(8):
        pivot = max(range(i, 8), key=lambda r: abs(rows[r][i]))
        rows[i], rows[pivot] = rows[pivot], rows[i]
        rows[i] = [value / rows[i][i] for value in rows[i]]
        for r in range(8):
            if r != i:
                rows[r] = [a - rows[r][i] * b for a, b in zip(rows[r], rows[i], strict=True)]
    return [row[8] for row in rows]
