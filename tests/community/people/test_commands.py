"""Import commands are atomic, and exit 2 with every invalid row."""

from __future__ import annotations

from datetime import date

import pytest
from click.testing import CliRunner
from sqlalchemy import event, func, select
from sqlalchemy.orm import Session

from micro_projects.community.people import commands, office_queries, queries
from micro_projects.community.people.models import Account, Person, RoleHolding
from micro_projects.community.places import commands as place_commands
from micro_projects.extensions import db
from micro_projects.web.context import now

pytestmark = pytest.mark.founded


def run(app, command, *args):
    with app.test_request_context():
        return CliRunner().invoke(command, [str(a) for a in args])


def write(tmp_path, text, encoding="utf-8"):
    file = tmp_path / "file.csv"
    file.write_bytes(text.encode(encoding))
    return file


def test_command_imports_roll(app, founded, tmp_path):
    file = write(tmp_path, "name,national_id,phone,household,grid\n赵甲,NEW0000001,,1,\n", "gb18030")
    answer = run(app, commands.import_roll, file, "--community", "FT-LH")
    assert answer.exit_code == 0, answer.output
    assert "1 new\n300 not in the file and kept" in answer.output
    assert "301 residents on the roll of FT-LH" in answer.output
    again = run(app, commands.import_roll, file, "--community", "FT-LH", "--whole")
    assert again.exit_code == 0, again.output
    assert "300 left\n1 unchanged\n1 residents on the roll of FT-LH" in again.output


def test_a_column_is_mapped_once_and_remembered(app, founded, tmp_path):
    file = write(tmp_path, "name,national_id,door,found by\n赵甲,NEW0000001,1,13800000000\n")
    for mappings, code in (((), 2), (("door=户号",), 0), (("door=楼",), 2), (("户号",), 2), ((), 0)):
        options = [word for mapping in mappings for word in ("--column", mapping)]
        assert run(app, commands.import_roll, file, "--community", "FT-LH", *options).exit_code == code, (
            mappings
        )


def test_command_imports_people(app, founded, tmp_path, client):
    head = "name,login,role,place,from,until\n"
    bad = write(
        tmp_path,
        head
        + "何一,he1,king,FT-LH,2026-01-01,\n何二,officer,worker,NOWHERE,2026-03-01,\n何三,h 3,worker,FT-LH,2026-02-01,2026-01-01\n",
    )
    answer = run(app, commands.import_people, bad)
    assert answer.exit_code == 2
    for message in (
        "第 2 行：角色“king”不存在",
        "第 3 行：账号“officer”已有人使用",
        "第 3 行：辖区“NOWHERE”不存在",
        "第 4 行：账号须为",
        "第 4 行：任期的结束日期",
    ):
        assert message in answer.output
    for word in ("council_member", "议事会成员"):
        seat = write(
            tmp_path, head + f"何一,he1,worker,FT-LH,2026-01-01,\n何二,he2,{word},FT-LH,2026-01-01,\n"
        )
        answer = run(app, commands.import_people, seat)
        assert answer.exit_code == 2
        assert f"第 3 行：“{word}”须有议事会席位，无法从文件导入" in answer.output
    good = write(
        tmp_path, head + "何一,he1,社区工作者,FT-LH,2026-01-01,\n何一,he1,moderator,FT-LH,2026-01-01,\n"
    )
    answer = run(app, commands.import_people, good)
    assert answer.exit_code == 0, answer.output
    login, password = answer.output.splitlines()[1].split(",")
    assert client.post("/sign-in", data={"login": login, "password": password, "next": ""}).status_code == 303
    assert client.get("/c/FT-LH/cycles/new").status_code == 200


STAFF = [
    "何一,,,he1,worker,FT-LH,2026-01-01,",
    "何二,NEW0000002,,,worker,FT-LH,2026-01-01,",
    "何三,,13800000053,,worker,FT-LH,2026-01-01,2027-01-01",
    "何四,,,,worker,FT-LH,2026-01-01,",
    *(f"何{chr(0x4E00 + 40 * n)},,,he{n},worker,FT-LH,2026-01-01," for n in range(5, 14)),
    "何一,,,he1,moderator,FT-LH,2026-01-01,",
]


def staff(tmp_path, lines):
    return write(tmp_path, "\n".join(["姓名,证件号码,电话,账号,职务,辖区,任期开始,任期结束", *lines]))


def counts(app):
    with app.app_context():
        return [
            db.session.scalar(select(func.count()).select_from(model))
            for model in (Person, Account, RoleHolding)
        ]


def printed_passwords(answer):
    return dict(line.split(",") for line in answer.stdout.splitlines()[1:])


