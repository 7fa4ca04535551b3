"""The links and buttons offered for a resident at the counter."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.people import queries as people
from micro_projects.community.people.activation import queries as slips
from micro_projects.community.people.roll.search import Hit
from micro_projects.community.people.rules import Ties, may_help
from micro_projects.community.places.models import Place
from micro_projects.counter import queries
from micro_projects.disclosure.notices import showing
from micro_projects.neighbourhood.service_requests import page_queries as matters
from micro_projects.neighbourhood.service_requests.rules import STATES
from micro_projects.proposals.proposal.machine import STATES as PROPOSAL_STATES
from micro_projects.proposals.proposal.moving import is_worker
from micro_projects.voting.codes import queries as codes
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.rounds.models import Round
from micro_projects.web.context import get_actor
from micro_projects.web.optimistic_lock import SHOWN, hash_version


@dataclass(frozen=True, slots=True)
class Way:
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
    ways: Sequence[Way]
    none: str = ""
    cut: bool = False
    """There are more than the page lists."""
    further: str = ""
    """The URL of the longer list; empty if search must be used."""


def open_to(place: Place, who: Hit, now: datetime, *, more: bool = False) -> list[Group]:
    """Return the groups of actions that service counter staff can take for a resident: voting, proposals,
    objections, service requests and account help. An administrator gets only account and roll actions.
    """
    if not is_worker(get_actor(), place.path):
        return _account(place, who, now)
    found = [
        _voting(place, who, now),
        *_reported(place, who),
        *_proposing(place, who, now),
        _needing(place, who),
    ]
    if place.uses("mediation"):
        url = url_for("neighbourhood.request_mediation", place=place.code, resident=who.entry.code)
        found.append(Group(_("人民调解"), [Way(_("申请调解"), url)]))
    listed = queries.ASKED_FOR if more else queries.LISTED
    further = "" if more else url_for("counter.person", place=place.code, code=who.entry.code, more=1)
    running = queries.notices(people.list_ancestor_paths(place.path), now, listed + 1)
    found.append(
        Group(
            _("提异议"),
            [
                Way(
                    showing.title(one),
                    url_for("notices.enter_form", code=one.code, resident=who.entry.code),
                    until=one.ends_at,
                )
                for one in running[:listed]
            ],
            _("现在没有在公示的事项。"),
            cut=len(running) > listed,
            further=further,
        )
    )
    projects = matters.reportable(place.id, listed + 1)
    found.append(
        Group(
            _("反映问题"),
            [
                Way(
                    _("身边的事：灯坏了、垃圾没人收"),
                    url_for("neighbourhood.trouble", place=place.code, resident=who.entry.code),
                ),
                *(
                    Way(one.title, url_for("neighbourhood.report", about=one.code, resident=who.entry.code))
                    for one in projects[:listed]
                ),
            ],
            cut=len(projects) > listed,
            further=further,
        )
    )
    return [*found, *_account(place, who, now)]


def _reported(place: Place, who: Hit) -> Iterator[Group]:
    """Yield the group of the resident's open service requests, if there are any."""
    ways = [
        Way(
            one.about_title,
            url_for("neighbourhood.matter", code=one.code, resident=who.entry.code),
            f"{one.code} · {_(STATES[one.state])}",
        )
        for one in matters.at_counter(who.entry.person_id, place.id, get_actor().id)
    ]
    if ways:
        yield Group(_("反映过的事：看进展，说解决了没有"), ways)


def _needing(place: Place, who: Hit) -> Group:
    """Return the service counter's action group for registering a resident's need for neighbourhood help."""
    url = url_for("neighbourhood.register_need", place=place.code, resident=who.entry.code)
    return Group(_("邻里互助"), [Way(_("登记需要什么，请单位来办"), url)])


