"""A council on its own opens its year at a meeting that it types a week later."""

import re
from datetime import timedelta

import pytest

from builders.pictures import picture
from builders.sole_community import HOLDERS, PLACE, activate, run_wizard
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import ZONE
from support.client import read_refusal

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]


def test_opening_meeting_is_recorded_a_week_late_but_none_from_before_the_council(app, clock, inside):
    names = list(dict.fromkeys(HOLDERS.values()))
    chair = run_wizard(app, members="\n".join(names))
    member = activate(app, HOLDERS["finance"])
    held_on = clock.at.astimezone(ZONE).date() + timedelta(days=1)
    clock.forward(timedelta(days=8))
    tick(app)
    page = chair.get(f"/c/{PLACE}/sessions/held")
    form = page.form("/held")
    typed = {"venue": "活动室", "motions": form.choices["motions"]}
    notice = {"scan": ("notice.jpg", picture(size=(120, 160)))}

    too_early = {
        "starts_at": f"{held_on - timedelta(days=2)}T19:00",
        "announced_on": str(held_on - timedelta(days=5)),
    }
    refused = chair.client.post(form.action, data=form.values | typed | too_early, files=notice)
    assert read_refusal(refused.text) == "held_before_council"

    days = {"starts_at": f"{held_on}T19:00", "announced_on": str(held_on - timedelta(days=4))}
    page = chair.submit(page, "/held", notice, **typed, **days)
    present = page.form("/paper").choices["present"]
    scan = {"scan": ("record.jpg", picture(size=(200, 280)))}
    review = chair.submit(page, "/paper", scan, ended_at=f"{held_on}T20:00", present=present)
    notice_url = re.search(r'href="([^"]+)">\s*通知的照片或截图', member.get(review.path).text)[1]
    assert member.client.get(notice_url).headers["Content-Type"].startswith("image/")
    meeting = member.submit(review.path, "/paper/confirm").text
    assert "以纸面方式通知" in meeting
    assert "与计划不符" not in meeting
    assert f"/c/{PLACE}/{held_on.year}/open" in activate(app, HOLDERS["officer"]).get("/desk").text
