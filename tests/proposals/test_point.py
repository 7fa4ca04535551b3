"""Where a proposal lies: pressed on a picture without a script, or a grid; by whom, until when; never its text."""

from __future__ import annotations

from dataclasses import replace

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from makers.proposals import Story
from micro_projects.community.places import actions as place_actions
from micro_projects.community.places import map_actions, map_queries
from micro_projects.community.places import queries as places
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.points import actions as point_actions
from micro_projects.proposals.points import queries as point_queries
from micro_projects.proposals.points.models import ProposalPoint
from micro_projects.proposals.points.rules import Where
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.moving import transition_proposal
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD

pytestmark = pytest.mark.founded
INSIDE = (114_503_000, 21_906_500)
"""In the demo map's first grid."""


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def put(story: Story, login: str, proposal: Proposal, where: Where) -> None:
    with begin_write() as now:
        point_actions.set_point(story.as_(login), proposal, where, now)


def refused(story: Story, login: str, proposal: Proposal, where: Where = Where(INSIDE)) -> str:  # noqa: B008
    with pytest.raises(Refused) as caught:
        put(story, login, proposal, where)
    return caught.value.refusal.code


def test_by_the_author_at_first_and_by_a_worker_until_the_ballot_is_frozen(story: Story) -> None:
    proposal = story.submitted()
    text_hash = queries.version(proposal.id, 1).text_hash
    put(story, "resident01", proposal, Where(INSIDE))
    assert refused(story, "resident02", proposal) == "not_author"
    assert refused(story, "worker9", proposal) in ("not_allowed", "not_on_roll")
    assert refused(story, "resident01", proposal, Where((114_900_000, 21_906_500))) == "point_off_map"
    assert refused(story, "resident01", proposal, Where(grid="FT-XM-G1")) == "point_no_grid"
    point = point_queries.newest(proposal.id)
    assert point is not None
    assert (point.lon, point.lat, point.grid) == (*INSIDE, "FT-LH-G1")
    with begin_write() as now:
        transition_proposal(proposal, "second", by=story.as_("resident02"), at=now)
    assert refused(story, "resident01", proposal) == "point_author_too_late"
    put(story, "worker1", proposal, Where(grid="FT-LH-G3"))
    newer = point_queries.newest(proposal.id)
    assert newer is not None
    assert (newer.lon, newer.grid) == (None, "FT-LH-G3")
    put(story, "worker1", proposal, Where())
    assert point_queries.newest(proposal.id) is None
    assert db.session.scalar(sa.text("SELECT count(*) FROM proposal_point")) == 3
    assert proposal.version == 1
    assert queries.version(proposal.id, 1).text_hash == text_hash


def test_after_freezing_nobody_and_the_database_says_so_too(story: Story) -> None:
    proposal = story.selected()
    assert refused(story, "worker1", proposal) == "point_too_late"
    with pytest.raises(DatabaseError, match="proposal_point_before_freezing"):
        _insert(proposal, *INSIDE)
    db.session.rollback()


@pytest.mark.parametrize(
    ("guard", "lon", "grid"),
    [("proposal_point_on_map", 114_900_000, "FT-LH-G1"), ("proposal_point_grid", INSIDE[0], "FT-LH")],
)
def test_the_database_keeps_points_on_the_map(story: Story, guard: str, lon: int, grid: str) -> None:
    proposal = story.submitted()
    with pytest.raises(DatabaseError, match=guard):
        _insert(proposal, lon, INSIDE[1], grid)
    db.session.rollback()


def test_an_answer_stays(story: Story) -> None:
    put(story, "resident01", story.submitted(), Where(INSIDE))
    for statement in (
        "UPDATE proposal_point SET lon = 0, lat = 0",
        "DELETE FROM proposal_point",
        "DELETE FROM place_map",
    ):
        with pytest.raises(DatabaseError, match="refused"):
            db.session.execute(sa.text(statement))
        db.session.rollback()


def _insert(proposal: Proposal, lon: int, lat: int, grid: str = "FT-LH-G1") -> None:
    db.session.execute(
        sa.text(
            "INSERT INTO proposal_point (proposal_id, map_id, lon, lat, grid_id, by_id, at) SELECT :id, m.id, :lon, "
            ":lat, g.id, 1, m.at FROM place_map m, place g WHERE g.code = :grid"
        ),
        {"id": proposal.id, "lon": lon, "lat": lat, "grid": grid},
    )


