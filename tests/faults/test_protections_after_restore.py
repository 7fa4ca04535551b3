"""A restore undoes no protection: the same server remembers them, and a new one trusts no old password."""

import re
import shutil
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from io import BytesIO

import pytest
from click.testing import CliRunner
from community.people.roll.test_batched_import import import_roll
from sqlalchemy import inspect, select

from builders import papers
from builders.objections import Objecting, latest_notice
from builders.phones import admit_phone, open_with_cookie, read_cookie
from builders.pictures import PDF
from builders.proposals import TEXT, Story
from builders.rolls import roll_lines
from micro_projects.api.models import ApiToken
from micro_projects.api.tokens import actions as token_actions
from micro_projects.app import create_app
from micro_projects.cli.main import cli
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import storage
from micro_projects.community.files.storage_backends import Folder
from micro_projects.community.people import actions, office_queries, protection_record, queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.data_retention import actions as retention_actions
from micro_projects.community.people.models import Account, PersonKey, RoleHolding
from micro_projects.community.people.requests import join_actions, join_queries
from micro_projects.community.people.roll import resident_actions
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.community.people.sign_in import two_step_actions, two_step_rules
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.deliberation.moderation.rules import PostKey
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.objections import reading_codes
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.ops import backup, doctor, startup
from micro_projects.settings import WrongSetting
from micro_projects.web.transactions import begin_write
from support.ballot import stamp_newest_migration
from support.client import Client
from support.founded import PASSWORD

pytestmark = pytest.mark.founded

NEW_PASSWORD = "门口有三棵很高的老榕树呀"
SECRET = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP"


@pytest.fixture
def back_up(inside, settings, tmp_path):
    def make(name="copy"):
        db.session.rollback()
        stamp_newest_migration(settings.database_url)
        sign_due(inside)
        backup.back_up(inside, tmp_path / name)

    return make


@contextmanager
def open_site(settings, clock):
    app = create_app(settings, clock)
    app.test_client_class = Client
    with app.app_context():
        try:
            yield app
        finally:
            db.session.remove()
            db.engine.dispose()


@pytest.fixture
def restored(settings, databases, database_kind, clock, tmp_path, capsys):
    """Restore on the same server, into another database: the live one is never read."""

    @contextmanager
    def restore(name="copy"):
        with open_site(replace(settings, database_url=databases.bare(database_kind)), clock) as app:
            backup.restore(app, tmp_path / name)
            assert "by hand" not in capsys.readouterr().err
            yield app

    return restore


def sign_in(app, login, password=PASSWORD, remember=""):
    browser = app.test_client()
    browser.post("/sign-in", data={"login": login, "password": password, "remember": remember})
    return browser


def is_signed_in(browser):
    return browser.get("/account").status_code == 200


def find_id(login):
    return queries.account(login).person_id


def find_holding(login, role):
    return db.session.scalars(select(RoleHolding).filter_by(person_id=find_id(login), role=role)).first()


def list_findings(app):
    sign_due(app)
    return [str(finding) for finding in doctor.examine(app) if finding.check != "holidays"]


@pytest.mark.each_database
def test_changed_passwords_and_ended_sign_ins_stay_so(inside, founded, back_up, restored):
    stolen, leaving, staying = (sign_in(inside, login) for login in ("finance", "worker1", "worker1"))
    phone = admit_phone(inside, find_id("resident02"))
    cookies = [read_cookie(browser, "login") for browser in (stolen, leaving, staying)]
    phone_cookie = read_cookie(phone)
    with begin_write() as now:
        for app_name in ("revoked", "kept"):
            token_actions.authorize_app(founded.actor("resident03", now), 0, app_name, [], "", now)
    back_up()
    sign_in(inside, "finance").post("/account", data={"old": PASSWORD, "new": NEW_PASSWORD})
    leaving.post("/sign-out")
    phone.post("/sign-out", data={"anyway": "1"})
    with begin_write():
        db.session.delete(db.session.scalar(select(ApiToken).filter_by(app="revoked")))
    with restored() as app:
        assert [is_signed_in(open_with_cookie(app, each, "login")) for each in cookies] == [
            False,
            False,
            True,
        ]
        assert not is_signed_in(open_with_cookie(app, phone_cookie))
        assert not is_signed_in(sign_in(app, "finance"))
        assert is_signed_in(sign_in(app, "finance", NEW_PASSWORD))
        assert db.session.scalars(select(ApiToken.app)).all() == ["kept"]


