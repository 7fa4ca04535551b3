"""Template contexts for the home, community, cycle and search pages."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, TypeVar

from flask_babel import gettext as _

from micro_projects.community.people import queries as people
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.cycles import pack_table
from micro_projects.cycles.folding import folded
from micro_projects.cycles.rules import NO_CYCLE
from micro_projects.cycles.rules import STATES as CYCLE_STATES
from micro_projects.cycles.station_rules import RESOLVE, Standing
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.forums import queries as forums
from micro_projects.deliberation.forums.models import Forum
from micro_projects.deliberation.forums.rules import FORMS as FORUM_FORMS
from micro_projects.execution.funds.year.queries import load_year_totals
from micro_projects.front import five, lists, overview, queries, search_queries, search_rules
from micro_projects.front.links import link
from micro_projects.front.models import SearchEntry
from micro_projects.front.place_names import called
from micro_projects.front.progress import Open, Progress, notice_line, open_to, progress
from micro_projects.front.search_pages import find_pages
from micro_projects.kernel import text
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, require_found
from micro_projects.proposals.listing.queries import counts_and_stopped
from micro_projects.proposals.proposal import owed_queries
from micro_projects.proposals.proposal.life import STEPS, state_names
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.keepers.queries import get_closing_time
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.rounds import queries as voting
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import RUNNING
from micro_projects.web.access import may
from micro_projects.web.i18n.locale import language
from micro_projects.web.paging import SIZE, after_id, page

T = TypeVar("T")

DONE = overview.PROJECTS
"""How many finished projects the home and community pages show."""

SHOWN_IN_FULL = 5
"""The number of further communities whose full progress is on the home page. The rest appear in a table."""

MAIN_RULES = frozenset(
    {
        "pool",
        "caps",
        "proposals_per_resident",
        "seconders",
        "simplified_limit",
        "simplified_resolve_by",
        "resolve_by",
        "unit",
        "ballot_choices",
        "round_days",
        "rule",
    }
)
"""The rules displayed on a cycle's page without expanding."""


def home(who: Actor | None, now: datetime, preferred: Place | None = None) -> dict[str, Any]:
    """Return the home page's context: communities' cycle progress (the `preferred` one and the user's own
    first), running notices and overdue approvals.
    """
    every, owed = places.communities(), owed_queries.owed("", now)
    mine = {r.place_id for r in who.rolls} | {h.place_id for h in who.holdings} if who else set()
    known, directory = {p.id: p for p in every}, places.directory(every)
    chosen = preferred.id if preferred else 0
    if directory:
        every = _foremost(every, mine | {chosen})
    years = queries.newest_cycles([p.id for p in every])
    newest = [y.cycle.id for y in years.values()]
    having = [place for place in every if place.id in years]
    having.sort(
        key=lambda place: (
            place.id != chosen,
            place.id not in mine,
            years[place.id].cycle.state != "open",
            place.code,
        )
    )
    # In a large district, other communities' notices would crowd out this one's.
    shown = queries.notices(newest, having[0].path if directory and having else "", now)
    sessions, rounds = queries.meetings("", now, newest, open_in=having[0].id if having else 0)
    posted, votes = _by_cycle(shown, lambda s: s.notice.cycle_id), _by_cycle(rounds, lambda r: r.cycle_id)
    lines = []
    for n, place in enumerate(having):
        key = years[place.id].cycle.id
        lines.append(progress(place, years[place.id], posted[key], votes[key], now, dated=n <= SHOWN_IN_FULL))
    first = lines[0] if lines else None
    own = first is not None and first.place.id in mine
    next_door = first and who and who.rolls and not own and not who.roles_in(first.place.path)
    here = [s for s in sessions if first and s.place_id == first.place.id]
    return {
        "first": first,
        "own": own,
        "open_now": _at_home(who, first, here, rounds, now) if first and not next_door else None,
        "lines": [line for line in lines if line is not first][:SHOWN_IN_FULL],
        "others": [line for line in lines if line is not first][SHOWN_IN_FULL:],
        "without": [p for p in every if p.id not in years],
        "directory": directory,
        "running": _running([s for s in shown if first and s.notice.place_id == first.place.id], known, now),
        "elsewhere": _running(
            [s for s in shown if not first or s.notice.place_id != first.place.id], known, now
        ),
        "sessions": [_session_line(s) for s in here],
        "overview": overview.build_overview(first.place, first.cycle, now) if first else None,
        "overdue": _overdue(owed.approvals, now),
        "not_ratified": owed.not_ratified,
    }


