"""The documents that a dossier lacks, each with the page that takes it."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import NamedTuple

from flask import url_for

from micro_projects.execution.facts.outcomes import RULES
from micro_projects.execution.facts.rules import KINDS, SPENDING
from micro_projects.execution.on_screen.sending.queries import load_statuses
from micro_projects.execution.on_screen.services_and_goods.queries import list_lines
from micro_projects.execution.papers.queries import awaits_papers
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.execution.project.queries import contract as find_contract
from micro_projects.execution.project.size_rules import PETTY, is_small
from micro_projects.kernel.refusal import N_
from micro_projects.reports.dossier import rules
from micro_projects.reports.dossier.records import Records
from micro_projects.web.context import now
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import Sentence, build_message, translate_message


class Gap(NamedTuple):
    """A missing document. One that is not due yet is listed on the page, but not in the PDF."""

    name: Sentence
    url: str
    is_due: bool = True
    permission: str = "project.enter_papers"
    is_optional: bool = False


def list_gaps(records: Records) -> list[Gap]:
    """Return what a finished folder needs. An other record that begins with a document's name stands for one."""
    project, code = records.project, records.project.code
    filed = [entry.text for entry in records.papers if entry.fact.kind == "note"]
    gaps = list(_find_missing_papers(records))
    for name in _name_missing_scans(records):
        with force_chinese():
            words = translate_message(name)
        if note := next((text for text in filed if text.startswith(words)), None):
            filed.remove(note)  # two sessions of one day, or contracts of one amount, have the same name
        else:
            gaps.append(Gap(name, url_for("projects.papers", code=code, kind="note", text=words)))
    for notice, postings, _hash in records.notices:
        name = build_message(N_("公示%(code)s的张贴照片"), code=notice.code)
        if notice.ends_at and notice.ends_at > now() and not postings and not notice.is_void_for(code):
            gaps.append(Gap(name, url_for("notices.notice", code=notice.code)))
        elif postings and not any(row.file_id for row in postings):  # the record of posting is the proof
            url = url_for("notices.correct_record", code=notice.code, kind="posting", number=1)
            gaps.append(Gap(name, url, is_due=False, permission="notice.report_posted", is_optional=True))
    photos = [*records.site_photos, *(file for file in records.loose_files if file.public and file.is_photo)]
    if not any(file.subject_id == project.id for file in photos) and not _has_stopped(project):
        is_due = rules.has_reached(project.state, "accepted")
        gaps.append(
            Gap(
                build_message(N_("项目现场照片")),
                url_for("oversight.post_photo", code=code),
                is_due,
                "inspection.post_photo",
            )
        )
    sending = load_statuses(project.id) if records.payments else {}
    for request in (payment.request for payment in records.payments):
        if (
            request.state not in VOID_PAYMENTS
            and request.id in sending
            and sending[request.id].state != "sent"
        ):
            name = build_message(N_("第%(n)d号付款申请的支付记录"), n=request.number)
            gaps.append(Gap(name, url_for("projects.payment", code=code, number=request.number)))
    return sorted(gaps, key=lambda gap: not gap.is_due)


def _has_stopped(project: Project) -> bool:
    return project.state == "terminated" or project.is_unfinished


def _find_missing_papers(records: Records) -> Iterator[Gap]:
    project = records.project
    if not (project.is_off_screen or awaits_papers(project)):
        return
    present = {entry.fact.kind for entry in records.entries if not entry.withdrawal}
    if present.intersection(SPENDING):
        present.add("payment")
    missing = [(entry, outcome) for entry in records.papers for outcome in entry.missing]
    for entry, outcome in missing:
        words = {"number": entry.number, "paper": build_message(outcome.label)}
        url = url_for("projects.papers", code=project.code, _anchor="open")
        yield Gap(build_message(N_("第%(number)d号单据所需的%(paper)s"), **words), url)
    excused = present.union(
        _list_optional_kinds(records), (RULES[outcome.code].kind for _entry, outcome in missing)
    )
    for code, kind in KINDS.items():
        if kind.due_from and code not in excused:
            url = url_for("projects.papers", code=project.code, kind=code)
            yield Gap(build_message(kind.label), url, rules.has_reached(project.state, kind.due_from))


def _list_optional_kinds(records: Records) -> Collection[str]:
    """Return the kinds of paper that the rules do not ask of this project."""
    project = records.project
    if _has_stopped(project):
        return KINDS.keys() - {"application"}
    if project.approved <= PETTY:
        return ("comparison", "contract", "acceptance")
    is_minor = project.purchase or is_small(project.paperwork, project.procedure_amount, get_ruleset(project))
    return ("comparison", "contract") if is_minor else ()


def _name_missing_scans(records: Records) -> Iterator[Sentence]:
    """Yield the documents of steps that were recorded without them."""
    project = records.project
    if project.is_imported:
        yield build_message(N_("导入前的会议记录和公示"))
    for notice, postings, _hash in records.notices:
        if notice.ends_at and notice.ends_at <= now() and not (postings or notice.is_void_for(project.code)):
            yield build_message(N_("公示%(code)s的张贴照片"), code=notice.code)
    for entry in records.entries:
        if entry.fact.kind == "contract" and not entry.number:
            yield build_message(N_("%(amount)s合同的签章文本"), amount=entry.fact.amount)
    contract = find_contract(project.id) if project.kind == "service" else None
    for line in list_lines(contract) if contract else ():
        if line.sheet_file_id is None:
            yield build_message(N_("%(day)s活动的签到表"), day=line.delivered_on.isoformat())
    for request in (payment.request for payment in records.payments):
        # Receipts always have a scan, and retention needs no new invoice.
        if not (request.state in VOID_PAYMENTS or request.file_id or project.purchase or request.used_before):
            yield build_message(N_("第%(n)d号付款申请的发票"), n=request.number)
