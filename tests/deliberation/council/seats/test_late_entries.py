"""A resignation and a by-election that are typed a week late show their days, and count from the typing."""

from datetime import timedelta
from io import BytesIO

import pytest

from builders.objections import Objecting
from builders.pictures import picture
from micro_projects.deliberation.council.seats import queries
from micro_projects.deliberation.council.sessions.queries import members
from micro_projects.web.formatting import ZONE, day

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SEAT = "/c/FT-LH/council/seats/5"


def test_resignation_and_by_election_of_last_week(council):
    council.pass_days(8)
    visits, place_id = Objecting(council), council.founded.community
    today = council.now.astimezone(ZONE).date()
    then = today - timedelta(days=7)
    leaver = next(row for row in members(place_id, today) if row.person_id == council.member(5).id)
    end = f"/c/FT-LH/council/{leaver.token}/end"
    assert "把那一天填入“辞职信日期”" in visits.sends("admin", end, 422, why="resigned", on=then)
    visits.sends("admin", end, why="resigned", on=today, letter_on=then)
    page = visits.sees("admin", SEAT)
    assert f"{day(then, weekday=False)}提出" in page
    assert "补选由社区工作者或居委会成员" in page

    def enter(status, **changes):
        fields = {"how": "elected", "held_on": then, "venue": "活动室", "until_on": "2030-01-01"}
        fields |= {"candidates": "resident05", "announced_on": then - timedelta(days=3)}
        fields["scan"] = (BytesIO(picture(size=(120, 160))), "notice.jpg")
        return visits.sends("worker1", f"{SEAT}/by-election", status, **fields | changes)

    assert "请填写发出通知的日期" in enter(422, announced_on="")
    assert "通知日期晚于补选日期" in enter(422, announced_on=today)
    assert "抽签须先在本站公告" in enter(422, how="lot")
    assert "只能补录" in enter(422, held_on=today - timedelta(days=61))
    enter(303)
    visits.presses("worker1", SEAT, "/count", entitled="50", took_part="30", **{"votes-1": "28"})
    assert "通知的照片或截图" not in visits.sees("", SEAT)
    assert "通知的照片或截图" in visits.sees("affairs", SEAT)
    assert "补选举行后补录" in visits.presses("affairs", SEAT, "/certify").text
    successor, former = queries.terms(queries.seat(place_id, 5).id)[:2]
    assert (former.until_on, successor.from_on, successor.chosen) == (today, today, "elected")
