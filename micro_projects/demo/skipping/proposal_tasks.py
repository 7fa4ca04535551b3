"""Waiting work on proposals, from opening a batch for them to their approval."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from math import ceil

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import map_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.demo import batches as batch_steps
from micro_projects.demo import deliberating, funding, mapping, proposing, resolving
from micro_projects.demo.ideas import Idea
from micro_projects.demo.keywords import mentions_any
from micro_projects.demo.known_ideas import KNOWN
from micro_projects.demo.pictures import picture
from micro_projects.demo.skipping.tasks import LAST_DAYS, Community, Task
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIT, Year
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals import expired_drafts, notice_queries
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.proposals.prior_review import queries as prior_review_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.rounds.models import RollMark, Round
from micro_projects.web.formatting import ZONE

# In yuan: the price of a proposal without an estimate, and the least that staff assess.
USUAL_PRICE = 30_000
LOWEST_PRICE = 1_000
_TOP_UP_STEP = 10_000
_SMALL_PRICE = 4_000
"""Instead of the usual price, where it lets the proposal take the simplified procedure."""
KIND_WORDS = {
    "service": tuple(
        "课 培训 讲座 活动 义诊 服务 聚会 晚会 茶话会 联欢 中秋 月饼 端午 重阳 春节 比赛 电影 演出 宴 理发 "
        "class course service party parties lesson workshop training festival concert picnic film movie club "
        "event fair tournament dinner lunch mooncake".split()
    ),
    "goods": tuple(
        "买 购 添 图书 工具 桌 椅 凳 球台 器材 buy purchase book tool equipment table bench seat".split()
    ),
}
"""Words in a title that suggest its category. Anything else counts as works."""
_WORKS_WORDS = "维修 修补 修好 翻修 加装 安装 改造 粉刷 fix mend install build paint".split()
"""These outrank the others, as in "Fix the club's door"."""
_COMMENTS = {
    "service": "好主意！最好安排在周末，我带家里人来，也能帮忙。",
    "goods": "我家也用得上。希望放在大家都方便去的地方。",
    "works": "我每天都路过那里，早就盼着了。动工前请跟附近住户说一声。",
}
ANSWER = "已到现场了解，您问的事会写进实施方案，开始前在公告栏说明。（演示系统自动答复）"
_APPROVAL_WAIT = timedelta(days=13)
BALLOTS = 20
"""Enough for the minimum turnout, and for the anonymous ballots to be published."""


def plan_batches(community: Community) -> Iterator[Task]:
    """Open a batch that the council has agreed, or a new one if the visitor's proposal waits in the pool."""
    place = community.stage.cast.code
    batches = cycle_queries.of_place(community.place_id)
    for batch in batches:
        if batch.state == "open":
            community.wait_for(cycle_queries.phases(batch.id)["proposing"].ends_at)
        elif batch.state == "moved":
            yield community.plan_form(batch.code, "officer", f"/c/{place}/{batch.slug}/open")
    waiting = community.list_rows(
        Proposal, Proposal.state == "pooled", Proposal.author_id.in_(community.visitor_ids)
    )
    if waiting:
        yield from _plan_next_batch(community)


def plan_new_business(community: Community) -> Iterator[Task]:
    """Give a council that has decided everything a new batch, with neighbours' proposals."""
    undecided = ("submitted", "seconded", "screened_in", "deliberating", "advanced", "on_ballot")
    if community.list_rows(Proposal, Proposal.state.in_(undecided)):
        return
    if community.list_rows(Proposal, Proposal.state == "pooled"):
        yield from _plan_next_batch(community)
        return
    batch = next(batch for batch in cycle_queries.of_place(community.place_id) if batch.pack_hash)
    base = "/c/{place}/{year}".format(**batch.url_args)
    yield Task(batch.code, partial(batch_steps.fill_pool, community.stage, base, batch_steps.SECOND_BATCH))


def _plan_next_batch(community: Community) -> Iterator[Task]:
    """Open a batch or plan a year, unless one is on its way."""
    place = community.stage.cast.code
    batches = cycle_queries.of_place(community.place_id)
    if any(
        batch.state in ("planned", "moved") or not expired_drafts.over(batch, community.now)
        for batch in batches
    ):
        return
    latest = next(batch for batch in batches if batch.state != "dropped")
    if cycle_queries.is_year_over(latest, community.now):
        year = max(latest.year + 1, community.now.astimezone(ZONE).year)
        script = Year(community.stage, year)
        script.rules = {}  # the form offers last year's
        yield Task(place, script.plan_cycle)
    else:
        yield community.plan_form(place, "moderator", f"/c/{place}/{latest.year}/batches/new", "/batches/new")


