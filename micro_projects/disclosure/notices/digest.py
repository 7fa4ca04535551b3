"""What a notice decides, drawn from its published facts for its page, its sheet and its sharing picture."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.facts.corrected_price import read_money
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.facts.values import format_fact
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import change

_Facts = Mapping[str, Any]

_KEY_FACTS = {
    "C1": ("phases",),
    "D2": ("held_on", "present", "discussion_summary", "summarised_by"),
    "D3": ("differences",),
    "E1": ("withdrawn_awards", "reason", "method", "quotations", "independent", "winner_written_off"),
    "E2": ("month", "updates", "paid", "late", "last_entered_on"),
    "E3": ("reason", "accepted_on", "done_on", "entered_on", "days_late"),
    "E4": (
        "contracted",
        "contracted_as_signed",
        "contracted_as_changed",
        "supplements",
        "penalty",
        "retention",
        "retention_to_withhold",
        "owed",
        "remainder",
        "signing_savings",
        "reply",
        "text",
    ),
    "E5": ("asked", "staff_answers", "staff_yes", "unconfirmed_answers", "satisfaction", "open_findings"),
    "E7": ("ground", "text"),
    "E8": ("location", "wish"),
    "E9": ("import_grounds", "import_source", "reason", "decided_by"),
}
_ADVANCING = frozenset({"screened_in", "deliberating", "advanced", "on_ballot", "selected", "approved"})
"""The published states of proposals that go ahead. Only a supplement gives the later ones."""
_TOLD_BY_FACTS = frozenset({"D1", "D2", "D3", "E1", "E2", "E4", "E5", "E7"})
"""Kinds whose signed summary normally only repeats the headline and the key facts."""


@dataclass(frozen=True, slots=True)
class Item:
    """A proposal listed in a notice. Texts that the notice does not give are empty."""

    code: str
    title: str
    location: str
    amount: Money | None
    advances: bool
    outcome: str
    votes: str
    reason: str
    reduction: str = field(default="", kw_only=True)
    amount_label: str = field(default="", kw_only=True)
    """Says so if the amount is only the author's estimate."""
    redacted: bool
    """Whether the title is redacted."""


@dataclass(frozen=True, slots=True)
class Digest:
    """The part of a notice that everybody should read."""

    headline: str
    items: Sequence[Item]
    """Those that advance come first."""
    key_facts: _Facts
    other_facts: _Facts
    needs_summary: bool
    """Whether the signed summary says something more."""


def build_digest(kind: str, facts: _Facts | None) -> Digest:
    """Return the digest of a notice of this kind. `facts` is None if they are redacted."""
    stand_ins = fact_layout.find_contract_stand_ins(facts or {})
    facts = {key: value for key, value in (facts or {}).items() if key not in stand_ins}
    items = sorted(map(_build_item, _list_rows(facts)), key=lambda item: not item.advances)
    headline = _summarize_items(kind, facts, items) if items else _summarize_facts(kind, facts)
    if facts.get("void"):
        headline = _("本公示的依据已失效，不予生效")
    keys = [key for key in ("correction", *_KEY_FACTS.get(kind, ())) if facts.get(key)]
    if "independent" in keys and facts["independent"] == facts.get("quotations"):
        keys.remove("independent")  # news only when some bidders are linked
    if not all(check["passed"] for check in facts.get("checks", ())):
        keys.append("checks")
    key_facts = {key: facts[key] for key in keys}
    if kind == "E1" and facts.get("tied"):  # the grounds stay in the full text
        key_facts["tied"] = list(dict.fromkeys(map(_describe_tie, facts["tied"])))
    is_unusual = any(map(facts.get, ("supplement", "method", "void"))) or facts.get("resolve_by") == "council"
    is_unusual |= facts.get("vote_check") in ("revote", "council")
    return Digest(
        headline=headline or _(KINDS[kind].name),
        items=items,
        key_facts=key_facts,
        other_facts={key: value for key, value in facts.items() if key not in keys},
        needs_summary=is_unusual or not headline or kind not in _TOLD_BY_FACTS,
    )


def _describe_tie(tie: _Facts) -> str:
    is_member = tie.get("role") == "council_member"  # its label is a plural in English
    role = pgettext("one", "议事会成员") if is_member else _read_text(tie, "role")
    other = _read_text(tie, "other") or _("%(role)s%(person)s", role=role, person=_read_text(tie, "person"))
    return str(_("%(other)s与报价单位%(firm)s有关联。", other=other, firm=_read_text(tie, "name")))


def _list_rows(facts: _Facts) -> list[_Facts]:
    """Return the facts of each listed proposal. The oldest result notices lack titles, which are looked up."""
    rows = [row for row in facts.get("projects") or facts.get("proposals") or () if isinstance(row, dict)]
    if facts.get("projects") and any("title" not in row for row in rows):
        return list(fact_layout.with_titles({"projects": rows})["projects"])
    return list(rows)


