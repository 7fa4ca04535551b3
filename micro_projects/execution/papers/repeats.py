"""Papers that another claim, on paper or on screen and in any project, may already have made."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from datetime import date, timedelta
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
    and_,
    case,
    cast,
    exists,
    func,
    literal,
    null,
    or_,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.execution.facts.names import may_be_same_name
from micro_projects.execution.facts.rules import PAYING
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.identity import (
    Identity,
    is_same_document,
    is_same_number,
    list_match_keys,
)
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.papers.facts import IS_NO_WITHDRAWAL, STANDS
from micro_projects.execution.papers.models import Paper, PaperLine, PaperScan
from micro_projects.execution.papers.sheet_models import PrintedSheet, ScannedPage
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE

REASONS = {
    "invoice": N_("第%(number)d号单据的票据与项目%(code)s的另一笔付款相同，合计超过票面金额。"),
    "receipt": N_("第%(number)d号单据与项目%(code)s的另一笔付款，各有一张商家和金额相同的票据。"),
    "amount": N_("第%(number)d号单据的日期和金额与项目%(code)s的另一笔付款或票据相同。"),
    "scan": N_("第%(number)d号单据的原件与项目%(code)s的另一笔付款是同一个文件。"),
    "sheet": N_("第%(number)d号单据与项目%(code)s的另一笔付款，用的是同一张打印的表单。"),
    "delivery": N_("第%(number)d号单据的原件，项目%(code)s也用作了完工或送货的记录。"),
}
HINTS = {
    "invoice": N_("票据与项目%(code)s的另一笔付款相同，合计超过票面金额。"),
    "receipt": N_("项目%(code)s的另一笔付款也有一张商家和金额相同的票据。"),
    "amount": N_("日期和金额与项目%(code)s的另一笔付款或票据相同。"),
    "scan": N_("原件与项目%(code)s的另一笔付款是同一个文件。"),
    "sheet": N_("这张打印的表单已用于项目%(code)s的另一笔付款。"),
    "delivery": N_("这份原件在项目%(code)s也用作了完工或送货的记录。"),
}
"""The same for a paper that has no number yet."""
_ROUND_FEN = 10_00
"""Offices pay many multiples of this on one day, so such sums say nothing without a name."""
_SAME_PURCHASE = timedelta(days=60)
_NEIGHBOURS = 20
"""Bounds the comparisons among claims that share a number, a file, or a day and amount."""
_MOST_NAMED = 3
"""How many of those a claim names, the earliest first. More would only bury the other leads."""


class Repeat(NamedTuple):
    """The other claim: why it is alike (a key of `REASONS`), its project, and the money that may be paid twice."""

    reason: str
    code: str
    amount: Money
    paper_id: int | None = None
    receipt: Identity | None = None
    is_serious: bool = False
    """Whether one document backs two balances. Within one, the balance itself shows what is uncovered."""

    @property
    def is_same_document(self) -> bool:
        return self.reason in ("invoice", "sheet") or self.is_serious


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
    party: str = ""
    deal: int | None = None
    part: str = "payment"
    """Or ``invoice`` or ``delivery``, the other papers that must not be used twice."""
    bounces: int = 0
    """How many refunds of its amount its balance has."""
    replaces_id: int | None = None
    sheets: set[int] = field(default_factory=set)
    documents: list[_Document] = field(default_factory=list)
    digests: set[bytes] = field(default_factory=set)

    @cached_property
    def documents_by_key(self) -> dict[object, list[_Document]]:
        """Its invoices and receipts. Without any, the payment stands for one that has no number."""
        found = defaultdict(list)
        for document in self.documents or [
            _Document(Identity("", self.party, self.day, Money(self.fen)), None)
        ]:
            for key in (*list_match_keys(document.identity), document.identity.total):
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
    for claim in _drop_bounced(claims):
        for key in (*claim.documents_by_key, (claim.day, Money(claim.fen)), *claim.digests, *claim.sheets):
            groups[key][claim] = None
    compare = cache(_compare)
    pairs: dict[tuple[_Claim, _Claim], Repeat] = {}
    for group in map(list, groups.values()):
        for index, claim in enumerate(group):
            others = group[max(index - _NEIGHBOURS, 0) : index + _NEIGHBOURS] if claim in own else ()
            found = (((claim, other), repeat) for other in others if (repeat := compare(claim, other)))
            pairs.update(islice(found, _MOST_NAMED))
    for (claim, _other), repeat in pairs.items():
        yield claim, repeat


def _drop_bounced(claims: Iterable[_Claim]) -> Iterator[_Claim]:
    """Leave out one payment, the earliest, for each refund of its whole amount."""
    dropped = Counter[object]()
    for claim in sorted(claims, key=lambda claim: claim.day or date.max):
        key = (claim.project_id, claim.deal, claim.fen)
        if claim.part == "payment" and dropped[key] < claim.bounces:
            dropped[key] += 1
        else:
            yield claim


def _is_superseded(claim: _Claim, other: _Claim) -> bool:
    """Return whether either corrects the other, or is an unpaid request that the move to paper returns."""
    if claim.paper_id and other.paper_id:
        return claim.replaces_id == other.paper_id or other.replaces_id == claim.paper_id
    return not (claim.day and other.day) and claim.project_id == other.project_id


def _compare(claim: _Claim, other: _Claim) -> Repeat | None:
    if claim is other or not (claim.paper_id or other.paper_id) or _is_superseded(claim, other):
        return None
    repeat = Repeat("", other.code, Money(min(claim.fen, other.fen)), other.paper_id)
    has_same_file = not claim.digests.isdisjoint(other.digests)
    if "delivery" in (claim.part, other.part):
        is_reused = has_same_file and claim.part == other.part and claim.project_id != other.project_id
        return repeat._replace(reason="delivery") if is_reused else None
    is_apart = (claim.project_id, claim.deal) != (other.project_id, other.deal)
    if "invoice" in (claim.part, other.part) and not is_apart:  # its balance counts it once
        return None
    if claim.sheets & other.sheets:
        return repeat._replace(reason="sheet", is_serious=is_apart)
    has_same_document = is_shared = False
    alike: Repeat | None = None
    for mine, theirs in _pair_documents(claim, other):
        if not (reason := _relate(mine.identity, theirs.identity, claim, other)):
            continue
        total = max(row.identity.total or ZERO for row in (mine, theirs)).fen
        if (excess := _count_charged(claim, mine) + _count_charged(other, theirs) - total) <= 0:
            has_same_document = True  # paid in parts, or shared
            is_shared |= bool(mine.share and theirs.share) and claim.project_id != other.project_id
            continue
        alike = repeat._replace(
            reason=reason, amount=Money(excess), receipt=mine.identity if claim.documents else None
        )
        if reason == "invoice":
            return alike._replace(is_serious=is_apart)
    is_same_sum = claim.fen == other.fen and (not is_apart or may_be_same_name(claim.party, other.party))
    if has_same_file and not has_same_document:  # one sign-off sheet or bank slip may cover several fees
        return repeat._replace(reason="scan", is_serious=is_same_sum and is_apart)
    are_numbered = all(any(row.identity.number for row in side.documents) for side in (claim, other))
    are_itemised = claim.documents[1:] and other.documents[1:] and not alike
    is_telling = is_same_sum or (claim.fen == other.fen and claim.fen % _ROUND_FEN)
    if not alike and is_telling and claim.day == other.day and not is_shared:
        return (
            repeat._replace(reason="amount")
            if has_same_document or not (are_numbered or are_itemised)
            else None
        )
    return alike


def _pair_documents(claim: _Claim, other: _Claim) -> Iterator[tuple[_Document, _Document]]:
    for key, documents in claim.documents_by_key.items():
        yield from product(documents, other.documents_by_key.get(key, ()))


def _relate(mine: Identity, theirs: Identity, claim: _Claim, other: _Claim) -> str | None:
    """Return why two documents may be one. A name is easily varied, and a day mistyped, but an odd sum remains."""
    if not (claim.documents or other.documents):  # two bare payments are compared by their payees
        return None
    if is_same_document(mine, theirs):
        return "invoice" if claim.documents and other.documents else "amount"
    if not mine.total or mine.total != theirs.total:
        return None
    if mine.number and theirs.number and not is_same_number(mine.number, theirs.number):
        return None
    is_odd, is_same_seller = mine.total.fen % _ROUND_FEN, may_be_same_name(mine.seller, theirs.seller)
    if not (mine.issued_on and theirs.issued_on):  # release 2.0.0 did not ask for the day
        return "receipt" if is_same_seller else None
    if mine.issued_on == theirs.issued_on:
        return "amount" if is_odd or is_same_seller else None
    is_near = abs(mine.issued_on - theirs.issued_on) <= _SAME_PURCHASE
    return (
        "receipt" if is_odd and is_same_seller and is_near and claim.documents and other.documents else None
    )


def _count_charged(claim: _Claim, document: _Document) -> int:
    total = document.identity.total
    return min(document.share or (total.fen if total else 0), claim.fen)


def _build_claims(rows: Iterable[Any]) -> tuple[list[_Claim], set[_Claim]]:
    """Return the claims, and those of them that were asked about."""
    claims: dict[int, _Claim] = defaultdict(_Claim)
    own, read = set(), []
    for row in rows:
        claim = claims[row.claim]
        if row.digest:
            claim.digests.add(row.digest)
        if row.part == "document":
            identity = Identity(row.number or "", row.name or "", row.day, Money(row.fen))
            claim.documents.append(_Document(identity, row.share))
        elif row.part == "scan":
            claim.sheets |= {row.sheet} - {None}
            read += [(claim, invoice)] if (invoice := load_contents(row.name)) else []
        else:
            claim.paper_id = row.claim if row.claim > 0 else None
            claim.project_id, claim.code, claim.fen, claim.party = (
                row.project,
                row.code,
                row.fen,
                row.name or "",
            )
            claim.day = row.at.astimezone(ZONE).date() if row.at else row.day
            claim.replaces_id, claim.deal, claim.bounces = row.replaces, row.deal, row.bounces or 0
            claim.part = row.part
            claim.sheets |= {row.sheet} - {None}
            if row.is_own:
                own.add(claim)
    for claim, invoice in read:  # leaving out an invoice's row or number hides nothing
        if not any(is_same_number(row.identity.number, invoice.full_number) for row in claim.documents):
            total = invoice.total or invoice.net or Money(claim.fen)
            shares = (row.share for row in claim.documents if row.identity.total == total)
            identity = Identity(invoice.full_number, invoice.seller, invoice.issued_on, total)
            claim.documents.append(_Document(identity, next(shares, None)))
    return list(claims.values()), own


def _select_part(part: Any, claim: Any, project: Any, **values: Any) -> Select[*tuple[Any, ...]]:
    """Select one part of claims. A paper goes by its id, and a request on screen by the negative of its own."""
    types: dict[str, Any] = {
        **dict.fromkeys(("fen", "share"), BigInteger()),
        **dict.fromkeys(("number", "name"), String()),
        **dict.fromkeys(("replaces", "deal", "bounces", "sheet"), Integer()),
    }
    kept = {"day": Date(), "at": Paper.confirmed_at.type, "digest": File.sha256.type}
    return select(
        (literal(part) if isinstance(part, str) else part).label("part"),
        claim.label("claim"),
        project.label("project"),
        *(cast(values.get(name, null()), kind).label(name) for name, kind in types.items()),
        *(values.get(name, cast(null(), kind)).label(name) for name, kind in kept.items()),
    )


def _select_parts(counts: ColumnElement[bool]) -> list[Select[*tuple[Any, ...]]]:
    line, request, receipt = PaperLine, PaymentRequest, PurchaseReceipt
    paper = (Paper.id, Paper.project_id)
    alike = (Paper.project_id, Paper.deal, Paper.amount)
    refunds = select(*alike, func.count().label("bounces")).group_by(*alike)
    refund = refunds.where(Paper.kind == "refund", IS_NO_WITHDRAWAL, counts).subquery()
    # All printings of one draft are one sheet. A deleted draft's go by their own ids.
    sheet = func.coalesce(PrintedSheet.paper_id, -PrintedSheet.id)
    on_paper = (
        _select_part(
            case((Paper.kind.in_(PAYING), "payment"), else_=Paper.kind),
            *paper,
            day=Paper.day,
            fen=Paper.amount,
            name=Paper.party,
            replaces=Paper.replaces_id,
            deal=Paper.deal,
            bounces=refund.c.bounces,
            sheet=case((exists().where(PrintedSheet.paper_id == Paper.id), Paper.id)),
        ).outerjoin_from(Paper, refund, and_(*(refund.c[column.key] == column for column in alike))),
        _select_part(
            "document",
            *paper,
            day=line.day,
            fen=line.amount,
            share=line.share,
            number=line.invoice_number,
            name=line.name,
        ).where(line.paper_id == Paper.id),
        _select_part(
            "scan",
            *paper,
            digest=File.sha256,
            number=File.invoice_number,
            name=File.invoice_reading,
            sheet=sheet,
        )
        .join_from(Paper, PaperScan, PaperScan.paper_id == Paper.id)
        .join(File, File.id == PaperScan.file_id)
        .outerjoin(ScannedPage, ScannedPage.file_id == File.id)
        .outerjoin(PrintedSheet, (PrintedSheet.id == ScannedPage.sheet_id) & PrintedSheet.kind.in_(PAYING)),
    )
    screen = (-request.id, request.project_id)
    paid = cast(request.amount, BigInteger) - cast(request.withheld, BigInteger)
    on_screen = (
        _select_part("payment", *screen, at=request.released_at, fen=paid, deal=-request.contract_id),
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
    pays = Paper.kind.in_((*PAYING, "invoice", "delivery")) & IS_NO_WITHDRAWAL
    return [
        *(query.where(pays, counts) for query in on_paper),
        *(query.where(request.state.not_in(VOID_PAYMENTS)) for query in on_screen),
    ]


def _select_alike(project_ids: Collection[int] | Select[int], counts: ColumnElement[bool]) -> Executable:
    """Select all parts of the claims that share an amount, file, sheet or number's end with these projects'."""
    found = union_all(*_select_parts(counts)).subquery()
    length = func.length(found.c.number)
    tail = func.nullif(func.substr(found.c.number, case((length > 6, length - 5), else_=1)), "")
    is_own = found.c.project.in_(project_ids)
    parts = select(found, tail.label("tail"), is_own.label("is_own")).cte().prefix_with("MATERIALIZED")
    own, alike = parts.alias(), parts.alias()
    is_alike = or_(
        *(alike.c[name].in_(select(own.c[name]).where(own.c.is_own)) for name in ("digest", "tail", "sheet")),
        alike.c.fen.in_(select(own.c.fen).where(own.c.is_own, own.c.fen > 0)),
    )
    return (
        select(parts, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == parts.c.project)
        .where(parts.c.claim.in_(select(alike.c.claim).where(is_alike)))
        .order_by(parts.c.claim)
    )
