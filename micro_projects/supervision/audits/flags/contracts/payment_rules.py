"""Contractors' invoices and bank accounts, and documents behind two payments."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.execution.money.invoices.identity import is_same_document
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.contracts.rows import Deal, Dealings
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.spending import text_rules
from micro_projects.supervision.audits.flags.spending.rows import Observation
from micro_projects.supervision.audits.flags.spending.text_rules import PATTERNS, find_word

_EARLY = N_("发票应在%(signed)s签约以后开具，但第%(number)d号付款的发票开于%(day)s。")
_OTHER_SELLER = N_("发票应由%(firm)s开具，但第%(number)d号付款的发票上是另一个销售方。")
_DIFFERS = N_("付款申请应与发票一致，但第%(number)d号付款填写的内容与发票识别结果不符。")
_OFF_CONTRACT = N_("发票内容应与合同一致，但第%(number)d号付款的发票涉及“%(word)s”。")
_OTHER_GOODS = N_("发票内容应与合同一致，但第%(number)d号付款的发票所列为其他品类。")
_NEW_ACCOUNT = N_("履约期间收款账户一般不变，但%(firm)s在收款前于%(day)s更换了账户。")
_STAFF_ACCOUNT = N_("合同款应付至承接单位的账户，但%(firm)s的账户与工作人员的报销账户相同。")
_TWICE = N_("票据不得重复支付，但金额为%(total)s的同一张票据用于两笔付款，合计%(amount)s。")
_NOT_WORKS = frozenset({"food", "books", "teaching", "clothing"})
_NEIGHBOURS = 20
"""The most later documents that one is compared with."""


def find_doubtful_invoices(deal: Deal) -> Iterator[Observation]:
    """Yield invoices from another time, another seller or for other things than the contract's."""
    promise = f"{deal.title}\n{deal.wish}"
    for bill in deal.bills:
        if deal.signed_on and bill.issued_on < deal.signed_on:
            yield deal.observe(
                _EARLY, bill.amount, signed=deal.signed_on, number=bill.number, day=bill.issued_on
            )
        seller, firm = map(text_rules.normalize_name, (bill.seller, deal.firm))
        if seller not in firm and firm not in seller:
            yield deal.observe(
                _OTHER_SELLER, bill.amount, shows_loss=True, firm=deal.firm, number=bill.number
            )
        elif bill.differs:
            yield deal.observe(_DIFFERS, bill.amount, number=bill.number)
        items = PATTERNS["harmless"].sub("", bill.items)
        words = (find_word(pattern, items) for pattern in ("barred", "needs_approval", "travel", "durable"))
        kinds = text_rules.classify_goods(items)
        if word := next((word for word in words if word not in promise), ""):
            found = deal.observe(_OFF_CONTRACT, bill.amount, shows_loss=True, number=bill.number, word=word)
            yield found._replace(loss=bill.amount)
        elif (
            kinds
            and (deal.kind == "goods" or (deal.kind == "works" and kinds <= _NOT_WORKS))
            and text_rules.is_unrelated(items, promise)
        ):
            yield deal.observe(_OTHER_GOODS, bill.amount, number=bill.number)


def find_doubtful_accounts(deal: Deal) -> Iterator[Observation]:
    """Yield bank accounts that may divert the money."""
    if deal.has_staff_account:
        yield deal.observe(_STAFF_ACCOUNT, shows_loss=True, firm=deal.firm)
    if deal.account_changed_on:
        yield deal.observe(_NEW_ACCOUNT, firm=deal.firm, day=deal.account_changed_on)


def find_reused_invoices(dealings: Dealings) -> Iterator[Observation]:
    """Yield documents charged beyond their total. This is refused now, but earlier releases stored some."""
    documents = dealings.documents
    by_file = group_by((row for row in documents if row.digest), lambda row: row.digest)
    by_number = group_by(
        (row for row in documents if row.identity.number), lambda row: row.identity.number[-6:]
    )
    for group in (*by_file.values(), *by_number.values()):
        for start, one in enumerate(group, 1):
            for other in group[start : start + _NEIGHBOURS]:
                total = max(row.identity.total.fen if row.identity.total else 0 for row in (one, other))
                charged = one.charged + other.charged
                if one.payment_id == other.payment_id or charged <= total:
                    continue
                if (one.digest and one.digest == other.digest) or is_same_document(
                    one.identity, other.identity
                ):
                    facts = {"total": format_fen(total), "amount": format_fen(charged)}
                    codes = {one.code, other.code}
                    later = max(one, other, key=lambda row: row.payment_id)
                    for code in sorted(codes):
                        found = Observation(code, _TWICE, facts, tuple(codes - {code}), charged - total)
                        yield found._replace(
                            loss=min(found.amount, later.charged) if code == later.code else 0
                        )
