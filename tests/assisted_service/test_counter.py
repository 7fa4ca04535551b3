"""Assisted service: looking up a resident and listing what staff can do for them."""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.counter import grant_role
from builders.projects import Works
from builders.proposals import Story
from builders.visitors import Visits
from micro_projects.assisted_service import queries, rules
from micro_projects.assisted_service.rules import Scanned
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.resident_actions import Details, correct_resident
from micro_projects.disclosure.browser_verification import assets
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.on_screen.procurement.award_actions import award
from micro_projects.execution.project.queries import contractor_of
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.neighbourhood.service_requests import page_queries
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.lookups import list_roll_entries
from support.statements import record_statements
from support.walker import FormClient

pytestmark = [pytest.mark.integration, pytest.mark.founded]

COUNTER = "/c/FT-LH/counter"


def sign_in(client, login="worker1"):
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""}).status_code == 303


@pytest.fixture
def story(inside, clock, founded):
    """An open cycle with one submitted proposal."""
    scenario = Story(inside, clock, founded).begin()
    scenario.submitted()
    tick(inside)
    return scenario


def nth_resident(n):
    """The n-th of the roll: entry and name."""
    from micro_projects.community.places import queries as place_queries

    entry = list_roll_entries(place_queries.place("FT-LH").id)[n]
    return entry, people_queries.secret(entry.person_id, "name")


@pytest.mark.fast
def test_search_input_is_classified_by_format():
    letter, slip = base32.generate_code(18), base32.generate_code(12)
    assert rules.classify_input(f"https://x.cn/vote#{base32.grouped(letter, 3)}").kind == "letter"
    assert rules.classify_input(base32.grouped(slip, 4).lower()) == Scanned("slip", slip)
    assert rules.classify_input("https://x.cn/proposals/FT-LH-2026-001?a=1") == Scanned(
        "path", "/proposals/FT-LH-2026-001?a=1"
    )
    assert rules.classify_input("ft-lh-2026-001") == Scanned("subject", "FT-LH-2026-001")
    for text in ("杨军", "138 0000 0051", "999999197602035854", "99999919760203585X", "2栋0102", "12-3-101"):
        assert rules.classify_input(text) == Scanned("words", text)
    assert rules.names("杨军\r\n\n  李四 ；王五、赵六") == ["杨军", "李四", "王五", "赵六"]


@pytest.mark.fast
@pytest.mark.parametrize("community", ["FTF-LH", "FT2-LH", "FT2-LH2", "NS-SZDXCXLH", "NS-SZDXCXLHKJYQ"])
def test_printed_code_is_recognized_for_any_community_code(community):
    for code in (f"{community}-2026-{n:03d}" for n in range(1, 200)):
        assert rules.classify_input(code) == Scanned("subject", code)


@pytest.mark.fast
@pytest.mark.parametrize("typed", ["FT-LH-2026-D2.2", "ｆｔ－ｌｈ－２０２６－Ｄ２．２"])
def test_second_notice_code_is_recognized_from_any_keyboard(typed):
    assert rules.classify_input(typed) == Scanned("subject", "FT-LH-2026-D2.2")


@pytest.mark.fast
@pytest.mark.parametrize("code", ["FT-LH-M7", "FT-LH-I1", "FT2-LH2-V12", "FT-LH-A2026-1"])
def test_code_without_year_is_recognized(code):
    assert rules.classify_input(code.lower()) == Scanned("subject", code)


@pytest.mark.fast
def test_slip_code_ending_in_digits_is_recognized_as_slip():
    typed = [f"ABCD-EFG{m}-M{n}" for m in range(10) for n in range(100, 1000)]
    slips = [code for code in typed if base32.is_valid_code(base32.normalize_code(code), 12)]
    assert {rules.classify_input(code).kind for code in slips} == {"slip"}


@pytest.mark.fast
def test_slip_code_ending_in_year_is_recognized_as_slip():
    assert rules.classify_input("ABCD-EFG5-2029") == Scanned("slip", "ABCDEFG52029")


@pytest.mark.fast
def test_worker_finds_resident_and_seconds_on_their_behalf(client, story):
    sign_in(client)
    assert client.get("/counter").headers["Location"] == COUNTER
    assert 'href="/counter"' in client.get("/c/FT-LH/residents").get_data(as_text=True)
    entry, name = nth_resident(200)
    number = f"DEMO{200:08d}"
    opened = client.post(COUNTER, data={"q": number})
    assert opened.headers["Location"] == f"{COUNTER}/{entry.code}"
    with record_statements() as asked:
        page = client.get(opened.headers["Location"]).get_data(as_text=True)
    assert len(asked) <= 12
    proposal = db.session.scalars(select(Proposal)).one()
    for expected in ("代交提案", proposal.title, "暂无进行中的投票", "打印激活单", "更正信息"):
        assert expected in page, expected
    assert name not in page
    done = client.post(f"{opened.headers['Location']}/second", data={"proposal": proposal.code})
    assert "已登记附议" in client.get(done.headers["Location"]).get_data(as_text=True)
    row = db.session.scalars(select(AuditEntry).where(AuditEntry.act == "proposal.support")).one()
    assert (row.on_behalf_of, row.person_id) == (entry.person_id, story.as_("worker1").id)
    again = client.post(f"{opened.headers['Location']}/second", data={"proposal": proposal.code})
    assert again.refusal == "already_seconded"


