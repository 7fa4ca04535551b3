"""The operator's name, logo and pages reach pages, prints and messages, but not signed text."""

import re
from io import BytesIO
from types import SimpleNamespace

import pypdfium2
import pytest
from flask_babel import gettext
from PIL import Image
from sqlalchemy import event

from builders.visitors import Visits
from micro_projects.community.messaging.rules import TEST_TEXT
from micro_projects.community.messaging.sending import compose_message
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.activation.slip_pdf import slips
from micro_projects.community.places.queries import community
from micro_projects.community.site import queries
from micro_projects.cycles.hooks import OPENING_MOTION
from micro_projects.cycles.labels import name_batch
from micro_projects.deliberation.council.motions.actions import is_among
from micro_projects.deliberation.council.sessions.stored_messages import facts_of, format_stored_message
from micro_projects.disclosure.log.event_listeners import CYCLE_ENDED
from micro_projects.disclosure.notices import display
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import AgendaDue, build_message, translate_message
from micro_projects.web.pdf import documents
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(inside, clock):
    return Visits(inside, clock)


DETAILS = {
    "programme": "民生大盆菜",
    "programme_en": "Big Bowl",
    "operator": "示范区民政局",
    "contact": "0755-00000000",
    "icp_number": "粤ICP备00000000号",
    "police_number": "粤公网安备00000000000000号",
}


def draw_logo():
    stream = BytesIO()
    Image.new("RGB", (90, 90), "red").save(stream, "PNG")
    return BytesIO(stream.getvalue()), "logo.png"


def test_identity_appears_in_both_layouts_and_languages_until_cleared(visits):
    assert queries.list_unset() == ["operator", "contact", "ICP filing number", "police filing number"]
    assert "网站名称和运营单位" in visits.sees(
        "admin", visits.app.url_map.bind("").build("people.administration")
    )
    visits.presses("admin", "/admin/site", "/admin/site", **DETAILS)
    assert queries.list_unset() == []
    for size in ("large", "normal"):
        visits.sends("", visits.app.url_map.bind("").build("front.preferences"), size=size)
        page = visits.sees("", "/c/FT-LH")
        assert [name for name, value in DETAILS.items() if value not in page] == ["programme_en"]
        assert "微实事" not in page
    assert "· Big Bowl</title>" in visits.browser("").get("/about", headers={"Accept-Language": "en"}).text
    visits.presses("admin", "/admin/site", "/admin/site", programme="")
    assert "民生微实事" in visits.sees("", "/about")


def test_another_worker_sees_a_change_and_then_stops_asking_the_database(visits):
    visits.sees("", "/about")
    other_workers_cache = visits.app.extensions["site_identity"]
    visits.sends("admin", "/admin/site", **DETAILS)
    visits.app.extensions["site_identity"] = other_workers_cache
    assert "民生大盆菜" in visits.sees("", "/about")
    statements = []
    event.listen(db.engine, "before_cursor_execute", lambda *call: statements.append(call[2]))
    visits.sees("", "/privacy")
    assert [statement for statement in statements if "site_" in statement] == []


def test_signed_sentences_and_user_text_keep_their_wording(visits):
    written = build_message(CYCLE_ENDED, year=2026)

    def read_signed():
        for lang in ("zh", "en"):
            with visits.app.app_context(), visits.app.test_request_context(headers={"Accept-Language": lang}):
                yield display.sentence(SimpleNamespace(sentence=CYCLE_ENDED, shown_facts='{"year":2026}'))
                yield format_stored_message(CYCLE_ENDED, '{"year":2026}')
                yield written.chinese()
                yield gettext("我家门口的民生微实事")

    before = list(read_signed())
    visits.sends("admin", "/admin/site", **DETAILS)
    assert list(read_signed()) == before


def test_new_sentence_keeps_the_name_under_which_it_was_written(visits):
    visits.sends("admin", "/admin/site", **DETAILS | {"programme": "幸福微实事"})
    with visits.app.app_context(), visits.app.test_request_context():
        written = build_message(CYCLE_ENDED, year=2026)
        assert translate_message(written).startswith("2026年度幸福微实事结束")
    visits.sends("admin", "/admin/site", **DETAILS)
    with visits.app.app_context(), visits.app.test_request_context():
        assert format_stored_message(CYCLE_ENDED, facts_of(written)) == written.chinese()
        assert written.chinese().startswith("2026年度幸福微实事结束")


