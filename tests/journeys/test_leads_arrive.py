"""In a six-person council, leads reach somebody who is free to judge them, and accuse nobody on a guess."""

import random
import re
from collections import Counter
from datetime import timedelta
from io import BytesIO

import pypdfium2
import pytest
from journeys.test_sham_procedure import find_link, list_kinds
from journeys.test_small_council_year import BATCH, BENCHES, Year
from PIL import ImageDraw
from sqlalchemy import select

from builders.sole_community import HOLDERS, PLACE, issue_codes, join
from micro_projects.community.files.models import File
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.second_transfer import transfer_seconds
from micro_projects.supervision.audits.field_check_queries import pick_members, pick_sites
from micro_projects.supervision.audits.queue.referrals import announce_leads
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.statements import record_statements

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]


def list_told(app):
    """Send what is due, and return (name, link) of every message about leads so far."""
    announce_leads(app)
    with app.app_context():
        query = select(Person.public_name, Notification.url).join_from(Notification, Person)
        return sorted(map(tuple, db.session.execute(query.where(Notification.url.startswith("/audit")))))


class ScannedYear(Year):
    """Each meeting's own sign-in sheet is printed, signed and scanned flat."""

    def submit(self, role, path, end="", files=None, **fields):
        if end == "/paper":
            printed = self.staff[role].client.get(path.replace("/paper", "/sign-in-sheet.pdf")).content
            page = pypdfium2.PdfDocument(printed)[0]
            heading = page.get_textpage().get_text_range().replace(" ", "").partition("签到表")[0]
            assert f"年{self.today.month}月{self.today.day}日" in heading
            scan = page.render(scale=1.5).to_pil().convert("RGB")
            pen = random.Random(path)
            for row in range(6):
                strokes = [(480 + 9 * step, 450 + 42 * row + pen.randrange(22)) for step in range(9)]
                ImageDraw.Draw(scan).line(strokes, "navy", 2)
            file = BytesIO()
            scan.save(file, "JPEG")
            files = {"scan": ("scan.jpg", file.getvalue())}
        return super().submit(role, path, end, files, **fields)


def test_year_with_flat_scans_of_our_sign_in_sheet_raises_no_lead(app, clock):
    year = ScannedYear(app, clock)
    year.open()
    [code] = issue_codes(year.staff["worker"], 1)
    join(app, code, "周新来", "9栋901")
    for play in (year.propose, year.decide, year.deliver):
        play()
    with app.app_context():
        hashes = db.session.scalars(select(File.perceptual_hash).where(File.id == PaperRecord.scan_id))
        first, second = (int(digits.split()[0], 16) for digits in hashes)
    assert (first ^ second).bit_count() <= 10  # as alike as two scans of one sheet
    auditor = year.staff["auditor"]
    queue = auditor.get("/audit")
    assert "均未发现疑点" in queue.text
    assert list_told(app) == []

    pictures = auditor.get(find_link(queue, "/pictures"))
    scans = re.findall(r'<img[^>]* src="(/files/[^"]+)"', pictures.text)
    assert [auditor.client.get(url).status_code for url in scans] == [200, 200]
    assert year.residents[0].client.get(pictures.path).status_code == 403

    calls = auditor.get(find_link(queue, "/calls")).text
    members, residents, sites = (part.partition("</ol>")[0] for part in calls.split("data-calls=")[1:])
    assert [part.count("<li>") for part in (members, residents, sites)] == [3, 1, 2]
    assert HOLDERS["auditor"] not in members
    assert HOLDERS["moderator"] not in members
    assert "9栋901" in residents
    assert sum(title in sites for title in ("添置四张长椅 · 3栋楼前", "修补东门台阶", "邻里茶话会")) == 2
    with app.app_context():  # chance alone fails this less than once in a billion runs
        year_so_far = (clock.now() - timedelta(days=365), clock.now())
        place_id = place_queries.community(PLACE).id
        asked = {tuple(pick_members(place_id, year_so_far, 0)) for _ in range(50)}
        first_sites = Counter(pick_sites(place_id, year_so_far)[0].title for _ in range(500))
    assert len(asked) > 1
    assert len(first_sites) == 3
    assert first_sites.most_common(1)[0][0] == "添置四张长椅"
    assert "暂无可回访" in auditor.get(f"/c/{PLACE}/calls?year=2025").text


class DoubtfulYear(Year):
    """The auditor confirms a two-minute meeting, the approver's own name is in a proposal, and tea is cigarettes."""

    def propose(self):
        resident = self.residents[1]
        submit = resident.submit
        resident.submit = lambda *args, **fields: submit(*args, **fields | {"wish": "修到赵批家门口。"})
        super().propose()
        del resident.submit

    def claim(self, code, seller, bought, amount):
        super().claim(code, seller, bought.replace("桌布", "香烟"), amount)

    def submit(self, role, path, end="", files=None, **fields):
        if end == "/paper" and self.stage != "open the year":
            fields["ended_at"] = f"{self.today}T19:02"
        return super().submit(role, path, end, files, **fields)


@pytest.mark.each_database
def test_leads_are_sent_once_and_closed_by_somebody_else(app, clock):
    year = DoubtfulYear(app, clock)
    for play in (year.open, year.propose, year.decide):
        play()
    to_reviewer = (HOLDERS["district"], "/audit/referred")
    assert list_told(app) == [to_reviewer]
    year.deliver()
    assert list_told(app) == sorted([to_reviewer, (HOLDERS["auditor"], "/audit")])
    with record_statements() as statements:
        announce_leads(app)
    assert len(statements) <= 3
    year.wait(days=1)
    assert len(list_told(app)) == 2

    auditor = year.staff["auditor"]
    queue = auditor.get("/audit").text
    assert "香烟" in queue
    assert re.search(r"2026年\d+月\d+日的会议通过了3个事项", queue)
    assert "data-own-lead" in queue

    reviewer = year.staff["district"]
    page = reviewer.get("/audit/referred")
    assert "香烟" not in page.text
    links = {}
    for card in page.text.split("<article")[1:]:
        links["auditor" if "只有2分钟" in card else "approver"] = re.search(
            r'"(/audit/referred\?lead=[^"]+)"', card
        )[1]
    key = links["auditor"][-24:]
    token = auditor.get("/account").forms[0].values["csrf_token"]
    answer = auditor.client.post(
        f"/audit/flags/doubtful_meeting?lead={key}", data={"csrf_token": token, "note": "无问题"}
    )
    assert read_refusal(answer.text) == "own_lead"
    assert year.staff["officer"].client.get(page.path).status_code == 403

    reviewer.submit(links["auditor"], note="已询问到会成员。")
    assert "暂无待复核的疑点" in reviewer.submit(links["approver"], note="与本人无关。").text
    queue = auditor.get("/audit").text
    assert "只有2分钟" not in queue
    assert "与本人无关。" in queue


def test_merging_with_a_supporters_proposal_is_no_denial_of_support(app, clock):
    year = Year(app, clock)
    year.open()
    year.residents[-1] = year.residents[3]  # the fourth author supports the others
    year.residents[-1].submit = lambda *args, submit=year.residents[3].submit, **fields: (
        None if args[0].endswith("004") else submit(*args, **fields)
    )
    year.propose()
    with app.app_context(), begin_write() as now:
        target = proposal_queries.by_code(BENCHES)
        transfer_seconds([proposal_queries.by_code(f"{BATCH}-004")], target, now)
        assert target.seconds == 1
    assert list_kinds(app) == set()
