"""A six-person council finds a wrong figure after it took effect, and puts it right without a false entry."""

import csv
import io
import re

import pytest
from journeys.test_small_council_year import BATCH, BENCHES, STEPS, TEA, Year

from builders.sole_community import HOLDERS, PLACE
from micro_projects.demo.visitor import Stuck, Visitor
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.ops.doctor import examine
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from support.ballot import stamp_newest_migration

pytestmark = [pytest.mark.integration, pytest.mark.not_posted]


def confirm(year, role, history):
    (action,) = {form.action for form in year.staff[role].get(history).forms if history in form.action}
    year.submit(role, history, action)


def correct_vote(year, session):
    path = f"/corrections/{session}/votes/1"
    page = year.staff["moderator"].get(path)
    votes = [name for name, choices in page.form().choices.items() if "abstain" in choices]
    year.submit("worker", f"/sessions/{session}/disputes", "/new", about="others", reason="有一张反对票。")
    year.submit("moderator", path, reason="录入有误。", **{votes[0]: "no"})
    year.submit("affairs", f"/corrections/{session}", "/1")
    for login in list_examiners(year, session)[:2]:
        year.submit(login, "/disputes/1", outcome="corrected", answer="查阅记录。")


def list_examiners(year, session):
    path = f"/sessions/{session}/disputes"
    return [login for login, person in year.staff.items() if 'href="/disputes/' in person.get(path).text]


def correct_claim(year, amount):
    """Replace the reimbursement and the final account."""
    worker = Visitor(year.staff["worker"].client)
    for kind, label in (("reimbursement", "报销单"), ("account", "决算表")):
        recorded = worker.get(f"/projects/{TEA}/papers").html.partition('id="recorded"')[2]
        url = re.search(r'href="([^"]*correct=\d+)"', recorded.rpartition(f"<strong>{label}")[2])[1]
        fields = {f"{kind}1-amount": amount} | (
            {} if kind == "account" else {f"{kind}1-lines-0-amount": amount}
        )
        worker.submit(url, "/papers", reason="数字录错。", **fields)
    year.confirm(TEA)
    year.wait(minutes=5)


def read_rows(year, table):
    response = year.residents[0].client.get(f"/open-data/{PLACE}/2026/{table}.csv")
    return list(csv.DictReader(io.StringIO(response.content.decode("utf-8-sig"))))


def note_wrong_place(year):
    reader, history, place = (
        Visitor(year.residents[0].client),
        f"/corrections/{BENCHES}",
        "8栋楼前（原记录：3栋楼前）",
    )
    note = "长椅装在<b>花坛</b>旁，发票上的地址写错了。"
    link = Visitor(year.staff["worker"].client).get(f"/projects/{BENCHES}").link("/note/1")
    year.submit("worker", link, **{"new-note": note})
    assert note not in reader.get(f"/projects/{BENCHES}").text + reader.get(history).text
    year.submit("officer", history, "/1")
    for kind, value, number in (("location", "8栋楼前", 2), ("title", "添置四张座椅", 3)):
        year.submit("worker", f"{history}/{kind}/1", reason="居民来电指出。", **{f"new-{kind}": value})
        year.submit("officer", history, f"/{number}")
    year.wait(minutes=5)
    for record in ("projects", "proposals"):
        page = reader.get(f"/{record}/{BENCHES}").text
        assert all(text in page for text in (note, place, f"{HOLDERS['worker']}提出", HOLDERS["officer"]))
        body = reader.client.get(f"/api/v1/{record}/{BENCHES}").json()
        assert (body["notes"], body["location"]) == ([note], place)
        assert {row["code"]: row["location"] for row in read_rows(year, record)}[BENCHES] == place
    for kind in ("D1", "D2", "D3"):
        page = reader.get(f"/notices/{BATCH}-{kind}")
        assert f'href="{history}"' in page.html
        assert "添置四张座椅" in page.text
        assert "添置四张长椅" not in page.text.partition("公示全文")[0]
        assert (place in page.text) == (kind != "D3")
        assert "3栋楼前" not in page.text.replace(place, "")
    for path in (f"/sessions/{BATCH}-S02", f"/rounds/{BATCH}-R1/result", f"/library/{BENCHES}"):
        assert "添置四张座椅" in reader.get(path).text, path
    for code in (BATCH, f"{BATCH}-D3"):
        assert year.staff["worker"].client.get(f"/corrections/{code}/note/1").status_code == 404
    assert reader.get(f"/projects/{BENCHES}/dossier.pdf").file.startswith(b"%PDF")