def _foremost(every: Sequence[Place], mine: set[int]) -> list[Place]:
    """Choose the communities to feature in a large district: the user's own, or else one with a cycle, preferring
    open cycles.
    """
    is_open = queries.begun()
    having = [place for place in every if place.id in is_open]
    own = [place for place in having if place.id in mine]
    return sorted(own or having, key=lambda place: not is_open[place.id])[: 1 + SHOWN_IN_FULL if own else 1]


def _by_cycle(rows: Sequence[T], cycle_of: Callable[[T], int | None]) -> defaultdict[int | None, list[T]]:
    """Group rows by cycle id."""
    found: defaultdict[int | None, list[T]] = defaultdict(list)
    for row in rows:
        found[cycle_of(row)].append(row)
    return found


def _open_now(
    who: Actor | None,
    place: Place,
    line: Progress | None,
    sessions: Sequence[CouncilSession],
    *,
    under_way: bool = False,
) -> Open | None:
    """Return the most urgent action to suggest to the visitor in a community, such as proposing or voting, or None.

    `line` is the cycle's progress. During voting it looks up whether they are eligible and have voted.
    """
    voter, marked = None, None
    if who and line and line.round and line.standing.why == "voting":
        mine = voting.mine_of(line.round.id, who.id)
        voter, marked = mine.voter, mine.channel
    return open_to(
        who,
        place,
        line,
        sessions,
        voted=marked is not None,
        on_paper=marked == "paper",
        voter=voter,
        under_way=under_way,
    )


def _at_home(
    who: Actor | None,
    line: Progress,
    sessions: Sequence[CouncilSession],
    rounds: Sequence[Round],
    now: datetime,
) -> Open | None:
    """Return the home page's main action, or None.

    An earlier cycle's open vote takes priority over the newest cycle's actions.
    """
    usual = _open_now(who, line.place, line, sessions)
    for one in rounds:
        earlier = one.place_id == line.place.id and one.cycle_id != line.cycle.id
        if earlier and one.resolve_by == "residents" and now < one.closes_at:
            votes = replace(line, round=one, standing=Standing(RESOLVE, "voting", one.closes_at))
            if ballot := _open_now(who, line.place, votes, ()):
                more = [(usual.label, usual.url), *usual.more] if usual else []
                text = (
                    _("上一批的投票还在进行。%(text)s", text=ballot.text)
                    if line.cycle.batch > 1
                    else _("上一年度的投票还在进行。%(text)s", text=ballot.text)
                )
                return replace(ballot, text=text, more=more)
    return usual


def _running(shown: Sequence[queries.Shown], known: dict[int, Place], now: datetime) -> list[dict[str, Any]]:
    """Return template rows for the notices that are still running, soonest ending first."""
    runs = [s for s in shown if s.notice.ends_at is not None and s.notice.ends_at > now]
    runs.sort(key=lambda s: (s.notice.ends_at or now, s.notice.id))
    return [notice_line(s, known) for s in runs[: queries.RUNNING]]


def _overdue(late: Sequence[tuple[Proposal, datetime]], now: datetime) -> list[dict[str, Any]]:
    """Return template rows (title, URL, deadline, working days late) for proposals whose approval by the
    sub-district is overdue (P14).
    """
    calendar = places.calendar() if late else None
    return [
        {
            "title": proposal.title,
            "url": link("proposals.proposal", code=proposal.code),
            "due": due,
            "days": calendar_rules.working_days_between(due, now, calendar),
        }
        for proposal, due in late
        if calendar is not None
    ]


