"""People who share a phone can object, read the answer and appeal, and keep that from each other."""

from datetime import timedelta

import pytest
from lxml import html

from builders.objections import Objecting, latest_notice
from builders.phones import admit_phone, move_in_together, read_cookie
from builders.proposals import Story
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.sign_in import resident_actions
from micro_projects.community.people.sign_in.resident_views import remember_resident
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
TEXT = "长椅挡住了我家的窗。"
OWN = "/me/objections"


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded).begin()


@pytest.fixture
def notice(story):
    proposal = story.screened()
    while log_queries.newest(proposal.id, "D1") is None:
        story.pass_days(1)
    return latest_notice(proposal, "D1")


@pytest.fixture
def couple(notice):
    """A wife and her husband. He is the last to be admitted, and so signed in."""
    return move_in_together("resident02", "resident01")


def file(phone, notice, **code):
    typed = {"about": "procedure", "text": TEXT, "shielded": "y", **code}
    return phone.post(f"/notices/{notice.code}/object", data=typed)


def hand_over_and_back(phone, couple):
    for person_id in couple:
        phone.post("/account/switch", data={"person": person_id})


@pytest.mark.each_database
def test_objector_reads_the_answer_and_appeals_only_with_the_code(story, notice, couple):
    phone = admit_phone(story.app, *couple)
    assert html.fromstring(phone.get(f"/notices/{notice.code}/object").text).xpath(
        "//*[@name='shielded'][@checked]"
    )
    assert file(phone, notice).status_code == 422
    url = file(phone, notice, reading_code="２４６ ８１０").location
    assert TEXT in phone.get(url).text
    staff = Objecting(story)
    staff.decides(staff.takes_up(url), "rejected")

    hand_over_and_back(phone, couple)
    assert TEXT not in phone.get(url).text
    assert url.rpartition("/")[2] not in phone.get("/me").text + phone.get(OWN).text
    assert phone.post(f"{url}/appeal", data={"text": "不服。"}).refusal == "shared_phone"
    assert phone.post(OWN, data={"reading_code": "111111"}).status_code == 422

    assert url in phone.post(OWN, data={"reading_code": "246810"}, follow_redirects=True).text
    page = phone.get(url).text
    assert page.index("第一次答复") < page.index("如不同意答复")
    assert phone.post(f"{url}/appeal", data={"text": "不服。"}).status_code == 303
    assert "提出人已申请复核" in phone.get(url).text
    story.clock.forward(timedelta(minutes=20))
    assert TEXT not in phone.get(url).text


def test_closing_hides_the_objection_until_the_code_is_typed_again(story, notice, couple):
    phone = admit_phone(story.app, *couple)
    url = file(phone, notice, reading_code="246810").location
    assert f"{OWN}/close" in phone.get(url).text
    assert phone.post(f"{OWN}/close").status_code == 303
    assert TEXT not in phone.get(url).text
    assert url not in phone.get(OWN).text
    assert phone.post(OWN, data={"reading_code": "246810"}).location == OWN
    assert TEXT in phone.get(url).text


def test_housemate_cannot_reset_guess_or_provoke_the_code(story, notice, couple):
    phone = admit_phone(story.app, *couple)
    url = file(phone, notice, reading_code="246810").location
    assert phone.post(f"{OWN}/close").status_code == 303
    assert phone.post(f"{OWN}/code", data={"reading_code": "111111"}).refusal == "shared_phone"
    assert file(phone, notice, reading_code="111111").location != url  # a refusal would reveal his
    assert TEXT not in phone.get(url).text
    guesses = [phone.post(OWN, data={"reading_code": f"00000{n}"}).status_code for n in range(6)]
    assert guesses == [422] * 5 + [429]


def add_to_phone(phone, person_id):
    """Staff confirm somebody who applied on this phone."""
    app = phone.application
    cookies = {"Cookie": f"remembered={read_cookie(phone)}"}
    with app.app_context(), app.test_request_context(headers=cookies):
        with begin_write() as now:
            account = resident_actions.open_without_password(person_id, now)
        assert remember_resident(account, now)
        response = app.process_response(app.response_class())
    for line in response.headers.getlist("Set-Cookie"):
        phone.set_cookie(*line.split(";")[0].split("=", 1), domain=phone.get("/").request.host.split(":")[0])


