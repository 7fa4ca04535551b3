"""Sharing a public record or a community's news as text, an image with a QR code, or a poster."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime, time
from functools import lru_cache
from typing import NamedTuple

from flask import current_app, url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.files import storage
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import WIDTHS
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.deliberation.council.sessions.outcomes import Outcome
from micro_projects.deliberation.council.sessions.rules import SESSION_STATES
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.notices import current_text, headings
from micro_projects.disclosure.notices import page_queries as notice_page_queries
from micro_projects.disclosure.notices.digest import build_digest
from micro_projects.disclosure.objections import holds
from micro_projects.execution.activities import queries as activity_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.page_queries import load_project_page
from micro_projects.execution.project.updates import wording
from micro_projects.execution.project.updates.rules import Update
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.portal import group_news, weekly_money, weekly_projects
from micro_projects.portal import queries as portal_queries
from micro_projects.portal.progress import progress
from micro_projects.proposals.listing.queries import IS_URGENT_ORDER
from micro_projects.proposals.proposal import display as proposal_display
from micro_projects.proposals.proposal import journey
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.voting.ballots import queries as ballot_queries
from micro_projects.voting.freezing.queries import find_join_deadline
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.rounds.corrected_costs import mark_cost
from micro_projects.web.converters import parse_integer
from micro_projects.web.formatting import (
    ZONE,
    format_yuan,
    get_place_name,
    last_minute,
    moment,
    short_day,
    shorten_amounts,
)
from micro_projects.web.pdf.render import draw_qr_code, embed_photo, picture, typeset

NO_SUCH_KIND = Refusal(
    "nothing_to_pass_on",
    N_("暂无可转发的内容"),
    N_("请在提案、公示或投票页面点击“转发给邻居”。"),
    status=404,
)


SHORT = 60
"""The maximum characters of a proposal's problem statement in a shared message."""
MAX_LINES = 7
"""The most lines of projects that stay legible on the picture."""


class ShareContent(NamedTuple):
    title: str
    place: str
    said: str
    address: str
    since: datetime
    """When the item entered its current state; used as the generated file's date."""
    projects: tuple[tuple[str, str], ...] = ()
    """Titles and amounts, or a finished project's figures."""
    deadline: str = ""
    photos: tuple[File | None, ...] = ()
    """One photo, or those before and after."""


def _invite_ratings(code: str) -> str:
    """Return the request to rate a project. It promises the whole group a say only if everybody is invited."""
    evaluation = evaluation_queries.newest(project_queries.project(code).id)
    if evaluation and evaluation.invites_everybody:
        return str(_("正在征求居民评价，欢迎您来打分。"))
    return str(_("正在抽样征求居民评价。未受邀的居民也可打分，另行统计。"))


def _summarize_proposal(code: str, now: datetime) -> ShareContent:
    page = proposal_page_queries.load_proposal_page(code)
    proposal = page.proposal
    require(proposal.is_public, proposal_rules.NO_PROPOSAL)
    until = proposal_display.deadline(page)
    history = proposal_display.build_timeline(proposal)
    address = url_for("proposals.proposal", code=code)
    delivery = journey.find_delivery(proposal, history, now)
    if delivery and (ending := delivery.ending):
        summary = _("这件事办成了，感谢每一位出力的邻居！") if ending.is_success else ending.sentence
        summary = f"{summary}\n{ending.remark}".strip()
        content = _build_share_content(proposal.title, page.place, summary, address, proposal.state_since)
        invitation = _invite_ratings(code) if delivery.takes_ratings else ""
        photos = (ending.before, ending.photo)
        return content._replace(projects=ending.figures, photos=photos, deadline=invitation)
    hold_sentence = proposal_display.held_sentence(page, holds.of_subject(proposal.id))
    summary = hold_sentence or proposal_display.first_sentence(page, until, now, history)
    if delivery and delivery.tone == "held" and delivery.outlook and not hold_sentence:
        summary = delivery.outlook[0]  # why it is paused
    if page.version:
        summary = f"{_truncate(redact_version(page.version).problem)}\n{summary}"
    return _build_share_content(proposal.title, page.place, summary, address, proposal.state_since)


def _summarize_update(code: str, now: datetime) -> ShareContent:
    """Build the news of an update: all that holds now, if it is the latest, and otherwise only its dated line."""
    post = oversight_queries.inspection(code)
    require(post.shows and not post.is_hidden, NO_SUCH_KIND)
    project_code = project_queries.by_id(post.project_id).code
    page = load_project_page(project_code, brief=True, with_background=True)
    today = now.astimezone(ZONE).date()
    lines = [wording.describe_update(Update(post.visited_on, post.at, post.status, post.told), today)]
    if page.situation.latest and page.situation.latest.code == code:
        lines = wording.list_lines(page.situation, page.agreed_end, today)
    photos = list(oversight_queries.photos(post.id))
    before = page.background.before if photos and post.shows == "after" else None
    address = url_for("projects.project", code=project_code)
    content = _build_share_content(page.project.title, page.place, "\n".join(lines), address, post.at)
    return content._replace(photos=(before, *photos))


