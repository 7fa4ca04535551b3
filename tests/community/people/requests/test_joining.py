"""Residents join by one link, and staff confirm them by their check numbers."""

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.joining import admit, apply, confirm, confirm_one, import_list, paste, read_chat_line
from builders.sole_community import PASSWORD, PLACE, activate, issue_codes, open_browser, run_wizard
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.audit_labels import AUDIT_LABELS
from micro_projects.supervision.audits.flags import audit_trail_queries

pytestmark = pytest.mark.essential  # most of these guard who gets an account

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
    return form.choices.get("chosen", []) if form else []


@pytest.mark.each_database
@pytest.mark.fast
def test_confirmed_phone_is_signed_in_and_returns_to_its_page(app, staff):
    browser, line = apply(app, "刘芳", "六号楼302室", "/register?next=/help")
    assert not is_signed_in(browser)
    residents = count_residents(app)
    staff.submit(paste(staff, [line]), "/confirm")
    welcome = browser.get("/join/status").text
    assert "刘芳已获确认" in welcome
    assert 'href="/help">继续刚才的事' in welcome
    assert is_signed_in(browser)
    assert count_residents(app) == residents


def test_confirmed_resident_is_signed_in_whenever_they_return_within_the_year(app, staff, clock):
    phones, lines = zip(*(apply(app, *resident) for resident in LISTED[:2]), strict=True)
    confirm(staff, lines)
    clock.forward(timedelta(days=364))
    assert is_signed_in(phones[0])
    clock.forward(timedelta(days=2))
    assert not is_signed_in(phones[1])


def test_waiting_page_says_how_far_the_application_is_and_whom_to_ask(app, staff):
    browser, line = apply(app, "刘芳", "6栋302")
    page = browser.get("/join/status?checked=1").text
    assert all(words in page for words in ("还差一步", "尚未确认。", "问发链接的工作人员"))
    assert "查看是否已确认" in browser.get(f"/c/{PLACE}").text
    assert "查看是否已确认" not in open_browser(app).get(f"/c/{PLACE}").text
    paste(staff, [line])
    assert "工作人员已收到您的核对号" in browser.get("/join/status").text


@pytest.mark.essential
def test_signed_in_resident_applies_for_a_relative_of_their_own_flat_only(app, staff):
    phone = admit(app, staff, "刘芳", "6栋302")
    form = phone.get("/join/relative").form("/relative")
    line = read_chat_line(
        phone.client.post(form.action, data=form.values | {"name": "马强", "household": "5栋101"})
    )
    assert line.startswith("马强 6栋302")
    confirm(staff, [line])
    welcome = phone.get("/join").text
    assert all(words in welcome for words in ("马强已获确认", "换成马强"))
    assert open_browser(app).get("/join/relative").path == "/join"


def test_applicant_of_another_flat_stays_off_the_phone_until_its_user_leaves(app, staff):
    phone, first = apply(app, "刘芳", "6栋302")
    second = read_chat_line(phone.submit("/join?applicant=new", name="张明", household="5栋101"))
    for line in (first, second):
        confirm_one(staff, line)
    assert "换成张明" not in phone.get("/join").text
    status = phone.get("/join/status")
    assert "本机已有他人登录" in status.text
    phone.submit(phone.submit(status, "/another"), "/sign-out")
    assert "张" in phone.get("/join").text.partition("join-done")[2][:600]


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


@pytest.mark.fast
def test_a_line_is_ticked_only_if_its_number_and_whole_name_fit(app, staff):
    _, line = apply(app, "张明", "5栋101")
    number = line[-6:]
    other_number = f"{(int(number) + 1) % 1_000_000:06d}"
    wrong = [f"张明华 5栋102 {number}", f"张明 {other_number}"]
    assert not list_choices(paste(staff, wrong))
    assert not paste(staff, [f"阿明 {number}"]).form("/confirm").values.get("chosen")
    (choice,) = list_choices(staff.submit(WAITING, lines=number))
    assert post_refused(staff, CONFIRM, {"lines": wrong[0], "chosen": choice}) == "match_changed"
    single = f"{WAITING}/{choice.partition(':')[0]}/confirm"
    answer = {"person": choice.partition(":")[2], "number": other_number}
    assert post_refused(staff, single, answer) == "wrong_check_number"


