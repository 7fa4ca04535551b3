"""Peer comparisons from real actions to the auditor's pages, and marking leads as examined."""

import re
from datetime import timedelta
from html import unescape
from io import BytesIO

import pytest
from sqlalchemy import select

from builders.frauds import FraudScenario, Job
from builders.old_purchases import receipt, store_purchase
from builders.projects import Works
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files import storage
from micro_projects.community.people.actions import add_role_holding
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.pictures import illustrate
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.server.scheduler import tick
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.flags.peers.queries import load_records
from micro_projects.supervision.audits.flags.peers.rows import Share
from micro_projects.supervision.audits.flags.queries import load_projects_and_contracts
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support import papers
from support.founded import PASSWORD
from support.statements import record_statements
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
JOBS = tuple(Job(title, {1: 10_000}) for title in "岗亭 雨棚 报栏 井盖 道闸".split())
LIST = "/audit/flags/variation_pattern"


@pytest.fixture
def town(inside, clock, founded):
    """Five contracts, four of them raised by 8.9%."""
    town = FraudScenario(inside, clock, founded)
    town.oversee()
    town.begin()
    town.registered(1)
    town.tendered(JOBS)
    town.pass_days(14)
    town.signed(JOBS)
    for job in JOBS[:4]:
        town.varied(job.title, 890)
    return town


def sign_in(client, login):
    client.post("/sign-out")
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})


def find_links(client, url="/audit"):
    page = client.get(url)
    assert page.status_code == 200
    return [unescape(link) for link in re.findall(rf'href="({LIST}\?lead=[^"]+)"', page.text)]


@pytest.mark.each_database
def test_a_lead_stays_examined_until_reopened_or_a_new_case_appears(town, client):
    sign_in(client, "auditor")
    (link,) = find_links(client)
    page = client.get(link).text
    assert all(text in page for text in ("8.9%", "4/4", town.codes["井盖"]))
    assert client.post(link, data={"note": " "}).status_code == 422
    assert client.post(link, data={"note": "<b>钢材涨价</b>"}).status_code == 303
    assert (find_links(client), find_links(client, LIST)) == ([], [link])
    assert find_links(client, "/audit?place=FT-LH") == []
    assert "&lt;b&gt;钢材涨价" in client.get(link).text
    assert (
        "钢材" not in db.session.scalars(select(AuditEntry.facts).filter_by(act="audit.examine_flag")).one()
    )

    client.post(link, data={"note": "再看发票", "reopen": "1"})
    assert find_links(client) == [link]
    client.post(link, data={"note": "发票无误"})
    client.set_cookie("lang", "en", domain="127.0.0.1")
    assert find_links(client) == []

    town.varied("道闸", 890)
    assert len(find_links(client)) == 1
    stale = client.post(link, data={"note": "写了很久的说明"})
    assert (stale.status_code, "写了很久的说明" in stale.text) == (404, True)


def test_area_and_period_select_leads_in_the_same_number_of_queries(town, client):
    sign_in(client, "auditor")
    today, tomorrow = town.today(), town.today() + timedelta(days=1)
    assert find_links(client, "/audit?since=never&until=9999-12-31")
    period = f"/audit?place=FT&since={today}&until={today}"
    assert find_links(client, period)
    assert not find_links(client, "/audit?place=FT-XM")
    # Only the first page has the grid, whose queries tests/reports/test_glance.py counts.
    with record_statements() as full:
        assert client.get(f"{period}&after=1").status_code == 200
    with record_statements() as empty:
        assert client.get(f"/audit?place=FT-XM&since={today}&until={today}&after=1").status_code == 200
    assert len(full) == len(empty)
    assert not find_links(client, f"/audit?since={tomorrow}")
    assert not find_links(client, "/audit?until=2025-12-31")
    assert "不能早于" in client.get(f"/audit?since={tomorrow}&until={today}").text
    assert client.get("/audit/flags/unknown").status_code == 404