def plan_support(community: Community) -> Iterator[Task]:
    """Find the supporters that each submitted proposal lacks."""
    for proposal in community.list_rows(Proposal, Proposal.state == "submitted"):
        lacking = proposal_queries.cycle_of(proposal).pack.seconders - proposal.seconds
        yield Task(
            proposal.code,
            partial(community.invite_residents, lacking, f"/proposals/{proposal.code}", "/second"),
        )


def plan_comments(community: Community) -> Iterator[Task]:
    """Have a neighbour comment on each of the visitor's proposals, and a worker put it on the map."""
    commented = exists().where(
        Comment.proposal_id == Proposal.id, Comment.author_id.not_in(community.visitor_ids)
    )
    is_own = Proposal.author_id.in_(community.visitor_ids)
    for proposal in community.list_rows(Proposal, Proposal.state == "screened_in", is_own, ~commented):
        url = f"/proposals/{proposal.code}/discussion"
        text = _COMMENTS[proposal.kind]
        yield community.plan_form(
            proposal.code, community.residents[0], url, "/comments", stance="for", text=text
        )
        if map_queries.in_force(community.place_id) and location_queries.newest(proposal.id) is None:
            yield Task(proposal.code, partial(mapping.pin_visitors_proposal, community.stage, proposal.code))


def plan_screening(community: Community) -> Iterator[Task]:
    """Pass proposals at screening, filling in a missing category or estimate."""
    for proposal in community.list_rows(Proposal, Proposal.state == "seconded"):
        pack = proposal_queries.cycle_of(proposal).pack
        idea = _assess(proposal)
        fields = {"reason": FIT}
        if not proposal.kind:
            fields["kind"] = idea.kind
        if not proposal.estimate:
            fields["estimate"] = str(idea.price)
        elif pack.is_small(proposal.estimate):
            fields["price"] = str(idea.price)
        yield Task(proposal.code, partial(proposing.screen, community.stage, proposal.code, **fields))


def plan_prior_reviews(community: Community) -> Iterator[Task]:
    """Forward the proposals of each batch that waits for its prior review."""
    for batch in prior_review_queries.list_waiting_batches(community.now):
        if batch.place_id == community.place_id:
            yield Task(batch.code, partial(_record_prior_review, community.stage, batch.code))


def _record_prior_review(stage: Stage, code: str) -> None:
    """Submit a batch's review table as it is offered."""
    today = stage.clock.at.astimezone(ZONE).date().isoformat()
    scan = {"document": ("record.jpg", picture(f"{code}/{stage.clock.at}", 0), "image/jpeg")}
    stage.by("committee").submit(f"/bulk/{code}/review", "/review", scan, held_on=today)


