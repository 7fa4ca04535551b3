"""Three communities at three stations: in one people propose, in one the council sits, in one they vote."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.people.actions import hash_password
from micro_projects.demo import listing, neighbours, resolving, side_by_side, stations
from micro_projects.demo.casting import GUIYUAN, LIANHUA, MEILIN, Cast
from micro_projects.demo.founding import found, found_another
from micro_projects.demo.ideas_nearby import GUIYUAN_IDEAS, MEILIN_IDEAS
from micro_projects.demo.stage import Stage
from micro_projects.demo.year import Year
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

BEFORE = timedelta(days=400)
"""How long before the present the district is founded."""
BEGAN = {LIANHUA: timedelta(days=33), MEILIN: timedelta(days=55), GUIYUAN: timedelta(days=80)}
"""How long before the present each community's year was planned, to stand at its station now."""
VOTED = 20
"""Residents of Guiyuan who have voted already."""


def play(stage: Stage, present: datetime) -> None:
    """Found the district and play its communities up to the present: to some hours of it."""
    play_last_year(stage, present)
    play_this_year(stage, present)


def play_last_year(stage: Stage, present: datetime) -> None:
    """Lianhua's last year, from its plan to its account, before anybody else begins."""
    password = hash_password(stage.password)
    with stage.app.app_context(), begin_write() as at:
        found(at, password)
        for one in (GUIYUAN, MEILIN):
            found_another(one, at, password)
    Year(stage, _began(LIANHUA, present).year - 1).play()


def play_this_year(stage: Stage, present: datetime) -> None:
    """All three side by side, each to its station."""
    stories = ((LIANHUA, _proposing), (MEILIN, _sitting), (GUIYUAN, _voting))
    side_by_side.play(stage, [(cast, _began(cast, present), story) for cast, story in stories])


def _began(cast: Cast, present: datetime) -> datetime:
    return morning(present - BEGAN[cast])


def morning(at: datetime) -> datetime:
    """Nine o'clock on that working day, or the one before."""
    local = at.astimezone(ZONE).replace(hour=9, minute=0, second=0, microsecond=0)
    while local.weekday() > 4:
        local -= timedelta(days=1)
    return local


def _proposing(stage: Stage) -> None:
    listing.publish(stage)
    Year(stage, stage.clock.at.astimezone(ZONE).year).play_proposing()
    neighbours.wonder(stage)


def _sitting(stage: Stage) -> None:
    year = Year(stage, stage.clock.at.astimezone(ZONE).year)
    year.open_cycle()
    year.propose(MEILIN_IDEAS)
    stations.to_talks(year)
    stations.to_council(year)


def _voting(stage: Stage) -> None:
    year = Year(stage, stage.clock.at.astimezone(ZONE).year)
    year.open_cycle()
    year.propose(GUIYUAN_IDEAS)
    stations.to_talks(year)
    stations.to_council(year)
    stations.to_vote(year)
    stage.go(stage.clock.at + timedelta(hours=10))
    liked = year.in_state("on_ballot")
    for n, login in enumerate(resolving.VOTERS[:VOTED]):
        resolving.cast(
            stage, f"{year.code}-R1", login, [liked[n % len(liked)], liked[(n * n + 1) % len(liked)]]
        )