@pytest.mark.each_database
def test_interrupted_import_resumes_without_duplicates(app, founded, tmp_path, client):
    before, file = counts(app), staff(tmp_path, STAFF)

    def interrupt(session, *_):
        if any(getattr(row, "login", "") == "he7" for row in session.new):
            raise KeyboardInterrupt

    event.listen(Session, "before_flush", interrupt)
    try:
        first = run(app, commands.import_people, file)
    finally:
        event.remove(Session, "before_flush", interrupt)
    assert (first.exit_code, list(printed_passwords(first))) == (1, ["he1", "he5"])
    assert counts(app) == [before[0] + 5, before[1] + 2, before[2] + 6]
    second = run(app, commands.import_people, file)
    assert (second.exit_code, list(printed_passwords(second))) == (0, [f"he{n}" for n in range(6, 14)])
    assert "6 rows were already imported" in second.stderr
    assert "3 people without an account" in second.stderr
    third = run(app, commands.import_people, file)
    assert (third.exit_code, third.stdout) == (0, "")
    assert counts(app) == [before[0] + 13, before[1] + 10, before[2] + 14]
    signing_in = {"login": "he1", "password": printed_passwords(first)["he1"], "next": ""}
    assert client.post("/sign-in", data=signing_in).status_code == 303


def test_import_skips_only_identical_person_and_term(app, founded, tmp_path):
    assert run(app, commands.import_people, staff(tmp_path, STAFF[:4])).exit_code == 0
    before = counts(app)
    for wrong in ([STAFF[0], STAFF[-1]], [STAFF[0].replace("何一", "王一")], [*STAFF[4:-1], STAFF[-1]]):
        answer = run(app, commands.import_people, staff(tmp_path, wrong))
        assert (answer.exit_code, counts(app)) == (2, before)
        assert "账号“he1”已有人使用" in answer.output
    others = [
        STAFF[0].replace("he1", "he21"),
        STAFF[1].replace("002", "003"),
        STAFF[2].replace("2027", "2028"),
    ]
    assert run(app, commands.import_people, staff(tmp_path, others)).exit_code == 0
    assert counts(app) == [before[0] + 2, before[1] + 1, before[2] + 3]


def test_existing_row_with_another_persons_account_is_refused(app, founded, tmp_path):
    run(app, commands.import_people, staff(tmp_path, [STAFF[1]]))
    answer = run(app, commands.import_people, staff(tmp_path, [STAFF[1].replace(",,,", ",,officer,")]))
    assert answer.exit_code == 2
    assert "账号“officer”已有人使用" in answer.output


def test_reimport_adds_account_without_duplicating_role(app, founded, tmp_path):
    run(app, commands.import_people, staff(tmp_path, [STAFF[1]]))
    before = counts(app)
    answer = run(app, commands.import_people, staff(tmp_path, [STAFF[1].replace(",,,", ",,he2,")]))
    assert (list(printed_passwords(answer)), counts(app)) == (["he2"], [before[0], before[1] + 1, before[2]])


def test_no_password_is_printed_for_existing_account(app, founded, tmp_path):
    line = "何一,NEW0000001,,{},{},FT-LH,2026-01-01,"
    assert list(
        printed_passwords(run(app, commands.import_people, staff(tmp_path, [line.format("he1", "worker")])))
    ) == ["he1"]
    answer = run(app, commands.import_people, staff(tmp_path, [line.format("he2", "moderator")]))
    assert (answer.exit_code, answer.stdout) == (0, "")
    assert "he2 was not created" in answer.stderr


def test_people_without_a_password_are_given_slips(app, founded, tmp_path, client):
    from micro_projects.community.people import actions
    from micro_projects.kernel.actor import CLOCK_ACTOR
    from micro_projects.web.transactions import begin_write

    with app.app_context(), begin_write() as at:
        known = actions.add_person(CLOCK_ACTOR, "何一", at, national_id="NEW0000001").id
    head = "姓名,证件号码,电话,账号,职务,辖区,任期开始,任期结束\n"
    lines = (
        "何一,NEW0000001,,,社区工作者,莲花社区,2026-01-01,长期\n"
        "何一,NEW0000001,,,议事会召集人,莲花社区,2026/1/1,\n"
        "何二,,138 0000 0052,he2,worker,FT-LH,2026-01-01,\n"
    )
    slips = tmp_path / "slips.pdf"
    answer = run(app, commands.import_people, write(tmp_path, head + lines), "--slips", slips)
    assert answer.exit_code == 0, answer.output
    assert "2 slips" in answer.output
    assert "login,password" not in answer.output
    assert slips.read_bytes().startswith(b"%PDF")
    assert slips.stat().st_mode & 0o077 == 0
    with app.app_context():
        assert len(queries.holdings(known, now())) == 2
        assert queries.account("he2").password_hash == ""
    assert client.post("/sign-in", data={"login": "he2", "password": "", "next": ""}).status_code == 422
    again = run(app, commands.print_slips, "FT-LH", slips)
    assert "2 slips" in again.output


def test_operator_can_recover_sole_administrator_account(app, founded, client, clock):
    assert run(app, commands.reset, "nobody").exit_code == 2
    answer = run(app, commands.reset, "admin")
    login, password = answer.output.splitlines()[1].split(",")
    assert client.post("/sign-in", data={"login": login, "password": password, "next": ""}).status_code == 303
    with app.app_context():
        person = queries.account("admin").person_id
        assert office_queries.load_reset_waits([person], clock.now())