def _build_item(row: _Facts) -> Item:
    text = row["text"] if isinstance(row.get("text"), dict) else {}
    row = {**text, **{key: value for key, value in row.items() if value is not None}}
    code = row.get("proposal") or row.get("code") or ""
    title = _read_text(row, "title") or code
    fen = row.get("cost") or row.get("price") or row.get("estimate")
    reasons = (_read_text(row, key) for key in ("ground", "ground_text", "reason"))
    return Item(
        code=code,
        title=_("%(title)s（居委会提案）", title=title) if row.get("by_committee") else title,
        location=_read_text(row, "location"),
        amount=read_money(fen) if fen else None,
        amount_label=_("金额为提案人估算") if fen and not (row.get("cost") or row.get("price")) else "",
        advances=not row.get("void") and row.get("funded", row.get("outcome", "screened_in") in _ADVANCING),
        outcome=_format_outcome(row),
        votes="" if row.get("void") else _format_votes(row),
        reason=_("：").join(filter(None, reasons)),
        reduction=_(
            "原申请%(cost)s，缩减为：%(scope)s",
            cost=read_money(row["asked_cost"]),
            scope=_read_text(row, "reduced_scope"),
        )
        if "asked_cost" in row
        else "",
        redacted=isinstance(row.get("title"), RedactedText),
    )


def _read_text(facts: _Facts, key: str) -> str:
    """Return a fact as text: a placeholder if it is redacted, and nothing if it is absent."""
    return "" if facts.get(key) is None else format_fact(key, facts[key]).text


def _format_outcome(row: _Facts) -> str:
    if row.get("void"):
        return str(_("依据已失效"))
    if row.get("merged_into"):
        return str(_("已并入%(code)s", code=row["merged_into"]))
    if row.get("is_voted_again"):
        return str(_("待重新表决"))
    if "funded" in row:
        return str(_("入选") if row["funded"] else _("未入选"))
    return str(_("前置审议退回")) if row.get("ground") == "prior_review" else _read_text(row, "outcome")


def _format_votes(row: _Facts) -> str:
    """Return the council's vote on a proposal, or its points or votes from residents."""
    if vote := row.get("vote"):
        counts = {choice: vote[choice] for choice in ("yes", "no", "abstain")}
        return str(_("赞成%(yes)d、反对%(no)d、弃权%(abstain)d", **counts))
    if "score" in row:
        return str(_("得%(points)s分", points=row["score"]))
    return str(_("得%(votes)s票", votes=row["votes"])) if "votes" in row else ""


def _summarize_items(kind: str, facts: _Facts, items: Sequence[Item]) -> str:
    """Return the headline of a notice that lists proposals."""
    advancing = [item for item in items if item.advances]
    count = len(advancing)
    if facts.get("supplement"):
        return str(_("补充公示%(count)d件提案", count=len(items)))
    if kind == "D3":
        total = Money.sum(item.amount for item in advancing if item.amount)
        return str(
            _("%(count)d个项目入选，合计%(total)s", count=count, total=total) if count else _("没有项目入选")
        )
    if kind == "D2":
        return str(_("%(count)d件提案经商议交付表决", count=count))
    if count == len(items):
        return str(_("%(count)d件提案通过初审", count=count))
    return str(_("%(total)d件提案中，%(count)d件通过初审", total=len(items), count=count))


def _summarize_evaluation(facts: Mapping[str, object]) -> str:
    """Return the residents' result or, if too few answered, what the participants said."""
    match facts:
        case {"answers": int(answers), "yes": int(yes)}:
            return str(_("%(answers)d人作答，其中%(yes)d人认为问题已解决", answers=answers, yes=yes))
        case {"participants_asked": int(asked), "participants_satisfied": int(satisfied)}:
            return str(
                _("现场询问%(asked)d位参加者，%(satisfied)d位表示满意", asked=asked, satisfied=satisfied)
            )
    return str(_("作答人数过少，暂无法得出结论"))


def _summarize_facts(kind: str, facts: _Facts) -> str:
    """Return the headline of any other notice, or nothing if the facts for it are missing."""
    contractor = _read_text(facts.get("contractor") or {}, "name")
    headline = ""
    match kind, facts:
        case "C1", {"pack": dict()}:
            headline = _("本批次的资金、规则和日程已公布")
        case "E1", {"fen": int(fen)}:
            headline = _("%(contractor)s中选，金额%(amount)s", contractor=contractor, amount=Money(fen))
        case "E2", {"percent": int(percent)}:
            headline = _("已核实的进度为%(share)s", share=f"{percent}%")
        case "E3", {"checks": list()} | {"paper_number": int()}:
            headline = _("项目已通过验收")
        case "E4", {"is_stopped": True, "paid": int(fen)}:
            headline = _("已停止，未完成；已拨付%(amount)s", amount=Money(fen))
        case "E4", {"paid": int(fen)}:
            headline = _("决算完成，已拨付%(amount)s", amount=Money(fen))
        case "E5", {"answers": int()}:
            headline = _summarize_evaluation(facts)
        case "E6", {"fen": int(fen)}:
            headline = (
                _("合同变更，金额%(change)s", change=change(Money(fen))) if fen else _("合同变更，金额不变")
            )
        case "E7", {"months": int(months)}:
            headline = _("%(contractor)s被暂停承接项目%(months)d个月", contractor=contractor, months=months)
        case "E8", {"estimate": int(fen)}:
            headline = _("按应急项目办理，估算%(amount)s", amount=Money(fen))
        case "E9", {"imported": list()}:
            headline = _("既有项目已通过审核，准予导入")
    return str(headline)
