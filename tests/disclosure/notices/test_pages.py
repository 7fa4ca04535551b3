"""Content and query budgets of the pages for notices, objections, draws and the log."""

from __future__ import annotations

import re
from io import BytesIO

import pytest
from pypdf import PdfReader
from sqlalchemy import event

from builders.pictures import picture
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections import filing_queries
from micro_projects.disclosure.objections.actions import ObjectionInput
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.tlog import merkle as tlog_merkle
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.lookups import list_own_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def statements(inside):
    executed: list[str] = []

    def note(connection, cursor, statement, parameters, context, many):
        if not statement.startswith(("BEGIN", "PRAGMA")):
            executed.append(statement)

    event.listen(db.engine, "before_cursor_execute", note)
    yield executed
    event.remove(db.engine, "before_cursor_execute", note)


def sign_in(client, login):
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


FACTS = {
    "proposals": [
        {
            "proposal": "FT-LH-2026-001",
            "outcome": "screened_in",
            "reason": None,
            "seconds": 6,
            "text": {
                "title": "楼道灯",
                "problem": "三号楼楼道的灯坏了半年。",
                "wish": "换成声控灯。",
                "estimate": 1200000,
                "kind": "works",
            },
            "text_hash": "ab" * 32,
            "strange_key": "照样显示",
        }
    ]
}


def test_notice_shows_subject_deadline_and_how_to_object(story, client):
    subjects = story.subjects(2)
    code = story.post("D1", subjects, **FACTS)
    page = client.get(f"/notices/{code}").get_data(as_text=True)
    for expected in (
        "提议公开",
        "测试公示",
        "楼道灯",
        "¥12,000.00",
        "初审通过",
        "strange key",
        "照样显示",
        "24:00",
        "0000-1234567",
        "提出异议",
        "没有收到异议",
        "莲花路 18 号",
    ):
        assert expected in page, expected
    assert "{&#34;" not in page.split("核对")[0]


def test_package_facts_are_not_mistaken_for_notice_period(story, client):
    code = story.post("E6", story.subjects(1), days=15, period="x")
    page = client.get(f"/notices/{code}").get_data(as_text=True)
    assert "公示 3 个工作日" in page
    assert ">15<" in page


def test_ruleset_page_shows_guidance_and_defaults(story, client):
    page = client.get("/notices/FT-LH-2026-C1").get_data(as_text=True)
    for expected in ("实施细则公示", "年度资金", "¥2,000,000.00", "公开的政府指引", "系统默认"):
        assert expected in page, expected


COUNTED_PATHS = [
    "/notices/{code}",
    "/notices/{code}.json",
    "/notices/{code}.pdf",
    "/disclosures/QH/1.pdf",
    "/c/FT-LH/notices",
    "/objections/{code}-O1",
    "/log",
    "/log/QH",
    "/log/QH/entries",
    "/log/QH/proof/inclusion?index=0",
    "/log/QH/proof/consistency?from=1",
    "/disclosures/QH/1",
    "/disclosures/QH/1.json",
    "/lots/{lot}",
]


def test_page_query_counts_are_constant(story, app, statements):
    def asked(client, limit):
        counts = {}
        for url in urls:
            client.get(url)  # whatever is read once per process
            statements.clear()
            answer = client.get(url, headers={"Accept": "text/html"})
            assert answer.status_code == 200, url
            cycle_queries = 3 if url == f"/notices/{code}" else 0  # for the progress of its batch
            assert len(statements) <= limit + cycle_queries, "\n".join([url, *statements])
            counts[url] = len(statements)
        return counts

    code = story.post("D1", story.subjects(5), **FACTS)
    notice = story.notice(code)
    story.do(objection_actions.file_objection, "resident01", notice, ObjectionInput(None, "程序不对"))
    draw = prepared(story)
    urls = [path.format(code=code, lot=draw.code) for path in COUNTED_PATHS]
    sign_due(story.app)
    make_due(story.app)
    first = asked(app.test_client(), 8)
    for n in range(2, 9):
        details = ObjectionInput(objection_queries_subject(notice.id, n % 5 + 1), "不同意")
        story.do(objection_actions.file_objection, f"resident{n:02d}", notice, details)
    sign_due(story.app)
    assert asked(app.test_client(), 8) == first
    signed_in = app.test_client()
    sign_in(signed_in, "worker1")
    asked(signed_in, 12)


def objection_queries_subject(notice_id, n):

    return filing_queries.by_code_in_notice(notice_id, f"FT-LH-2026-{n:03d}")


