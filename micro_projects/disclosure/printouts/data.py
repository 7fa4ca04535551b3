"""Build the template data for printing a notice or a log entry."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from flask_babel import gettext as _
from flask_babel import ngettext

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset import display
from micro_projects.disclosure.corrections.links import describe_history
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.log.models import ContentPart, LogEntry, Notice
from micro_projects.disclosure.notices import current_text, headings, page_queries
from micro_projects.disclosure.notices import display as notice_display
from micro_projects.disclosure.notices.digest import build_digest
from micro_projects.disclosure.notices.page_queries import NoticePage
from micro_projects.disclosure.printouts import template_blocks
from micro_projects.disclosure.printouts.queries import SignedHead
from micro_projects.disclosure.printouts.template_blocks import Proof
from micro_projects.web.formatting import day, last_minute, moment
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.documents import Data, frame
from micro_projects.web.pdf.render import unprintable


def notice(
    posted: NoticePage,
    head: SignedHead,
    form: str,
    base_url: str,
    correction: page_queries.EntryPage | None = None,
) -> Data:
    """Prove the notice under checkpoint `head`; a `correction` supplies its own text and QR code."""
    notice_row = posted.notice
    place = posted.place
    parts = page_queries.parts(posted.entry)
    summary, facts = current_text.read_notice(notice_row, posted.entry, page_queries.facts_of(parts))
    proved = correction or posted
    content = _build_notice_content(posted, facts)
    subject = page_queries.subject_of(posted.entry)
    links = {posted.entry.subject_id or 0: subject} if subject else {}
    title = headings.format_title(notice_row, posted.entry, place, links)
    proof = _build_proof(proved.log.code, proved.entry, head, base_url)
    has_period = notice_row.ends_at is not None and not notice_row.is_void
    return frame(title, place.name, notice_row.code) | dict(
        paper=form,
        subtitle=notice_display.format_kind(notice_row)
        if notice_row.simplified or notice_row.number > 1
        else "",
        lead=summary,
        note=_build_mask_note(parts)
        + _build_deadline_notes(notice_row)
        + (
            _("下列内容照录原文，与更正说明不一致的，以更正说明为准。")
            if facts and facts.get("correction")
            else ""
        )
        + (describe_history(notice_row.code) if notice_row.corrected_at else ""),
        **content,
        period=_build_period_data(notice_row) if has_period else None,
        object=template_blocks.objection_instructions(
            base_url,
            notice_row.code,
            place,
            cycle_queries.by_id(notice_row.cycle_id).pack,
            by_letter=headings.describe_letter_recipient(notice_row, proved.entry.issued_at),
            holds_nothing="paper_number" in (facts or ()),
        )
        if has_period
        else None,
        contact=template_blocks.contact(base_url, notice_row.code, place),
        issuer=str(_("%(place)s（盖章）", place=headings.format_issuer(place))),
        issued_on=day(notice_row.posted_at).rpartition(" ")[0],
        qr=template_blocks.qr(proof),
        evidence=template_blocks.evidence(proof, notice_row.code),
    )


def find_unprintable_chars(posted: NoticePage) -> list[str]:
    """Return the characters in a notice that the PDF fonts lack, which must be written in by hand."""
    facts = page_queries.facts_of(page_queries.parts(posted.entry))
    with force_chinese():
        content = [
            headings.format_title(posted.notice, posted.entry, posted.place, {}),
            notice_display.sentence(posted.entry),
            _build_notice_content(posted, facts),
        ]
    return unprintable(content)


def disclosure(leaf: page_queries.EntryPage, head: SignedHead, base_url: str) -> Data:
    """Return the template data for a log entry's PDF, with proof under checkpoint `head`."""
    parts = page_queries.parts(leaf.entry)
    facts = page_queries.facts_of(parts)
    proof = _build_proof(leaf.log.code, leaf.entry, head, base_url)
    title = str(
        _(
            "%(kind)s（公开日志第 %(n)s 条）",
            kind=notice_display.kind_name(leaf.entry.kind),
            n=leaf.entry.index,
        )
    )
    answer = parts.get("answer")
    return frame(title, leaf.place.name, f"{leaf.log.code} / {leaf.entry.index}") | dict(
        paper="a4",
        lead=notice_display.sentence(leaf.entry),
        note=str(_("公开时间：%(at)s。", at=moment(leaf.entry.issued_at))) + _build_mask_note(parts),
        answer=answer.shown_body.decode() if answer is not None and answer.shown_body is not None else "",
        **_build_print_content(leaf.entry, facts, in_full=True),
        qr=template_blocks.qr(proof),
        evidence=template_blocks.evidence(proof),
    )


