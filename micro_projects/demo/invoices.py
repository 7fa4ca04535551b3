"""Made-up invoices and receipts. Each is a different file, since a file can be claimed only once."""

from __future__ import annotations

from collections.abc import Sequence
from hashlib import sha256

import segno

from micro_projects.demo import scenes
from micro_projects.demo.canvas import Canvas
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.kernel.money import ZERO

_FONT = (
    "<</Type/Font/Subtype/Type0/BaseFont/STSong-Light/Encoding/UniGB-UCS2-H/DescendantFonts[<</Type/Font"
    "/Subtype/CIDFontType0/BaseFont/STSong-Light/CIDSystemInfo<</Registry(Adobe)/Ordering(GB1)/Supplement 4>>"
    "/W[1 95 500]/FontDescriptor<</Type/FontDescriptor/FontName/STSong-Light/Flags 6/Ascent 880/Descent -120"
    "/FontBBox[0 -120 1000 880]/ItalicAngle 0/CapHeight 880/StemV 90>>>>]>>"
)
"""A standard font that readers supply, as on real invoices."""


def make_number(key: str, year: int) -> str:
    """Return a 20-digit invoice number that depends only on `key`. No province has the code 00."""
    return f"{year % 100}00{int(sha256(key.encode()).hexdigest(), 16) % 10**16:016d}"


def draw_receipt(key: str) -> bytes:
    """Return a photo of a handwritten receipt, whose scribbles depend on `key`."""
    canvas = Canvas()
    scenes.draw_document(canvas, 0)
    for index, byte in enumerate(sha256(key.encode()).digest()[:12]):
        canvas.box("#28406b", 36 + byte % 16, 12 + 4 * index, 6 + byte // 16, 2.5)
    return canvas.to_jpeg()


def build_invoice_pdf(invoice: InvoiceContents) -> bytes:
    """Return a specimen in the layout of a fully digital invoice (数电票)."""
    total = invoice.total or ZERO
    tax = invoice.tax or ZERO
    day = invoice.issued_on
    texts = [
        (215, 40, "电子发票（演示样张，不能报销）"),
        (438, 40, f"发票号码：{invoice.number}"),
        (438, 57, f"开票日期：{day.year}年{day.month:02d}月{day.day:02d}日"),
        *(
            (x, 160, text)
            for x, text in ((45, "项目名称"), (119, "规格型号"), (407, "金 额"), (551, "税 额"))
        ),
        (58, 270, "合        计"),
        (395, 270, f"￥{(total - tax).plain()}"),
        (545, 270, f"￥{tax.plain()}"),
        (48, 289, "价税合计（大写）"),
        (407, 289, f"（小写）￥{total.plain()}"),
    ]
    for x, caption, name, code in (
        (17, "购买方信息", invoice.buyer, invoice.buyer_code),
        (302, "销售方信息", invoice.seller, invoice.seller_code),
    ):
        texts += [(x, 100 + 10 * row, character) for row, character in enumerate(caption)]
        texts += [(x + 15, 104, "名称："), (x + 15, 133, f"统一社会信用代码/纳税人识别号：{code}")]
        texts += [(x + 42, 103, name[:26]), (x + 42, 113, name[26:])]
    lines = [item[start : start + 11] for item in invoice.items for start in range(0, len(item), 11)]
    texts += [(13, 172 + 12 * row, line) for row, line in enumerate(lines)]
    return build_pdf(texts, f"01,32,,{invoice.number},{total.plain()},{day:%Y%m%d},,0000")


def build_pdf(texts: Sequence[tuple[int, int, str]], qr_text: str) -> bytes:
    """Return one page with a QR code and texts, placed in points from its top left corner."""
    drawing = [
        f"BT /F 9 Tf {x} {397 - y} Td <{text.encode('utf-16-be').hex()}> Tj ET" for x, y, text in texts
    ]
    for y, row in enumerate(segno.make_qr(qr_text, mask=0).matrix):
        drawing += [f"{20 + 2 * x} {382 - 2 * y} 2 2 re" for x, is_dark in enumerate(row) if is_dark]
    stream = "\n".join([*drawing, "f"])
    objects = (
        "<</Type/Catalog/Pages 2 0 R>>",
        "<</Type/Pages/Kids[3 0 R]/Count 1>>",
        "<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 397]/Resources<</Font<</F 4 0 R>>>>/Contents 5 0 R>>",
        _FONT,
        f"<</Length {len(stream)}>>stream\n{stream}\nendstream",
    )
    body = "%PDF-1.4\n"
    index = "xref\n0 6\n0000000000 65535 f \n"
    for number, content in enumerate(objects, 1):
        index += f"{len(body):010d} 00000 n \n"
        body += f"{number} 0 obj\n{content}\nendobj\n"
    return f"{body}{index}trailer\n<</Size 6/Root 1 0 R>>\nstartxref\n{len(body)}\n%%EOF\n".encode()