def prepared(story):
    with begin_write() as now:
        return random_draws.prepare(
            story.actor("worker1"), "tie", story.cycle.subject, [1, 2, 3, 4, 5], "骰子", now, now
        )


def test_objecting_on_the_web_keeps_what_was_typed(story, client):
    code = story.post("D1", story.subjects(2), **FACTS)
    assert client.get(f"/notices/{code}/object").status_code == 302
    sign_in(client, "resident01")
    assert client.get(f"/notices/{code}/object").status_code == 200
    form = {"about": "FT-LH-2026-001", "text": ""}
    assert client.post(f"/notices/{code}/object", data=form).status_code == 422
    form["text"] = "金额算错了，应为一万元"
    response = client.post(f"/notices/{code}/object", data=form)
    assert response.status_code == 303
    assert response.headers["Location"] == f"/objections/{code}-O1"
    again = client.post(f"/notices/{code}/object", data=form)
    assert again.status_code == 409
    page = again.get_data(as_text=True)
    assert read_refusal(page) == "already_open"
    assert "金额算错了，应为一万元" in page
    own = client.get(f"/objections/{code}-O1").get_data(as_text=True)
    assert "金额算错了" in own
    assert "撤回该异议" in own


def test_public_sees_neither_objection_text_nor_shielded_name(story, client, app):
    code = story.post("D1", story.subjects(1), **FACTS)
    details = ObjectionInput(None, "这段话只给办理人看", shielded=True)
    story.do(objection_actions.file_objection, "resident01", story.notice(code), details)
    page = client.get(f"/objections/{code}-O1").get_data(as_text=True)
    assert "这段话只给办理人看" not in page
    assert "不公开" in page
    assert story.actor("resident01").name not in page
    assert story.actor("resident01").name not in client.get(f"/notices/{code}").get_data(as_text=True)


def test_a_handler_acknowledges_looks_and_decides_in_the_browser(story, client, heard):
    code = story.post("D1", story.subjects(1), **FACTS)
    details = ObjectionInput(None, "程序不对", shielded=True)
    filed = story.do(objection_actions.file_objection, "resident01", story.notice(code), details)
    login = next(n for n in ("officer", "officer2") if story.actor(n).id == filed.handler_id)
    sign_in(client, login)
    at = f"/objections/{filed.code}"
    assert "受理该异议" in client.get(at).get_data(as_text=True)
    assert client.post(f"{at}/acknowledge").status_code == 303
    seen = client.post(f"{at}/identity").get_data(as_text=True)
    assert "已记录本次查看" in seen
    assert client.post(f"{at}/decide", data={"outcome": "procedure"}).status_code == 422
    answer = {"outcome": "procedure", "answer": "没有按时张贴，程序违规，重新公示。"}
    assert client.post(f"{at}/decide", data=answer).status_code == 303
    page = client.get(at).get_data(as_text=True)
    assert "没有按时张贴" in page
    assert set(heard.upheld) == {(story_subject(code), code, "procedure")}  # shown first, then done


def story_subject(code):
    from micro_projects.disclosure.log import queries

    return queries.subjects(queries.notice(code).id)[0].subject.id


def test_worker_reports_posting_enters_objection_and_confirms_box(story, client):
    code = story.post("D1", story.subjects(1), **FACTS)
    sign_in(client, "worker1")
    assert client.get(f"/notices/{code}/report").status_code == 200
    sign_due(story.app)
    make_due(story.app)
    report = {
        "board": "三号楼公告栏",
        "photo": (BytesIO(picture()), "board.jpg"),
        "photo_alt": "公告栏上的公示",
    }
    assert client.post(f"/notices/{code}/report", data=report).status_code == 303
    assert "三号楼公告栏" in client.get(f"/notices/{code}").get_data(as_text=True)
    form = {
        "channel": "letter",
        "name": "王小明",
        "phone": "13800000000",
        "about": "procedure",
        "text": "信里这样写",
    }
    missing = client.post(f"/notices/{code}/enter", data=form)
    assert missing.status_code == 422
    assert "请填写交信日期" in missing.get_data(as_text=True)
    form |= {"box_on": "2026-03-02", "affected": "住在隔壁小区，施工影响出入"}
    story.at("2026-03-03T09:00+08:00")
    in_person = client.post(f"/notices/{code}/enter", data=form | {"channel": "counter"})
    assert (in_person.status_code, "只有来信才填写交信日期" in in_person.text) == (422, True)
    assert client.post(f"/notices/{code}/enter", data=form).status_code == 303
    assert client.post(f"/notices/{code}/letter-box").status_code == 409
    story.at("2026-03-10T09:00+08:00")
    assert "最迟<time" in client.get(f"/notices/{code}").text
    assert client.post(f"/notices/{code}/letter-box").status_code == 303
    assert "最迟<time" not in client.get(f"/notices/{code}").text
    assert client.post(f"/notices/{code}/letter-box").status_code == 409