def test_search_reports_multiple_or_no_matches(client, story):
    sign_in(client)
    entry, _name = nth_resident(200)
    with begin_write():
        db.session.get_one(RollEntry, nth_resident(201)[0].id).household = entry.household
    tick(story.app)
    assert f"{COUNTER}/{entry.code}" in client.post(COUNTER, data={"q": entry.household}).text
    assert "输入内容过短" in client.post(COUNTER, data={"q": "z"}).text
    assert "列入名册" in client.post(COUNTER, data={"q": "查无此人"}).text


def test_proposal_code_or_qr_opens_signature_sheet(client, story):
    sign_in(client)
    code = db.session.scalars(select(Proposal)).one().code
    sheet = f"{COUNTER}/seconds/{code}"
    assert client.post(COUNTER, data={"q": code.lower()}).headers["Location"] == sheet
    assert client.post(COUNTER, data={"q": f"http://127.0.0.1/proposals/{code}"}).headers["Location"] == sheet
    away = client.post(COUNTER, data={"q": "https://elsewhere.example//evil.example/x"})
    assert away.headers["Location"] == COUNTER
    assert sheet in client.get(f"{COUNTER}/seconds").get_data(as_text=True)


@pytest.mark.each_database
def test_the_code_of_a_proposal_that_became_a_project_leads_to_the_project(client, inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.born()
    sign_in(client)
    assert client.post(COUNTER, data={"q": works.code}).headers["Location"] == f"/projects/{works.code}"


def test_notice_qr_code_opens_notice(story):
    worker = FormClient(story.app, "http://127.0.0.1")
    worker.submit("/sign-in", login="worker1", password=PASSWORD)
    notice = db.session.scalars(select(Notice)).first()
    for index, leads in ((notice.log_index, f"/notices/{notice.code}"), (0, "/disclosures/QH/0")):
        square = assets.address("http://127.0.0.1", "QH", index, bytes(32), 9, bytes(32), bytes(32))
        assert worker.submit("/counter", q=square).path == leads
    assert worker.submit("/counter", q="http://127.0.0.1/desk#main").path == "/desk"
    assert "名册中未找到" in worker.submit("/counter", q="http://[127.0.0.1/v").text
    entry, _name = nth_resident(200)
    first = worker.submit("/counter", q=f"DEMO{199:08d}")
    assert worker.submit(first, q=f"DEMO{200:08d}").path == f"{COUNTER}/{entry.code}"


def test_signature_sheet_of_thirty_names_is_entered_in_one_submission(client, story):
    sign_in(client)
    proposal = db.session.scalars(select(Proposal)).one()
    signed = [nth_resident(n) for n in range(40, 70)]
    author = next(
        name for n in range(300) for entry, name in [nth_resident(n)] if entry.person_id == proposal.author_id
    )
    typed = [f"{name} {entry.household}" for entry, name in signed]
    sheet = f"{COUNTER}/seconds/{proposal.code}"
    with record_statements() as asked:
        page = client.post(
            sheet, data={"names": "\n".join([*typed, typed[0], "没有此人", "杨", author]), "look": "1"}
        )
    assert len(asked) <= 16
    page = page.get_data(as_text=True)
    for expected in ("不在名册中", "只计一次", "信息过少", "提案人不能附议本人的提案"):
        assert expected in page, expected
    ticked = [
        part.split('"')[0]
        for part in page.split('name="entry" value="')[1:]
        if part.split(">")[0].endswith("checked")
    ]
    assert set(ticked) == {entry.code for entry, _ in signed}
    done = client.post(sheet, data={"names": "\n".join(typed), "entry": ticked, "enter": "1"})
    assert done.status_code == 303
    assert "附议人数已达标" in client.get(done.headers["Location"]).get_data(as_text=True)
    db.session.rollback()
    proposal = proposal_queries.by_code(proposal.code)
    assert (proposal.seconds, proposal.state) == (30, "seconded")
    facts = db.session.scalars(select(AuditEntry.facts).where(AuditEntry.act == "proposal.support")).all()
    assert len(facts) == 30
    assert all('"paper":1' in audit_facts for audit_facts in facts)
    assert 'name="names"' in client.get(sheet).text, "support stays open"
    assert (
        client.post(sheet, data={"names": "", "entry": [nth_resident(70)[0].code], "enter": "1"}).status_code
        == 303
    )


def test_ambiguous_row_does_not_preselect_supporters_namesake(client, story):
    sign_in(client)
    code = db.session.scalars(select(Proposal)).one().code
    (first, name), (other, _name) = nth_resident(200), nth_resident(201)
    client.post(f"{COUNTER}/{first.code}/second", data={"proposal": code})
    with story.app.test_request_context(), begin_write() as now:
        correct_resident(story.as_("worker1"), story.founded.place(), other, Details(name=name), now)
    page = client.post(f"{COUNTER}/seconds/{code}", data={"names": name, "look": "1"}).text
    assert f'value="{other.code}">' in page
    assert " checked" not in page
    assert "匹配到多位居民" in page
    for entry in re.findall(r'name="entry" value="([^"]+)"', page):
        client.post(f"{COUNTER}/{entry}/second", data={"proposal": code})
    assert "此前已附议" in client.post(f"{COUNTER}/seconds/{code}", data={"names": name, "look": "1"}).text


def test_resubmitted_signature_sheet_redirects_to_same_page(client, story):
    sign_in(client)
    sheet = f"{COUNTER}/seconds/{db.session.scalars(select(Proposal)).one().code}"
    sent = {"names": "", "entry": [nth_resident(50)[0].code], "enter": "1", "once": "one page"}
    first, again = client.post(sheet, data=sent), client.post(sheet, data=sent)
    assert (again.status_code, again.location) == (303, first.location)


def test_a_name_added_after_looking_up_is_not_dropped(client, story):
    sign_in(client)
    sheet = f"{COUNTER}/seconds/{db.session.scalars(select(Proposal)).one().code}"
    (first, first_name), (second, second_name) = nth_resident(50), nth_resident(51)
    assert (
        f'name="looked_up" value="{first_name}"'
        in client.post(sheet, data={"names": first_name, "look": "1"}).text
    )
    sent = {
        "looked_up": first_name,
        "names": f"{first_name}\r\n{second_name}",
        "entry": [first.code],
        "enter": "1",
    }
    answer = client.post(sheet, data=sent)
    assert (answer.status_code, f'value="{second.code}"' in answer.text) == (409, True)
    sent |= {"looked_up": f"{first_name}\n{second_name}", "entry": [first.code, second.code]}
    assert client.post(sheet, data=sent).location.endswith("entered=2")


def test_ineligible_supporter_blocks_signature_sheet(client, story):
    sign_in(client)
    proposal = db.session.scalars(select(Proposal)).one()
    author = people_queries.entry_of(proposal.author_id)
    sheet = f"{COUNTER}/seconds/{proposal.code}"
    answer = client.post(
        sheet, data={"names": "", "entry": [nth_resident(50)[0].code, author.code], "enter": "1"}
    )
    assert answer.status_code == 409
    assert client.post(sheet, data={"names": "", "enter": "1"}).status_code == 422
    db.session.rollback()
    assert proposal_queries.by_code(proposal.code).seconds == 0


def test_forms_carry_assisted_resident(client, story, clock):
    sign_in(client)
    entry, name = nth_resident(45)
    new = client.get(f"/c/FT-LH/2026/proposals/new?resident={entry.code}").get_data(as_text=True)
    assert f'name="resident" value="{entry.code}"' in new
    assert f"代{name[0]}**办理" in new
    clock.forward(timedelta(days=1))
    running = client.get(f"{COUNTER}/{entry.code}").get_data(as_text=True)
    assert "/enter?resident=" in running or "暂无正在公示的事项" in running
    sign_in(client, "resident02")
    mine = client.get(f"/c/FT-LH/2026/proposals/new?resident={entry.code}").get_data(as_text=True)
    assert 'name="resident"' not in mine
    assert client.get(f"{COUNTER}/{entry.code}").status_code == 403


def test_counter_offers_administrator_only_account_and_roll_actions(client, story):
    sign_in(client, "admin")
    code = db.session.scalars(select(Proposal)).one().code
    page = client.get(f"{COUNTER}/{nth_resident(200)[0].code}").text
    assert ("打印激活单" in page, "更正信息" in page) == (True, True)
    assert ("resident=" in page, "/second" in page) == (False, False)
    assert "/counter/seconds" not in client.get(COUNTER).text
    assert client.post(COUNTER, data={"q": code}).location == f"/proposals/{code}"
    for sheet in (f"{COUNTER}/seconds", f"{COUNTER}/seconds/{code}"):
        assert client.get(sheet).status_code == 403


def test_signature_sheet_is_unavailable_for_other_communitys_proposal(client, story):
    grant_role(Visits(story.app, story.clock), "worker1", "worker", "FT-XM")
    sign_in(client)
    code = db.session.scalars(select(Proposal)).one().code
    assert client.post("/c/FT-XM/counter", data={"q": code}).location == f"/proposals/{code}"
    assert client.get(f"/c/FT-XM/counter/seconds/{code}").status_code == 404


def test_in_english_communities_and_notices_have_their_english_names(client, story):
    sign_in(client, "admin")
    client.post("/preferences", data={"lang": "en"})
    assert "莲花社区" not in client.get("/counter").text
    assert "莲花社区" not in client.get("/").text
    found = client.get("/search?q=FT-LH-2026-C1").text
    assert 'href="/notices/FT-LH-2026-C1"' in found
    assert "实施细则" not in found


def test_a_slip_for_somebody_in_office_is_offered_to_the_administrator_alone(client, story):
    page = f"{COUNTER}/{people_queries.entry_of(story.as_('council01').id).code}"
    sign_in(client)
    seen = client.get(page).text
    assert ("激活单" in seen, "请联系管理员" in seen, "更正信息" in seen) == (False, True, True)
    sign_in(client, "admin")
    assert "印激活单" in client.get(page).text


def test_counter_lists_every_proposal_seeking_supporters(client, story):
    codes = [story.submitted(who=f"resident{2 + n // 3:02d}").code for n in range(13)]
    sign_in(client)
    page = client.get(f"{COUNTER}/{nth_resident(200)[0].code}").text
    at_once, _, folded = page.partition("还有 2 项")
    assert [code for code in codes if f'value="{code}"' not in at_once] == codes[-2:]
    assert all(f'value="{code}"' in folded for code in codes[-2:])


def test_truncated_list_links_to_search(client, story, monkeypatch):
    first, last = (story.submitted(who=who).code for who in ("resident02", "resident03"))
    sign_in(client)
    at = f"{COUNTER}/{nth_resident(200)[0].code}"
    assert "仅显示部分" not in client.get(at).text
    monkeypatch.setattr(queries, "LISTED", 2)
    page = client.get(at).text
    assert ("仅显示部分" in page, f'value="{first}"' in page, last in page) == (True, True, False)
    tick(story.app)
    assert f'href="/proposals/{last}"' in client.get(f"/search?q={last}").text
    with begin_write() as now:
        proposal_actions.second(
            story.as_("worker1"), proposal_queries.by_code(first), now, entry=nth_resident(200)[0]
        )
    page = client.get(at).text
    assert (f'value="{first}"' in page, f'value="{last}"' in page) == (False, True)


def test_truncated_project_list_is_indicated(inside, clock, founded, monkeypatch):
    works = Works(inside, clock, founded)
    works.begin()
    old, new = works.born().code, works.born(who="resident02", title="夜间照明").code
    visits, pages = Visits(inside, clock), (f"{COUNTER}/{nth_resident(200)[0].code}", "/c/FT-LH/matters")
    assert not any("仅显示部分" in visits.sees("worker1", at) for at in pages)
    monkeypatch.setattr(queries, "LISTED", 1)
    monkeypatch.setattr(page_queries, "PROJECTS", 1)
    for at in pages:
        page = visits.opens("worker1", at)
        offered = " ".join(link for link in page.links if "about=" in link)
        assert ("仅显示部分" in page.text, new in offered, old in offered) == (True, True, False)


def test_overflow_links_keep_assisted_resident(inside, clock, founded, monkeypatch):
    works = Works(inside, clock, founded)
    works.begin()
    old = works.born().registered(1).procuring().quoted(contractor1=16_000).project
    new = works.born(who="resident02", title="夜间照明").procuring().quoted(contractor1=16_000).project
    for project in (old, new):
        with begin_write() as now:
            award(works.as_("officer"), project, contractor_of(works.as_("contractor1").id).id, "合理", now)
    visits, entry = Visits(inside, clock), nth_resident(200)[0].code
    all_links = {
        link for link in visits.opens("worker1", f"{COUNTER}/{entry}").links if f"resident={entry}" in link
    }
    monkeypatch.setattr(queries, "LISTED", 1)
    links = visits.opens("worker1", f"{COUNTER}/{entry}").links
    left_out = " ".join(all_links - set(links))
    assert ("/enter?" in left_out, f"about={old.code}" in left_out) == (True, True)
    further = [link for link in links if f"{COUNTER}/{entry}?more=" in link]
    assert len(further) == 2
    assert all_links <= set(visits.opens("worker1", further[0]).links)
