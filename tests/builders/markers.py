"""Search the whole database, or a response, for a text."""

import re
import zipfile
from io import BytesIO

from pypdf import PdfReader
from sqlalchemy import LargeBinary, Text, select

from micro_projects.extensions import Base, db

SEALED = ("mask.", "masked_text.", "masked_passage.", "redaction_part.", "file.sealed_alt")


def find_stored(pattern, ignored=SEALED):
    """Return each `table.column` that matches, except, by default, those that hold sealed originals."""
    db.session.rollback()
    search, found = re.compile(pattern).search, set()
    for table in Base.metadata.tables.values():
        columns = [column for column in table.c if isinstance(column.type, Text | LargeBinary)]
        for row in db.session.execute(select(*columns)) if columns else ():
            for column, value in zip(columns, row, strict=True):
                if value and search(value if isinstance(value, str) else value.decode(errors="ignore")):
                    found.add(f"{table.name}.{column.name}")
    return {name for name in found if not name.startswith(ignored)}


def extract_text(body):
    """Return the text of a page, archive, PDF or JSON document."""
    if body.startswith(b"PK"):
        with zipfile.ZipFile(BytesIO(body)) as archive:
            return "".join(extract_text(archive.read(name)) for name in archive.namelist())
    if body.startswith(b"%PDF"):
        return re.sub(r"\s", "", "".join(page.extract_text() for page in PdfReader(BytesIO(body)).pages))
    return re.sub(r"\\u([0-9a-f]{4})", lambda escape: chr(int(escape[1], 16)), body.decode(errors="ignore"))
