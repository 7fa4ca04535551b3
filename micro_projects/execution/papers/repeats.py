"""Payments on paper that another claim, on paper or on screen and in any project, may already have made."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date
from functools import cache, cached_property
from itertools import islice, product
from typing import Any, NamedTuple

from sqlalchemy import (
    BigInteger,
    ColumnElement,
    Date,
    Executable,
    Integer,
    Select,
    String,
    case,
    cast,
    func,
    literal,
    null,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.execution.money.invoices.identity import (
    Identity,
    is_same_document,
    is_same_number,
    list_match_keys,
)
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper, PaperLine, PaperScan
from micro_projects.execution.papers.rules import SPENDING
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE

REASONS = {
    "invoice": N_("第%(number)d号单据的票据与项目%(code)s的另一笔付款相同，合计超过票面金额。"),
    "amount": N_("第%(number)d号单据的日期和金额与项目%(code)s的另一笔付款或票据相同。"),
    "scan": N_("第%(number)d号单据的原件与项目%(code)s的另一笔付款是同一个文件。"),
}
HINTS = {
    "invoice": N_("票据与项目%(code)s的另一笔付款相同，合计超过票面金额。"),
    "amount": N_("日期和金额与项目%(code)s的另一笔付款或票据相同。"),
    "scan": N_("原件与项目%(code)s的另一笔付款是同一个文件。"),
}
"""The same for a paper that has no number yet."""
_NEIGHBOURS = 20
"""Bounds the comparisons among claims that share a number, a file, or a day and amount."""
_MOST_NAMED = 3
"""How many of those a claim names, the earliest first. More would only bury the other leads."""


class Repeat(NamedTuple):
    """The other claim: why it is alike (a key of `REASONS`), its project, and the smaller of the two amounts."""

    reason: str
    code: str
    amount: Money


class _Document(NamedTuple):
    identity: Identity
    share: int | None


@dataclass(eq=False)
class _Claim:
    paper_id: int | None = None
    project_id: int = 0
    code: str = ""
    day: date | None = None
    fen: int = 0
    replaces_id: int | None = None
    documents: list[_Document] = field(default_factory=list)
    digests: set[bytes] = field(default_factory=set)

    @cached_property
    def documents_by_key(self) -> dict[object, list[_Document]]:
        """Its invoices and receipts. Without any, the payment stands for one that has no number."""
        found = defaultdict(list)
        for document in self.documents or [_Document(Identity("", "", self.day, Money(self.fen)), None)]:
            for key in list_match_keys(document.identity):
                found[key].append(document)
        return found


def find_repeats(
    project_ids: Collection[int] | Select[int], counts: ColumnElement[bool] = STANDS
) -> dict[int, list[Repeat]]:
    """Return the repeats of these projects' papers by paper id, in one query. `counts` chooses the papers."""
    repeats = defaultdict(list)
    for claim, repeat in _iter_repeats(project_ids, counts):
        if claim.paper_id:
            repeats[claim.paper_id].append(repeat)
    return dict(repeats)


def list_repeated_on_screen(project_ids: Collection[int]) -> list[tuple[str, Repeat]]:
    """Return the papers that these projects' requests on screen repeat, each after the requesting project's code."""
    return [
        (claim.code, repeat) for claim, repeat in _iter_repeats(project_ids, STANDS) if not claim.paper_id
    ]


def _iter_repeats(
    project_ids: Collection[int] | Select[int], counts: ColumnElement[bool]
) -> Iterator[tuple[_Claim, Repeat]]:
    claims, own = _build_claims(db.session.execute(_select_alike(project_ids, counts)))
    groups: dict[object, dict[_Claim, None]] = defaultdict(dict)
    for claim in claims:
        identities = [document.identity for document in claim.documents]
        sales = [(claim.day, Money(claim.fen)), *((row.issued_on, row.total) for row in identities)]
        for key in (*sales, *claim.digests, *(row.number[-6:] for row in identities if row.number)):
            groups[key][claim] = None
    compare = cache(_compare)
    pairs: dict[tuple[_Claim, _Claim], str] = {}
    for group in map(list, groups.values()):
        for index, one in enumerate(group):
            others = group[max(index - _NEIGHBOURS, 0) : index + _NEIGHBOURS] if one in own else ()
            found = (((one, other), reason) for other in others if (reason := compare(one, other)))
            pairs.update(islice(found, _MOST_NAMED))
    for (one, other), reason in pairs.items():
        yield one, Repeat(reason, other.code, Money(min(one.fen, other.fen)))


def _is_superseded(one: _Claim, other: _Claim) -> bool:
    """Return whether one corrects the other, or is an unpaid request that the move to paper returns."""
    if one.paper_id and other.paper_id:
        return one.replaces_id == other.paper_id or other.replaces_id == one.paper_id
    return not (one.day and other.day) and one.project_id == other.project_id


def _compare(one: _Claim, other: _Claim) -> str | None:
    if one is other or not (one.paper_id or other.paper_id) or _is_superseded(one, other):
        return None
    has_same_document = is_shared = False
    for mine, theirs in _pair_documents(one, other):
        if not _is_same_sale(mine.identity, theirs.identity):
            continue
        total = max(row.identity.total.fen for row in (mine, theirs) if row.identity.total is not None)
        if _count_charged(one, mine) + _count_charged(other, theirs) > total:
            return "invoice" if mine.identity.number and theirs.identity.number else "amount"
        has_same_document = True  # paid in parts, or shared
        is_shared |= bool(mine.share and theirs.share) and one.project_id != other.project_id
    are_numbered = all(any(row.identity.number for row in claim.documents) for claim in (one, other))
    # Finance pays many round sums on one day. Receipts of wholly different amounts tell them apart.
    mine_totals, their_totals = ({row.identity.total for row in claim.documents} for claim in (one, other))
    are_itemised = len(mine_totals) > 1 and len(their_totals) > 1 and mine_totals.isdisjoint(their_totals)
    if (
        (one.day, one.fen) == (other.day, other.fen)
        and not is_shared
        and (has_same_document or not (are_numbered or are_itemised))
    ):
        return "amount"
    return "scan" if one.digests & other.digests and not has_same_document else None