def test_no_printed_password_is_a_formula_to_a_spreadsheet():
    assert all(commands._generate_password()[0] not in "=+-@" for _ in range(2000))


def test_command_imports_calendar(app, founded, tmp_path):
    from micro_projects.community.places import queries

    head = "date,working,name,source,provisional\n"
    bad = write(
        tmp_path,
        head + "2028-01-01,maybe,元旦,公告,0\n2028-01-02,0,,,0\n2028-01-02,0,,公告,1\n昨天,0,,公告,0\n",
    )
    answer = run(app, place_commands.import_calendar, bad)
    assert answer.exit_code == 2
    for message in (
        "第 2 行：“working”",
        "第 3 行：未填写来源",
        "第 4 行：日期与第3行重复",
        "第 5 行：“date”中的",
    ):
        assert message in answer.output
    with app.app_context():
        assert 2028 not in queries.calendar().years
    good = write(tmp_path, head + "2028-01-03,休,元旦,公告,否\n2028-01-08,班,元旦调休,公告,否\n")
    answer = run(app, place_commands.import_calendar, good)
    assert answer.exit_code == 0, answer.output
    with app.app_context():
        calendar = queries.calendar()
    assert 2028 in calendar.years
    assert not calendar.is_working_day(date(2028, 1, 3))
    assert calendar.is_working_day(date(2028, 1, 8))
    assert 2026 in calendar.years


def test_calendar_import_updates_only_changed_day(app, founded, tmp_path):
    from micro_projects.community.places import queries

    head = "日期,上班,名称,来源,暂定\n"
    with app.app_context():
        before = queries.standing_calendar()
    for text, changed in (
        (head + "2026-12-31,0,元旦,国务院办公厅补充通知,0\n", "变更 1 天"),
        (head + "2026年12月31日,休息,元旦,国务院办公厅补充通知,\n", "变更 0 天"),
    ):
        file = write(tmp_path, text)
        assert changed in run(app, place_commands.import_calendar, file, "--check").output
        assert changed in run(app, place_commands.import_calendar, file).output
    with app.app_context():
        after = queries.standing_calendar()
    assert after.days.keys() - before.days.keys() == {date(2026, 12, 31)}
    assert len(before.days) > 20
    assert {on: (day.working, day.name) for on, day in before.days.items()}.items() <= {
        on: (day.working, day.name) for on, day in after.days.items()
    }.items()
    assert after.years[2026] == (f"{before.years[2026][0]}；国务院办公厅补充通知", False)
    answer = run(app, place_commands.import_calendar, file, "--whole-years")
    assert "不再是节假日或调休上班日" in answer.output
    with app.app_context():
        assert [on for on in queries.standing_calendar().days if on.year == 2026] == [date(2026, 12, 31)]


def test_import_masks_names_by_role_and_recognizes_rows_on_rerun(app, founded, tmp_path):
    rows = "钱监督,qian,supervisor,FT-LH,2026-03-02\n孙两职,sun,supervisor,FT-LH,2026-03-02\n"
    file = write(tmp_path, f"name,login,role,place,from\n{rows}孙两职,sun,admin,QH,2026-03-02\n")
    assert run(app, commands.import_people, file).exit_code == 0
    assert "3 rows were already imported" in run(app, commands.import_people, file).output
    with app.app_context():
        ids = [queries.account(login).person_id for login in ("qian", "sun")]
        assert [queries.names(ids)[person_id] for person_id in ids] == ["钱**", "孙两职"]
        assert "admin" in queries.actor(ids[1], now()).roles


def test_name_only_matching_is_limited_to_one_community(app, founded, tmp_path):
    before = counts(app)
    file = staff(
        tmp_path, [f"何四,,,,worker,{place},2026-01-01," for place in ("FT-LH-G1", "FT-LH-G2", "QH")]
    )
    answer = run(app, commands.import_people, file)
    assert counts(app) == [before[0] + 2, before[1], before[2] + 3]
    assert "何四: 3 rows have no identity number, phone or account, and are treated as 2" in answer.stderr
    assert "3 rows were already imported" in run(app, commands.import_people, file).stderr


@pytest.mark.parametrize(
    ("second", "said"),
    [("张伟,NEW0000002,,zhangwei", "证件号码不一致"), ("李娜,NEW0000001,,", "姓名不一致")],
)
def test_duplicate_account_or_id_number_aborts_import(app, founded, tmp_path, second, said):
    before = counts(app)
    lines = ["张伟,NEW0000001,,zhangwei,worker,FT-LH,2026-01-01,", f"{second},finance,FT-LH,2026-01-01,"]
    answer = run(app, commands.import_people, staff(tmp_path, lines))
    assert (answer.exit_code, counts(app)) == (2, before)
    assert said in answer.stderr