def test_objection_from_before_the_phone_was_shared_gets_its_code_before_the_handover(story, notice, couple):
    wife, husband = couple
    phone = admit_phone(story.app, husband)
    url = file(phone, notice).location
    add_to_phone(phone, wife)

    assert TEXT not in phone.get(url).text
    assert "请现在就设置保密码" in phone.get("/me").text
    assert phone.post(f"{OWN}/code", data={"reading_code": "246810"}).status_code == 303
    hand_over_and_back(phone, couple)
    phone.post(OWN, data={"reading_code": "246810"})
    assert TEXT in phone.get(url).text


@pytest.mark.parametrize("ending", ["filing", "closing", "waiting"])
def test_leave_to_set_a_code_ends(story, notice, couple, ending):
    wife, husband = couple
    phone = admit_phone(story.app, husband)
    add_to_phone(phone, wife)
    assert f"{OWN}/code" in phone.get("/me").text
    if ending == "filing":
        file(phone, notice, reading_code="111111")
    elif ending == "closing":
        phone.post(f"{OWN}/close")
    else:
        story.clock.forward(timedelta(minutes=20))
    assert f"{OWN}/code" not in phone.get("/me").text
    assert phone.post(f"{OWN}/code", data={"reading_code": "999999"}).refusal == "shared_phone"


def test_only_a_recovery_replaces_a_code_on_a_shared_phone(story, notice, couple):
    wife, husband = couple
    phone = admit_phone(story.app, husband)
    url = file(phone, notice).location
    phone.post(f"{OWN}/code", data={"reading_code": "111111"})
    add_to_phone(phone, wife)
    assert phone.post(f"{OWN}/code", data={"reading_code": "999999"}).status_code == 303
    assert phone.post(OWN, data={"reading_code": "999999"}).status_code == 422
    assert url in phone.post(OWN, data={"reading_code": "111111"}, follow_redirects=True).text

    add_to_phone(phone, husband)
    assert phone.post(f"{OWN}/code", data={"reading_code": "222222"}).status_code == 303
    assert url in phone.post(OWN, data={"reading_code": "222222"}, follow_redirects=True).text


def test_refused_form_sent_again_after_closing_shows_no_text(story, notice, couple):
    phone = admit_phone(story.app, *couple)
    page = phone.get(f"/notices/{notice.code}/object")
    form = html.fromstring(page.text).xpath("//form[.//textarea]")[0]
    sent = {name: form.fields[name] for name in ("csrf_token", "once")}
    phone.environ_base["HTTP_REFERER"] = page.request.url
    assert TEXT in file(phone, notice, **sent).text
    phone.post(f"{OWN}/close")
    assert TEXT not in file(phone, notice, **sent).text


def test_receipt_prints_only_while_the_objection_is_open(story, notice, couple):
    phone = admit_phone(story.app, *couple)
    url = file(phone, notice, reading_code="246810").location
    assert phone.get(f"{url}/slip").status_code == 200
    phone.post(f"{OWN}/close")
    assert phone.get(f"{url}/slip").refusal == "shared_phone"


def test_code_is_not_called_optional(story, couple):
    phone = admit_phone(story.app, couple[0])
    for path in (OWN, f"{OWN}/code"):
        assert html.fromstring(phone.get(path).text).xpath("normalize-space(//main//label)") == "保密码"


@pytest.mark.each_database
def test_home_signals_public_news_until_it_is_opened_but_never_an_objection(story, notice, couple):
    wife, husband = couple

    def read_sign():
        return html.fromstring(phone.get("/", follow_redirects=True).text).xpath(
            "string(//*[@data-phone-news])"
        )

    phone = admit_phone(story.app, *couple)
    assert people_queries.secret(husband, "name") in read_sign()
    phone.post("/account/switch", data={"person": wife})
    assert people_queries.secret(husband, "name") in read_sign()
    phone.post("/account/switch", data={"person": husband})
    assert "已收到，编号" in phone.post("/me/news", follow_redirects=True).text
    assert people_queries.secret(husband, "name") not in read_sign()

    staff = Objecting(story)
    staff.decides(staff.takes_up(file(phone, notice, reading_code="246810").location), "rejected")
    assert people_queries.secret(husband, "name") not in read_sign()
