"""Everything that was typed for a paper, under the labels of its form."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from datetime import date
from typing import Any

from flask_babel import gettext as _

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers.forms import PaperForm, list_typed_lines, read_values
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.extensions import db
from micro_projects.web import formatting


def describe_values(
    paper: Paper, names: Mapping[int, str], without: Collection[str] = ()
) -> Iterator[tuple[str, list[str]]]:
    """Yield the label and lines of each field that is not empty. `names` has the signers' by person id."""
    kind = KINDS[paper.kind]
    values: dict[str, Any] = read_values(paper) | {"amount": paper.amount or None, "is_reduction": None}
    values["lines"] = [_describe_line(line) for line in list_typed_lines(paper)]
    values["is_passed"] = {True: _("合格"), False: _("不合格"), None: None}[paper.is_passed]
    values |= {
        name: _("是") for name in ("changes_scope", "is_partial", "is_bounced") if getattr(paper, name)
    }
    values["deal"] = None  # it is shown with its balance
    values["finding_id"] = paper.finding_id and db.session.get_one(SubjectRow, paper.finding_id).code
    for name in ("day", *kind.fields):
        if (value := values.get(name)) not in (None, []) and name not in without:
            yield get_label(kind, name), value if name == "lines" else [_format(value)]
    if kind.has_signers and "signers" not in without:
        signed = [signer.name or names.get(signer.person_id or 0, "") for signer in paper.signers]
        yield _("签字人"), [_("、").join(signed) or _("无")]


def get_label(kind: Kind, name: str) -> str:
    """Return the kind's own label, or that of the unbound field, which a `FieldList` takes second."""
    return str(
        _(kind.labels[name]) if name in kind.labels else getattr(PaperForm, name).args[name == "lines"]
    )


def _format(value: object) -> str:
    return formatting.day(value, weekday=False) if isinstance(value, date) else str(value)


def _describe_line(line: PaperLine) -> str:
    share = line.share and _("本项目分摊%(amount)s", amount=line.share)
    values = (line.name, line.quantity, line.item, line.amount, line.day, line.invoice_number, share)
    return " · ".join(map(_format, filter(None, values)))