def test_doubtful_applications_are_never_confirmed_in_bulk(app, staff):
    admit(app, staff, "张明华", "5栋102")
    doubtful = [
        *[("张明", "5栋101")] * 2,  # competing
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


def test_listed_name_at_another_flat_or_misspelt_needs_an_answer(app, staff):
    page = paste(staff, [apply(app, *applicant)[1] for applicant in [("王伟", "3栋303"), ("刘方", "6栋302")]])
    assert not [name for name in page.form("/confirm").values if name.startswith("chosen")]
    assert [len(answers) for answers in list_questions(page).values()] == [4, 3]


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


@pytest.mark.parametrize("signs_out", [False, True])
def test_copied_application_cookie_is_useless_after_the_sign_in(app, staff, clock, signs_out):
    browser, line = apply(app, "刘芳", "6栋302")
    copy = copy_application(app, browser)
    confirm(staff, [line])
    assert is_signed_in(browser)
    if signs_out:
        browser.submit(browser.submit(browser.get("/account"), "/sign-out"), "/sign-out")
    else:
        clock.forward(timedelta(minutes=3))
    assert not is_signed_in(copy)


def copy_application(app, browser):
    copy = open_browser(app)
    copy.client.cookies.set("applied", browser.client.cookies.get("applied"))
    return copy


@pytest.mark.parametrize("is_copy_first", [False, True])
@pytest.mark.parametrize("kind", ["own", "household", "counter"])
def test_application_yields_one_sign_in_which_ends_for_every_copy(app, staff, kind, is_copy_first):
    browser = admit(app, staff, "刘芳", "6栋302") if kind == "household" else open_browser(app)
    if kind == "counter":
        browser.client.cookies.set("shared", "1")
    path, flat = ("/join/relative", {}) if kind == "household" else ("/join", {"household": "6栋302"})
    line = read_chat_line(browser.submit(path, name="马强", **flat))
    copy, late = copy_application(app, browser), copy_application(app, browser)
    confirm(staff, [line])
    for each in (copy, browser) if is_copy_first else (browser, copy):
        each.get("/join/status")
    assert is_signed_in(browser)
    assert is_signed_in(copy)
    token = re.search(r'name="csrf_token"[^>]*value="([^"]+)"', browser.get("/account").text)[1]
    browser.client.post("/sign-out", data={"csrf_token": token, "anyway": "1"})
    assert [is_signed_in(each) for each in (browser, copy, late)] == [False] * 3


def test_household_phone_retries_after_a_lost_response(app, staff):
    phone = admit(app, staff, "刘芳", "6栋302")
    confirm(staff, [read_chat_line(phone.submit("/join/relative", name="马强"))])
    lost = open_browser(app)
    lost.client.cookies.update(phone.client.cookies)
    assert all("换成马强" in each.get("/join/status").text for each in (lost, phone))


def test_role_holder_is_confirmed_only_by_an_administrator_and_chooses_a_password(app, staff):
    browser, line = apply(app, "林二", "3栋202")
    with pytest.raises(AssertionError, match="403"):
        confirm_one(activate(app, "王工"), line)
    assert "全部职权" in staff.get(re.search(rf"{WAITING}/[\w-]+", staff.get(WAITING).text)[0]).text
    confirm_one(staff, line)
    assert browser.submit("/join/status", password=PASSWORD).path == "/activate/done"
    assert 'data-mark="in_office"' in activate(app, "李监").get(f"/c/{PLACE}/admissions").text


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


def test_invitation_for_a_possible_double_becomes_an_application_and_is_spent(app):
    staff = run_wizard(app)
    for name, flat in LISTED[:2]:
        staff.submit(f"/c/{PLACE}/roll/new", name=name, household=flat)
    doubles = [
        ("张明", "5-1-101"),
        ("劉芳", "9-101"),
        ("刘方", "9-102"),
        ("老刘", "6-302"),
        ("蒋二", "6栋3O2"),
    ]
    residents = count_residents(app)
    for code, (name, flat) in zip(issue_codes(staff, len(doubles)), doubles, strict=True):
        apply(app, name, flat, code=code)
        probe = {"code": code, "name": "何苗", "household": "9栋901"}
        assert post_refused(open_browser(app), "/join", probe) == "invitation_invalid"
    assert count_residents(app) == residents


def test_invitation_becomes_an_application_once_a_list_is_imported(app, staff):
    (code,) = issue_codes(staff, 1)
    residents = count_residents(app)
    assert (
        open_browser(app).submit("/join", code=code, name="蒋二", household="9栋901").path == "/join/status"
    )
    assert count_residents(app) == residents
    assert "已用1个，未用0个" in staff.get(f"/c/{PLACE}/invitations").text


def test_bulk_refusal_keeps_rivals_until_the_entered_application_is_decided(app, staff):
    owners = [apply(app, *resident)[0] for resident in LISTED[:2]]
    lines = [apply(app, "刘芳", "6栋302")[1], apply(app, "胖哥", "5-101")[1]]
    paste(staff, lines)
    staff.submit(WAITING, "/clear")
    assert all('id="chat-line"' in owner.get("/join/status").text for owner in owners)
    assert not paste(staff, lines).form("/confirm").values.get("chosen")
    confirm_one(staff, lines[0])
    staff.submit(WAITING, "/clear")
    assert "未收到您的核对号" in owners[0].get("/join/status").text


def test_admission_under_another_name_is_warned_of_and_marked_with_both_names(app, staff):
    _, line = apply(app, "胖哥", "6-302")
    assert "请先向该居民本人核实" in paste(staff, [line]).text
    assert (
        "请先向该居民本人核实" in staff.get(re.search(rf"{WAITING}/[\w-]+", staff.get(WAITING).text)[0]).text
    )
    page = paste(staff, [line])
    staff.submit(page, "/confirm", **{name: answers[0] for name, answers in list_questions(page).items()})
    admit(app, staff, "張明", "5栋101")
    page = activate(app, "李监").get(f"/c/{PLACE}/admissions")
    marked = re.search(r'data-mark="other_name".*?</details>', page.text, re.DOTALL)[0]
    assert re.findall(r"(\w)\*\*", marked) == ["刘", "胖"]


def test_building_in_which_nobody_is_listed_is_pointed_out(app, staff):
    assert "没有这栋楼" in paste(staff, [apply(app, "马小军", "8栋101")[1]]).text
    assert "没有这栋楼" not in paste(staff, [apply(app, "何苗", "六号楼901")[1]]).text


def test_used_invitation_is_useless_to_anybody_else(app):
    (code,) = issue_codes(run_wizard(app), 1)
    holder, other = open_browser(app), open_browser(app)
    holder.submit("/join", code=code, name="何苗", household="9栋901")
    assert other.submit("/activate", code=code).path == "/join"
    for name, flat in (("白雪", "9栋901"), ("何苗", "9栋902")):
        assert (
            post_refused(other, "/join", {"code": code, "name": name, "household": flat})
            == "invitation_invalid"
        )
    assert holder.submit("/activate", code=code).path == "/activate/password"


def list_questions(page):
    """Return the answers offered for each applicant at an occupied flat, by field name."""
    return {name: values for name, values in page.form("/confirm").choices.items() if name != "chosen"}


def test_unlisted_applicants_at_an_occupied_flat_each_need_an_answer(app, staff):
    applicants = [("老刘", "6-302"), ("马强", "五栋101"), ("何苗", "9栋901"), ("小何", "九号楼901")]
    browsers, lines = zip(*(apply(app, name, flat) for name, flat in applicants), strict=True)
    residents = count_residents(app)
    page = paste(staff, lines)
    assert not [name for name in page.form("/confirm").values if name.startswith("chosen")]
    questions = list_questions(page)
    assert [len(answers) for answers in questions.values()] == [3, 3, 2, 2]
    as_listed, as_new, *_ = questions
    staff.submit(page, "/confirm", **{as_listed: questions[as_listed][0], as_new: questions[as_new][1]})
    assert count_residents(app) == residents + 1
    assert [is_signed_in(browser) for browser in browsers] == [True, True, False, False]


def test_one_resident_is_never_given_to_two_applicants(app, staff):
    lines = [apply(app, name, "6-302")[1] for name in ("老刘", "刘女士")]
    chosen = [answers[0] for answers in list_questions(paste(staff, lines)).values()]
    fields = {"lines": "\n".join(lines), "chosen": chosen}
    assert post_refused(staff, CONFIRM, fields) == "resident_chosen_twice"
    admit(app, staff, "劉芳", "6-302")
    assert post_refused(staff, CONFIRM, fields | {"chosen": chosen[0]}) == "match_changed"
    residents = count_residents(app)
    confirm_one(staff, lines[0])  # a recovery
    assert count_residents(app) == residents


def test_no_line_vanishes(app, staff):
    line = apply(app, "刘芳", "6栋302")[1]
    page = paste(staff, [line, "韩梅 我也参加", f"又发一次 {line}"])
    assert len(page.form("/confirm").values["chosen"]) == 1
    assert "<li>2. 韩梅 我也参加" in page.text
    assert "<li>3. 又发一次" in page.text


def test_audit_trail_names_applicants_as_residents(app, staff):
    apply(app, "何苗", "9栋901")[0].submit("/join/status", "/withdraw")
    admit(app, staff, "刘芳", "6栋302")
    with app.app_context():
        rows = audit_trail_queries.list_entries([place_queries.place(PLACE).path], 0, 6, act="people.")
    assert {row.unnamed for row in rows if row.person_id is None} == {"未登录的居民"}
    assert {row.act for row in rows} <= AUDIT_LABELS.keys()


def test_interrupted_invitation_continues_only_in_its_browser_until_staff_confirm_another(app):
    staff = run_wizard(app)
    (code,) = issue_codes(staff, 1)
    details = {"code": code, "name": "何苗", "household": "9栋901"}
    first, second = open_browser(app), open_browser(app)
    first.submit("/join", **details)
    page = second.submit("/join", **details)
    assert "已在另一个浏览器中使用" in page.text
    assert not is_signed_in(second)
    assert first.submit("/join", **details).path == "/activate/password"
    confirm(staff, [read_chat_line(page)])
    assert is_signed_in(second)
    assert post_refused(first, "/join", details) == "invitation_invalid"


def test_helping_a_neighbour_never_enrols_the_helper(app):
    (code,) = issue_codes(run_wizard(app), 1)
    member = activate(app, "周四")
    neighbour = {"code": code, "name": "郑奶奶", "household": "8栋101"}
    assert post_refused(member, "/join", neighbour) == "signed_in_already"
    assert member.submit(member.submit("/join", "/another"), **neighbour).path == "/activate/password"
