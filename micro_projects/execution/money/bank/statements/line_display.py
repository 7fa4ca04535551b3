"""Display text for bank lines and their possible matches."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.execution.money.bank import rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.models import BankLine
from micro_projects.execution.money.bank.orders import double_payment_queries
from micro_projects.execution.money.bank.rules import MatchableLine, Movement
from micro_projects.execution.money.bank.statements import ledger_queries, queries, review_queries
from micro_projects.execution.money.bank.statements.models import BankReview
from micro_projects.execution.money.bank.statements.queries import BankRow, MatchDetails
from micro_projects.execution.money.bank.statements.returned_payment_queries import PaidRefund
from micro_projects.execution.money.funds.rules import ACCOUNTS, ACT_WORDS
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import day

ACTS = ACT_WORDS | {"open": ACCOUNTS["grant"], "refund": N_("退回出资")}
"""Labels for the ledger operations that move money through the bank."""


@dataclass(frozen=True, slots=True)
class LineDisplay:
    statement: int
    number: int
    on: date
    amount: Money
    words: str
    """The counterparty and memo; empty for users who may not read them."""
    state: str
    tone: str
    what: str
    url: str
    decided: bool
    id: int = 0
    notes: Sequence[str] = ()
    """Who explained it and why, and what the second person decided; empty for those who may not read them."""


def choice(one: Movement, line: MatchableLine) -> str:
    """Return the label for a candidate ledger movement, with a warning if the line's counterparty is not the payee."""
    label = movement(one)
    payee_differs = bool(one.code) and not one.parts and line.names and not line.names & one.names
    if payee_differs:
        return str(_("%(entry)s。注意：对方户名和账号均与收款人不符", entry=label))
    return label


def came_back(one: PaidRefund) -> str:
    """Label the option that an incoming line is this contributor's refund coming back."""
    day_ = day(one.line.booked_on)
    return str(
        _("%(day)s支付给%(name)s的出资退款被退回（%(code)s）", day=day_, name=one.pledge.name, code=one.code)
    )


def earlier_attempt(out: BankLine) -> str:
    """Label the option that an incoming line returns `out`, whose payment was reported unpaid."""
    return str(_("%(day)s的转账已退回，已登记为“银行未支付”", day=day(out.booked_on)))


def return_of(code: str, out: BankLine) -> str:
    """Return the label for the option that an unidentified incoming line returns the payment or order `code`."""
    return str(_("%(day)s支付的款项（%(code)s）已退回", day=day(out.booked_on), code=code))


def movement(one: Movement) -> str:
    if one.parts:
        return str(_("付款单%(code)s，共%(count)d笔", code=one.code, count=len(one.parts)))
    act = _(ACTS[one.act])
    if one.code:
        return str(_("%(act)s：%(title)s（%(code)s）", act=act, title=one.title, code=one.code))
    return str(_("%(act)s：%(title)s（账目%(key)s）", act=act, title=one.title or one.key, key=one.key))


def prepare_lines(path: str, rows: Sequence[BankRow], *, clear: bool) -> list[LineDisplay]:
    """Prepare bank lines and their status for display.

    The counterparty, memo and notes are included only if `clear`.
    """
    matches = queries.matches([row.line.id for row in rows])
    unreconciled = [row for row in rows if row.line.id not in matches]
    open_movements = ledger_queries.movements(path) if unreconciled else []
    returned_payments = queries.payment_codes(
        [row.line.returned_id for row in unreconciled if row.line.returned_id]
    )
    resent_codes = double_payment_queries.not_to_reverse(
        path, {key: rules.payment_code(*code_parts) for key, code_parts in returned_payments.items()}
    )
    returns = {
        key: _describe_returned_payment(
            *code_parts, was_resent=rules.payment_code(*code_parts) in resent_codes
        )
        for key, code_parts in returned_payments.items()
    }
    reviews = review_queries.find_latest_reviews([row.line.id for row in rows])
    involved = {
        line_matches[0].match.by_id for line_matches in matches.values() if line_matches[0].match.reason
    }
    involved |= {
        person
        for line_review in reviews.values()
        for person in (line_review.by_id, line_review.decided_by)
        if person
    }
    names = people_queries.names(list(involved)) if clear and involved else {}
    result = []
    for row in rows:
        matched = matches.get(row.line.id, [])
        review = reviews.get(row.line.id)
        display = _build_line_display(row, matched, open_movements, returns, clear)
        if review and review.decided_at is None:
            display = replace(
                display, state=_("待第二人复核"), tone="running", what=_(rules.GROUNDS[review.ground]), url=""
            )
        notes = _write_notes(matched, review, names) if clear else []
        result.append(replace(display, id=row.line.id, notes=notes))
    return result