def test_pressed_on_the_picture_without_a_script(client: Client, story: Story) -> None:
    proposal = story.submitted()
    sign_in(client, "resident01")
    address = f"/proposals/{proposal.code}"
    assert f'href="{address}/point"' in client.get(address).text
    page = client.get(f"{address}/point").text
    assert '<input type="image" name="" src="/c/FT-LH/map.svg" width="288"' in page
    assert "只为方便查找，不是提案文本的一部分" in page
    for width in (288, 640):
        map_ = map_queries.in_force(proposal.place_id)
        assert map_ is not None
        to = map_.drawing.to
        x, y = (value * width // to.width for value in to.place(*INSIDE))
        assert client.post(f"{address}/point", data={"x": x, "y": y, "width": width}).status_code == 303
        db.session.rollback()
        point = point_queries.newest(proposal.id)
        assert point is not None
        assert point.lon is not None
        assert point.lat is not None
        assert (
            max(abs(point.lon - INSIDE[0]), abs(point.lat - INSIDE[1])) < 60
        )  # one pixel of the small picture
    shown = client.get(address).text
    assert "map-here" in shown
    assert "第1网格" in shown
    by_keyboard = client.post(f"{address}/point", data={"x": 0, "y": 0, "width": 288})
    assert by_keyboard.status_code == 422
    assert "从下面选一个网格" in by_keyboard.text
    assert client.post(f"{address}/point", data={}).status_code == 422
    assert client.post(f"{address}/point", data={"grid": "FT-LH-G2"}).status_code == 303
    assert client.post(f"{address}/point", data={"off": "1"}).status_code == 303
    db.session.rollback()
    assert point_queries.newest(proposal.id) is None


def test_the_list_shows_who_lies_where(client: Client, story: Story) -> None:
    here, nowhere = story.submitted(), story.submitted(who="resident02")
    put(story, "resident01", here, Where(INSIDE))
    page = client.get("/c/FT-LH/2026/proposals").text
    assert page.count('class="map-dot"') == 1
    assert f'<a class="map-dot" href="/proposals/{here.code}">' in page
    unmarked = page.partition("没有标在地图上")[2].partition("</ul>")[0]
    assert f'href="/proposals/{nowhere.code}"' in unmarked
    assert here.code not in unmarked
    sign_in(client, "resident03")
    assert client.get(f"/proposals/{here.code}/point").status_code == 403
    assert client.post(f"/proposals/{here.code}/point", data={"grid": "FT-LH-G2"}).status_code == 403


def grid_added(story: Story) -> tuple[int, int]:
    """The map as this process has read it, and a grid that came afterwards."""
    read = map_queries.in_force(story.founded.community)
    assert read is not None
    with begin_write() as now:
        home = places.place("FT-LH")
        grid = place_actions.add_place(story.as_("admin"), home, "grid", "FT-LH-G5", "第5网格", "Grid 5", now)
    return read.id, grid.id


def test_a_grid_that_is_added_after_the_map_can_be_chosen(story: Story, client: Client) -> None:
    at = f"/proposals/{story.submitted().code}"
    grid_added(story)
    sign_in(client, "resident01")
    assert client.post(f"{at}/point", data={"grid": "FT-LH-G5"}).status_code == 303
    assert "第5网格" in client.get(at).text


def test_it_is_named_also_when_another_process_took_the_choice(story: Story, client: Client) -> None:
    proposal = story.submitted()
    map_id, grid_id = grid_added(story)
    with begin_write() as now:
        there = {"map_id": map_id, "grid_id": grid_id, "by_id": proposal.author_id, "at": now}
        db.session.add(ProposalPoint(proposal_id=proposal.id, **there))
    assert "第5网格" in client.get(f"/proposals/{proposal.code}").text


def test_a_point_lies_in_the_grid_that_the_map_in_force_draws_around_it(story: Story, client: Client) -> None:
    pressed, named = story.submitted(), story.submitted(who="resident02")
    put(story, "resident01", pressed, Where(INSIDE))
    put(story, "resident02", named, Where(grid="FT-LH-G1"))
    old = map_queries.in_force(pressed.place_id)
    assert old is not None
    first, second, *rest = old.map.grids
    changed = (first._replace(code=second.code), second._replace(code=first.code), *rest)
    with begin_write() as now:
        map_actions.import_map(
            story.as_("admin"), places.place("FT-LH"), replace(old.map, grids=changed), now
        )
    points = point_queries.of([pressed.code, named.code])
    assert (points[pressed.code].grid, points[named.code].grid) == ("FT-LH-G2", "FT-LH-G1")
    assert "第2网格" in client.get(f"/proposals/{pressed.code}").text


@pytest.mark.parametrize("fields", [("x", "y"), ("lon", "lat")])
def test_a_position_of_hundreds_of_digits_is_none(
    client: Client, story: Story, fields: tuple[str, str]
) -> None:
    proposal, far = story.submitted(), dict.fromkeys(fields, "9" * 400)
    sign_in(client, "resident01")
    assert client.post(f"/proposals/{proposal.code}/point", data=far).status_code == 422
    assert client.post("/c/FT-LH/matters/where", data=far).status_code == 200
