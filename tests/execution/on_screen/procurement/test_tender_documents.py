"""Drawings and bills of quantities go with the invitation: for firms and everybody, and by hash in the log."""

from __future__ import annotations

import hashlib
import io
import json
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import openpyxl
import pytest
from sqlalchemy import select

from builders.invoices import zip_files
from builders.projects import Works
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.people import People
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
DRAWING = b"%PDF-1.7\n1 0 obj\n<<>>\nendobj\ntrailer <<>>\n%%EOF\n"


def build_bill_of_quantities() -> bytes:
    book, buffer = openpyxl.Workbook(), io.BytesIO()
    book.active.append(["座椅", "张", 4])
    book.save(buffer)
    return buffer.getvalue()


def invitation(works: Works, **files: bytes) -> dict[str, Any]:
    opens = (works.now + timedelta(days=1)).astimezone(ZONE).strftime("%Y-%m-%dT%H:%M")
    sent = {name: (io.BytesIO(body), f"{name}.bin") for name, body in files.items()}
    return {"text": "座椅四张，只问一家", "opens_at": opens, **sent}


def test_tender_documents_are_public_and_hashed_in_log(works: Works, client: Client) -> None:
    works.born().registered()
    base, table = f"/projects/{works.code}", build_bill_of_quantities()
    officer = People(client).as_("officer")
    macro = zip_files({"xl/workbook.xml": b"<a/>", "xl/vbaProject.bin": b"x"})
    for bad in (macro, b"PK\x03\x04", b"a,b"):
        assert "PDF" in officer.post(f"{base}/procure", 422, **invitation(works, bill=bad))
    officer.post(f"{base}/procure", **invitation(works, drawing=DRAWING, bill=table))

    papers = procurement_queries.papers_of(queries.procurement(works.project.id))
    assert [paper.what for paper in papers] == ["drawing", "bill"]
    visitor = officer.nobody()
    visitor.get(f"{base}/procurement")
    with record_statements() as asked:
        page = visitor.get(f"{base}/procurement")
    assert len(asked) <= 8
    got = [client.get(f"/files/{paper.file.token}/document") for paper in papers]
    assert [response.get_data() for response in got] == [DRAWING, table]
    assert "document.xlsx" in got[1].headers["Content-Disposition"]
    assert page.count("/document") == 2
    assert "工程量清单" in visitor.as_("contractor1").get(f"{base}/quote")
    entry = select(Log.code, LogEntry.index).join(LogEntry, LogEntry.log_id == Log.id)
    log, index = db.session.execute(entry.where(LogEntry.kind == "project.invite")).one()
    public = client.get(f"/disclosures/{log}/{index}.json").get_json()
    facts = json.loads(public["parts"]["facts"]["text"])
    assert facts["documents"] == [hashlib.sha256(body).hexdigest() for body in (DRAWING, table)]


def test_tender_documents_carry_over_to_next_invitation(works: Works, client: Client) -> None:
    works.born().registered()
    base = f"/projects/{works.code}"
    People(client).as_("officer").post(
        f"{base}/procure", **invitation(works, drawing=DRAWING, bill=build_bill_of_quantities())
    )
    works.opened()
    with begin_write() as now:
        opens = max(procurement_actions.get_earliest_opening(works.project, now), now + timedelta(days=1))
        procurement_actions.reinvite(works.as_("officer"), works.project, "再邀请", opens, now)
    papers = procurement_queries.papers_of(queries.procurement(works.project.id))
    assert [paper.what for paper in papers] == ["drawing", "bill"]