def test_other_communitys_worker_cannot_act_on_notice(story, client):
    code = story.post("D1", story.subjects(1), **FACTS)
    sign_in(client, "worker9")
    for path in ("report", "enter"):
        assert client.get(f"/notices/{code}/{path}").status_code == 403
    assert client.post(f"/notices/{code}/report", data={"board": "别处"}).status_code == 403
    story.at("2026-03-10T09:00+08:00")
    assert client.post(f"/notices/{code}/letter-box").status_code == 403


def test_notice_list_shows_running_notices_first_and_paginates(story, client):
    story.at("2026-03-20T09:00+08:00")
    subjects = story.subjects(1)
    codes = [story.post("D1", subjects) for _ in range(20)]
    first = client.get("/c/FT-LH/notices").get_data(as_text=True)
    assert "现有 20 份" in first
    assert codes[-1] in first
    link = re.search(r'href="(/c/FT-LH/notices\?after=[^"]+)"', first)
    assert link
    second = client.get(link[1]).get_data(as_text=True)
    assert "FT-LH-2026-C1" in second
    assert "以往公示" in second
    assert f"{codes[0]}<" in second or codes[0] in second
    for odd in ("x", "5-5", "0-", "-", "0-9" * 40):
        assert client.get(f"/c/FT-LH/notices?after={odd}").status_code == 200


def test_notice_list_filters_by_batch_and_kind(story, client):
    code = story.post("D1", story.subjects(1))

    def list_codes(query):
        return re.findall(
            r'(?:"row-head"|<h3)[^>]*><a href="/notices/([^"]+)"',
            client.get(f"/c/FT-LH/notices?{query}").text,
        )

    assert list_codes("kind=D1") == [code]
    assert list_codes("kind=C1&batch=2026") == ["FT-LH-2026-C1"]
    assert list_codes("kind=Z9&batch=x") == [code, "FT-LH-2026-C1"]
    assert '"pinned-outcome">莲花社区' in client.get("/c/FT/notices").text


def test_notice_leads_with_issuer_outcome_and_deadline_and_lists_each_proposal_once(story, client):
    code = story.post("D1", story.subjects(1), **FACTS)
    unfolded = client.get(f"/notices/{code}").text.partition("<main")[2].partition("<details")[0]
    phrases = ["莲花社区居民委员会", "异议截止", f"{code}/object", "1件提案通过初审", "楼道灯"]
    assert sorted(phrases, key=unfolded.index) == phrases
    assert (unfolded.count("楼道灯"), "hash" in unfolded) == (1, False)
    assert ">1件提案通过初审 · ¥12,000</p>" in client.get("/c/FT-LH/notices").text


def test_shared_notice_names_projects_and_follows_the_deadline(story, client):
    code = story.post("D1", story.subjects(1), proposals=FACTS["proposals"] * 9)
    url = f"/pass-on/notice/{code}"

    def read_poster():
        return "".join(PdfReader(BytesIO(client.get(f"{url}.pdf").data)).pages[0].extract_text().split())

    for text in (client.get(url).text, read_poster()):
        assert all(phrase in text for phrase in ("楼道灯", "¥12,000", "另有3项", "异议截止：2026年3月9日"))
    story.at("2026-03-10T09:00+08:00")
    assert "公示已于2026年3月9日" in read_poster()


def test_area_without_notices_shows_empty_state(story, client):
    page = client.get("/c/FT-XM/notices").get_data(as_text=True)
    assert "暂无公示" in page