def _assess(proposal: Proposal) -> Idea:
    """Return the category and price that simulated staff give a proposal."""
    pack = proposal_queries.cycle_of(proposal).pack
    title = proposal.title
    known = KNOWN.get(title)
    if known and known.price and (known.kind, known.estimate * 100) == (proposal.kind, proposal.estimate.fen):
        return known
    suggested = [kind for kind, words in KIND_WORDS.items() if mentions_any(title, words)]
    if mentions_any(title, _WORKS_WORDS):
        suggested = []
    fitting = (kind for kind in (*suggested, "works", *KIND_WORDS) if proposal.estimate <= pack.cap(kind))
    kind = proposal.kind or next(fitting, "works")
    usual = _SMALL_PRICE if pack.procedure == "simplified" else USUAL_PRICE
    wanted = max(proposal.estimate.fen // 100, LOWEST_PRICE) if proposal.estimate else usual
    price = min(wanted, pack.cap(kind).fen // 100)
    return Idea(title, "", "", "", "", kind, price, price)


def plan_answers(community: Community) -> Iterator[Task]:
    """Answer open questions, except those that the visitor owes as an author."""
    query = select(Question).join(SubjectRow, SubjectRow.id == Question.proposal_id)
    query = query.where(
        SubjectRow.place_id == community.place_id, ~exists().where(Answer.question_id == Question.id)
    )
    for question in db.session.scalars(query):
        proposal = proposal_queries.by_id(question.proposal_id)
        is_visitors = question.to_role == "author" and proposal.author_id in community.visitor_ids
        if (
            not is_visitors
            and proposal.state not in ENDED_STATES
            and not question_queries.is_hidden(question.id)
        ):
            login = "worker1" if question.to_role in ("worker", "author") else question.to_role
            yield community.plan_form(
                proposal.code, login, f"/questions/{question.token}/answer", text=ANSWER
            )


def plan_opinions(community: Community) -> Iterator[Task]:
    """Give the professional opinions that the current text of each proposal lacks."""
    for proposal in community.list_rows(Proposal, Proposal.state.in_(("deliberating", "advanced"))):
        code = proposal.code
        given = opinion_queries.get_current_opinions(proposal)
        if given.assessed is None and proposal.state == "deliberating":
            idea = _assess(proposal)
            yield Task(code, partial(deliberating.opine, community.stage, code, idea.price, idea.counted))
        elif "legality" not in given.of:
            yield community.plan_form(
                code, "officer", f"/proposals/{code}/opinion/legality", favourable="yes"
            )


def plan_top_ups(community: Community) -> Iterator[Task]:
    """Have the district add what the visitor's proposals need, if earlier batches have used the year's budget."""
    own = community.list_rows(
        Proposal, Proposal.state == "advanced", Proposal.author_id.in_(community.visitor_ids)
    )
    for proposal in own[-1:]:
        batch = proposal_queries.cycle_of(proposal)
        needed = Money.sum(opinion_queries.price(each.id) or each.estimate for each in own)
        lacking = needed - voting_hookspecs.get_round_budget(batch.id)
        if lacking.fen > 0:
            base = "/c/{place}/{year}".format(**batch.url_args)
            document = f"青财预〔{batch.year}〕{community.now:%j%H}号"
            reason = "本年度资金已经安排完，追加本批所需。"
            yuan = ceil(lacking.fen / 100 / _TOP_UP_STEP) * _TOP_UP_STEP
            yield Task(
                proposal.code, partial(funding.top_up, community.stage, base, str(yuan), document, reason)
            )


def plan_conditions(community: Community) -> Iterator[Task]:
    """Record the ballot conditions of proposals that the council has advanced."""
    for proposal in community.list_rows(Proposal, Proposal.state == "advanced"):
        unmet = set(condition_queries.unmet(proposal)) - {"legality"}
        if unmet and proposal.kind != "works" and proposal_queries.cycle_of(proposal).pack.by_kind:
            yield Task(
                proposal.code, partial(deliberating.waive_conditions, community.stage, proposal.code, unmet)
            )
        elif unmet:
            upkeep = 100 if proposal.simplified else 1_200
            yield Task(
                proposal.code, partial(deliberating.meet_conditions, community.stage, proposal.code, upkeep)
            )


def plan_ballots(community: Community) -> Iterator[Task]:
    """Cast the ballots that a closing round lacks. The visitor's proposals get the most votes."""
    for round_ in community.list_rows(Round, Round.state.in_(("frozen", "open")), Round.form == "approval"):
        times = round_.opens_at, round_.closes_at - LAST_DAYS, round_.closes_at
        if [*map(community.wait_for, times)] != [True, True, False] or round_.state != "open":
            continue
        marks = select(RollEntry.person_id).join(RollMark, RollMark.entry_id == RollEntry.id)
        voted = set(db.session.scalars(marks.where(RollMark.round_id == round_.id)))
        logins = {community.get_login(person_id) for person_id in voted}
        voters = [login for login in community.residents if login not in logins][
            : max(BALLOTS - len(voted), 0)
        ]
        listed = community.list_rows(
            Proposal,
            Proposal.state == "on_ballot",
            Proposal.simplified == round_.simplified,
            SubjectRow.cycle_id == round_.cycle_id,
        )
        own = [proposal.code for proposal in reversed(listed) if proposal.author_id in community.visitor_ids]
        ranked = own + [proposal.code for proposal in listed if proposal.code not in own]
        ballots = {
            login: _mark_ballot(number, ranked, len(own))[: round_.most]
            for number, login in enumerate(voters)
        }
        if ballots:
            yield Task(round_.code, partial(_cast_ballots, community.stage, round_.code, ballots))


def _mark_ballot(number: int, ranked: list[str], own_count: int) -> list[str]:
    """Return a voter's choices. Besides the visitor's proposals one more wins, which they can supervise."""
    intervals = (rank + 1 if rank <= max(own_count, 1) else BALLOTS // 3 for rank in range(len(ranked)))
    return [
        code
        for rank, (code, interval) in enumerate(zip(ranked, intervals, strict=True))
        if (number + rank) % interval == 0
    ]


def _cast_ballots(stage: Stage, code: str, ballots: dict[str, list[str]]) -> None:
    """Cast each resident's ballot."""
    for login, choices in ballots.items():
        resolving.cast(stage, code, login, choices)
    stage.step("P11", f"{len(ballots)} 人投票", f"/rounds/{code}")


def plan_approvals(community: Community) -> Iterator[Task]:
    """Approve the winners whose notice has taken effect; those that are aside, shortly before their deadline."""
    for proposal in community.list_rows(Proposal, Proposal.state == "selected"):
        released = notice_queries.get_result_release_time(proposal.id)
        if released and (not community.is_aside(proposal) or community.wait_for(released + _APPROVAL_WAIT)):
            yield Task(proposal.code, partial(resolving.approve, community.stage, proposal.code, proposal.id))