def _build_notice_content(posted: NoticePage, facts: dict[str, Any] | None) -> Data:
    """Return a notice's facts as print data: a table of its proposals and its key facts, or else all its facts."""
    digest = build_digest(posted.notice.kind, facts)
    if not digest.items:
        return _build_print_content(posted.entry, facts) | {"proposals": None}
    key_facts = notice_display.content(posted.entry.kind, digest.key_facts)
    return {
        "proposals": template_blocks.build_proposal_table(digest.items),
        "tables": [],
        "block": None if key_facts.empty else template_blocks.block(key_facts, hashes=False),
        "more": str(_("各事项的全文、依据和理由可在网上查看，也可到社区服务窗口查阅。")),
    }


def _build_print_content(entry: LogEntry, facts: dict[str, Any] | None, *, in_full: bool = False) -> Data:
    """Return all of an entry's facts as print data. `in_full` includes the hashes."""
    if facts is None:
        return {"tables": [], "block": None, "more": str(_("这部分内容已依法遮盖。"))}
    ruleset = notice_display.format_ruleset(facts)
    overview = fact_layout.overview(facts)
    content = notice_display.content(entry.kind, facts)
    tables = (
        template_blocks.ruleset_tables(ruleset.parts, ruleset.before.year if ruleset.before else None)
        if ruleset
        else []
    )
    tables += [template_blocks.table(overview)] if overview else []
    return {
        "tables": tables,
        "block": None if content.empty else template_blocks.block(content, hashes=in_full),
        "more": "",
    }


def _build_mask_note(parts: Mapping[str, ContentPart]) -> str:
    if any(part.shown_instead or part.body is None for part in parts.values()):
        return str(_("部分文字已隐藏或遮盖，以占位文字代替；编号、金额、结果和期限不变。"))
    return ""


def _build_deadline_notes(notice_row: Notice) -> str:
    """Return the printed notes saying that a notice was extended or that its deadline is provisional."""
    extensions = extension_queries.of_notice(notice_row.id)
    notes = []
    if extensions:
        text = _(
            "截止时间已顺延（原定为%(before)s）。此前张贴的公示作废，以本件为准。",
            before=last_minute(extensions[0].ended_at),
        )
        notes.append(str(text))
    gate = notice_row.gate_unconfirmed_at
    if (
        notice_row.provisional
        and gate
        and place_queries.calendar().provisional_between(notice_row.posted_at, gate)
    ):
        notes.append(str(_("工作日历尚未最终确定，截止时间可能顺延，但不会提前。")))
    return "".join(notes)


def _build_period_data(notice_row: Notice) -> Data:
    assert notice_row.ends_at is not None
    ruleset = cycle_queries.by_id(notice_row.cycle_id).pack
    days = ruleset.for_procedure(notice_row.simplified).get_notice_days(notice_row.kind)
    assert days is not None
    count = ngettext(
        "%(at)s公布，公示 %(num)s 个工作日（不含公布当日）。",
        "%(at)s公布，公示 %(num)s 个工作日（不含公布当日）。",
        days,
        at=moment(notice_row.posted_at),
    )
    ground = display.notice_ground(ruleset, notice_row.kind, simplified=notice_row.simplified)
    extended_at = extension_queries.load_last_extension_times([notice_row.id]).get(notice_row.id)
    keep_until = notice_display.get_keep_until(notice_row, extended_at)
    assert keep_until is not None
    return {
        "keep": str(_("本公示须张贴至%(end)s，提出异议的截止时间不变。", end=last_minute(keep_until))),
        "last": last_minute(notice_row.ends_at),
        "count": str(count),
        "law": str(_("期限依据：%(ground)s。", ground=ground)),
    }


def _build_proof(log: str, entry: LogEntry, head: SignedHead, base_url: str) -> Proof:
    return Proof(
        base_url=base_url,
        log=log,
        index=entry.index,
        content=entry.content,
        size=head.size,
        root=head.root,
        key=head.key,
    )
