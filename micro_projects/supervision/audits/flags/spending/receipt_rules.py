"""One project's receipts against its approval, the negative list, its sessions and the people involved."""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.execution.facts.case import SMALL_FEE
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.spending import text_rules
from micro_projects.supervision.audits.flags.spending.rows import Claim, Expense, Observation
from micro_projects.supervision.audits.flags.spending.text_rules import PATTERNS, find_word

MINOR = 300_00
"""Below this, only barred items and related sellers are worth a lead. `Claim.scale` lowers these amounts."""
# A handyman's signed receipt is allowed, so a repair may have more without an invoice.
UNNUMBERED = 2_000_00
UNNUMBERED_REPAIR = 5_000_00
VAGUE = 3_000_00
ROUND = 1_000_00
USUAL_LIMITS = (500_00, 1_000_00, 2_000_00, 3_000_00, 5_000_00, 10_000_00)
"""Amounts from which offices commonly ask for an invoice, a transfer or another signature."""
SEVERAL = 3
LATE_DAYS = 30
FRESH_DAYS = 14
_FOREIGN_GOODS = {
    "service": {"building"},
    "works": {"food", "books", "teaching", "clothing", "electrical", "furniture", "sport"},
}
_ELECTRONIC_NUMBER = re.compile("([2-9][0-9])[0-9]{18}")
"""It begins with the year of issue."""

BARRED = N_("“%(title)s”涉及“%(word)s”，此类开支一般不得使用项目资金。")
BARRED_ITSELF = N_("“%(title)s”一般不得使用项目资金支付。")
LOCALLY_BARRED = N_("“%(title)s”涉及“%(word)s”，属于本社区负面清单所列事项。")
NOT_APPROVED = N_("“%(title)s”涉及“%(word)s”，不在批准范围内。")
UNRELATED = N_("“%(title)s”与批准内容无明显关联。")
OTHER_ITEMS = N_("填报内容为“%(title)s”，与发票所列商品类别不符。")
OVER_BUDGET = N_("“%(title)s”核定%(approved)s，票据合计%(amount)s。")
MOSTLY_MEALS = N_("餐费%(amount)s，占票据总额的一半以上，但批准内容不含用餐。")
OWN_RECEIPT = N_("商家名称“%(seller)s”中含有报销人姓名。")
OFFICE_RECEIPT = N_("开票方为“%(seller)s”，并非外部商家。")
RELATED = N_("商家“%(seller)s”可能与本项目或本社区的有关人员有关联，也可能只是同名。")
SUSPENDED = N_("商家“%(seller)s”开票时已被暂停承接资格。")
NO_INVOICE = N_("有%(amount)s的票据没有正规号码，可能是白条。")
NO_DETAIL = N_("金额为%(amount)s的票据仅注明“%(title)s”，未列明细。")
DIFFERS = N_("票据“%(title)s”的填报内容与发票识别结果不一致。")
ROUND_AMOUNTS = N_("%(count)d张票据的金额都是整千元。")
EXACT_TOTAL = N_("%(count)d张票据的合计金额恰好等于立项金额。")
SAME_DAY = N_("“%(seller)s”于%(day)s当天开具%(count)d张票据，合计%(amount)s。")
UNDER_LIMIT = N_("%(count)d张票据的金额都略低于%(amount)s。")
FAR_FROM_DELIVERY = N_("票据“%(title)s”开于%(day)s，与最近一次活动或到货相隔%(days)d天。")
OTHER_YEAR = N_("号码为%(number)s的发票疑似于%(year)d年开具，但填报日期为%(day)s。")
EARLIER_COST = N_("“%(title)s”疑似立项前发生的开支。")
EARLIER_RECEIPT = N_("金额为%(amount)s的票据开于%(day)s，早于立项日期%(approved)s。")
EARLIER_PHOTO = N_("完成情况照片拍摄于%(day)s，早于立项日期%(approved)s。")


def _list_descriptions(claim: Claim, least: int = 0) -> list[tuple[str, str, list[Expense]]]:
    """Return (title, all its wording, its receipts) of the receipts from `least` up and of what was delivered."""
    # A lecture may well be about tobacco or wages.
    lines = [line for line in claim.lines if not (claim.sessions and find_word("lesson", line.title))]
    return [
        (
            expense.title,
            f"{expense.title}\n{expense.items}\n{expense.seller if expense.charged >= ROUND else ''}",
            [expense],
        )
        for expense in claim.expenses
        if expense.charged >= least
    ] + [(line.title, line.title, []) for line in lines]


