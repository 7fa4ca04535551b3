"""Staff work through a pasted 接龙 of a council whose list has units, namesakes and former residents."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.joining import apply, confirm, import_list, paste, read_chat_line
from builders.sole_community import PLACE, activate, issue_codes, open_browser, run_wizard
from micro_projects.community.people import pending_files
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

LISTED = [
    ("刘芳", "6栋1单元302"),
    ("马强", "6栋1单元302"),
    ("张明", "6栋1单元101"),
    ("王伟", "6栋1单元102"),
    ("高丽", "6栋1单元201"),
    ("罗军", "6栋1单元202"),
    ("王伟", "7栋2单元301"),
    ("梁勇", "7栋2单元302"),
]


@pytest.fixture
def staff(app):
    admin = run_wizard(app)
    import_list(admin, LISTED)
    return admin


def list_ticked(page):
    """Return the names of those who are ticked in advance."""
    return re.findall(r"checked>\s*<span>\s*(\w+)", page.text)


def list_single_pages(page):
    section = page.text.partition("<h2>须逐个核实</h2>")[2].partition("</section>")[0]
    return {name: url for url, name in re.findall(r'<a href="([^"]+)">(\w+)', section)}


def find_entry(app, name):
    with app.app_context():
        (resident,) = find_namesakes(place_queries.place(PLACE).id, [name])[name]
        return resident.entry


@pytest.mark.each_database
@pytest.mark.essential
def test_nicknames_families_and_a_missing_unit_are_confirmed_in_one_submission(app, staff):
    phone, wife = apply(app, "刘芳", "302", building="6栋1单元")
    husband = read_chat_line(phone.submit("/join?applicant=new", name="马强", household="6栋302"))
    others = [
        apply(app, *resident)[1] for resident in [("王伟", "6-102"), ("高丽", "6栋201"), ("罗军", "6栋202")]
    ]
    lines = [
        f"6-302芳芳 {wife} {husband}",
        f"幸福花开 {others[0]}[强]",
        f"高丽{others[1]}",
        f"Amy {others[2][-6:]}",
    ]
    page = paste(staff, lines)
    assert list_ticked(page) == ["刘芳", "马强", "王伟", "高丽"]
    assert "没有写申请人的姓名" in page.text
    done = staff.submit(page, "/confirm", chosen=page.form("/confirm").choices["chosen"])
    assert "已确认 5 人" in done.text


def test_paste_is_kept_and_whoever_was_left_out_is_not_ticked_again(app, staff):
    lines = [apply(app, *resident)[1] for resident in LISTED[2:5]]
    page = paste(staff, [lines[0], lines[1], f"7-302阿勇 {lines[2]}", "韩梅 我也参加", "罗军 000000"])
    assert list_ticked(page) == ["张明", "王伟"]
    page = staff.submit(page, "/confirm", chosen=page.form("/confirm").values["chosen"][:1])
    assert list_ticked(page) == []

    single = staff.get(list_single_pages(page)["高丽"])
    assert "这一行提到：7栋2单元302" in single.text
    action = re.search(r'action="([^"]+/confirm[^"]*)"', single.text)[1]
    form = single.form("/confirm")
    answers = form.values | {"person": form.choices["person"][0], "number": lines[2][-6:]}
    back = staff.client.post(action, data=answers).text
    assert "已确认 2 人" in back
    assert all(words in back for words in (lines[1], "4. 韩梅 我也参加", "000000 没有此核对号"))
    assert "checked>" not in back


def test_expired_paste_is_asked_for_again(app, staff):
    page = paste(staff, [apply(app, *LISTED[0])[1]])
    with app.app_context():
        pending_files.drop(page.form("/confirm").values["chat"][0])
    assert (
        "请重新粘贴" in staff.get(f"/c/{PLACE}/requests?chat={page.form('/confirm').values['chat'][0]}").text
    )
    assert "已确认 1 人" in staff.submit(page, "/confirm").text


@pytest.mark.essential
def test_one_phone_applying_for_several_flats_is_set_apart_even_later(app, staff):
    phone, own = apply(app, "张明", "6栋101")
    confirm(staff, [own])
    phone.client.cookies.delete("applied")
    second = read_chat_line(phone.submit("/join", name="高丽", household="6栋201"))
    page = paste(staff, [second, apply(app, "罗军", "6栋202")[1]])
    assert list_ticked(page) == ["罗军"]
    assert list(list_single_pages(page)) == ["高丽"]
    assert "这部手机还申请过：6栋1单元101" in page.text


def test_one_nickname_for_several_flats_is_not_ticked_but_a_common_word_is(app, staff):
    nicknames = ["强哥", "强哥302", "6-201业主", "业主", "业主"]
    residents = [LISTED[index] for index in (2, 3, 4, 5, 7)]
    lines = [f"{nickname} {apply(app, *row)[1]}" for nickname, row in zip(nicknames, residents, strict=True)]
    page = paste(staff, lines)
    assert list_ticked(page) == ["高丽", "罗军", "梁勇"]
    assert "同一昵称还替6栋1单元102发了核对号" in page.text


def test_line_with_a_wrong_or_missing_number_leads_to_the_application(app, staff):
    numbers = [apply(app, *resident)[1][-6:] for resident in (LISTED[2], LISTED[4])]
    page = paste(staff, ["发起人", "张明 6栋101 核对号 000000", "高丽 6栋201"])
    assert "对不上 2 处" in page.text
    assert all(f"{name}（{flat}）有申请在等待" in page.text for name, flat in (LISTED[2], LISTED[4]))
    assert not any(number in page.text for number in numbers)
    assert page.form("/confirm") is None


def test_withdrawn_mistake_is_not_held_against_the_phone(app, staff):
    phone, mistaken = apply(app, "张明", "6栋201")
    phone.submit("/join/status", "/withdraw")
    page = paste(staff, [mistaken, read_chat_line(phone.submit("/join", name="张明", household="6栋101"))])
    assert list_ticked(page) == ["张明"]
    assert f"{mistaken[-6:]} 该申请已撤回" in page.text


@pytest.mark.essential
def test_one_name_at_two_flats_is_not_ticked_twice(app, staff):
    first, second = (apply(app, "王伟", flat)[1] for flat in ("6栋102", "7栋301"))
    assert list_ticked(paste(staff, [first, second])) == []
    confirm(staff, [first])
    page = paste(staff, [second])
    assert list_ticked(page) == []
    assert "6栋1单元102的同名居民已有账号" in page.text


def test_relative_joins_the_listed_flat_once_known_to_live_there(app, staff):
    page = paste(staff, [apply(app, "孙丽", "6 302")[1]])
    assert "确知住在6栋1单元302且已成年" in page.text
    ((question, answers),) = page.form("/confirm").choices.items()
    staff.submit(page, "/confirm", **{question: next(answer for answer in answers if "1单元" in answer)})
    assert find_entry(app, "孙丽").household == "6栋1单元302"


@pytest.mark.essential
def test_form_offers_only_imported_buildings_of_five_flats(app, clock, staff):
    clock.forward(timedelta(minutes=1))
    for door in range(401, 406):
        staff.submit(
            f"/c/{PLACE}/roll/new", name=f"邓{'甲乙丙丁戊'[door - 401]}", household=f"7栋2单元{door}"
        )
    form = open_browser(app).get("/join").form("/join")
    assert form.choices["building"] == ["", "6栋1单元", "elsewhere"]
    assert "后街12号" in apply(app, "何苗", "后街12号", building="elsewhere")[1]
    for building in ("", "7栋2单元"):
        with pytest.raises(AssertionError, match="422"):
            apply(app, "何苗", "302", building=building)


def remove(app, name, reason):
    entry = find_entry(app, name)
    with app.app_context(), begin_write() as at:
        worker = people_queries.actor(db.session.scalar(select(Person.id).filter_by(public_name="王工")), at)
        remove_from_roll(worker, place_queries.place(PLACE), entry, reason, at)
    return entry


def test_removed_resident_is_pointed_out_and_restored_as_the_same_person(app, staff):
    old_phone, line = apply(app, "张明", "6栋101")
    confirm(staff, [line])
    old_phone.get("/join/status")
    entry = remove(app, "张明", "迁出本社区")
    phone, line = apply(app, "张明", "6栋101")
    page = paste(staff, [line])
    assert page.form("/confirm") is None
    assert "移出名册，原因：迁出本社区" in page.text
    staff.submit(list_single_pages(page)["张明"], "/confirm", person=entry.person_id, number=line[-6:])
    assert find_entry(app, "张明").id == entry.id
    assert phone.get("/account").path != "/sign-in"
    assert old_phone.get("/account").path != "/account"


def test_invitation_code_does_not_bring_a_removed_resident_back(app):
    staff = run_wizard(app)
    staff.submit(f"/c/{PLACE}/roll/new", name="张明", household="9栋901")
    remove(app, "张明", "去世")
    (code,) = issue_codes(staff, 1)
    assert "原因：去世" in paste(staff, [apply(app, "张明", "9栋901", code=code)[1]]).text


@pytest.mark.essential
def test_ended_application_keeps_no_link_to_the_roll_or_the_phone(app, staff):
    apply(app, *LISTED[0])[0].submit("/join/status", "/withdraw")
    apply(app, *LISTED[2])
    auditor = activate(app, "李监")
    assert "6栋1单元101" in auditor.get(f"/c/{PLACE}/admissions").text
    staff.submit(f"/c/{PLACE}/requests", "/clear")
    assert "6栋1单元" not in auditor.get(f"/c/{PLACE}/admissions").text
    with app.app_context():
        kept = db.session.execute(select(JoinApplication.person_id, JoinApplication.phone_mac)).all()
    assert kept == [(None, None)] * 2
