"""Draft, enter, withdraw and return papers. None of this is public or counts until `confirm_actions.confirm`."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.files.models import File
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.matching import fold_name
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers import deals, queries, refusals, signers
from micro_projects.execution.papers.models import Paper, PaperAnswer, PaperClaim, PaperScan, PaperTypist
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.refusals import REASON_NEEDED
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_RETURNED = N_("您为项目“%(title)s”录入的单据被退回，请修改后重新提交。理由：%(reason)s")
_SUPERSEDED = N_("您为项目“%(title)s”第%(number)d号单据提交的更正或撤回已被他人改动，请查看。")
_HELD = {
    refusals.EXCESS: N_("退款或质保金超过了该合同已登记的金额，请先录入相应的付款凭证。"),
    refusals.WHICH_CONTRACT: N_("无法确定属于哪份合同或哪个收款方，请点击草稿的“修改”，选择后重新提交。"),
}
_COPIED = ("kind", "day", "amount", "withheld", "party", "contractor_id", "payee_id")
"""What a withdrawal repeats of its paper."""


def save_drafts(by: Actor, project: Project, papers: Sequence[Paper], now: datetime) -> None:
    """Keep new or edited papers, however incomplete."""
    _store(by, project, papers, now)
    today = now.astimezone(ZONE).date()
    for paper in (paper for paper in papers if KINDS[paper.kind].pays and not paper.claim):
        paper.claim = PaperClaim(drafted_on=today, step_on=today, typed_on=today)
    write_audit_entry(by, "project.save_draft_papers", project.ref, now, count=len(papers))


def enter(by: Actor, project: Project, papers: Sequence[Paper], now: datetime) -> dict[Paper, Refusal]:
    """Put papers before a second person. Return those that must wait as drafts, each with the reason."""
    _store(by, project, papers, now)
    for paper in papers:
        require(require_found(paper.day, refusals.NO_DAY) <= now.astimezone(ZONE).date(), refusals.FUTURE)
        require(paper.scans or paper.withdraws_id, refusals.NO_SCAN)
    waiting = queries.list_papers(Paper.project_id == project.id, queries.WAITING)
    held = deals.assign(project.id, papers, waiting)
    for paper in (paper for paper in held if paper.replaces_id):
        raise Refused(held[paper])
    for paper in papers:
        if paper not in held:
            paper.entered_by, paper.entered_at, paper.returned_reason = by.id, now, ""
    write_audit_entry(by, "project.enter_papers", project.ref, now, count=len(papers) - len(held))
    return held


def describe_held(held: Mapping[Paper, Refusal]) -> Sentence:
    """Say why papers stayed drafts."""
    lines = [build_message(_HELD[refusal]) for refusal in dict.fromkeys(held.values())]
    return build_message(
        N_("有%(count)d份单据存为了草稿，未提交。%(reasons)s"), count=len(held), reasons=lines
    )


def withdraw(
    by: Actor, project: Project, wrong: Paper, reason: str, now: datetime, replacement: Paper | None = None
) -> Paper:
    """Ask a second person to withdraw a confirmed paper, and to count its `replacement` instead."""
    permit(by, "project.enter_papers", project.place_id, project.path)
    require(wrong.project_id == project.id and wrong.number and not wrong.withdraws_id, refusals.NO_PAPER)
    require(reason.strip(), REASON_NEEDED)
    with db.session.no_autoflush:
        withdrawal = queries.find_withdrawal(wrong.id) or Paper(
            withdraws_id=wrong.id, **{name: getattr(wrong, name) for name in _COPIED}
        )
        earlier = queries.find_replacement(wrong.id)
    require(withdrawal.confirmed_at is None, refusals.WITHDRAWN)
    withdrawal.text, first_typist = reason, withdrawal.entered_by
    if earlier and earlier is not replacement:
        release_scans(earlier, kept=[scan.file_id for scan in replacement.scans] if replacement else ())
        db.session.delete(earlier)
    if replacement:
        replacement.replaces_id = wrong.id
    enter(by, project, [withdrawal, *filter(None, [replacement])], now)
    if replacement:  # or any correction would turn a breach back into a missing paper
        columns = ("code", "is_absent", "explanation", "by_id")
        replacement.answers = [
            PaperAnswer(**{name: getattr(row, name) for name in columns}) for row in wrong.answers
        ]
    if first_typist not in (None, by.id):
        message = build_message(_SUPERSEDED, title=project.title, number=wrong.number)
        send_notification([first_typist], message, f"{url(project)}/papers?correct={wrong.number}", now)
    return withdrawal


def return_papers(by: Actor, project: Project, papers: Sequence[Paper], reason: str, now: datetime) -> None:
    permit(by, "project.confirm_papers", project.place_id, project.path)
    require_waiting(project, papers)
    require(reason.strip(), REASON_NEEDED)
    message = build_message(_RETURNED, title=project.title, reason=reason)
    send_notification({paper.entered_by for paper in papers}, message, f"{url(project)}/papers", now)
    for paper in _with_partners(papers):
        paper.entered_at, paper.returned_reason = None, reason
    write_audit_entry(by, "project.return_papers", project.ref, now, count=len(papers))


def delete_draft(by: Actor, project: Project, paper: Paper, now: datetime) -> None:
    permit(by, "project.enter_papers", project.place_id, project.path)
    require(paper.project_id == project.id, refusals.NO_PAPER)
    require(paper.confirmed_at is None, refusals.CONFIRMED)
    write_audit_entry(by, "project.delete_draft_paper", project.ref, now, paper=paper.id, kind=paper.kind)
    for row in _with_partners([paper]):
        release_scans(row)
        db.session.delete(row)


def release_scans(draft: Paper, kept: Collection[int] = ()) -> None:
    """Take the files that leave a draft out of its project's archive, since they may show another project's paper.

    The title tells them from the files of a claim on screen, which its draft only borrows.
    """
    if not (dropped := {scan.file_id for scan in draft.scans}.difference(kept)):
        return
    kind = KINDS[draft.kind]
    is_shared = exists().where(PaperScan.file_id == File.id, PaperScan.paper_id != draft.id)
    query = select(File).where(File.id.in_(dropped), File.alt.in_((kind.label, kind.enclosure)), ~is_shared)
    with db.session.no_autoflush:
        for file in db.session.scalars(query):
            file.subject_id = None


def require_waiting(project: Project, papers: Sequence[Paper]) -> None:
    require(papers, refusals.NONE_CHOSEN)
    for paper in papers:
        require(paper.project_id == project.id and paper.entered_at and not paper.confirmed_at, WRONG_STATE)


def _with_partners(papers: Sequence[Paper]) -> set[Paper]:
    """Add the other half of each correction: its unconfirmed withdrawal or replacement."""
    rows: set[Paper | None] = set(papers)
    for wrong_id in filter(None, {paper.corrects_id for paper in papers}):
        rows |= {queries.find_withdrawal(wrong_id), queries.find_replacement(wrong_id)}
    return {row for row in rows if row and not row.confirmed_at}


def _store(by: Actor, project: Project, papers: Sequence[Paper], now: datetime) -> None:
    permit(by, "project.enter_papers", project.place_id, project.path)
    require(papers, refusals.NONE_CHOSEN)
    with db.session.no_autoflush:
        people, contractors = signers.index_people(project, papers, now), signers.index_contractors()
        for paper in papers:
            require(paper.project_id in (None, project.id), refusals.NO_PAPER)
            require(paper.confirmed_at is None, refusals.CONFIRMED)
            paper.project_id, paper.entered_at, paper.answers = project.id, None, []
            if all(typist.person_id != by.id for typist in paper.typists):
                paper.typists.append(PaperTypist(person_id=by.id))
            if not paper.withdraws_id:
                _link_names(paper, people, contractors)
        deals.number_new(project.id, papers)
    db.session.add_all(papers)
    db.session.flush()


def _link_names(paper: Paper, people: signers.People, contractors: dict[str, int]) -> None:
    """Recognise typed names, so that nobody goes untold or unbarred by being entered as an outsider."""
    party = fold_name(paper.party or "")
    paper.contractor_id = contractors.get(party, paper.contractor_id)
    paper.payee_id = paper.payee_id or people.find(party)
    if paper.payee_id and not party:
        paper.party = people_queries.names([paper.payee_id])[paper.payee_id]
    seen: set[int | str] = set()
    for signer in list(paper.signers):
        signer.person_id = signer.person_id or people.find(fold_name(signer.name))
        key = signer.person_id or fold_name(signer.name)
        if key in seen:
            paper.signers.remove(signer)
        elif signer.person_id in people.in_office.values():  # a resident's public name would be masked
            signer.name = ""
        seen.add(key)
