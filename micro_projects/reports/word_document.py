"""A small builder for editable Word documents."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from io import BytesIO

from flask_babel import gettext as _

from micro_projects.reports.rules import clean_text
from micro_projects.tables.reproducible_output import pin_timestamps


class Draft:
    """An A4 document that uses Word's own styles, so that an office can restyle it."""

    def __init__(self, title: str, now: datetime) -> None:
        """Start a document with its title."""
        from docx import Document  # large, and rarely needed
        from docx.oxml.ns import qn
        from docx.shared import Mm, Pt, RGBColor

        self._document = document = Document()
        page = document.sections[0]
        page.page_width, page.page_height = Mm(210), Mm(297)
        page.left_margin = page.right_margin = Mm(22)
        for name, size in {"Normal": 12, "Title": 20, "Heading 1": 15, "Heading 2": 13}.items():
            style = document.styles[name]
            style.font.size, style.font.color.rgb = Pt(size), RGBColor(0, 0, 0)
            fonts = style.element.get_or_add_rPr().get_or_add_rFonts()
            fonts.attrib.pop(qn("w:eastAsiaTheme"), None)  # the default theme would pick a Japanese font
            fonts.set(qn("w:eastAsia"), "SimSun" if size <= 12 else "SimHei")
        properties = document.core_properties
        properties.author = properties.comments = ""
        self._created_at = now
        self.add_heading(title, 0)

    def add_heading(self, text: str, level: int = 1) -> None:
        """Append a heading."""
        self._document.add_heading(clean_text(text), level)

    def add_text(self, text: str) -> None:
        """Append a paragraph."""
        self._document.add_paragraph(clean_text(text))

    def add_prompt(self, text: str) -> None:
        """Append a highlighted instruction for the author to replace."""
        from docx.enum.text import WD_COLOR_INDEX

        self._document.add_paragraph().add_run(f"[{text}]").font.highlight_color = WD_COLOR_INDEX.YELLOW

    def add_table(self, headings: Sequence[str], rows: Sequence[Sequence[object]]) -> None:
        """Append a table, or a line saying that there is nothing to list."""
        from docx.shared import Pt

        if not rows:
            self.add_text(_("无。"))
            return
        table = self._document.add_table(0, len(headings), "Table Grid")
        for values in (headings, *rows):
            for cell, value in zip(table.add_row().cells, values, strict=True):
                font = cell.paragraphs[0].add_run(clean_text(str(value))).font
                font.size, font.bold = Pt(9), values is headings
        self._document.add_paragraph()

    def save(self) -> bytes:
        """Return the DOCX file."""
        output = BytesIO()
        self._document.save(output)
        return pin_timestamps(output, self._created_at)