def find_barred_items(claim: Claim) -> Iterator[Observation]:
    """Yield what public money may not buy anywhere, or under the community's own negative list."""
    local_terms = text_rules.split_negative_list(claim.negative_list)
    for title, text, receipts in _list_descriptions(claim):
        if word := next((term for term in local_terms if term in text), ""):
            yield claim.observe(LOCALLY_BARRED, {"title": title, "word": word}, receipts, lost=1)
        elif word := find_word("barred", PATTERNS["harmless"].sub("", text)):
            message = BARRED_ITSELF if word == title else BARRED
            yield claim.observe(message, {"title": title, "word": word}, receipts, lost=1)


def find_unapproved_items(claim: Claim) -> Iterator[Observation]:
    """Yield running costs, trips and equipment that the approval does not name."""
    promise = claim.promise
    for title, text, receipts in _list_descriptions(claim, claim.scale(MINOR)):
        words = PATTERNS["needs_approval"].findall(text)
        if not find_word("outing", promise):
            words += PATTERNS["travel"].findall(text)
        if word := next((word for word in words if word not in promise), ""):
            yield claim.observe(NOT_APPROVED, {"title": title, "word": word}, receipts, lost=1)
    for expense in claim.expenses:
        text = f"{expense.title}\n{expense.items}"
        if expense.charged >= claim.scale(ROUND) and not find_word("hired", text):
            # A class about phones does not approve buying one.
            approved = PATTERNS["durable"].findall(promise) if claim.sessions else promise
            if word := next((word for word in PATTERNS["durable"].findall(text) if word not in approved), ""):
                yield claim.observe(NOT_APPROVED, {"title": expense.title, "word": word}, [expense], lost=1)
    dining = [expense for expense in claim.expenses if find_word("dining", expense.title)]
    meals = sum(expense.charged for expense in dining)
    if 2 * meals > claim.spent and meals and not find_word("meal", promise):
        yield claim.observe(MOSTLY_MEALS, {"amount": format_fen(meals)}, dining)


def find_substitutions(claim: Claim) -> Iterator[Observation]:
    """Yield goods of another kind than approved, and rows of the price that were far exceeded."""
    promise = claim.promise
    titles = [
        expense.title
        for expense in claim.expenses
        if expense.charged >= max(claim.scale(MINOR), claim.spent / 5)
    ]
    if claim.kind == "goods" and all(text_rules.is_unrelated(line.title, promise) for line in claim.lines):
        titles += [line.title for line in claim.lines]
    for title in titles if claim.wish else ():
        kinds = text_rules.classify_goods(title)
        if (
            (claim.kind == "goods" or (kinds and kinds <= _FOREIGN_GOODS[claim.kind]))
            and text_rules.is_unrelated(title, promise)
            and not (find_word("incidental", title) or find_word("durable", title))
            and not PATTERNS["vague"].fullmatch(title)
        ):
            yield claim.observe(
                UNRELATED, {"title": title}, (row for row in claim.expenses if row.title == title)
            )
    for row in claim.budget:
        receipts = [
            expense
            for expense in claim.expenses
            if [other for other in claim.budget if text_rules.share_word(other.item, expense.title)] == [row]
        ]
        total = sum(expense.charged for expense in receipts)
        if total > max(1.5 * row.amount, row.amount + claim.scale(ROUND)):
            facts = {"title": row.item, "approved": format_fen(row.amount), "amount": format_fen(total)}
            yield claim.observe(OVER_BUDGET, facts, receipts)


def find_doubtful_sellers(claim: Claim) -> Iterator[Observation]:
    """Yield sellers who are insiders or suspended."""
    for expense in claim.expenses:
        facts = {"seller": expense.seller}
        if text_rules.bears_name(expense.seller, expense.claimant if expense.is_on_paper else claim.claimant):
            yield claim.observe(OWN_RECEIPT, facts, [expense])
        elif expense.seller_key in claim.related_sellers:
            yield claim.observe(RELATED, facts, [expense])
        elif find_word("office", expense.seller):
            yield claim.observe(OFFICE_RECEIPT, facts, [expense])
        if expense.seller_key in claim.suspended_sellers:
            yield claim.observe(SUSPENDED, facts, [expense])


def _lacks_number(expense: Expense, claim: Claim) -> bool:
    """Return whether the number is missing or a mere filler. It is optional, so a shop's often goes untyped."""
    if not expense.number and find_word("shop", expense.seller):
        return 2 * expense.charged > min(claim.limit, claim.cap)
    return len(expense.number) < 4 or len(set(expense.number)) == 1


