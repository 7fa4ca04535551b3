"""What a resident's phone says and does while they wait, share it, or lose their sign-in."""

import re
from datetime import timedelta

import pytest
from onboarding.test_standalone_council import CYCLE, Council

from builders.joining import admit, apply, confirm, confirm_one, read_chat_line
from builders.sole_community import PLACE, open_browser, run_wizard
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration
CODE = f"{CYCLE}-001"
PAGE = f"/proposals/{CODE}"
SUPPORT = f"/join?do=support&about={CODE}"
RAMP = {"title": "坡道加装扶手", "problem": "老人上下不方便。", "wish": "装上扶手。", "location": "三号楼前"}


@pytest.fixture
def council(app, clock):
    council = Council(app, clock)
    council.open_year()
    council.wait(3)
    council.residents[0].submit(f"/c/{PLACE}/2026/proposals/new", send="1", **RAMP)
    return council


def count_supports(app):
    with app.app_context():
        return proposal_queries.by_code(CODE).seconds


def follow_link(browser, page, words):
    before = page.text[: page.text.index(words)]
    return browser.get(before.rpartition('href="')[2].partition('"')[0].replace("&amp;", "&"))


def test_couple_on_one_phone_both_support_and_switch_with_one_tap(app, council):
    phone, first_line = apply(app, "何苗", "9栋901", SUPPORT)
    assert "何苗的附议尚未计入" in phone.get(PAGE).text
    assert "何苗" not in open_browser(app).get(PAGE).text
    assert first_line == read_chat_line(follow_link(phone, phone.get(PAGE), "查看核对号"))

    form = follow_link(phone, phone.get(SUPPORT), "我不是何苗")
    status = phone.submit(form, name="罗青", household="9栋901")
    assert first_line == read_chat_line(follow_link(phone, status, "查看何苗的申请"))
    confirm(council.people["worker"], [first_line, read_chat_line(status)])
    assert count_supports(app) == 2

    welcome = phone.get("/join")
    assert all(f"{name}已获确认" in welcome.text for name in ("何苗", "罗青"))
    assert welcome.text.count("已办理：") == 2
    other = re.search(r'name="person" value="(\d+)"', welcome.text)[1]
    phone.submit(welcome, "/switch", person=other)
    assert "换成何苗" in phone.get("/join").text


def test_confirmed_proposer_is_told_so_instead_of_getting_an_empty_form(app, council):
    lamp = {"title": "东门补装路灯", "problem": "夜里太黑。", "wish": "补两盏灯。", "location": "东门"}
    phone, line = apply(app, "何苗", "9栋901", f"/c/{PLACE}/2026/proposals/new", **lamp)
    confirm(council.people["worker"], [line])
    welcome = phone.get(f"/c/{PLACE}/2026/proposals/new").text
    assert "已办理：提交提案" in welcome
    assert f'href="/c/{PLACE}/2026/proposals/new"' in welcome.partition("join-open")[2]


def test_old_phone_is_told_of_a_recovery_and_the_owner_can_support_again(app, clock, council):
    worker = council.people["worker"]
    old_phone, line = apply(app, "何苗", "9栋901", SUPPORT)
    confirm(worker, [line])
    assert "已在另一部手机上找回" not in old_phone.get(PAGE).text
    clock.forward(timedelta(hours=1))
    owner, line = apply(app, "何苗", "9栋901")
    confirm_one(worker, line)
    assert "已在另一部手机上找回" in old_phone.get(PAGE).text

    owner.submit(owner.get("/join/status"), "/account/review")
    assert count_supports(app) == 0
    owner.submit(PAGE, "/second/revise")
    assert count_supports(app) == 1


def test_new_supervisor_is_told_to_fetch_a_slip_and_the_administrator_has_a_task(app):
    admin = run_wizard(app)
    admin.submit(f"/people/{PLACE}/slips", "/slips", who="office")
    phone = admit(app, admin, "何苗", "9栋901")
    assert "任职人员尚无账号" not in admin.get("/desk").text
    with app.app_context(), begin_write() as at:
        place = place_queries.place(PLACE)
        (resident,) = find_namesakes(place.id, ["何苗"])["何苗"]
        people_actions.add_role_holding(
            CLOCK_ACTOR, place.id, resident.person_id, "supervisor", at.date(), None, at
        )
    assert "请向管理员领取激活单" in phone.get(f"/c/{PLACE}").text
    assert "1位任职人员尚无账号" in admin.get("/desk").text


def test_call_of_a_late_batch_states_no_dates_that_have_passed(app, clock):
    council = Council(app, clock)
    council.sitting()
    council.wait(40)
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    assert "征集时间待规则公示结束后确定" in open_browser(app).get(f"/pass-on/call/{CYCLE}").text

    council.see_through(f"{CYCLE}-C1")
    council.wait(1)
    assert "征集时间：4月" in open_browser(app).get(f"/pass-on/call/{CYCLE}").text