def _summarize_activity(code: str, now: datetime) -> ShareContent:
    """Build the poster of an activity, whose `code` is its project's with ``-A`` and its number."""
    project_code, _mark, number = code.rpartition("-A")
    project = project_queries.project(project_code)
    activity = activity_queries.get_activity(project, parse_integer(number) or 0)
    if activity.cancelled_at:
        summary = _("活动已取消")
    elif activity.ends_at <= now:
        summary = _("活动已结束")
    else:
        summary = _("欢迎本社区居民扫码报名。") if activity.takes_sign_ups else _("无需报名，直接参加")
    # The contact may be a private number, which is public only until the end; a picture cannot be recalled.
    lines = [(_("地点") + _("：") + activity.venue_told, "")]
    lines += [(_("名额") + _("：") + str(activity.capacity), "")] if activity.capacity else []
    place = db.session.get_one(Place, project.place_id)
    return _build_share_content(activity.name, place, summary, activity.url, project.born_at)._replace(
        projects=tuple(lines), deadline=activity.hours
    )


def _truncate(text: str) -> str:
    collapsed = " ".join(text.split())
    return collapsed if len(collapsed) <= SHORT else f"{collapsed[:SHORT]}…"


def _summarize_notice(code: str, now: datetime) -> ShareContent:
    page = notice_page_queries.load_notice_page(code)
    notice = page.notice
    entry = page.entry
    facts = notice_page_queries.facts_of(notice_page_queries.parts(entry))
    digest = build_digest(notice.kind, current_text.read_notice(notice, entry, facts)[1])
    subject = notice_page_queries.subject_of(entry)
    title = headings.format_title(
        notice, entry, page.place, {entry.subject_id or 0: subject} if subject else {}
    )
    standing = [item for item in digest.items if not notice.is_void_for(item.code)]
    items = [item for item in standing if item.advances] or standing
    # A picture cannot be recalled, so it takes the current titles: a signed one may have been hidden since.
    titles = proposal_queries.titles([item.code for item in items if not item.redacted])
    address = url_for("notices.notice", code=notice.code)
    return _build_share_content(
        title, page.place, shorten_amounts(digest.headline), address, notice.posted_at
    )._replace(
        projects=_format_projects([(titles.get(item.code, item.title), item.amount) for item in items]),
        deadline="" if notice.is_void else _format_deadline(page, now),
    )


def _format_deadline(page: notice_page_queries.NoticePage, now: datetime) -> str:
    """Say until when a notice takes objections; nothing if it has no period."""
    ends_at = page.notice.ends_at
    if ends_at is None:
        return ""
    if now < ends_at:
        return str(_("异议截止：%(end)s", end=last_minute(ends_at)))
    if page.was_down and extension_queries.awaits_extension(page.notice, now):
        return str(_("公示期将顺延"))
    return str(_("公示已于%(end)s截止", end=last_minute(ends_at)))


def _format_projects(projects: Sequence[tuple[str, Money | None]]) -> tuple[tuple[str, str], ...]:
    """Format titles and amounts. If there are too many, the last line counts the rest."""
    lines = [(title, format_yuan(amount) if amount else "") for title, amount in projects]
    if len(lines) > MAX_LINES:
        lines[MAX_LINES - 1 :] = [(_("……另有%(count)d项", count=len(lines) - MAX_LINES + 1), "")]
    return tuple(lines)


def _summarize_round(code: str, now: datetime) -> ShareContent:
    voting_round = round_queries.round_or_404(code)
    summary = round_pages.state_of(voting_round)
    if voting_round.takes_ballots(now):
        summary = _(
            "正在投票，%(closes)s截止。名册上的居民均可参加。", closes=last_minute(voting_round.closes_at)
        )
    place = db.session.get_one(Place, voting_round.place_id)
    # After the vote, a list of all candidates would be mistaken for the winners.
    candidates = ballot_queries.lines(voting_round.id) if voting_round.state in ("frozen", "open") else []
    projects = [(line.title, line.cost) for line in candidates]
    if voting_round.state == "adopted" and not voting_round.is_adoption_void:
        results = round_queries.result(voting_round.id)
        funded = [row for row in results if row.wins]
        money_type = round_pages.amounts(voting_round.currency)
        projects = [
            (row.project.current_title, mark_cost(money_type(row.cost.fen), row.project)) for row in funded
        ]
        summary = _("表决结果已经确认，以下项目入选。") if funded else _("没有项目入选")
    return _build_share_content(
        round_pages.title_of(voting_round),
        place,
        summary,
        url_for("voting.result" if voting_round.state == "adopted" else "voting.round", code=code),
        voting_round.state_since,
    )._replace(projects=_format_projects(projects))


