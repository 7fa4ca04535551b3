"""Printable consent and maintenance commitment forms."""

from __future__ import annotations

from flask import abort
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.conditions.rules import WRITTEN
from micro_projects.proposals.proposal import page_queries, rules
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web.access import allow
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document


@bp.get("/proposals/<code>/conditions/<kind>.pdf")
@allow("proposal.read")
def promise_sheet(code: str, kind: str) -> ResponseReturnValue:
    if kind not in WRITTEN:
        abort(404)
    return documents.send_pdf(lambda: _build_promise_document(code, kind), f"{code}-{kind}")


def _build_promise_document(code: str, kind: str) -> Document:
    details = page_queries.load_proposal_page(code)
    proposal = details.proposal
    require(proposal.number is not None, rules.NO_PROPOSAL)
    text = require_found(details.version, rules.NO_PROPOSAL)
    consent = kind == "consent"
    lead = (
        _("以下居民提案需使用您的场地。如您同意，请在本表上签字；如有附加条件，请一并写明。")
        if consent
        else _("以下居民提案实施完成后需长期管养。如贵单位愿意承担，请在本表上签字。")
    )
    pieces = [
        documents.lead(lead),
        documents.facts(
            [
                (_("提案"), f"{proposal.code} {proposal.title}"),
                (_("地点"), redact_version(text).location),
                (_("建议做法"), redact_version(text).wish),
                (_("估算"), text.estimate),
            ]
        ),
        documents.blanks(_("同意使用的场地和条件") if consent else _("管养范围、起始日期和每年费用"), 4),
        documents.signatures(
            [
                _("场地产权方（签字，单位盖章）") if consent else _("管养单位（盖章）"),
                _("联系电话"),
                _("日期"),
            ]
        ),
        documents.prose(
            _(
                "签字后请交到%(place)s服务窗口：%(address)s，电话 %(phone)s。原件由社区留存，不公开。",
                place=details.place.name,
                address=details.place.address or "—",
                phone=details.place.phone or "—",
            )
        ),
    ]
    title = _("场地产权方同意书") if consent else _("管养单位承诺书")
    return Document(title, details.place.name, proposal.code, text.made_at, pieces)
