"""Printed sheets as a phone or a scanner brings them back."""

import random
from io import BytesIO

import pypdfium2
import segno
from PIL import Image, ImageDraw, ImageFilter

from builders import papers
from micro_projects.execution.papers import actions, sheets
from micro_projects.execution.papers.models import Paper
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write


def print_draft(works, kind, yuan=0, **columns):
    """Save an undated draft, and return it with its code."""
    draft = Paper(kind=kind, amount=Money.yuan(yuan), **columns)
    with begin_write() as now:
        actions.save_drafts(works.as_(papers.TYPIST), works.project, [draft], now)
        return draft, sheets.issue_code(draft)


def draw_sheet(code="", seed=0, width=1000):
    """Return an A4 page of ruled lines and scribbles, with a code 2 cm wide in its top right corner."""
    page = Image.new("L", (width, width * 297 // 210), 250)
    pen, chance, mm = ImageDraw.Draw(page), random.Random(seed), width / 210
    for top in range(50, 270, 12):
        pen.line([20 * mm, top * mm, 190 * mm, top * mm], fill=30, width=round(mm / 3))
        for left in range(24, chance.randrange(60, 180), 5):
            for _stroke in range(6):
                ends = [(side + chance.uniform(0, 4)) * mm for side in (left, top + 4) * 2]
                pen.line(ends, fill=30, width=round(mm / 4))
    if code:
        square = BytesIO()
        segno.make_qr(code, error="q").save(square, "png", scale=10, border=4)
        page.paste(
            Image.open(square).convert("L").resize([round(26 * mm)] * 2), (round(168 * mm), round(12 * mm))
        )
    return page


def photograph(page, turn=0, image_format="JPEG", seed=0):
    """Return the page on a desk, seen from the side in dim light, slightly blurred and grainy."""
    width, height = page.size
    shares = (-0.16, -0.09, -0.04, 1.04, 1.09, 1.06, 1.2, -0.04)
    corners = [share * side for share, side in zip(shares, (width, height) * 4, strict=True)]
    size = (width, width * 4 // 3)
    seen = page.transform(size, Image.Transform.QUAD, corners, Image.Resampling.BILINEAR, fillcolor=90)
    seen = seen.filter(ImageFilter.GaussianBlur(width / 2000)).point(lambda shade: 25 + shade * 0.4)
    grain = Image.frombytes("L", size, random.Random(seed).randbytes(size[0] * size[1]))
    saved = BytesIO()
    Image.blend(seen, grain, 0.05).rotate(turn, expand=True).convert("RGB").save(
        saved, image_format, quality=90
    )
    return saved.getvalue()


def scan_to_pdf(*pages):
    saved = BytesIO()
    pages[0].save(saved, "PDF", save_all=True, append_images=pages[1:], resolution=pages[0].width / 8.27)
    return saved.getvalue()


def join_pdfs(*pdfs):
    joined, saved = pypdfium2.PdfDocument.new(), BytesIO()
    for pdf in pdfs:
        joined.import_pages(pypdfium2.PdfDocument(pdf))
    joined.save(saved)
    return saved.getvalue()


def scan_to_tiff(*pages, **options):
    saved = BytesIO()
    pages[0].save(saved, "TIFF", save_all=True, append_images=pages[1:], **options)
    return saved.getvalue()