def _load_cycle(code: str) -> tuple[Cycle, Place]:
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    query = query.where(SubjectRow.kind == Cycle.KIND, SubjectRow.code == code, Cycle.pack_hash.is_not(None))
    cycle = require_found(db.session.scalar(query), NO_SUCH_KIND)
    return cycle, db.session.get_one(Place, cycle.place_id)


def _summarize_call(code: str, now: datetime) -> ShareContent:
    """Build the call for a cycle's proposals. Outside that period, it says where the cycle stands."""
    cycle, place = _load_cycle(code)
    phases = cycle_queries.phases(cycle.id)
    year = portal_queries.Year(
        cycle, {name: (phase.starts_at, phase.ends_at) for name, phase in phases.items()}
    )
    _sessions, rounds = portal_queries.meetings(place.path, now, [cycle.id])
    notices = portal_queries.notices([cycle.id], place.path, now)
    current = progress(place, year, notices, rounds, now, dated=False)
    is_running = current.standing.why == "proposing"
    content = _build_share_content(
        _("%(cycle)s征集提案", cycle=cycle.label),
        place,
        _("身边有什么想办的小事？欢迎您来提。") if is_running else current.words,
        url_for("proposals.new" if is_running else "front.cycle", **cycle.url_args),
        cycle.state_since,
    )
    planned_start, ends_at = year.phases["proposing"]
    # The notice of the rules comes first. If it outlasts the planned start, the whole period may still be moved.
    notice_ends = [
        shown.notice.gate_confirmed_at or shown.notice.ends_at or shown.notice.posted_at
        for shown in notices
        if shown.notice.kind == "C1" and shown.notice.cycle_id == cycle.id
    ]
    starts_at = max([planned_start, *notice_ends])
    if starts_at > planned_start and (starts_at > now or starts_at >= (ends_at or now)):
        period = _("征集时间待规则公示结束后确定。")
    else:
        period = _("征集时间：%(start)s至%(end)s", start=short_day(starts_at), end=last_minute(ends_at))
    return content._replace(projects=((_("全年资金"), format_yuan(Money(cycle.pack.pool))),), deadline=period)


def _summarize_joining(code: str, now: datetime) -> ShareContent:
    """Build the reminder to join before a vote's roll is frozen. Raises `Refused` (404) if no vote is in sight."""
    cycle, place = _load_cycle(code)
    until = require_found(find_join_deadline(cycle), NO_SUCH_KIND)
    content = _build_share_content(
        _("投票前请先加入"),
        place,
        _("本批项目将由居民投票决定。投票名册确定后才登记的居民，不能参加本轮投票。"),
        url_for("people.join", place=place.code),
        cycle.state_since,
    )
    if now >= until:
        return content._replace(deadline=_("投票名册即将确定，请尽快加入。"))
    return content._replace(deadline=_("请于%(end)s前加入，并请工作人员确认。", end=last_minute(until)))


def _summarize_meeting(code: str, now: datetime) -> ShareContent:
    session, place = session_queries.session_and_place(code)
    query = select(AgendaItem).where(AgendaItem.session_id == session.id).order_by(AgendaItem.number)
    items = db.session.scalars(query).all()
    titles = proposal_queries.titles([item.subject_code for item in items if item.subject_kind == "proposal"])
    agenda = [(titles.get(item.subject_code) or Outcome(item, None).title, None) for item in items]
    summary = _(SESSION_STATES[session.state])
    if session.state == "convened":
        summary = _("议事会将在%(venue)s开会，居民可以旁听。", venue=session.venue)
    address = url_for("council.session", code=code)
    content = _build_share_content(_("议事会会议"), place, summary, address, session.state_since)
    if session.state == "cancelled":
        summary = _("原定于%(at)s的会议不再举行。", at=moment(session.starts_at))
        return content._replace(title=_("议事会会议取消"), said=summary)
    moves = select(AuditEntry.id).where(AuditEntry.subject_id == session.id, AuditEntry.act == "session.move")
    if session.state == "convened" and db.session.scalar(moves.limit(1)):
        content = content._replace(title=_("议事会会议改期或改地点"))
    return content._replace(
        projects=_format_projects(agenda), deadline=_("开会时间：%(at)s", at=moment(session.starts_at))
    )