def test_renaming_leaves_a_circulated_opening_motion_valid(visits):
    def build_motion(year):
        with visits.app.app_context():
            return name_batch(2, build_message(OPENING_MOTION, year=year))

    old = build_motion(2026)
    item = SimpleNamespace(
        subject_id=1, paper_hash=None, text=old.msgid, text_facts=facts_of(old), text_zh=old.chinese()
    )
    visits.sends("admin", "/admin/site", **DETAILS)
    for year in (2026, 2027):
        motion = build_motion(year)
        assert "民生大盆菜" in motion.chinese()
        assert is_among(item, [AgendaDue(Subject("cycle", 1), "", motion, motion)]) == (year == 2026)


def test_mail_names_the_programme_and_the_operator(visits):
    visits.sends("admin", "/admin/site", **DETAILS)
    dispatch = SimpleNamespace(channel="mail", key="test", said="", sealed=None)
    message = compose_message(dispatch, [{"msgid": TEST_TEXT, "facts": {}, "url": ""}], "")
    assert message.subject.startswith("民生大盆菜：")
    assert message.text == "这是民生大盆菜的测试消息，无需回复。\n\n示范区民政局 · 0755-00000000"


def test_prints_carry_the_identity_and_slips_link_the_notice(visits, founded, clock):
    visits.sends("admin", "/admin/site", **DETAILS, new_logo=draw_logo())
    with visits.app.test_request_context():
        document = documents.Document("签到表", "莲花社区", "S1", clock.now(), [documents.prose("正文")])
        sheet = documents.send_pdf(lambda: document, "sheet").data
        slip = slips(community("FT-LH"), {founded.actor("resident01", clock.now()).id: "A" * 12}, clock.now())
    assert b"/DCTDecode" in sheet
    for pdf in (sheet, slip):
        text = re.sub(r"[\s\u200b]", "", pypdfium2.PdfDocument(pdf)[0].get_textpage().get_text_bounded())
        assert "民生大盆菜" in text
        assert "示范区民政局" in text
    assert "/privacy" in text


def test_logo_is_reencoded_kept_and_removed(visits):
    refused = visits.sends("admin", "/admin/site", 422, **DETAILS, new_logo=(BytesIO(b"<svg/>"), "logo.svg"))
    assert DETAILS["operator"] in refused
    visits.sends("admin", "/admin/site", new_logo=draw_logo())
    visits.sends("admin", "/admin/site", **DETAILS)
    url = re.search(r'class="logo" src="([^"]+)"', visits.browser("").get("/about").text)[1]
    assert Image.open(BytesIO(visits.browser("").get(url).data)).format == "JPEG"
    visits.sends("admin", "/admin/site", remove_logo="y")
    visits.sees("", url, 404)


def test_a_name_that_would_break_messages_is_refused(visits):
    for name in ("100%满意", "${code}", "{a|b}", "<b>"):
        assert read_refusal(visits.sends("admin", "/admin/site", 422, programme=name)) == "bad_programme_name"
    assert queries.read_identity().programme == ""


def test_edited_text_stays_text(visits):
    text = "<i>100%</i> {{ 7*7 }} %(years)d"
    for login in ("", "admin"):
        visits.browser(login).inspect = False  # it would take this text for unfilled placeholders
    visits.sends("admin", "/admin/site", operator=text)
    assert "本地办法" not in visits.sees("", "/about")
    for name in ("about", "rules", "privacy", "terms"):
        assert visits.sends("admin", f"/admin/site/{name}", text=f"# 总则\n{text}") == f"/{name}"
        html = visits.browser("").get(f"/{name}").text
        assert "<h2>总则</h2><p>&lt;i&gt;100%&lt;/i&gt; {{ 7*7 }} %(years)d</p>" in html
        assert "<i>" not in html
    assert "本地办法" in visits.sees("", "/about")
    assert "请填写中文内容" in visits.sends("admin", "/admin/site/rules", 422, text="", text_en="Rules")


def test_a_stale_form_overwrites_nothing_and_keeps_its_input(visits):
    for path, field in (("/admin/site", "operator"), ("/admin/site/about", "text")):
        stale = visits.opens("admin", path)
        visits.sends("admin", path, **{field: "先保存的"})
        refused = visits.presses("admin", stale, path, 409, **{field: "后保存的"})
        assert refused.form(path).values[field].strip() == "后保存的"
        assert "后保存的" not in visits.sees("", "/about")


def test_only_the_administrator_of_the_whole_site_edits_it(visits, founded):
    with begin_write() as now:
        person_id = founded.actor("resident50", now).id
        add_role_holding(CLOCK_ACTOR, founded.other, person_id, "admin", now.date(), None, now)
    for login in ("resident50", "district"):
        for path in ("/admin/site", "/admin/site/about"):
            visits.sees(login, path, 403)
            visits.sends(login, path, 403, text="改", operator="改")
