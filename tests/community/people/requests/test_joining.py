"""Residents join by one link, and staff confirm them by their check numbers."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.joining import admit, apply, confirm, confirm_one, import_list, paste
from builders.sole_community import PASSWORD, PLACE, activate, issue_codes, open_browser, run_wizard
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.requests import join_rules
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db

WAITING = f"/c/{PLACE}/requests"
CONFIRM = f"/c/{PLACE}/admissions/confirm"
LISTED = [
    ("刘芳", "6栋302"),
    ("张明", "5栋101"),
    ("张明华", "5栋102"),
    ("王伟", "1栋101"),
    ("王伟", "2栋202"),
]


@pytest.fixture
def staff(app):
    admin = run_wizard(app)
    import_list(admin, LISTED)
    return admin


def count_residents(app):
    with app.app_context():
        return people_queries.roll_size(place_queries.place(PLACE).id)


def is_signed_in(browser):
    return browser.get("/account").path == "/account"


def post_refused(browser, path, fields):
    """Post fields that no page offers, and return the refusal's code."""
    token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', browser.get("/join").text)[1]
    response = browser.client.post(path, data=fields | {"csrf_token": token})
    return re.search(r'data-refusal="([^"]+)"', response.text)[1]


def list_choices(page):
    form = page.form("/confirm")
    return form.choices["chosen"] if form else []


@pytest.mark.each_database
def test_confirmed_phone_is_signed_in_and_returns_to_its_page(app, staff):
    browser, line = apply(app, "刘芳", "六号楼302室", "/register?next=/help")
    assert not is_signed_in(browser)
    residents = count_residents(app)
    staff.submit(paste(staff, [line]), "/confirm")
    assert browser.get("/join/status").path == "/help"
    assert is_signed_in(browser)
    assert count_residents(app) == residents


def test_form_answers_alike_whoever_is_listed_and_staff_pages_hold_no_number(app, staff):
    pages = []
    for name in ("刘芳", "何苗"):
        browser, line = apply(app, name, "6栋302")
        pages.append(re.sub(r"\d{6}", "", browser.get("/join/status").text).replace(name, ""))
        waiting = staff.get(WAITING)
        assert line[-6:] not in waiting.text
        assert line[-6:] not in staff.get(re.findall(rf"{WAITING}/[\w-]+", waiting.text)[-1]).text
    main_texts = [re.sub("<[^>]+>", "", page[page.index("<main") :]) for page in pages]
    assert main_texts[0] == main_texts[1]


def test_a_line_confirms_only_if_its_number_and_whole_name_fit(app, staff):
    _, line = apply(app, "张明", "5栋101")
    number = line[-6:]
    other_number = f"{(int(number) + 1) % 1_000_000:06d}"
    wrong = [f"张明华 5栋102 {number}", f"张明 {other_number}", number, f"张明 {number} {other_number}"]
    assert not list_choices(paste(staff, wrong))
    (choice,) = list_choices(staff.submit(WAITING, lines=number))
    assert post_refused(staff, CONFIRM, {"lines": wrong[0], "chosen": choice}) == "match_changed"
    single = f"{WAITING}/{choice.partition(':')[0]}/confirm"
    answer = {"person": choice.partition(":")[2], "number": other_number}
    assert post_refused(staff, single, answer) == "wrong_check_number"


def test_doubtful_applications_are_never_confirmed_in_bulk(app, staff):
    admit(app, staff, "张明华", "5栋102")
    doubtful = [
        *[("张明", "5栋101")] * 2,  # competing
        ("王伟", "1栋101"),  # has a namesake
        ("刘芳", "6-1-302"),  # perhaps the same flat
        ("张明华", "5栋102"),  # has an account
        ("王工", "7栋701"),  # holds a role
    ]
    lines = [apply(app, name, flat)[1] for name, flat in doubtful]
    page = paste(staff, lines)
    assert not list_choices(page)
    tokens = re.findall(rf"{WAITING}/([\w-]+)", page.text)
    assert len(tokens) == len(doubtful)
    person = staff.get(f"{WAITING}/{tokens[0]}").form("/confirm").choices["person"][0]
    forged = {"lines": lines[0], "chosen": f"{tokens[0]}:{person}"}
    assert post_refused(staff, CONFIRM, forged) == "match_changed"


def test_somebody_not_listed_is_added_only_when_ticked(app, staff):
    browser, line = apply(app, "何苗", "9栋901")
    residents = count_residents(app)
    assert not paste(staff, [line]).form("/confirm").values.get("chosen")
    confirm(staff, [line])
    assert is_signed_in(browser)
    assert count_residents(app) == residents + 1