def test_inclusion_and_consistency_proofs_verify_independently(story, client):
    subjects = story.subjects(1)
    for _ in range(5):
        story.post("D1", subjects)
    story.tick()
    size = client.get("/log").json[0]["size"]
    for index in range(size):
        response = client.get(f"/log/QH/proof/inclusion?index={index}&size={size}").json
        entry = client.get(f"/disclosures/QH/{index}.json").json
        assert tlog_merkle.leaf_hash(entry["entry"].encode()).hex() == response["leaf"]
        proof = [bytes.fromhex(h) for h in response["proof"]]
        leaf, root = bytes.fromhex(response["leaf"]), bytes.fromhex(response["root"])
        assert tlog_merkle.verify_inclusion(leaf, index, size, proof, root)
    for old in range(1, size + 1):
        response = client.get(f"/log/QH/proof/consistency?from={old}&to={size}").json
        proof = [bytes.fromhex(h) for h in response["proof"]]
        roots = bytes.fromhex(response["from_root"]), bytes.fromhex(response["to_root"])
        assert tlog_merkle.verify_consistency(old, size, *roots, proof)
    for wrong in ("index=999", "index=0&size=0", "index=x", "index=-1", "index=1&size=1", ""):
        assert client.get(f"/log/QH/proof/inclusion?{wrong}").status_code == 422, wrong
    for wrong in ("from=5&to=2", "from=999", "from=0&to=9999", ""):
        assert client.get(f"/log/QH/proof/consistency?{wrong}").status_code == 422, wrong


def test_correction_and_original_link_to_each_other(story, client):
    subjects = story.subjects(1)
    first = story.post("D1", subjects)
    from micro_projects.disclosure.notices import actions
    from micro_projects.web.i18n.messages import build_message

    with begin_write() as now:
        second = actions.post_notice(
            story.actor("worker1"),
            "D1",
            story.cycle.subject,
            subjects,
            build_message("更正"),
            now,
            facts={},
            supersedes=story.notice(first),
        )
    old = client.get(f"/notices/{first}").get_data(as_text=True)
    assert "更正或补充，以后者为准" in old
    assert second.code in old
    assert "本公示是对" in client.get(f"/notices/{second.code}").get_data(as_text=True)
    indexes = db.session.query(LogEntry.index).filter(LogEntry.kind == "notice.D1").all()
    before, after = (client.get(f"/disclosures/QH/{i[0]}").get_data(as_text=True) for i in indexes)
    assert "已由" in before
    assert "本条是对" in after


def test_redacted_parts_are_marked_and_pages_render(story, client):
    code = story.post("D1", story.subjects(1), **FACTS)
    entry = story.notice(code)
    with begin_write():
        db.session.execute(
            db.text('UPDATE content_part SET body = NULL, salt = NULL WHERE "index" = :i'),
            {"i": entry.log_index},
        )
    assert "已依法遮盖" in client.get(f"/notices/{code}").get_data(as_text=True)
    assert client.get(f"/disclosures/QH/{entry.log_index}").status_code == 200
    assert client.get(f"/disclosures/QH/{entry.log_index}/parts/facts").status_code == 404
    assert client.get(f"/disclosures/QH/{entry.log_index}.json").json["parts"]["facts"] is None


NOWHERE = (
    "/notices/none /notices/none.json /notices/none.pdf /objections/none /lots/none /log/none "
    "/log/none/entries /disclosures/QH/99999 /disclosures/none/0 /c/none/notices"
)


@pytest.mark.parametrize("path", NOWHERE.split())
def test_unknown_resources_return_404(story, client, path):
    assert client.get(path).status_code == 404


def test_notice_log_and_objection_pages_render_in_english(story, client):
    code = story.post("D1", story.subjects(2), **FACTS)
    story.do(
        objection_actions.file_objection, "resident01", story.notice(code), ObjectionInput(None, "程序不对")
    )
    client.set_cookie("lang", "en", domain="127.0.0.1")
    for path in (f"/notices/{code}", "/log/QH", f"/objections/{code}-O1", "/c/FT-LH/notices"):
        assert client.get(path).status_code == 200


@pytest.mark.not_posted
def test_task_list_shows_pending_work(story, heard):

    code = story.post("D1", story.subjects(1), **FACTS)
    filed = story.do(
        objection_actions.file_objection, "resident01", story.notice(code), ObjectionInput(None, "程序不对")
    )

    def lines(login):
        return {item.what for item in list_own_steps(story.actor(login), story.clock.now(), ["notices"])}

    handler = next(n for n in ("officer", "officer2") if story.actor(n).id == filed.handler_id)
    assert "张贴公示%(code)s并登记" in lines("worker1")
    assert "受理异议%(code)s" in lines(handler)
    assert "您的异议%(code)s：等待受理" in lines("resident01")
    assert lines("resident02") == set()
    prepared(story)
    assert "%(purpose)s：录入公开抽签的号码" in lines("worker1")
    story.do(objection_decision_actions.acknowledge, handler, filed)
    assert "答复异议%(code)s" in lines(handler)
    story.at("2026-03-10T09:00+08:00")
    assert "核对公示%(code)s的意见箱" in lines("worker1")