def move(founded, login, flat):
    with begin_write() as now:
        by, entry = founded.actor("worker1", now), queries.entry_of(find_id(login))
        resident_actions.correct_resident(by, founded.place(), entry, Details(household=flat), now)


def test_phones_stay_shared_or_left_and_a_lost_one_is_told_why(inside, founded, back_up, restored):
    for number, flat in ((11, "91栋101"), (12, "91栋101"), (13, "92栋202"), (14, "92栋202")):
        move(founded, f"resident{number}", flat)
    left = read_cookie(admit_phone(inside, find_id("resident11"), find_id("resident12")))
    alone = read_cookie(admit_phone(inside, find_id("resident13")))
    back_up()
    move(founded, "resident12", "93栋303")
    admit_phone(inside, find_id("resident14"), cookie=alone)
    newer = read_cookie(sign_in(inside, "resident15", remember="y"))
    with restored() as app:
        assert not is_signed_in(open_with_cookie(app, left))
        assert open_with_cookie(app, alone).get("/desk").refusal == "shared_phone"
        assert "从备份恢复" in open_with_cookie(app, newer).get("/sign-in").text


@pytest.mark.each_database
def test_application_stays_spent_and_its_phone_signed_in(inside, founded, back_up, restored):
    def open_account(app, cookie):
        browser = open_with_cookie(app, cookie, "applied")
        browser.get("/account")
        return browser

    cookies = []
    for login in ("resident11", "resident12"):
        move(founded, login, "91栋101")
        person_id = find_id(login)
        name = queries.secret(person_id, "name")
        browser = inside.test_client()
        browser.get("/join?place=FT-LH")
        browser.post("/join?place=FT-LH", data={"name": name, "household": "91栋101", "place": "FT-LH"})
        cookies.append(read_cookie(browser, "applied"))
        with begin_write() as now:
            [match] = join_queries.match_waiting(founded.place(), now)
            token, number = match.application.request.token, join_queries.get_check_number(match.application)
            join_actions.confirm_one(
                founded.actor("worker1", now), founded.place(), token, number, person_id, now
            )
    back_up()
    leaving, staying = (open_account(inside, cookie) for cookie in cookies)
    assert is_signed_in(leaving)
    leaving.post("/sign-out", data={"anyway": "1"})
    with restored() as app:
        assert not is_signed_in(open_account(app, cookies[0]))
        assert is_signed_in(open_with_cookie(app, read_cookie(staying)))


def test_removals_and_moves_by_import_stay(founded, back_up, restored):
    place = founded.place()
    _gone, moved, *others = roll_lines(place.id)
    back_up()
    position = protection_record.read_position()
    import_roll(place, [replace(moved, household="91栋101"), *others])
    assert len(protection_record.read_entries(position)[0]) == 2
    place_id, lines = place.id, roll_lines(place.id)
    with restored():
        assert roll_lines(place_id) == lines