def community(place: Place, who: Actor | None, now: datetime) -> dict[str, Any]:
    """Return the template context of a community's page."""
    years = queries.cycles_of(place.id)
    going = [y for state in ("open", "moved", "planned") for y in years if y.cycle.state == state]
    current = next(iter([*going, *years]), None)
    shown = queries.notices([current.cycle.id] if current else [], place.path, now)
    sessions, rounds = queries.meetings(place.path, now)
    line = progress(place, current, shown, rounds, now) if current else None
    at_hand = queries.at_hand(current.cycle.id if current else 0, place.id)
    listed = _running(shown, {place.id: place}, now)
    earlier = [y.cycle for y in going[1:] if y.cycle.state == "open"]
    decided = {r.cycle_id for r in rounds if r.state == "adopted"}
    own = current.cycle if current else None
    return {
        "desks": five.desks(place, own, at_hand, len(listed), earlier=earlier, decided=decided),
        "place": place,
        "line": line,
        "open_now": _at_home(who, line, sessions, rounds, now)
        if line
        else _open_now(who, place, None, sessions),
        "running": listed,
        "overview": overview.build_overview(place, own, now) if own else None,
        "sessions": [_session_line(s) for s in sessions],
        "forums": [_forum_line(f) for f in forums.coming(place.path)],
        "rounds": [
            _round_line(r, now) for r in rounds if own and (r.cycle_id == own.id or r.state in RUNNING)
        ],
        "holders": _holders(place, now),
        "roll": at_hand.roll,
        "cycles": [
            {
                "title": y.cycle.label,
                "state": _(CYCLE_STATES[y.cycle.state]),
                "pool": Money(y.cycle.pack.pool) if y.cycle.batch == 1 else None,
                "url": link("front.cycle", place=place.code, year=y.cycle.slug),
            }
            for y in years
        ],
        "lists": lists.of_cycle(place, current.cycle) if current else [],
        "roll_url": link("people.roll", place=place.code)
        if may(who, "people.roll", place.id, place.path)
        else "",
    }


SEARCHED = {
    "proposal": (N_("提案"), "proposals.proposal"),
    "project": (N_("项目"), "projects.project"),
    "notice": (N_("公示"), "notices.notice"),
    "duties": (N_("归谁办"), "neighbourhood.line_page"),
    "services": (N_("服务"), "neighbourhood.line_page"),
}


THINGS = ("proposal", "project", "services", "duties")
FIRST = 5
HELP = (
    ("密码 登录 账号 动态码 验证码 激活 开通", N_("注册 · 忘记密码"), "people.register"),  # zh only
    ("代办 窗口 不会上网 帮忙 地址 电话", N_("不方便上网：社区窗口代办"), "front.help_page"),  # zh only
    ("名册 登记 搬家 户号 改名 手机号", N_("我在名册上的登记"), "people.roll_check"),  # zh only
    ("附议", N_("附议：邻居提的事您也想办，在提案页上按“附议”"), "front.home"),  # zh only
    ("消息 来信 通知 短信", N_("消息"), "letters.inbox"),  # zh only
)
"""Search keywords that suggest a help page: (keywords, title, endpoint)."""


def _asks(typed: str, words: str) -> bool:
    """Return whether the search text contains any of the space-separated `words`."""
    return any(word in to_simplified(typed) for word in words.split())


def search(asked: Mapping[str, str]) -> dict[str, Any]:
    """Run the search in the query arguments and return the results page's context, falling back to near matches."""
    typed = text.clean_line(asked.get("q", ""))[:80]
    kind = asked.get("kind", "") if asked.get("kind", "") in SEARCHED else ""
    ways = search_rules.ways(typed)
    # Show proposals, projects and services before the notices about them.
    first = () if kind else search_queries.search_any(ways, THINGS, limit=FIRST)
    shown = [row.id for row in first]
    first = () if after_id() else first
    rows = search_queries.search_any(ways, [kind] if kind else [], "", after_id(), SIZE + 1, shown)
    nearly = not (first or rows or after_id())
    if nearly and (topic := search_rules.extract_topic(typed)):
        rows = search_queries.search_closest(search_rules.asked(topic), [kind] if kind else THINGS, FIRST)
    elif nearly:
        rows = search_queries.search_any(search_rules.nearly(typed), [kind] if kind else [], limit=FIRST)
    found_page = page(rows, lambda row: row.id)
    return {
        "typed": typed,
        "kind": kind,
        "nearly": nearly,
        "kinds": [("", _("全部"))] + [(key, _(name)) for key, (name, _endpoint) in SEARCHED.items()],
        "rows": [_found_line(row) for row in (*first, *found_page.rows)],
        "next_key": found_page.next_key,
        "help": find_pages(typed)
        + [(_(title), link(endpoint)) for words, title, endpoint in HELP if typed and _asks(typed, words)],
    }


def _found_line(row: SearchEntry) -> dict[str, str]:
    """Convert a search hit to a template row.

    In English, notice titles are translated and their Chinese excerpts dropped.
    """
    ours = row.kind == "notice" and language() == "en"
    return {
        "title": _(row.title) if ours else row.title,
        "excerpt": "" if ours else row.excerpt,
        "code": row.code,
        "kind": _(SEARCHED[row.kind][0]),
        "url": link(SEARCHED[row.kind][1], code=row.code),
    }


