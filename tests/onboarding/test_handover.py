"""A council is re-elected, and its administrator recovers a password, through the pages."""

import io
import re
from datetime import timedelta
from urllib.parse import parse_qsl

import pytest
from flask import request, request_started
from onboarding.first_vote import Town, _make_photo_upload
from sqlalchemy import select

from builders.joining import apply, confirm_one
from builders.sole_community import (
    HOLDERS,
    PASSWORD,
    PLACE,
    activate,
    issue_codes,
    join,
    open_browser,
    run_wizard,
)
from micro_projects.community.next_steps.collector import build_area_scope, collect_steps
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import require_independent_signer
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.models import Account, Person
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding import setup_code
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.client import read_refusal

pytestmark = pytest.mark.integration
PAGE = f"/c/{PLACE}/council/handover"
OLD = list(dict.fromkeys(HOLDERS.values()))
NEW = ["冯管", "褚办", "卫审", "蒋核", "沈账", "韩督"]
SUCCESSORS = {role: NEW[OLD.index(name)] for role, name in HOLDERS.items()}


class Council(Town):
    """Six people who are both the members and the duty holders."""

    def __init__(self, app, clock):
        self.app, self.clock, self.place = app, clock, PLACE
        browsers = [run_wizard(app, members="\n".join(OLD)), *(activate(app, name) for name in OLD[1:])]
        self.people = {role: browsers[OLD.index(name)] for role, name in HOLDERS.items()}
        self.people |= {f"member{n}": browsers[n % 6] for n in range(1, 10)}

    def record(self, members, **fields):
        answers = {"members": "\n".join(members), "held_on": "2026-03-01", **fields}
        return self.people["admin"].submit(f"{PAGE}/new", files=_make_photo_upload("scan"), **answers)

    def post(self, role, path, **fields):
        """Send what no page offers."""
        browser = self.people[role]
        token = browser.get("/account").form(names=frozenset({"csrf_token"})).values["csrf_token"]
        return browser.client.post(path, data={"csrf_token": token, **fields})

    def issue_slips(self, role):
        page = self.people[role].submit(PAGE, "/slips")
        return dict(re.findall(r'<b>(\w+)</b><br>\s*<strong class="code" translate="no">([\w-]+)', page.text))

    def use_code(self, code):
        browser = open_browser(self.app)
        browser.submit(browser.submit("/activate", code=code), password=PASSWORD)
        return browser

    def sign_in(self, name):
        """Return a new browser after signing in with the password, whether or not that worked."""
        with self.app.app_context():
            login = db.session.get_one(Account, self.find_person(name).id).login
        browser = open_browser(self.app)
        form = browser.get("/sign-in").form(names=frozenset({"password"}))
        browser.client.post(form.action, data=form.values | {"login": login, "password": PASSWORD})
        return browser

    def list_holders(self, role):
        with self.app.app_context():
            return [holder.name for holder in people_queries.holders(f"{PLACE}/", self.clock.now(), [role])]

    def list_steps(self, package):
        with self.app.app_context():
            return collect_steps(build_area_scope("", self.clock.now()), [package])

    def find_person(self, name):
        with self.app.app_context():
            return db.session.execute(select(Person.id, Person.token).filter_by(public_name=name)).one()


@pytest.fixture
def council(app, clock):
    return Council(app, clock)


