"""What an applicant came to do waits unseen, and is carried out when staff confirm them."""

from datetime import timedelta

import pytest
from onboarding.test_standalone_council import CYCLE, Council
from sqlalchemy import select

from builders.joining import apply, confirm, confirm_one, read_chat_line
from builders.sole_community import PLACE, open_browser
from micro_projects.community.people.requests.join_models import PendingAction
from micro_projects.extensions import db
from micro_projects.ops.doctor import examine
from micro_projects.proposals.proposal import queries as proposal_queries
from support.ballot import stamp_newest_migration

pytestmark = pytest.mark.integration
CODE = f"{CYCLE}-001"
PAGE = f"/proposals/{CODE}"
PROPOSE = f"/c/{PLACE}/2026/proposals/new"
SUPPORT = f"/join?do=support&about={CODE}"
RAMP = {"title": "坡道加装扶手", "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}
LAMP = {"title": "东门补装路灯", "problem": "夜里太黑。", "wish": "补两盏灯。", "location": "东门"}


@pytest.fixture
def council(app, clock):
    council = Council(app, clock)
    council.open_year()
    council.wait(3)
    council.residents[0].submit(PROPOSE, send="1", **RAMP)
    return council


def count_supports(app):
    with app.app_context():
        return proposal_queries.by_code(CODE).seconds


@pytest.mark.each_database
def test_pending_actions_take_effect_on_confirmation_and_can_be_disowned(app, clock, council):
    worker = council.people["worker"]
    asked_at = clock.at
    impostor, line = apply(app, "何苗", "9栋901", SUPPORT)
    impostor.submit(f"/join?do=comment&about={CODE}", text="早该装了。")
    impostor.submit(f"/join?do=propose&about={PLACE}", **LAMP)
    assert count_supports(app) == 0
    for path in (PAGE, f"/c/{PLACE}/requests", "/desk"):
        assert not any(words in worker.get(path).text for words in ("早该装了", "东门补装路灯"))

    clock.forward(timedelta(hours=1))
    confirm(worker, [line])
    assert count_supports(app) == 1
    assert "早该装了" in open_browser(app).get(PAGE).text
    assert "东门补装路灯" in open_browser(app).get(f"/proposals/{CYCLE}-002").text
    with app.app_context():
        support = db.session.scalars(select(PendingAction).filter_by(kind="support")).one()
        assert (support.asked_at, support.done_at) == (asked_at, clock.at)

    clock.forward(timedelta(hours=1))
    owner, line = apply(app, "何苗", "9栋901")
    confirm_one(worker, line)
    review = owner.get("/join/status")
    for _ in range(3):
        review = owner.submit(review, entry=review.form(names=frozenset({"entry"})).values["entry"])
    assert count_supports(app) == 0
    assert "并非本人发表" in open_browser(app).get(PAGE).text
    with app.app_context():
        assert proposal_queries.by_code(f"{CYCLE}-002").state == "withdrawn"
    council.wait(1)
    stamp_newest_migration(app.extensions["settings"].database_url)
    with app.app_context():
        assert not examine(app)


def test_after_the_period_a_proposal_is_pooled_and_a_supporter_is_told(app, council):
    worker = council.people["worker"]
    supporter, support_line = apply(app, "何苗", "9栋901", SUPPORT)
    author = open_browser(app)
    form = author.get(PROPOSE)
    hidden = form.form("/join").values
    similar = author.client.post("/join", data=hidden | RAMP | {"name": "罗青", "household": "9栋902"})
    assert "已有相似的提案" in similar.text
    proposal_line = read_chat_line(author.submit(form, name="罗青", household="9栋902", **LAMP))
    assert "3月27日" in worker.get("/desk").text.partition("位居民待核对身份")[2][:600]

    council.wait(25)
    confirm(worker, [support_line, proposal_line])
    assert count_supports(app) == 0
    assert "附议未能计入" in supporter.get("/letters").text
    assert "东门补装路灯" in open_browser(app).get(f"/c/{PLACE}/pool").text
