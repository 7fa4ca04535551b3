"""``micro-projects read invoice``: show what a form would take from an invoice."""

from __future__ import annotations

import json
from typing import IO, Any

import click

from micro_projects.community.files.rules import MAX_PHOTO_BYTES
from micro_projects.execution.money.invoices.uploads import read_invoice
from micro_projects.execution.money.invoices.warnings import BUYER_NOT_CHECKED
from micro_projects.kernel.refusal import N_, Refusal, Refused, require_found

UNREADABLE = Refusal(
    "invoice_unreadable",
    N_("未从该文件中识别出电子发票。"),
    N_("您仍可上传照片或 PDF，并手动填写发票信息。"),
    422,
)


def print_invoice(file: IO[bytes], as_json: bool) -> bool:
    """Print an invoice's fields, or why there are none; return whether it was read."""
    values: dict[str, Any] = {"number": None, "total": None}
    fault = ""
    try:
        values = json.loads(
            require_found(read_invoice(file.read(MAX_PHOTO_BYTES + 1)).contents, UNREADABLE).to_json()
        )
    except Refused as refused:
        fault = refused.refusal.why + refused.refusal.next
    notes = [] if fault or values["buyer"] else [BUYER_NOT_CHECKED % values]
    if as_json:
        faults = [{"row": 0, "why": fault}] if fault else []
        click.echo(json.dumps(values | {"faults": faults, "notes": notes}, ensure_ascii=False, indent=1))
    elif fault:
        click.echo(fault, err=True)
    else:
        values["items"] = "; ".join(values["items"])
        click.echo("\n".join(f"{name}\t{value}" for name, value in values.items() if value))
        for note in notes:
            click.echo(note, err=True)
    return not fault