def test_recovery_adds_nobody_and_ends_the_earlier_sign_in(app, staff):
    old_phone = admit(app, staff, "刘芳", "6栋302")
    residents = count_residents(app)
    new_phone, line = apply(app, "刘芳", "6-1-302", recovery="y")
    page = staff.get(re.search(rf"{WAITING}/[\w-]+", staff.get(WAITING).text)[0])
    assert "0" not in page.form("/confirm").choices["person"]
    confirm_one(staff, line)
    assert new_phone.get("/join/status").path == "/account/review"
    assert not is_signed_in(old_phone)
    assert count_residents(app) == residents


def test_recovery_voids_a_confirmation_that_was_not_used_yet(app, staff):
    impostor, line = apply(app, "刘芳", "6栋302")
    confirm(staff, [line])
    confirm_one(staff, apply(app, "刘芳", "6栋302")[1])
    assert not is_signed_in(impostor)


def test_copied_application_cookie_is_useless_after_the_sign_in(app, staff, clock):
    browser, line = apply(app, "刘芳", "6栋302")
    copy = open_browser(app)
    copy.client.cookies.set("applied", browser.client.cookies.get("applied"))
    confirm(staff, [line])
    assert is_signed_in(browser)
    clock.forward(timedelta(minutes=3))
    assert not is_signed_in(copy)


def test_role_holder_is_confirmed_only_by_an_administrator_and_chooses_a_password(app, staff):
    browser, line = apply(app, "林二", "3栋202")
    with pytest.raises(AssertionError, match="403"):
        confirm_one(activate(app, "王工"), line)
    confirm_one(staff, line)
    assert browser.submit("/join/status", password=PASSWORD).path == "/activate/done"


def test_auditor_sees_who_admitted_refused_and_left_waiting(app, staff):
    worker = activate(app, "王工")
    admit(app, worker, "刘芳", "6栋302")
    paste(worker, [apply(app, "张明", "5栋101")[1]])
    refused, _ = apply(app, "何苗", "9栋901")
    staff.submit(WAITING, "/clear")
    assert "未收到您的核对号" in refused.get("/join/status").text
    page = activate(app, "李监").get(f"/c/{PLACE}/admissions")
    rows = [" ".join(re.sub("<[^>]+>", " ", row).split()) for row in page.text.split("<tr")[2:]]
    assert re.match(r".*5栋101 已收到核对号，尚未确认 王工", rows[0])
    assert re.match(r".*何\S* 不予办理.* 陈一", rows[1])
    assert re.match(r".*6栋302 已确认，名册原有 王工", rows[2])
    assert worker.client.get(f"/c/{PLACE}/admissions").status_code == 403


def test_withdrawn_application_keeps_no_details_and_can_be_made_again(app, staff):
    browser, line = apply(app, "刘方", "6栋302")
    assert browser.submit("/join/status", "/withdraw").path == "/join"
    assert not list_choices(paste(staff, [line]))
    with app.app_context():
        assert db.session.scalars(select(PersonRequest.sealed)).all() == [None]


def test_invitation_for_a_possible_double_becomes_an_application(app, staff):
    (code,) = issue_codes(staff, 1)
    residents = count_residents(app)
    for flat in ("五栋101", "5-1-101", "101"):
        apply(app, "张明", flat, code=code)
    assert count_residents(app) == residents


def test_interrupted_invitation_continues_at_the_password(app, staff):
    (code,) = issue_codes(staff, 1)
    for _ in range(2):
        page = open_browser(app).submit("/join", code=code, name="何苗", household="9栋901")
        assert page.path == "/activate/password"


def test_helping_a_neighbour_never_enrols_the_helper(app, staff):
    (code,) = issue_codes(staff, 1)
    member = activate(app, "周四")
    neighbour = {"code": code, "name": "郑奶奶", "household": "8栋101"}
    assert post_refused(member, "/join", neighbour) == "signed_in_already"
    assert member.submit(member.submit("/join", "/another"), **neighbour).path == "/activate/password"


@pytest.mark.parametrize(
    ("pasted", "numbers"),
    [
        ("１．刘芳 ６栋３０２ 核对号 ０１２３４５", ["012345"]),
        ("012 345", ["012345"]),
        ("刘芳 012345 13800000000", ["012345"]),
    ],
)
def test_check_numbers_are_read_as_people_type_them(pasted, numbers):
    assert [line.number for line in join_rules.read_chat(pasted)] == numbers