def _is_fee(expense: Expense) -> bool:
    return expense.is_on_paper and not expense.claimant and expense.charged <= SMALL_FEE.fen


def find_weak_receipts(claim: Claim) -> Iterator[Observation]:
    """Yield large sums without an invoice or without detail, and entries that contradict their invoice."""
    receipts = [
        expense for expense in claim.expenses if _lacks_number(expense, claim) and not _is_fee(expense)
    ]
    unnumbered = sum(expense.charged for expense in receipts)
    if unnumbered > claim.scale(UNNUMBERED_REPAIR if claim.kind == "works" else UNNUMBERED):
        yield claim.observe(NO_INVOICE, {"amount": format_fen(unnumbered)}, receipts)
    for expense in claim.expenses:
        facts = {"title": expense.title}
        if expense.charged >= claim.scale(VAGUE) and PATTERNS["vague"].fullmatch(
            expense.title + expense.items
        ):
            yield claim.observe(NO_DETAIL, facts | {"amount": format_fen(expense.charged)}, [expense])
        if expense.differs:
            yield claim.observe(DIFFERS, facts, [expense])
        elif (
            text_rules.classify_goods(expense.items)
            and text_rules.classify_goods(expense.title)
            and text_rules.is_unrelated(expense.items, expense.title)
        ):
            yield claim.observe(OTHER_ITEMS, facts, [expense])


def find_arranged_amounts(claim: Claim) -> Iterator[Observation]:
    """Yield receipts that look split, or made up to reach a sum."""
    totals = [expense.total for expense in claim.expenses]
    # Agreed fees of different sellers are round, and add up to the budget that was made of them.
    has_seller_twice = len({expense.seller_key for expense in claim.expenses}) < len(totals)
    is_telling = len(totals) >= SEVERAL and (has_seller_twice or any(total % 100_00 for total in totals))
    if is_telling and not any(total % ROUND for total in totals):
        yield claim.observe(ROUND_AMOUNTS, {"count": len(totals)}, claim.expenses)
    elif is_telling and sum(totals) == claim.approved:
        yield claim.observe(EXACT_TOTAL, {"count": len(totals)}, claim.expenses)
    for limit in USUAL_LIMITS if len(totals) >= SEVERAL else ():
        if len(near := [row for row in claim.expenses if 0.95 * limit <= row.total < limit]) >= SEVERAL:
            yield claim.observe(UNDER_LIMIT, {"count": len(near), "amount": format_fen(limit)}, near)
    for group in group_by(claim.expenses, lambda expense: (expense.seller_key, expense.day)).values():
        if len(group) >= SEVERAL and (total := sum(expense.charged for expense in group)) >= claim.scale(
            ROUND
        ):
            facts = {"seller": group[0].seller, "day": group[0].day, "count": len(group)}
            yield claim.observe(SAME_DAY, facts | {"amount": format_fen(total)}, group)


def find_mistimed_spending(claim: Claim) -> Iterator[Observation]:
    """Yield signs of spending before the approval, and receipts dated far from what they paid for."""
    if claim.first_photo_on and claim.first_photo_on < claim.approved_on:
        dates = {"day": claim.first_photo_on, "approved": claim.approved_on}
        yield Observation(claim.code, EARLIER_PHOTO, dates)
    last_year = f"{claim.approved_on.year - 1}年"  # zh only
    days = [*(line.day for line in claim.lines), *claim.delivery_days]
    for expense in claim.expenses:
        if expense.day < claim.approved_on and not claim.is_imported:
            early = {"amount": format_fen(expense.charged), "day": expense.day, "approved": claim.approved_on}
            yield claim.observe(EARLIER_RECEIPT, early, [expense])
        if find_word("earlier", expense.title) or last_year in expense.title:
            yield claim.observe(EARLIER_COST, {"title": expense.title}, [expense])
        number = _ELECTRONIC_NUMBER.fullmatch(expense.number)
        if number and (year := 2000 + int(number[1])) < expense.day.year:
            facts = {"number": expense.number, "year": year, "day": expense.day}
            yield claim.observe(OTHER_YEAR, facts, [expense])
        if days and expense.charged >= claim.scale(MINOR) and not expense.share:
            gaps = [(expense.day - day).days for day in days]
            nearest = min(map(abs, gaps))
            if min(gaps) > LATE_DAYS or (nearest > FRESH_DAYS and find_word("perishable", expense.title)):
                facts = {"title": expense.title, "day": expense.day, "days": nearest}
                yield claim.observe(FAR_FROM_DELIVERY, facts, [expense])