def test_second_factor_and_spent_recovery_code_stay(founded, back_up, restored, clock):
    back_up()
    typed = two_step_rules.code(SECRET, int(clock.now().timestamp()) // two_step_rules.SECONDS)
    with begin_write() as now:
        codes = two_step_actions.set_up(founded.actor("finance", now), SECRET, typed, now)
    with begin_write() as now:
        assert two_step_actions.consume_code(find_id("finance"), codes[0], now)
    with restored(), begin_write() as now:
        assert queries.has_two_step(find_id("finance"))
        answers = [
            two_step_actions.consume_code(find_id("finance"), code, now) for code in (typed, *codes[:2])
        ]
        assert answers == [False, False, True]


def test_used_slip_stays_used_and_its_waiting_period_runs_on(inside, founded, back_up, restored):
    codes = activation_actions.generate_codes([find_id("finance")])
    with begin_write() as now:
        activation_actions.put_in_force(CLOCK_ACTOR, founded.place().id, codes, now)
    back_up()
    browser = inside.test_client()
    browser.post("/activate", data={"code": codes[find_id("finance")]})
    assert browser.post("/activate/password", data={"password": NEW_PASSWORD}).status_code == 303
    with restored() as app:
        assert (
            app.test_client().post("/activate", data={"code": codes[find_id("finance")]}).status_code != 303
        )
        assert list(office_queries.load_reset_waits([find_id("finance")], now)) == [find_id("finance")]


@pytest.mark.each_database
def test_ended_roles_hidings_and_erasures_stay(inside, founded, clock, back_up, restored):
    story = Story(inside, clock, founded).begin()
    titles = ["三栋的王某是个无赖", "四栋的李某是个骗子", "给五栋装一盏路灯"]
    proposals = [
        story.submitted(replace(TEXT, title=title), f"resident0{n}") for n, title in enumerate(titles, 1)
    ]
    keys = [PostKey("proposal", proposal.id) for proposal in proposals]
    urls = [f"/proposals/{proposal.code}" for proposal in proposals]
    closed, erased = find_id("resident30"), find_id("resident31")
    member = db.session.scalar(select(RoleHolding.id).filter_by(role="council_member"))
    back_up()
    clock.forward(timedelta(days=1))
    findings = list_findings(inside)  # the builder skips a motion and a sheet
    with begin_write() as now:
        for holding in (find_holding("finance", "finance"), db.session.get(RoleHolding, member)):
            actions.end_role_holding(founded.actor("admin", now), holding, now.date(), now)
        retention_actions.close_account(founded.actor("resident30", now), now)
        retention_actions.forget_person(CLOCK_ACTOR, erased, now)
        review_actions.report(story.as_("resident09"), keys[1], "insult", "骂人。", now)
        for key in keys:
            review_actions.hide_at_once(story.as_("moderator"), key, "insult", "点名辱骂邻居。", now)
    with begin_write() as now:
        review = review_queries.find_latest_review(*keys[2])
        review_actions.decide(story.as_("moderator2"), review, False, "", "没有不妥。", now)
    with restored() as app:
        shown = [title in app.test_client().get(url).text for title, url in zip(titles, urls, strict=True)]
        assert shown == [False, False, True]
        assert "finance" not in queries.actor(find_id("finance"), now).roles
        assert db.session.get(RoleHolding, member).until_on == now.date()
        assert (db.session.get(Account, closed).password_hash, queries.secret(closed, "phone")) == ("", None)
        assert (db.session.get(PersonKey, erased).wrapped, queries.account("resident31")) == (None, None)
        assert list_findings(app) == findings


def test_change_that_was_rolled_back_is_not_recorded(inside, back_up, restored):
    back_up()
    with begin_write():
        queries.account("finance").password_hash = ""
        db.session.flush()
        db.session.rollback()
    with begin_write():
        queries.account("admin").epoch += 1
    with restored() as app:
        assert is_signed_in(sign_in(app, "finance"))


def test_record_keeps_no_erased_field(inside, settings):
    with begin_write():
        actions.keep_secret(person_id := find_id("resident01"), "mail", "a@example.cn")
    index = queries.vault().index("mail", "a@example.cn").hex().encode()
    assert index in (settings.keys / protection_record.FILE).read_bytes()
    with begin_write() as now:
        retention_actions.forget_person(CLOCK_ACTOR, person_id, now)
    assert index not in (settings.keys / protection_record.FILE).read_bytes()


def test_password_never_reaches_a_newcomer_with_the_same_id(founded, back_up, restored):
    def add(login):
        with begin_write() as now:
            by = founded.actor("admin", now)
            return actions.open_account(
                by, founded.place(), "张三", login, login, now, in_full=True
            ).person_id

    back_up("older")
    first = add("first")
    back_up("newer")
    with restored("older"):
        assert add("second") == first
        with begin_write():
            queries.account("second").password_hash = "changed"
    with restored("newer"):
        assert db.session.get(Account, first).password_hash == "first"


def test_newer_uploads_are_kept_unless_withheld_and_expire(founded, settings, clock, back_up, restored):
    def upload(body):
        ready, place = file_actions.prepare(BytesIO(body)), founded.place()
        with begin_write() as now:
            by = founded.actor("worker1", now)
            return file_actions.attach_file(by, ready, None, place.id, place.path, "同意书", now)

    bodies = [papers.scan(), papers.scan()]
    destroyed = upload(bodies[0])
    back_up()
    newer, withheld = upload(PDF), upload(bodies[1])
    for body in bodies:  # copies that no form saved
        file_actions.prepare(BytesIO(body))
    with begin_write():
        file_actions.seal(withheld)
        file_actions.destroy(destroyed)
    tokens = newer.token, destroyed.token
    with restored() as app:
        kept = Folder(settings.home / backup.NEWER_UPLOADS)
        assert (list(kept.tokens()), kept.read(tokens[0], "document")) == ([tokens[0]], PDF)
        assert tokens[1] not in set(storage.tokens())
        for days, left in ((33, 1), (2, 0)):
            clock.forward(timedelta(days=days))
            backup.remove_expired(app)
            assert len(list(kept.tokens())) == left


def test_replaced_reading_code_does_not_come_back(inside, clock, founded, back_up, restored):
    story = Story(inside, clock, founded).begin()
    proposal = story.screened()
    while log_queries.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    Objecting(story).objects("resident02", latest_notice(proposal, "D1"), "procedure")
    person_id = find_id("resident02")
    with begin_write():
        reading_codes.set_code(person_id, "111111", replace=True)
    back_up()
    with begin_write():
        reading_codes.set_code(person_id, "222222", replace=True)
    with restored():
        assert db.session.scalar(select(Objection.reading_code)) == reading_codes.hash_code(
            person_id, "222222"
        )


def test_server_does_not_start_after_a_killed_restore(inside, settings):
    (settings.home / startup.RESTORING).touch()
    with pytest.raises(WrongSetting, match="restore again"):
        startup.migrate_to_serve()


@pytest.mark.logs_errors
def test_damaged_record_stops_no_protection_and_is_not_trusted(inside, settings, back_up, tmp_path, clock):
    back_up()
    (settings.keys / protection_record.FILE).write_bytes(b"damaged" * 99)
    browser = sign_in(inside, "finance")
    assert browser.post("/account", data={"old": PASSWORD, "new": NEW_PASSWORD}).status_code == 303
    with open_site(replace(settings, database_url=f"sqlite:///{tmp_path}/empty"), clock) as app:
        backup.restore(app, tmp_path / "copy", "none")
        assert not is_signed_in(sign_in(app, "finance"))


@pytest.mark.each_database
def test_new_server_asks_about_roles_and_staff_enrol_again_without_waiting(
    inside, founded, settings, environment, databases, database_kind, clock, back_up, tmp_path
):
    phones = [sign_in(inside, "resident01", remember="y"), admit_phone(inside, find_id("resident02"))]
    phones = [read_cookie(phone) for phone in phones]
    assert all(is_signed_in(open_with_cookie(inside, cookie)) for cookie in phones)
    session = read_cookie(sign_in(inside, "resident03"), "login")
    dismissed = find_holding("worker1", "worker").id
    back_up()
    home, url = tmp_path / "new", databases.bare(database_kind)
    (home / "keys").mkdir(parents=True, mode=0o700)
    shutil.copy(settings.keys / "people-1.key", home / "keys")
    env = environment | {"MICRO_PROJECTS_HOME": str(home), "MICRO_PROJECTS_DATABASE_URL": url}
    env["MICRO_PROJECTS_CLOCK"] = clock.now().isoformat()
    there = replace(settings, home=home, database_url=url)

    unanswered = CliRunner().invoke(cli, ["restore", str(tmp_path / "copy")], env=env)
    assert (unanswered.exit_code, "--ended-roles" in unanswered.output) == (1, True)
    assert re.search(rf"{dismissed}  .*worker1", unanswered.output)
    with open_site(there, clock):
        assert inspect(db.engine).get_table_names() == []

    done = CliRunner().invoke(cli, ["restore", str(tmp_path / "copy")], env=env, input=f"9999\n{dismissed}\n")
    assert (done.exit_code, "'9999' is neither" in done.output) == (0, True), done.exception
    codes = {login: code for code, login in re.findall(r"(?m)^  (\w+-[\w-]+)  (\w+)", done.output)}
    assert ("finance" in codes, "worker1" in codes, "resident01" in codes) == (True, False, False)
    assert ("Only the passwords of the people below" in done.output, "moderator" in codes) == (True, True)
    assert (home / "staff-slips.pdf").read_bytes().startswith(b"%PDF")
    assert CliRunner().invoke(cli, ["log", "succeed", "--lost-key"], env=env).exit_code == 0
    with open_site(there, clock) as app:
        assert "worker" not in queries.actor(find_id("worker1"), clock.now()).roles
        assert [is_signed_in(open_with_cookie(app, cookie)) for cookie in phones] == [False, True]
        assert not is_signed_in(open_with_cookie(app, session, "login"))
        assert not is_signed_in(sign_in(app, "finance"))
        clock.forward(timedelta(days=8))  # past the waiting period of the first setup
        browser = app.test_client()
        browser.post("/activate", data={"code": codes["finance"]})
        browser.post("/activate/password", data={"login": "finance", "password": NEW_PASSWORD})
        assert is_signed_in(sign_in(app, "finance", NEW_PASSWORD))
        actions.require_independent_signer(queries.actor(find_id("finance"), clock.now()), clock.now())
        assert not office_queries.awaits_enrolment(find_id("finance"))