def _pair_documents(one: _Claim, other: _Claim) -> Iterator[tuple[_Document, _Document]]:
    for key, documents in one.documents_by_key.items():
        yield from product(documents, other.documents_by_key.get(key, ()))


def _is_same_sale(one: Identity, other: Identity) -> bool:
    """Return whether two documents are one. A seller's name is too easily varied to tell them apart."""
    is_alike = one.issued_on is not None and (one.issued_on, one.total) == (other.issued_on, other.total)
    do_numbers_differ = one.number and other.number and not is_same_number(one.number, other.number)
    return (is_alike and not do_numbers_differ) or is_same_document(one, other)


def _count_charged(claim: _Claim, document: _Document) -> int:
    total = document.identity.total
    return min(document.share or (total.fen if total else 0), claim.fen)


def _build_claims(rows: Iterable[Any]) -> tuple[list[_Claim], set[_Claim]]:
    """Return the claims, and those of them that were asked about."""
    claims: dict[int, _Claim] = defaultdict(_Claim)
    own = set()
    for row in rows:
        claim = claims[row.claim]
        if row.digest:
            claim.digests.add(row.digest)
        if row.part == "document":
            identity = Identity(row.number or "", row.name or "", row.day, Money(row.fen))
            claim.documents.append(_Document(identity, row.share))
        elif row.part == "payment":
            claim.paper_id = row.claim if row.claim > 0 else None
            claim.project_id, claim.code, claim.fen = row.project, row.code, row.fen
            claim.day = row.at.astimezone(ZONE).date() if row.at else row.day
            claim.replaces_id = row.replaces
            if row.is_own:
                own.add(claim)
    return list(claims.values()), own


def _select_part(part: str, claim: Any, project: Any, **values: Any) -> Select[*tuple[Any, ...]]:
    """Select one part of claims. A paper goes by its id, and a request on screen by the negative of its own."""
    types: dict[str, Any] = {
        **dict.fromkeys(("fen", "share"), BigInteger()),
        **dict.fromkeys(("number", "name"), String()),
        "replaces": Integer(),
    }
    kept = {"day": Date(), "at": Paper.confirmed_at.type, "digest": File.sha256.type}
    return select(
        literal(part).label("part"),
        claim.label("claim"),
        project.label("project"),
        *(cast(values.get(name, null()), kind).label(name) for name, kind in types.items()),
        *(values.get(name, cast(null(), kind)).label(name) for name, kind in kept.items()),
    )


def _select_parts(counts: ColumnElement[bool]) -> list[Select[*tuple[Any, ...]]]:
    line, request, receipt = PaperLine, PaymentRequest, PurchaseReceipt
    paper = (Paper.id, Paper.project_id)
    on_paper = (
        _select_part("payment", *paper, day=Paper.day, fen=Paper.amount, replaces=Paper.replaces_id),
        _select_part(
            "document",
            *paper,
            day=line.day,
            fen=line.amount,
            share=line.share,
            number=line.invoice_number,
            name=line.name,
        ).where(line.paper_id == Paper.id),
        _select_part("scan", *paper, digest=File.sha256).where(
            PaperScan.paper_id == Paper.id, File.id == PaperScan.file_id
        ),
    )
    screen = (-request.id, request.project_id)
    paid = cast(request.amount, BigInteger) - cast(request.withheld, BigInteger)
    on_screen = (
        _select_part("payment", *screen, at=request.released_at, fen=paid),
        _select_part(
            "document",
            *screen,
            day=receipt.issued_on,
            fen=receipt.amount,
            share=receipt.share,
            number=receipt.number,
            name=receipt.seller,
            digest=File.sha256,
        ).where(receipt.payment_id == request.id, File.id == receipt.file_id),
        _select_part(
            "document",
            *screen,
            day=Invoice.issued_on,
            fen=request.amount,
            number=request.invoice_number,
            name=Invoice.seller,
            digest=File.sha256,
        )
        .outerjoin_from(request, Invoice, Invoice.payment_id == request.id)
        .outerjoin(File, File.id == request.file_id)
        .where(~request.used_before, ~select(receipt.id).filter_by(payment_id=request.id).exists()),
    )
    pays = Paper.kind.in_((*SPENDING, "release")) & Paper.withdraws_id.is_(None)
    return [
        *(query.where(pays, counts) for query in on_paper),
        *(query.where(request.state.not_in(VOID_PAYMENTS)) for query in on_screen),
    ]


def _select_alike(project_ids: Collection[int] | Select[int], counts: ColumnElement[bool]) -> Executable:
    """Select all parts of the claims that share an amount, a file or the end of a number with these projects'."""
    found = union_all(*_select_parts(counts)).subquery()
    length = func.length(found.c.number)
    tail = func.nullif(func.substr(found.c.number, case((length > 6, length - 5), else_=1)), "")
    is_own = found.c.project.in_(project_ids)
    parts = select(found, tail.label("tail"), is_own.label("is_own")).cte()
    own, alike = parts.alias(), parts.alias()
    same_amount, same_file, same_tail = (
        alike.c[name].in_(select(own.c[name]).where(own.c.is_own)) for name in ("fen", "digest", "tail")
    )
    return (
        select(parts, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == parts.c.project)
        .where(parts.c.claim.in_(select(alike.c.claim).where(same_amount | same_file | same_tail)))
        .order_by(parts.c.claim)
    )