def _session_line(session: Any) -> dict[str, Any]:
    """Convert a council session to a template row."""
    return {
        "title": _("居民议事会会议"),
        "at": session.starts_at,
        "venue": session.venue,
        "url": link("council.session", code=session.code),
    }


def _forum_line(forum: Forum) -> dict[str, Any]:
    """Convert a consultation forum to a template row."""
    return {
        "title": _("%(form)s：%(topic)s", form=_(FORUM_FORMS[forum.form]), topic=forum.topic),
        "at": forum.starts_at,
        "venue": forum.venue,
        "url": link("forums.forum", code=forum.code),
    }


def _round_line(round_: Round, now: datetime) -> dict[str, Any]:
    """Convert a voting round to a template row."""
    return {
        "title": round_pages.title_of(round_),
        "state": round_pages.state_of(round_),
        "opens": None if round_.without_vote else round_.opens_at,
        "closes": get_closing_time(round_, now),
        "url": link("voting.round", code=round_.code),
    }


def _holders(place: Place, now: datetime) -> list[tuple[str, list[str]]]:
    """Return (role label, holders' names) for roles held in or above the area, except project supervisors and
    contractors.
    """
    by_role: dict[str, dict[tuple[int, str], str]] = {}
    for holder in people.holders(place.path, now):
        name = holder.name if holder.place == place.name else f"{holder.name}（{called(holder.place)}）"
        by_role.setdefault(holder.role, {})[holder.person_id, name] = name
    return [
        (_(ROLES[r]), list(by_role[r].values()))
        for r in ROLES
        if r in by_role and r not in ("supervisor", "contractor")
    ]


def _by_state(cycle_id: int, resolve_by: str) -> list[tuple[str, int]]:
    """Return (state label, count) for a cycle's proposals, counting urgent orders stopped by an objection
    separately.
    """
    counts, stopped = counts_and_stopped(cycle_id)
    for state in stopped.values():
        counts[state] -= 1
    lines = [(word, counts.get(state, 0)) for state, word in state_names(resolve_by).items()]
    return [(_(word), n) for word, n in (*lines, (STEPS["proposal.stop"], len(stopped))) if n]


def cycle(place: Place, year: Slug, who: Actor | None, now: datetime) -> dict[str, Any]:
    """Return the template context of a cycle's page.

    Raises `Refused` (404) if the community has no cycle that year.
    """
    years = {y.cycle.slug: y for y in queries.cycles_of(place.id)}
    own = require_found(years.get(year), NO_CYCLE)
    shown = queries.notices([own.cycle.id], place.path, now)
    sessions, rounds = queries.meetings(place.path, now)
    line = progress(place, own, shown, rounds, now)
    pack = own.cycle.pack
    earlier = [y.cycle for y in years.values() if y.cycle.ordinal < own.cycle.ordinal]
    later = [y.cycle for y in years.values() if y.cycle.ordinal > own.cycle.ordinal]
    compared = next((one for one in earlier if one.pack_hash), None)
    last = compared.pack if compared else None
    under_way = any(one.state in ("planned", "moved", "open") for one in later)
    return {
        "place": place,
        "line": line,
        "phases": own.phases,
        "open_now": _open_now(who, place, line, sessions, under_way=under_way),
        "notices": [notice_line(s, {place.id: place}) for s in line.shown],
        "sessions": [_session_line(s) for s in sessions if s.cycle_id in (None, own.cycle.id)],
        "rounds": [_round_line(r, now) for r in rounds if r.cycle_id == own.cycle.id],
        "states": _by_state(own.cycle.id, pack.for_procedure(line.simplified).resolve_by),
        "state": _(CYCLE_STATES[own.cycle.state]),
        "pool": Money(pack.pool),
        "budget": pack.round_budget(),
        "totals": load_year_totals(place.id, own.cycle.year),
        "reserves": [
            (_("变更预备金"), pack.share(pack.variation_reserve, Money(pack.pool)), 2),
            (_("应急预备金"), pack.share(pack.urgent_reserve, Money(pack.pool)), 3),
        ],
        "main_lines": pack_table.lines(pack, MAIN_RULES, last),
        "rules": folded(own.cycle, compared),
        "compared": compared,
        "lists": lists.of_cycle(place, own.cycle),
        "adjacent": [*later[-1:], *earlier[:1]],
    }