def _proposing(place: Place, who: Hit, now: datetime) -> Iterator[Group]:
    """Yield the action groups for the resident's proposals, new proposals and seconding."""
    year = queries.open_year(place.id, now)
    if year is None:
        yield Group(_("提案和附议"), [], _("现在不在提案征集期。"))
        return
    cycle, window = year
    there = queries.proposals(who.entry)
    drafts = [
        Way(_("继续填写：%(title)s", title=one.title), f"/proposals/{one.code}/edit")
        for one in there
        if one.state == "draft"
    ]
    own = [
        Way(one.title, f"/proposals/{one.code}", f"{one.code} · {_(PROPOSAL_STATES[one.state])}")
        for one in there
        if one.author_id == who.entry.person_id and one.state != "draft"
    ]
    if own:
        yield Group(_("提过的提案：看进展，申诉、修改、撤回"), own)
    in_time = window.starts_at <= now and (window.ends_at is None or now < window.ends_at)
    new = url_for("proposals.new", place=place.code, year=cycle.slug, resident=who.entry.code)
    proposing = [Way(_("提交一个提案"), new, until=window.ends_at if in_time else None)]
    yield Group(_("提案"), [*proposing, *drafts])
    yield Group(
        _("附议"),
        [
            Way(
                _("附议：%(title)s", title=one.title),
                url_for("counter.second", place=place.code, code=who.entry.code),
                fields={"proposal": one.code, SHOWN: hash_version(one.version)},
            )
            for one in there[: queries.LISTED]
            if one.author_id != who.entry.person_id
        ],
        _("没有还能附议的提案，或者都附议过了。"),
        cut=len(there) > queries.LISTED,
    )


def _voting(place: Place, who: Hit, now: datetime) -> Group:
    """Return the group of voting actions for the resident in the community's open rounds."""
    ways: list[Way] = []
    none = _("现在没有投票。")
    for round_, booths in queries.open_rounds(place.id, now).items():
        voter = next(iter(codes.voters(round_.id, code=who.entry.code)), None)
        if voter is None:
            none = _("不在这一轮的投票名册上；名册在投票冻结时已经确定。")
        elif voter.channel == "paper":
            none = _("已经交过纸质选票。")
        else:
            ways += _casting(round_, who, booths)
            none = _("正在投票，但现在不能在窗口投；请居民登录以后自己投，没有账号的先开通。")
    return Group(_("投票"), ways, none)


def _casting(round_: Round, who: Hit, booths: Sequence[int]) -> Iterator[Way]:
    """Yield the assisted voting actions that a round allows, without revealing whether the resident voted another
    way.
    """
    title, allowed, entry = round_pages.title_of(round_), round_.channels.split(), who.entry.code
    code = round_.code
    if "paper" in allowed:
        url = url_for("voting.paper_find", code=code)
        yield Way(_("登记交票"), url, title, {"who": entry}, round_.closes_at)
    for number in booths:
        url = url_for("voting.check_in", code=code, number=number)
        yield Way(_("签到并发放现场码"), url, title, {"entry": entry}, round_.closes_at)
    if "letter_code" in allowed:
        url = url_for("voting.print_one", code=code)
        yield Way(_("打印投票信，旧码作废"), url, title, {"entry": entry}, round_.closes_at, file=True)


def _account(place: Place, who: Hit, now: datetime) -> list[Group]:
    """Return the service counter's action groups for a resident's account activation, password reset and roll
    entry.

    Accounts of role holders may need an administrator.
    """
    mend = Way(
        _("更正信息、移出名册"), url_for("people.roll_entry", place=place.code, code=who.entry.code, mend=1)
    )
    if not may_help(get_actor(), place.path, Ties(queries.offices(who.entry.person_id, now), place.path)):
        why = _("这位居民有任职，请找管理员办理。")
        return [Group(_("账号和名册"), [mend]), Group(_("开通账号、重设密码"), [], why)]
    slip = url_for("people.print_slip", place=place.code, token=who.token)
    label = _("忘记密码：打印一张新的激活单") if who.login else _("开通账号：打印激活单")
    ways = [Way(label, slip, fields={"seen": "1"}, file=True)]
    if slips.reached_by([who.entry.person_id]):
        url = url_for("people.send_code", place=place.code, token=who.token)
        ways.append(Way(_("把激活码发到登记的手机"), url, fields={"seen": "1"}))
    return [Group(_("账号和名册"), [*ways, mend])]