def _write_notes(
    matched: list[MatchDetails], review: BankReview | None, names: Mapping[int, str]
) -> list[str]:
    """Return a bank line's display notes: who explained it and why, and who confirmed or rejected the explanation."""

    def cite_reason(author: int, reason: str) -> str:
        return str(_("%(name)s填写的依据：%(reason)s", name=names.get(author, ""), reason=reason))

    reviewer = names.get(review.decided_by or 0, "") if review else ""
    if matched:
        match = matched[0].match
        notes = [cite_reason(match.by_id, match.reason)] if match.reason else []
        if review and review.match_id == match.id:
            notes.append(_("%(name)s已复核", name=reviewer))
        return notes
    if review and review.rejected_reason:
        rejection = _("%(name)s复核后退回：%(reason)s", name=reviewer, reason=review.rejected_reason)
        return [cite_reason(review.by_id, review.reason), rejection]
    return [cite_reason(review.by_id, review.reason)] if review and review.decided_at is None else []


def read_text(row: BankRow) -> str:
    """Decrypt a line's counterparty, the end of their account number and the bank's text."""
    line_text = encryption.decrypt_line_text(row.wrapped, row.line.sealed)
    parts = (
        line_text.name,
        line_text.number and _("尾号%(tail)s", tail=encryption.tail(line_text.number)),
        line_text.text,
    )
    return " · ".join(part for part in parts if part)


def _describe_returned_payment(code: str, number: int, *, was_resent: bool) -> tuple[str, str]:
    """Return (instruction for finance, URL of the reversal page) for payment `number` of project `code`, which the
    bank returned.

    The URL is empty if `was_resent`: the payment may have been paid again, so it cannot be reversed.
    """
    if was_resent:
        instruction = _(
            "%(code)s第%(n)d号付款申请的款项曾被退回，重新列入付款单后可能已支付，暂不能冲回",
            code=code,
            n=number,
        )
        return instruction, ""
    instruction = _("%(code)s第%(n)d号付款申请的款项已退回，请查明原因并冲回", code=code, n=number)
    return instruction, f"/projects/{code}/payments/{number}/reverse"


def _build_line_display(
    row: BankRow,
    matched: list[MatchDetails],
    open_movements: list[Movement],
    returns: dict[int, tuple[str, str]],
    decrypt: bool,
) -> LineDisplay:
    """Build the display row for one bank line, decrypting its text only if `decrypt`."""
    line = row.line
    state, tone, description, url = (
        _describe_reconciled(matched) if matched else _describe_unreconciled(row, open_movements, returns)
    )
    text = read_text(row) if decrypt else ""
    return LineDisplay(
        row.statement,
        line.number,
        line.booked_on,
        line.amount,
        text,
        state,
        tone,
        description,
        url,
        bool(matched),
    )


def _describe_reconciled(matched: list[MatchDetails]) -> tuple[str, str, str, str]:
    """Return (status label, colour tone, description, URL) for a matched or explained line."""
    first = matched[0]
    if first.match.ground:
        state = _("已按规则说明") if first.match.rule_id else _("已说明")
        return state, "ended", _(rules.SAID_GROUNDS[first.match.said]), ""
    acts = ["refund" if match.is_refund else match.act for match in matched if match.act]
    descriptions = [
        f"{_(ACTS[act])} {match.title or ''}".strip() for act, match in zip(acts, matched, strict=True)
    ]
    url = url_for("funds.sources", code=first.subject) if first.is_refund and len(matched) == 1 else ""
    if first.payment and len(matched) == 1:
        url = url_for("projects.payment", code=first.subject, number=first.payment)
    return _("已匹配"), "done", _("；").join(dict.fromkeys(descriptions)), url


def _describe_unreconciled(
    row: BankRow, open_movements: list[Movement], returns: dict[int, tuple[str, str]]
) -> tuple[str, str, str, str]:
    """Return (label, tone, hint, URL); `returns` maps returned payments' ids to (instruction, URL)."""
    line = row.line
    if line.returned_id in returns:
        return _("款项退回"), "action", *returns[line.returned_id]
    returned = next((code for code in line.codes.split() if "-R" in code), "")
    if returned and line.amount > ZERO:
        hint = _("退给出资方的款项（%(code)s）已被退回付款账户，请核对认定", code=returned)
        return _("款项退回"), "action", hint, ""
    if rules.candidates(queries.to_matchable(line), open_movements):
        return _("待核对"), "action", _("账簿中有金额相同的账目，请确认是否对应"), ""
    cited = next((candidate for candidate in open_movements if candidate.code in line.codes.split()), None)
    if cited is not None:
        sums = {"ledger": Money(abs(cited.amount.fen)), "bank": Money(abs(line.amount.fen))}
        hint = _("%(what)s，账簿金额%(ledger)s，银行金额%(bank)s", what=movement(cited), **sums)
        return _("金额不一致"), "action", hint, ""
    return _("账簿无记录"), "held", "", ""
