"""The links and buttons offered for a resident at the counter."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _

from micro_projects.assisted_service import queries
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.roll.search import Hit
from micro_projects.community.people.rules import Ties, may_help
from micro_projects.community.places.models import Place
from micro_projects.disclosure.notices import display
from micro_projects.execution.activities import queries as activity_queries
from micro_projects.neighbourhood.service_requests import page_queries as service_request_page_queries
from micro_projects.neighbourhood.service_requests.rules import STATES
from micro_projects.proposals.notice_queries import find_provisional
from micro_projects.proposals.proposal.status_labels import get_state_label
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.voting.codes import queries as code_queries
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.rounds.models import Round
from micro_projects.web.context import get_actor
from micro_projects.web.formatting import moment
from micro_projects.web.optimistic_lock import SHOWN, hash_version


@dataclass(frozen=True, slots=True)
class ServiceOption:
    """One available action: a button that posts `fields`, or a link if there are none."""

    label: str
    url: str
    about: str = ""
    fields: Mapping[str, str] = field(default_factory=dict)
    until: datetime | None = None
    file: bool = False
    """Whether the response is a file download."""


@dataclass(frozen=True, slots=True)
class Group:
    """A titled group of actions; `none` is shown when it is empty."""

    title: str
    ways: Sequence[ServiceOption]
    none: str = ""
    cut: bool = False
    """There are more than the page lists."""
    further: str = ""
    """The URL of the longer list; empty if search must be used."""


def list_option_groups(place: Place, who: Hit, now: datetime, *, more: bool = False) -> list[Group]:
    """Return the groups of actions that service counter staff can take for a resident: voting, proposals,
    objections, service requests and account help. An administrator gets only account and roll actions.
    """
    if not is_worker(get_actor(), place.path):
        return _build_account_groups(place, who, now)
    groups = [
        _build_voting_group(place, who, now),
        *_build_activity_group(place, who, now),
        *_build_service_request_group(place, who),
        *_build_proposal_groups(place, who, now),
        _build_need_group(place, who),
    ]
    if place.uses("mediation"):
        url = url_for("neighbourhood.request_mediation", place=place.code, resident=who.entry.code)
        groups.append(Group(_("人民调解"), [ServiceOption(_("申请调解"), url)]))
    limit = queries.ASKED_FOR if more else queries.LISTED
    more_url = "" if more else url_for("counter.person", place=place.code, code=who.entry.code, more=1)
    running_notices = queries.notices(people_queries.list_ancestor_paths(place.path), now, limit + 1)
    groups.append(
        Group(
            _("提出异议"),
            [
                ServiceOption(
                    display.title(notice),
                    url_for("notices.enter_form", code=notice.code, resident=who.entry.code),
                    until=notice.ends_at,
                )
                for notice in running_notices[:limit]
            ],
            _("暂无正在公示的事项。"),
            cut=len(running_notices) > limit,
            further=more_url,
        )
    )
    projects = service_request_page_queries.reportable(place.id, limit + 1)
    groups.append(
        Group(
            _("反映问题"),
            [
                ServiceOption(
                    _("身边问题：照明损坏、垃圾未清运等"),
                    url_for("neighbourhood.trouble", place=place.code, resident=who.entry.code),
                ),
                *(
                    ServiceOption(
                        project.title,
                        url_for("neighbourhood.report", about=project.code, resident=who.entry.code),
                    )
                    for project in projects[:limit]
                ),
            ],
            cut=len(projects) > limit,
            further=more_url,
        )
    )
    return [*groups, *_build_account_groups(place, who, now)]


def _build_activity_group(place: Place, resident: Hit, now: datetime) -> Iterator[Group]:
    listings = activity_queries.list_for_community(place.id, resident.entry.person_id, now)
    options = [
        option
        for listing in listings[: queries.LISTED]
        for option in _build_activity_options(listing, resident)
    ]
    if options:
        yield Group(_("近期活动"), options, cut=len(listings) > queries.LISTED)


def _build_activity_options(listing: activity_queries.Listing, resident: Hit) -> Iterator[ServiceOption]:
    """Yield a button for each thing that can be done at once, or else a link to the activity."""
    activity = listing.activity
    entry = resident.entry.code
    code = activity.project.code
    number = activity.number
    title = activity.name
    about = f"{moment(activity.starts_at)} · {activity.venue_told}"
    buttons = {}
    if listing.status == "open":
        buttons["join"] = _("报名：%(title)s", title=title)
    if listing.can_withdraw:
        buttons["leave"] = _("取消报名：%(title)s", title=title)
    if activity.takes_attendance(listing.now) and not listing.attended:
        buttons["arrive"] = _("登记到场：%(title)s", title=title)
    for response, label in buttons.items():
        url = url_for("projects.respond_to_activity", code=code, number=number, response=response)
        yield ServiceOption(label, url, about, {"resident": entry})
    if not buttons:
        notes = {
            "full": _("名额已满"),
            "cancelled": _("活动已取消"),
            "drop_in": _("无需报名，直接参加"),
            "ended": _("评价活动"),
        }
        url = url_for("projects.show_activity", code=code, number=number, resident=entry)
        yield ServiceOption(
            title, url, f"{about} · {notes[listing.status]}" if listing.status in notes else about
        )


def _build_service_request_group(place: Place, resident: Hit) -> Iterator[Group]:
    options = [
        ServiceOption(
            service_request.about_title,
            url_for("neighbourhood.matter", code=service_request.code, resident=resident.entry.code),
            f"{service_request.code} · {_(STATES[service_request.state])}",
        )
        for service_request in service_request_page_queries.at_counter(
            resident.entry.person_id, place.id, get_actor().id
        )
    ]
    if options:
        yield Group(_("已反映的诉求：查看进展、确认是否解决"), options)


def _build_need_group(place: Place, resident: Hit) -> Group:
    url = url_for("neighbourhood.register_need", place=place.code, resident=resident.entry.code)
    return Group(_("邻里互助"), [ServiceOption(_("登记需求，由共建单位办理"), url)])


def _build_proposal_groups(place: Place, resident: Hit, now: datetime) -> Iterator[Group]:
    year = queries.open_year(place.id, now)
    if year is None:
        yield Group(_("提案和附议"), [], _("当前不在提案征集期。"))
        return
    cycle, window = year
    proposals = queries.proposals(resident.entry)
    drafts = [
        ServiceOption(_("继续填写：%(title)s", title=proposal.title), f"/proposals/{proposal.code}/edit")
        for proposal in proposals
        if proposal.state == "draft"
    ]
    provisional = find_provisional(proposal.state for proposal in proposals)
    own_proposals = [
        ServiceOption(
            proposal.title,
            f"/proposals/{proposal.code}",
            f"{proposal.code} · "
            + _(get_state_label(proposal.state, proposal.prior_review, proposal.code in provisional)),
        )
        for proposal in proposals
        if proposal.author_id == resident.entry.person_id and proposal.state != "draft"
    ]
    if own_proposals:
        yield Group(_("已提交的提案：查看进展、申诉、修改、撤回"), own_proposals)
    in_time = window.starts_at <= now and (window.ends_at is None or now < window.ends_at)
    new_url = url_for("proposals.new", place=place.code, year=cycle.slug, resident=resident.entry.code)
    proposing = [ServiceOption(_("代交提案"), new_url, until=window.ends_at if in_time else None)]
    yield Group(_("提案"), [*proposing, *drafts])
    yield Group(
        _("附议"),
        [
            ServiceOption(
                _("附议：%(title)s", title=proposal.title),
                url_for("counter.second", place=place.code, code=resident.entry.code),
                fields={"proposal": proposal.code, SHOWN: hash_version(proposal.version)},
            )
            for proposal in proposals[: queries.LISTED]
            if proposal.author_id != resident.entry.person_id
        ],
        _("暂无正在征集附议的提案，或该居民已附议全部此类提案。"),
        cut=len(proposals) > queries.LISTED,
    )
    if cycle.pack.open_discussion and (discussed := queries.list_discussed_proposals(place.id)):
        options = [
            ServiceOption(
                proposal.title,
                url_for("deliberation.discussion", code=proposal.code, resident=resident.entry.code),
            )
            for proposal in discussed[: queries.LISTED]
        ]
        yield Group(_("发表评论或提问"), options, cut=len(discussed) > queries.LISTED)


def _build_voting_group(place: Place, resident: Hit, now: datetime) -> Group:
    options: list[ServiceOption] = []
    empty_text = _("暂无进行中的投票。")
    for round_, booths in queries.open_rounds(place.id, now).items():
        voter = next(iter(code_queries.voters(round_.id, code=resident.entry.code)), None)
        if voter is None:
            empty_text = _("该居民不在本轮投票名册中。投票资格以本轮名册确定时的登记情况为准。")
        elif voter.channel == "paper":
            empty_text = _("该居民已提交纸质选票。")
        else:
            options += _build_voting_options(round_, resident, booths)
            empty_text = _("投票正在进行，但目前无法在窗口投票。请居民登录后自行投票；如无账号，请先开通。")
    return Group(_("投票"), options, empty_text)


def _build_voting_options(round_: Round, resident: Hit, booths: Sequence[int]) -> Iterator[ServiceOption]:
    """Yield the ways in which staff can help with this round.

    The options must not reveal whether the resident voted another way.
    """
    title = round_pages.title_of(round_)
    allowed = round_.channels.split()
    entry = resident.entry.code
    code = round_.code
    if "paper" in allowed:
        url = url_for("voting.paper_find", code=code)
        yield ServiceOption(_("登记交票"), url, title, {"who": entry}, round_.closes_at)
    for number in booths:
        url = url_for("voting.check_in", code=code, number=number)
        yield ServiceOption(_("签到并发放现场码"), url, title, {"entry": entry}, round_.closes_at)
    if "letter_code" in allowed:
        url = url_for("voting.print_one", code=code)
        yield ServiceOption(
            _("打印投票信（原投票码作废）"), url, title, {"entry": entry}, round_.closes_at, file=True
        )


def _build_account_groups(place: Place, resident: Hit, now: datetime) -> list[Group]:
    """Return the counter's actions for an account and its roll entry.

    The accounts of role holders may need an administrator.
    """
    correction = ServiceOption(
        _("更正信息、移出名册"),
        url_for("people.roll_entry", place=place.code, code=resident.entry.code, mend=1),
    )
    if not may_help(
        get_actor(), place.path, Ties(queries.offices(resident.entry.person_id, now), place.path)
    ):
        explanation = _("该居民为任职人员，请联系管理员办理。")
        return [Group(_("账号和名册"), [correction]), Group(_("开通账号、重设密码"), [], explanation)]
    slip = url_for("people.print_slip", place=place.code, token=resident.token)
    label = _("忘记密码：重新打印激活单") if resident.login else _("开通账号：打印激活单")
    options = [ServiceOption(label, slip, fields={"seen": "1"}, file=True)]
    if activation_queries.reached_by([resident.entry.person_id]):
        url = url_for("people.send_code", place=place.code, token=resident.token)
        options.append(ServiceOption(_("向登记的手机号发送激活码"), url, fields={"seen": "1"}))
    return [Group(_("账号和名册"), [*options, correction])]
