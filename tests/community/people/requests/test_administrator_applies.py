"""The joining form treats the administrator's name like any other, and two colleagues still recover the account."""

import re

import pytest
from onboarding.test_standalone_council import CYCLE, Council

from builders.joining import apply
from builders.sole_community import PLACE
from micro_projects.proposals.proposal import queries as proposal_queries

pytestmark = pytest.mark.integration
CODE = f"{CYCLE}-001"
RAMP = {"title": "坡道加装扶手", "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}


def test_administrator_sees_the_ordinary_page_and_keeps_the_support(app, clock):
    council = Council(app, clock)
    council.open_year()
    council.wait(3)
    council.residents[0].submit(f"/c/{PLACE}/2026/proposals/new", send="1", **RAMP)
    texts = []
    for name in ("何苗", "陈一"):
        phone, line = apply(app, name, "3栋201", f"/join?do=support&about={CODE}")
        page = phone.get("/join/status").text
        texts.append(re.sub(rf"<[^>]+>|\d{{6}}|{name}", "", page[page.index("<main") :]))
    assert texts[0] == texts[1]

    council.people["worker"].submit("/recoveries", check_number=line[-6:])
    assert phone.get("/join/status").path == "/join/status"
    council.people["finance"].submit("/recoveries", check_number=line[-6:])
    assert phone.get("/join/status").path == "/activate/password"
    with app.app_context():
        assert proposal_queries.by_code(CODE).seconds == 1