def correct_attendance(year, session):
    reader, history = Visitor(year.residents[0].client), f"/corrections/{session}"
    form = f"{history}/attendance/1"
    boxes = [name for name in year.staff["worker"].get(form).form().choices if name.startswith("new-present")]

    def submit_box(box, value):
        year.submit("worker", form, reason="签到表上没有签名。", **{box: value})
        confirm(year, "officer", history)
        year.wait(minutes=5)

    submit_box(boxes[-1], "")
    minutes = reader.get(f"/sessions/{session}/minutes").text
    assert "在场有表决权5人，赞成达到3票为通过。赞成4票，反对1票" in minutes
    assert "赞成6票" not in minutes
    assert "赞成4票，反对1票" in reader.get(f"/proposals/{TEA}").text
    assert "通过需3票" in reader.get(f"/proposals/{TEA}").text
    assert "到会5人" in reader.get(f"/sessions/{session}").text
    counts = [
        (row["yes"], row["no"], row["entitled"])
        for row in read_rows(year, "decisions")
        if row["session"] == session
    ]
    assert counts == [("4", "1", "5"), ("5", "0", "5"), ("5", "0", "5"), ("0", "5", "5")]
    submit_box(boxes[-1], "y")
    assert "赞成5票，反对1票" in reader.get(f"/proposals/{TEA}").text

    year.submit(
        "affairs", f"/sessions/{session}/disputes", "/new", about="setting", reason="会议不在活动室。"
    )
    year.submit("moderator", f"{history}/note/1", **{"new-note": "会议因停电改在凉亭召开。"})
    confirm(year, "officer", history)
    for path in (
        f"/sessions/{session}",
        f"/sessions/{session}/minutes",
        f"/proposals/{TEA}",
        f"/api/v1/sessions/{session}",
    ):
        response = reader.client.get(path)
        assert "改在凉亭" in (str(response.json()) if "api" in path else response.text)
    with pytest.raises(Stuck, match="记录尚未更正"):
        Visitor(year.staff[list_examiners(year, session)[0]].client).submit(
            "/disputes/2", outcome="corrected", answer="见说明。"
        )

    submit_box(boxes[-1], "")
    submit_box(boxes[-2], "")
    submit_box(boxes[-3], "")
    assert reader.get(f"/sessions/{session}/minutes").text.count("。表决无效，须重新表决。") == 4
    assert f"/c/{PLACE}/sessions/new" in year.staff["moderator"].get("/desk").text


def test_vote_claim_place_and_attendance_are_corrected_on_the_public_pages(app, clock, tmp_path):
    year = Year(app, clock)
    for play in (year.open, year.propose, year.decide, year.deliver):
        play()
    reader = year.residents[0]
    session = f"{BATCH}-S02"

    correct_vote(year, session)
    for path in (f"/sessions/{session}/minutes", f"/proposals/{TEA}"):
        assert "赞成5票，反对1票" in reader.get(path).text
    assert "正在核查" not in reader.get(f"/projects/{STEPS}").text

    for amount, total in (("2010", "2,010"), ("2950", "2,950")):
        correct_claim(year, amount)
        assert f"支出¥{total}" in reader.get(f"/c/{PLACE}/projects").text
        assert {row["code"]: row["paid_cny"] for row in read_rows(year, "projects")}[TEA] == f"{amount}.00"

    note_wrong_place(year)
    correct_attendance(year, session)
    make_due(app)

    with app.app_context():
        stamp_newest_migration(app.extensions["settings"].database_url)
        assert examine(app) == []
        (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make(f"{PLACE}/2026")))
    assert not verify(str(tmp_path / "bundle.zip"), to=io.StringIO()).faults