def _summarize_week(code: str, now: datetime) -> ShareContent:
    """Build the summary of a community's last seven days: what concerns residents, projects and new proposals."""
    place = place_queries.community(code)
    query = (
        select(Proposal.title)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(ProposalVersion, (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == 1))
        .where(SubjectRow.place_id == place.id, ~IS_URGENT_ORDER)
        .where(ProposalVersion.made_at > now - group_news.WEEK)  # also of one that waits in the pool
        .order_by(ProposalVersion.made_at.desc())
    )
    new_titles = db.session.scalars(query).all()
    current = group_news.list_news([place.path], now)
    lines = [news.heading for news in current if news.kind not in ("week", "photo")]
    projects = [*weekly_money.list_lines(place.id, now), *weekly_projects.list_lines(place.id, now)]
    lines += projects
    lines += [_("新提案：%(title)s", title=title) for title in new_titles]
    running = [
        shown.notice.ends_at
        for shown in portal_queries.notices([], place.path, now)
        if shown.notice.ends_at and now < shown.notice.ends_at
    ]
    week = {"start": short_day(now - group_news.WEEK), "end": short_day(now)}
    summary = _("%(start)s至%(end)s，收到新提案%(count)d件。", **week, count=len(new_titles))
    if projects and not new_titles:
        summary = _("%(start)s至%(end)s，各项目的情况如下。", **week)
    today = datetime.combine(now.astimezone(ZONE).date(), time(), ZONE)
    address = url_for("front.community", place=place.code)
    return _build_share_content(_("一周动态"), place, summary, address, today)._replace(
        projects=_format_projects([(line, None) for line in lines]),
        deadline=_("有公示正在接受异议，最早于%(end)s截止。", end=last_minute(min(running)))
        if running
        else "",
    )


def _build_share_content(title: str, place: Place, summary: str, path: str, since: datetime) -> ShareContent:
    return ShareContent(
        title, get_place_name(place), summary, f"{current_app.extensions['settings'].base_url}{path}", since
    )


KINDS: Mapping[str, Callable[[str, datetime], ShareContent]] = {
    "proposal": _summarize_proposal,
    "activity": _summarize_activity,
    "photo": _summarize_update,
    "notice": _summarize_notice,
    "round": _summarize_round,
    "call": _summarize_call,
    "join": _summarize_joining,
    "meeting": _summarize_meeting,
    "week": _summarize_week,
}


def load_share_content(kind: str, code: str, now: datetime) -> ShareContent:
    """Return the shareable summary of one of the `KINDS`."""
    return require_found(KINDS.get(kind), NO_SUCH_KIND)(code, now)


def format_share_text(one: ShareContent) -> str:
    projects = (f"· {title} {amount}".rstrip() for title, amount in one.projects)
    return "\n".join(
        filter(None, (f"【{one.place}】{one.title}", one.said, *projects, one.deadline, one.address))
    )


def render_poster(one: ShareContent, form: str) -> bytes:
    """Render the summary with a QR code, as a `png` card for phones or a `pdf` poster."""
    prompt = _("长按识别二维码，看全文") if form == "png" else _("用微信扫一扫，看全文")
    note = _("如不便上网，请到社区服务窗口，由工作人员当面代办。")
    return _typeset_poster(
        one._replace(photos=()),
        projects=one.projects,
        deadline=one.deadline,
        images=tuple(image for photo in one.photos for image in _embed_public_photo(photo)),
        labels=(_("之前"), _("之后")),
        file_format=form,
        prompt=prompt,
        note=note,
        alt=_("网址的二维码"),
    )


def _embed_public_photo(photo: File | None) -> tuple[str, ...]:
    """Return the photo for typesetting, unless it is private, hidden or lost."""
    if photo is None or not photo.public or photo.is_withheld or not (photo.width and photo.height):
        return ()
    try:
        return (embed_photo(storage.read(photo.token, str(WIDTHS[1])), photo.width, photo.height),)
    except FileNotFoundError:
        return ()


@lru_cache(maxsize=64)
def _typeset_poster(
    content: ShareContent,
    *,
    projects: tuple[tuple[str, str], ...],
    deadline: str,
    images: tuple[str, ...],
    labels: tuple[str, str],
    file_format: str,
    prompt: str,
    note: str,
    alt: str,
) -> bytes:
    """Typeset the share card or poster (cached). `labels`, `prompt`, `note` and `alt` are the translated captions.

    `projects` and `deadline` are passed apart, as the hash of `content` ignores them.
    """
    data = {
        "card": file_format == "png",
        "office": content.place,
        "title": content.title,
        "said": content.said,
        "projects": [list(line) for line in projects],
        "deadline": deadline,
        "labels": list(labels),
        "square": draw_qr_code(content.address),
        "square_alt": alt,
        "ask": prompt,
        "note": note,
    }
    render = picture if file_format == "png" else typeset
    return render("passed_on", data, dated=content.since, images=images)
