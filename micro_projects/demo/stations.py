"""The stages of a demo cycle, and the scripts that advance a community from each to the next."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from flask import Flask

from micro_projects.community.places import queries as places
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council.sessions import queries as sessions
from micro_projects.demo import carrying_out, deliberating, meeting, notice_stops, proposing, resolving
from micro_projects.demo.casting import EVERY, Cast
from micro_projects.demo.ideas import LAST_YEAR, THIS_YEAR, Idea
from micro_projects.demo.ideas_nearby import GUIYUAN_IDEAS, MEILIN_IDEAS, ZHUYUAN_IDEAS
from micro_projects.demo.positions import Stand
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import FIT, Year
from micro_projects.execution.project import queries as projects
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.voting.rounds import queries as rounds

KNOWN = {idea.title: idea for idea in (*LAST_YEAR, *THIS_YEAR, *GUIYUAN_IDEAS, *MEILIN_IDEAS, *ZHUYUAN_IDEAS)}
VISITOR = "resident60"
"""The script login that demo visitors use."""
_BUILT = {"settled", "evaluating", "closed", "closed_with_reservations", "terminated"}
PATIENCE = 90
"""Maximum days to wait for a stage."""


def again(stage: Stage, year: int) -> Year:
    """Rebuild the demo script object for a community's annual cycle from the database, including proposals made by
    visitors.
    """
    found = Year(stage, year)
    with stage.app.app_context():
        cycle = cycles.cycle(stage.cast.code, year)
        found.codes = {one.code: _idea(one.code) for one in proposals.of_cycle(cycle.id)}
    return found


def _idea(code: str) -> Idea:
    """Return the demo's scripted details (price, popularity) for a proposal, or minimal ones if a visitor wrote it."""
    one = proposals.by_code(code)
    text = proposals.text_of(proposals.version(one.id, one.version))
    price = max(text.estimate.fen // 100, 1)
    return KNOWN.get(text.title) or Idea(text.title, "", "", "", "", "works", price, price)


def standing(app: Flask, of: Cast, year: int) -> str:
    """Return the phase that a demo community's cycle has reached: a key of `NEXT`."""
    with app.app_context():
        cycle = cycles.cycle(of.code, year)
        states = proposals.states(cycle.id)
        found = [one.state for one in rounds.of_cycle(cycle.id) if one.state != "void"]
        live = _live_session(cycle.place_id)
        works = {projects.project(one).state for one in _approved(cycle.id)}
    if cycle.state == "ended":
        return "ended"
    if works - {"approved", "funded"}:
        return "in_use" if works <= _BUILT else "building"
    if pending := notice_stops.find_pending(app, f"{of.code}-{year}"):
        return pending[1]
    if "selected" in states and "adopted" in found:  # its notice ran out while another community moved on
        return "result_notice"
    if found:
        return "decided" if "adopted" in found else "counted" if "counted" in found else "voting"
    # ``on_ballot`` here means its round was voided
    if live or states & {"advanced", "not_advanced", "on_ballot"}:
        return "council"
    return "talking" if "deliberating" in states else "proposing"


def _approved(cycle_id: int) -> list[str]:
    """Return the codes of a cycle's approved proposals, which are also its project codes."""
    return [one.code for one in proposals.of_cycle(cycle_id) if one.state == "approved"]


def _round(app: Flask, of: Cast, year: int) -> str:
    """Return the code of the cycle's latest valid round, or of the next round if there is none."""
    with app.app_context():
        every = rounds.of_cycle(cycles.cycle(of.code, year).id)
        counting = (one.code for one in reversed(every) if one.state != "void")
        return next(counting, f"{of.code}-{year}-R{len(every) + 1}")


def _live_session(place_id: int) -> str:
    """Return the code of the community's council session in progress, or an empty string."""
    newest = sessions.sessions(place_id, 0, 3)
    return next((one.code for one in newest if one.state == "open"), "")


def to_proposals_notice(year: Year) -> None:
    """Demo step: second, screen and publish the submitted proposals (P3–P5)."""
    stage = year.stage
    for code in year.in_state("submitted"):
        _find_seconders(year, code)
    for code in year.in_state("seconded"):
        proposing.screen(stage, code, reason=FIT)
    if proposing.is_posted(stage, f"{year.code}-D1") and not notice_stops.find_pending(stage.app, year.code):
        # its notice ran out while another community moved on
        stage.until(lambda: bool(year.in_state("deliberating")), PATIENCE, "deliberation begins")
    notice_stops.post(stage, f"{year.code}-D1")


def to_talks(year: Year) -> None:
    """Demo step: advance through the notice of proposals to deliberation (P5)."""
    stage = year.stage
    to_proposals_notice(year)
    notice_stops.finish(stage, year.code)
    stage.until(lambda: bool(year.in_state("deliberating")), PATIENCE, "deliberation begins")


def _find_seconders(year: Year, code: str) -> None:
    """Demo step: have residents second a proposal until it has enough seconds."""
    for n in range(11, 40):
        if not year.in_state("submitted") or code not in year.in_state("submitted"):
            return
        resident = year.stage.by(f"resident{n:02d}")
        page = resident.get(f"/proposals/{code}")
        if meeting.first(page, f"/proposals/{code}", "/second"):
            resident.send(page, "/second")


def to_council(year: Year) -> None:
    """Demo step: advance to a council session that is voting on its first item (P6–P8)."""
    stage = year.stage
    for n, code in enumerate(year.in_state("deliberating")):
        idea = year.codes[code]
        deliberating.opine(stage, code, idea.price or idea.estimate, idea.counted)
        stage.by(f"resident{21 + n}").submit(
            f"/proposals/{code}/discussion", "/comments", stance="for", text="早该办了，我家就住旁边。"
        )
    code = meeting.call(stage, stage.cast.code, 4)
    meeting.check_in(stage, code)
    stage.by("moderator").submit(f"/sessions/{code}/chair", f"/sessions/{code}/open")
    meeting.put_first(stage, code)
    stage.step("P8", "议事会正在表决", f"/sessions/{code}")


def to_council_notice(year: Year) -> None:
    """Demo step: finish the council session and post its notice; if that is already over, open the vote."""
    _finish_session(year)
    if not notice_stops.find_pending(year.stage.app, year.code):
        to_vote(year)


def _finish_session(year: Year) -> None:
    """Demo step: have the council decide on the remaining proposals, and post the notice (P8, P9)."""
    stage = year.stage
    with stage.app.app_context():
        live = _live_session(places.place(stage.cast.code).id)
    if live:
        meeting.go_on(stage, live, lambda text: (13, 2, 1))
    elif year.in_state("deliberating"):
        live = meeting.hold(stage, stage.cast.code, lambda text: (13, 2, 1))
    if live:
        stage.step("P8", "议事会逐项表决", f"/sessions/{live}")
    notice_stops.post(stage, f"{year.code}-D2")


def to_vote(year: Year) -> None:
    """Demo step: finish the council session, its notice and the ballot conditions, and open the vote (P8–P10)."""
    stage = year.stage
    _finish_session(year)
    notice_stops.finish(stage, year.code)
    for code in year.in_state("advanced"):
        deliberating.meet_conditions(stage, code)
    code = _round(stage.app, stage.cast, year.year)
    stage.until(lambda: resolving.state_of(stage, code) == "open", PATIENCE, f"round {code} opens")
    stage.step("P10", "投票开始", f"/rounds/{code}")


def to_count(year: Year) -> None:
    """Demo step: cast the residents' ballots and count the round (P11)."""
    liked = {code: year.codes[code] for code in year.in_state("on_ballot")}
    resolving.vote(year.stage, _round(year.stage.app, year.stage.cast, year.year), liked, voters=40)


def to_result_notice(year: Year) -> None:
    """Demo step: adopt the vote's result and post its notice (P12, P13)."""
    session = meeting.hold(year.stage, year.place, lambda text: (15, 0, 1))
    year.stage.step("P12", "议事会采纳投票结果", f"/sessions/{session}")
    notice_stops.post(year.stage, f"{year.code}-D3")


def to_approval(year: Year) -> None:
    """Demo step: adopt, publish and approve the vote's result (P12–P14)."""
    if standing(year.stage.app, year.stage.cast, year.year) == "counted":
        to_result_notice(year)
    notice_stops.finish(year.stage, year.code)
    for number, code in enumerate(year.in_state("selected"), 7):
        resolving.approve(year.stage, code, number)


def to_building(year: Year) -> None:
    """Demo step: take the approved projects to the start of construction (X1–X5)."""
    carrying_out.build(year.stage, year.in_state("approved"))


def to_use(year: Year) -> None:
    """Demo step: complete, accept and settle the approved projects (X5–X9)."""
    carrying_out.hand_over(year.stage, year.in_state("approved"))


def to_end(year: Year) -> None:
    """Demo step: evaluate the projects and end the cycle (X10, C3)."""
    lessons = {code: idea.lesson for code, idea in year.codes.items()}
    carrying_out.look_back(year.stage, year.in_state("approved"), lessons, year.year)


NEXT: dict[str, Callable[[Year], None] | None] = {
    "proposing": to_proposals_notice,
    "proposals_notice": to_talks,
    "talking": to_council,
    "council": to_council_notice,
    "council_notice": to_vote,
    "voting": to_count,
    "counted": to_result_notice,
    "result_notice": to_approval,
    "decided": to_building,
    "building": to_use,
    "in_use": to_end,
    "ended": None,
}
"""The stages in order, each with the function that advances to the next."""


def cast(place: str) -> Cast:
    """Return the details (name, address, login prefix) of the demo community with this code."""
    return next(one for one in EVERY if one.code == place)


def go_on(stage: Stage) -> None:
    """Demo step: advance the community's newest cycle to its next stage, if there is one."""
    year = again(stage, _newest(stage.app, stage.cast))
    take = NEXT[standing(stage.app, stage.cast, year.year)]
    if take is not None:
        take(year)


def survey(app: Flask) -> Iterator[Stand]:
    """Yield each demo community's current phase, with the URL and login with which a visitor can take part."""
    with app.app_context():
        founded = {place.code for place in places.communities()}  # an earlier release's demo has fewer
    for one in (one for one in EVERY if one.code in founded):
        year = _newest(app, one)
        station = standing(app, one, year)
        yield Stand(
            one.code, one.name, one.name_en, station, _page(app, one, year, station), one.login(VISITOR)
        )


def _newest(app: Flask, of: Cast) -> int:
    """Return the year of a community's newest cycle."""
    with app.app_context():
        newest = cycles.newest(places.place(of.code).id)
        assert newest is not None, f"{of.code} has no story"
        return newest.year


def _page(app: Flask, of: Cast, year: int, station: str) -> str:
    """Return the URL path where a demo visitor can take part in the phase `station` of a community's cycle."""
    base, round_ = f"/c/{of.code}/{year}", f"/rounds/{_round(app, of, year)}"
    if station in notice_stops.STOPS.values():
        pending = notice_stops.find_pending(app, f"{of.code}-{year}")
        return f"/notices/{pending[0]}" if pending else f"/c/{of.code}/notices"
    if station == "council":
        with app.app_context():
            live = _live_session(places.place(of.code).id)
        return f"/sessions/{live}" if live else f"/c/{of.code}/sessions"
    return {
        "proposing": f"{base}/proposals/new",
        "talking": f"{base}/proposals",
        "voting": f"{round_}/vote",
        "counted": f"{round_}/result",
        "decided": base,
        "building": base,
        "in_use": f"{base}/money",
        "ended": base,
    }[station]
