"""A six-person council loses an office holder, or is wrongly told that it has."""

import io
import re
from datetime import timedelta

import pytest
from onboarding.first_vote import _make_photo_upload
from onboarding.test_handover import OLD, PAGE, Council

from builders.sole_community import HOLDERS, PLACE, issue_codes, join
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration

pytestmark = pytest.mark.integration
DEATHS = f"/people/{PLACE}/deaths"


@pytest.fixture
def council(app, clock):
    return Council(app, clock)


def record_death(council, name, reporter, confirmer):
    council.people[reporter].submit(DEATHS, "/deaths", person=council.find_person(name).token)
    council.people[confirmer].submit(DEATHS, "/confirm")


def give_role(council, giver, name, role):
    fields = {"login": name, "role": role, "from_on": "2026-03-02"}
    council.people[giver].submit(
        f"/people/{PLACE}", "/give", **{f"giving-{key}": value for key, value in fields.items()}
    )


def is_signed_in(browser):
    return browser.get("/account").path == "/account"


def list_findings(council):
    council.go(council.clock.now() + timedelta(minutes=10))
    with council.app.app_context():
        stamp_newest_migration(council.app.extensions["settings"].database_url)
        return list(examine(council.app))


@pytest.mark.each_database
def test_confirmed_death_ends_everything_and_two_people_reverse_it(council, app, clock, tmp_path):
    admin, worker = council.people["admin"], council.people["worker"]
    join(app, issue_codes(worker, 1)[0], "郑居民", "5栋101")
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    treasurer = council.find_person("孙财")
    admin.submit(f"/c/{PLACE}/council/{treasurer.token}/end", why="deceased", on="2026-03-02")
    assert council.list_holders("council_member") == OLD
    assert "核实去世登记" in worker.get("/desk").text
    worker.submit(DEATHS, "/confirm")
    assert not is_signed_in(council.people["finance"])
    assert not is_signed_in(council.sign_in("孙财"))
    assert council.list_holders("finance") == []
    assert "为已故人员的职务确定接任人" in admin.get("/desk").text

    clock.forward(timedelta(days=1))  # she sat in today's meeting, whose quorum stands
    assert "孙财" not in council.list_holders("council_member")
    for browser, path in ((worker, f"/c/{PLACE}/council/seats/5/by-election"), (admin, f"/people/{PLACE}")):
        assert treasurer.token not in browser.get(path).text
    form = admin.get(f"{PAGE}/new").form("/new")
    answers = form.values | {"members": "\n".join(OLD), "held_on": "2026-03-01"}
    assert 'data-refusal="deceased"' in (
        admin.client.post(form.action, data=answers, files=_make_photo_upload("scan")).text
    )
    worker.submit(
        f"/c/{PLACE}/council/seats/5/by-election",
        held_on="2026-04-01",
        until_on="2028-01-01",
        venue="议事厅",
        candidates="郑居民",
    )

    admin.submit(DEATHS, "/reverse")
    assert council.post("admin", f"{DEATHS}/2/confirm").status_code == 403
    council.people["district"].submit(DEATHS, "/confirm")
    assert "其账号已恢复" in council.sign_in("孙财").get("/letters").text
    assert is_signed_in(council.sign_in("孙财"))
    assert not is_signed_in(council.people["finance"])
    assert council.list_holders("finance") == ["孙财"]
    assert set(council.list_holders("council_member")) == set(OLD)
    assert council.list_steps("deaths") == council.list_steps("council_seats") == []
    assert list_findings(council) == []
    with app.app_context():
        (tmp_path / "evidence.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "evidence.zip"), to=io.StringIO()).faults


def test_council_replaces_its_only_administrator_and_moderator(council, app):
    worker = council.people["worker"]
    council.people["successor"] = join(app, issue_codes(worker, 1)[0], "郑居民", "5栋101")
    record_death(council, HOLDERS["admin"], "worker", "affairs")
    steps = council.list_steps("deaths")
    assert [bool(step.remedy.people) for step in steps] == [True, True]

    desk = council.people["affairs"].get("/desk").text
    link = re.search(r'href="([^"]*step=death\.replace[^"]*)"', desk)[1].replace("&amp;", "&")
    council.people["affairs"].submit(link, person=council.find_person("钱复").token)
    give_role(council, "district", "郑居民", "admin")
    give_role(council, "district", "郑居民", "moderator")
    assert council.list_steps("deaths") == []
    assert list_findings(council) == []

    worker.submit(DEATHS, "/reverse")
    council.people["affairs"].submit(DEATHS, "/confirm")
    assert "接任人也仍在任" in council.sign_in("郑居民").get("/letters").text


def test_one_person_cannot_remove_the_auditor(council, app, clock):
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    clock.forward(timedelta(days=1))
    council.people["puppet"] = join(app, issue_codes(council.people["worker"], 1)[0], "郑居民", "5栋101")
    give_role(council, "admin", "郑居民", "mediator")
    council.people["puppet"] = council.sign_in("郑居民")
    auditor = council.find_person("李监")
    for number, (first, second) in enumerate([("admin", "puppet"), ("puppet", "admin")], 1):
        council.people[first].submit(DEATHS, "/deaths", person=auditor.token)
        for role in (first, second, "auditor"):
            assert council.post(role, f"{DEATHS}/{number}/confirm").status_code == 403
        council.people["finance"].submit(DEATHS, "/decline")
    assert council.post("worker", f"{DEATHS}/2/confirm").status_code == 409
    assert council.list_holders("auditor") == ["李监"]


def test_removal_from_the_roll_asks_a_second_person_and_is_undone_if_declined(council, app):
    worker = council.people["worker"]
    join(app, issue_codes(worker, 1)[0], "郑居民", "5栋101")
    give_role(council, "admin", "郑居民", "mediator")
    person_id = council.find_person("郑居民").id

    def find_entry_code():
        with app.app_context():
            entry = people_queries.entry_of(person_id)
            return entry and entry.code

    code = find_entry_code()
    worker.submit(f"/c/{PLACE}/roll/{code}", "/remove", reason="去世")
    assert council.list_holders("mediator") == ["郑居民"]
    council.people["affairs"].submit(DEATHS, "/decline")
    assert find_entry_code() == code
    worker.submit(f"/c/{PLACE}/roll/{code}", "/remove", reason="去世")
    council.people["affairs"].submit(DEATHS, "/confirm")
    assert council.list_holders("mediator") == []
    council.clock.forward(timedelta(days=31))
    assert council.list_steps("deaths") == []  # a council can do without a mediator


def test_handover_that_names_the_dead_is_returned(council):
    council.record(OLD)
    record_death(council, "孙财", "worker", "officer")
    assert [step.name for step in council.list_steps("handovers")] == ["handover.return"]
    assert council.post("affairs", f"{PAGE}/confirm", handover=1).status_code == 422


def test_reprinted_slip_never_gives_the_administrator_a_second_person(council, clock):
    admin = council.people["admin"]
    council.sitting()
    council.people["officer"].submit(f"/c/{PLACE}/2026/open")
    clock.forward(timedelta(days=1))
    admin.submit(DEATHS, "/deaths", person=council.find_person("孙财").token)
    give_role(council, "admin", HOLDERS["admin"], "finance")
    issuer = Actor(council.find_person(HOLDERS["admin"]).id, HOLDERS["admin"])
    member_id = council.find_person(HOLDERS["affairs"]).id
    with council.app.app_context(), begin_write() as now:
        codes = activation_actions.generate_codes([member_id])
        activation_actions.put_in_force(issuer, place_queries.place(PLACE).id, codes, now)
    council.use_code(codes[member_id])
    clock.forward(timedelta(days=40))
    council.people["puppet"] = council.sign_in(HOLDERS["affairs"])
    for path in (f"{DEATHS}/1/confirm", "/appointments"):
        assert 'data-refusal="second_person_same_hands"' in council.post("puppet", path, appointment=1).text

    colleague = council.sign_in(HOLDERS["worker"])
    page = colleague.get("/appointments")
    assert "一人兼任不相容的角色" in page.text
    assert "appointment" not in page.form("/appointments").values
    colleague.submit(DEATHS, "/confirm")
    assert council.list_holders("finance") == []


def test_subject_sends_back_one_colleagues_reports_but_not_a_second_colleagues(council, clock):
    token = council.find_person("孙财").token
    clock.forward(timedelta(minutes=1))
    council.people["admin"].submit(DEATHS, "/deaths", person=token)
    assert "账号仍在使用" not in council.people["affairs"].get(DEATHS).text
    treasurer = council.sign_in("孙财")
    assert "账号仍在使用" in council.people["affairs"].get(DEATHS).text
    treasurer.submit(DEATHS, "/decline")
    council.people["admin"].submit(DEATHS, "/deaths", person=token)
    treasurer.submit(DEATHS, "/decline")
    council.people["worker"].submit(DEATHS, "/deaths", person=token)
    assert council.post("finance", f"{DEATHS}/3/decline").status_code == 403
    council.people["affairs"].submit(DEATHS, "/confirm")
    assert council.list_holders("finance") == []