def test_areas_share_stored_comparisons_and_see_only_their_own(town, client, clock, monkeypatch):
    sign_in(client, "auditor")
    before = find_links(client)
    monkeypatch.setattr(stored_results, "FROM_PROJECTS", len(JOBS))
    assert find_links(client) == before
    town.varied("道闸", 890)
    clock.forward(timedelta(minutes=5))
    assert (find_links(client), find_links(client, "/audit?place=FT-XM")) == (before, [])
    client.post("/audit/search")
    assert find_links(client) != before


def test_only_independent_auditors_of_the_area_read_and_write_notes(town, client):
    sign_in(client, "auditor")
    (link,) = find_links(client)
    client.post(link, data={"note": "约谈经办人"})
    with begin_write() as now:
        for login, place in (("resident50", town.founded.other), ("worker1", town.place.id)):
            add_role_holding(CLOCK_ACTOR, place, town.as_(login).id, "auditor", town.today(), None, now)
    for login, status in (("officer", 403), ("resident50", 404), ("worker1", 403)):
        sign_in(client, login)
        assert "约谈经办人" not in client.get(link).text
        assert client.post(link, data={"note": "没有问题"}).status_code == status


@pytest.mark.each_database
def test_participation_is_counted_only_after_the_round_closes(inside, clock, founded):
    story = VotingScenario(inside, clock, founded)
    story.open_cycle(channels="web paper", receipts=False, min_turnout=0)
    story.advance({"长者饭堂": 60_000})
    story.to(story.freeze().opens_at)
    story.to(midnight(clock.now().astimezone(ZONE).date(), ZONE, 1) + timedelta(hours=5))
    story.cast_many([story.codes] * 2)
    clock.forward(timedelta(hours=1))
    story.cast("resident03", *story.codes)
    papers.handed_in(story, ["resident04"])
    assert story.round.code not in str(load_records())
    code = story.close().code
    with record_statements() as statements:
        records = load_records()
    assert not re.search("ballot_box|cast_vote_record|paper_entry", " ".join(statements))
    assert Share(code, "web", 2, 3) in set(records.nights) & set(records.bursts)
    assert Share(code, "paper", 1, 4) in records.channels
    assert [share[:4] for share in records.assisted] == [(code, "paper", 1, 4)]
    assert sum(cell.part for cell in records.grids if cell.topic == "turnout") == 4


def test_the_scheduler_hashes_older_photos_and_skips_lost_ones(works, inside):
    uploads = [file_actions.prepare(BytesIO(illustrate("坡道"))) for _ in range(2)]
    place = works.founded.place()
    with begin_write() as now:
        kept, lost = (
            file_actions.attach_file(works.as_("worker1"), upload, None, place.id, place.path, "坡道", now)
            for upload in uploads
        )
        at_upload, kept.perceptual_hash, lost.perceptual_hash = kept.perceptual_hash, None, None
    storage.discard(lost.token)
    tick(inside)
    db.session.rollback()
    db.session.expire_all()
    assert (int(kept.perceptual_hash[:36], 16) ^ int(at_upload[:36], 16)).bit_count() <= 4
    assert lost.perceptual_hash == ""


def test_a_reimbursement_counts_by_its_receipts_and_its_photo_is_compared(inside, clock, founded, client):
    works = Works(inside, clock, founded)
    works.oversee()
    works.begin(Ruleset(procedure="simplified", by_kind=True))
    codes = []
    for number in ("00120034", "00120099"):
        codes.append(works.born(Money.yuan(6_000), "service").code)
        store_purchase(works, receipt(number=number))
    assert {(w.amount, w.provider.name) for w in load_records().works} == {(5_800_00, "街坊茶点铺")}
    assert load_projects_and_contracts(["QH/"], {})[2] == []
    sign_in(client, "auditor")
    (link,) = re.findall(r'href="(/audit/flags/reused_photo\?lead=\w+)"', client.get("/audit").text)
    photos = re.findall(r'<a href="(/files/[^"]+)">([\w-]+)的照片', client.get(link).text)
    assert [code for _, code in photos] == codes
    for url, _ in photos:
        with client.get(url) as photo:
            assert photo.mimetype.startswith("image/")