@pytest.mark.each_database
def test_six_newcomers_take_over_in_six_submissions(council, app, clock, tmp_path):
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    clock.forward(timedelta(days=1))
    methods = []
    with request_started.connected_to(lambda _app: methods.append(request.method), app):
        council.record([f"{name} 8栋{n}01" for n, name in enumerate(NEW, 1)], **SUCCESSORS)
        assert council.list_holders("council_member") == OLD
        assert "核对并确认换届" in council.people["affairs"].get("/desk").text
        council.people["affairs"].submit(PAGE, "/confirm")
        codes = {}
        for role in ("worker", "officer", "district", "finance"):
            assert "向新一届人员发放激活单" in council.people[role].get("/desk").text
            codes |= council.issue_slips(role)
    assert methods.count("POST") == 6
    assert council.list_holders("council_member") == NEW
    assert "等待接任人开通账号" in council.people["admin"].get(f"/board/{PLACE}").text

    browsers = {}
    for role, name in SUCCESSORS.items():
        if name not in browsers:
            assert council.list_holders(role) == [HOLDERS[role]]
            browsers[name] = council.use_code(codes[name])
        assert council.list_holders(role) == [name]
    assert council.list_steps("handovers") == council.list_steps("council_seats") == []
    with app.app_context():
        treasurer = people_queries.actor(council.find_person("沈账").id, clock.now())
        assert treasurer.rolls
        with pytest.raises(Refused, match="not_yet_theirs"):
            require_independent_signer(treasurer, clock.now())

    # The newcomers confirm each other after that week, without probation.
    grant = {
        "giving-person": council.find_person("王工").token,
        "giving-role": "worker",
        "giving-from_on": "2026-03-08",
    }
    browsers["冯管"].submit(f"/people/{PLACE}", "/give", **grant)
    (step,) = council.list_steps("appointments")
    assert step.not_before == clock.now() + timedelta(days=7)
    assert "须等待七天" in browsers["韩督"].get("/desk").text
    assert browsers["韩督"].get("/appointments").form("/appointments") is None
    clock.move_to(step.not_before)
    browsers["韩督"].submit("/appointments", choice="confirm")
    assert council.list_holders("worker") == ["褚办", "王工"]

    council.go(clock.now() + timedelta(minutes=10))
    with app.app_context():
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert list(examine(app)) == []
        (tmp_path / "evidence.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "evidence.zip"), to=io.StringIO()).faults


def test_nobody_reaches_two_money_accounts_or_confirms_out_of_turn(council, clock):
    council.record(NEW, **SUCCESSORS)
    supervisor = council.people["affairs"]
    scan = re.search(r'href="([^"]+)">查看选举记录', supervisor.get(PAGE).text)[1]
    assert supervisor.client.get(scan).headers["Content-Type"] == "image/jpeg"
    assert open_browser(council.app).client.get(scan).headers["Content-Type"] != "image/jpeg"
    for role in ("admin", "district"):
        assert council.post(role, f"{PAGE}/confirm", handover=1).status_code == 403
    clock.forward(timedelta(days=7))
    council.people["district"].submit(PAGE, "/confirm")
    assert council.post("affairs", f"{PAGE}/confirm", handover=1).status_code == 409

    worker, treasurer = (council.find_person(name).token for name in ("褚办", "沈账"))
    assert council.post("admin", f"{PAGE}/slips", handover=1, person=[worker, treasurer]).status_code == 403
    codes = council.issue_slips("admin")
    assert set(codes) == {"冯管", "褚办", "韩督"}
    assert council.post("admin", f"/people/{PLACE}/slips/{treasurer}").status_code == 403
    council.people["new admin"] = council.use_code(codes["冯管"])
    for role in ("admin", "new admin", "officer"):
        assert council.post(role, f"{PAGE}/slips", handover=1, person=treasurer).status_code == 403
    assert council.post("admin", f"{PAGE}/slips", handover=1, person=worker).status_code == 200
    # An approver who has been replaced could otherwise release a payment that they verified.
    council.use_code(council.issue_slips("affairs")["卫审"])
    assert council.post("officer", f"{PAGE}/slips", handover=1, person=treasurer).status_code == 403
    assert council.post("finance", f"{PAGE}/slips", handover=1, person=treasurer).status_code == 200

    clock.forward(timedelta(days=60))
    assert council.list_steps("handovers") == []
    assert council.list_holders("finance") == ["孙财"]


def test_known_people_keep_their_accounts_and_never_hold_clashing_duties(council, app, clock):
    admin, worker = council.people["admin"], council.people["worker"]
    join(app, issue_codes(worker, 1)[0], "郑居民", "5栋202")
    confirm_one(worker, apply(app, "郑居民", "5栋101")[1], choice=-1)
    clock.forward(timedelta(days=1))
    council.people["finance"].submit(f"/c/{PLACE}/council/resign", on="2026-03-03")
    page = worker.get(f"/c/{PLACE}/council/seats/5/by-election")
    ticked = page.form("/by-election").choices["nominees"][-1]
    worker.submit(
        page,
        held_on="2026-04-01",
        until_on="2028-01-01",
        venue="议事厅",
        nominees=ticked,
        candidates="郑居民 5栋202",
    )
    with app.app_context():
        passwords = set(db.session.execute(select(Account.password_hash, Account.epoch)))

    members = ["陈一", "王工", "郑居民 5栋202", "褚办 13800000009 8栋101"]
    for names, duties, message in (
        ([*OLD, "郑居民"], {}, "有多人名为“郑居民”"),
        ([*OLD, "王工"], {}, "出现了两次"),
        (members, {"finance": "王工"}, "不能同时担任"),
        (members, {"held_on": "2026-04-01"}, "选举日期或任期有误"),
    ):
        form = admin.get(f"{PAGE}/new").form("/new")
        answers = form.values | {"members": "\n".join(names), "held_on": "2026-03-01", **duties}
        refused = admin.client.post(form.action, data=answers, files=_make_photo_upload("scan"))
        assert (refused.status_code, message in refused.text) == (422, True)
    council.record(members, finance="王工", worker="褚办", admin="李监", auditor="郑居民")
    assert council.people["affairs"].get(PAGE).form("/confirm") is None  # it would make her administrator
    council.people["district"].submit(PAGE, "/return", reason="管理员没有换人")
    admin.submit(f"{PAGE}/new", files=_make_photo_upload("scan"), admin="")
    council.people["affairs"].submit(PAGE, "/confirm")

    assert council.list_holders("council_member") == ["陈一", "王工", "郑居民", "褚办"]
    assert [council.list_holders(role) for role in ("auditor", "finance")] == [["郑居民"], ["孙财"]]
    council.use_code(council.issue_slips("admin")["褚办"])
    assert [council.list_holders(role) for role in ("worker", "finance")] == [["褚办"], ["王工"]]
    council.go(clock.now() + timedelta(days=1))
    assert council.list_steps("council_seats") == []
    with app.app_context():
        assert passwords < set(db.session.execute(select(Account.password_hash, Account.epoch)))
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert list(examine(app)) == []


def test_outgoing_council_finishes_its_minutes_first(council, clock):
    sign_minutes, unsigned = council.sign, []
    council.sign = unsigned.append
    council.sitting()
    council.record([*OLD, "冯管"])
    assert council.list_steps("handovers")[0].blocked
    assert read_refusal(council.post("affairs", f"{PAGE}/confirm", handover=1)) == "handover_meeting"
    sign_minutes(*unsigned)
    assert council.post("affairs", f"{PAGE}/confirm", handover=1).status_code == 409
    clock.move_to(council.list_steps("handovers")[0].not_before)
    council.people["affairs"].submit(PAGE, "/confirm")
    assert council.list_holders("council_member") == [*OLD, "冯管"]


def ask_for_password(app):
    browser, line = apply(app, "陈一", "3栋201")
    return dict(parse_qsl(browser.client.cookies.get("applied").strip('"')))["code"], line[-6:]


def test_two_colleagues_restore_the_administrator_and_one_cannot(council, app):
    worker, treasurer = council.people["worker"], council.people["finance"]
    copied_code, copied_number = ask_for_password(app)
    code, number = ask_for_password(app)
    (copy,) = worker.get("/recoveries").form("/recoveries").values["request"]
    worker.submit("/recoveries", check_number=copied_number)
    assert council.post("worker", "/recoveries", request=copy, check_number=copied_number).status_code == 403
    alone = {"person": council.find_person("陈一").id, "number": copied_number}
    assert council.post("worker", f"/c/{PLACE}/requests/{copy}/confirm", **alone).status_code == 403
    assert council.post("finance", "/recoveries", request=copy, check_number=number).status_code == 422
    followed = open_browser(app).submit("/activate", code=copied_code).text
    assert "社区正在核对" in followed
    assert "管理员" not in followed
    treasurer.submit("/recoveries", choice="reject")

    (step,) = council.list_steps("people")
    assert step.people == {council.find_person(name).id for name in OLD[1:]}
    for colleague in (treasurer, worker):
        assert "核实管理员的重设密码申请" in colleague.get("/desk").text
        colleague.submit("/recoveries", check_number=number)
    assert "七天内不得经手付款" in open_browser(app).submit("/activate", code=code).text
    assert "授予角色" in council.use_code(code).get(f"/people/{PLACE}").text
    assert council.people["admin"].get("/desk").path == "/sign-in"

    reviewer_id = council.find_person("钱复").id
    with app.app_context(), begin_write() as at:
        today = at.date()
        people_actions.add_role_holding(
            CLOCK_ACTOR, 1, reviewer_id, "admin", today, today + timedelta(7), at, acting=True
        )
    assert (
        council.post("district", f"/people/{PLACE}/slips/{council.find_person('陈一').token}").status_code
        == 403
    )


def test_worker_sees_full_names_and_confirms_a_removal(council, app):
    worker = council.people["worker"]
    join(app, issue_codes(worker, 1)[0], "吴小芳", "5栋101")
    entry = re.search(r'href="([^"]+)">\s*吴小芳', worker.get(f"/c/{PLACE}/roll").text)[1]
    form = worker.get(entry).form("/remove")
    assert (
        "吴小芳（5栋101）将被移出"
        in worker.client.post(form.action, data=form.values | {"reason": "搬走"}).text
    )
    assert "吴小芳" in worker.get(f"/c/{PLACE}/roll").text
    assert "吴小芳" not in worker.submit(entry, "/remove", reason="搬走").text


def test_changes_one_by_one_warn_of_the_last_confirmer_and_count_a_certified_winner(council, app, clock):
    admin, worker = council.people["admin"], council.people["worker"]
    join(app, issue_codes(worker, 1)[0], "郑居民", "5栋101")
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    council.people["finance"].submit(f"/c/{PLACE}/council/resign", on="2026-03-08")
    clock.forward(timedelta(days=1))
    seat = f"/c/{PLACE}/council/seats/5"
    worker.submit(
        f"{seat}/by-election",
        held_on="2026-03-09",
        until_on="2028-01-01",
        venue="议事厅",
        candidates="郑居民",
    )
    clock.forward(timedelta(days=1))
    worker.submit(seat, "/count", entitled="9", took_part="9", **{"votes-1": "9"})
    council.people["affairs"].submit(seat, "/certify")
    with app.app_context(), begin_write() as at:
        assert load_unproven([council.find_person("郑居民").id], at) == {}
        terms = people_queries.holders(f"{PLACE}/", at)
        for term in terms:
            if term.name in OLD[1:]:
                people_actions.end_role_holding(CLOCK_ACTOR, people_queries.holding(term.id), at.date(), at)
    winner = council.sign_in("郑居民")  # a role ends a remembered sign-in
    form = winner.get(f"/c/{PLACE}/council/resign").form("/resign")
    assert "暂时无人可确认" in winner.client.post(form.action, data=form.values | {"on": "2026-03-10"}).text

    admin.submit(
        f"/people/{PLACE}", **{"giving-login": "王工", "giving-role": "admin", "giving-from_on": "2026-03-09"}
    )
    own_term = next(term.id for term in terms if term.role == "admin")
    assert (
        admin.submit(f"/people/{PLACE}", **{"ending-holding": own_term, "ending-on": "2026-03-09"}).path
        == "/account"
    )


@pytest.mark.parametrize(
    ("preset", "tick", "has_box"),
    [
        ("standalone", None, False),
        ("standalone", "y", True),
        ("simplified", None, True),
        ("simplified", [], False),
    ],
)
def test_wizard_asks_for_the_term_and_the_box_and_warns_of_a_misspelling(app, clock, preset, tick, has_box):
    with app.app_context():
        code = setup_code.new_code()
    admin = open_browser(app)
    admin.submit("/start", code=code)
    page = admin.submit("/start/community", name="柳荫社区", budget="8万", preset=preset)
    answers = HOLDERS | {"worker": "李秀英"} | ({} if tick is None else {"has_objection_box": tick})
    page = admin.submit(page, members="陈一\n李秀瑛\n赵批", term_until="2026-11-01", **answers)
    assert "“李秀瑛”与“李秀英”姓名相近" in page.text
    admin.submit(page, password=PASSWORD)
    with app.app_context():
        terms = people_queries.holders(f"{PLACE}/", clock.now(), ["council_member"])
        assert {str(term.until_on) for term in terms} == {"2026-11-01"}
        assert cycle_queries.newest(place_queries.place(PLACE).id).pack.no_objection_box != has_box
