"""What a drawn resident, a neighbour, a worker and a stranger see; hidden figures stay hidden over all pages."""

from __future__ import annotations

import csv
import io
from typing import TYPE_CHECKING

import pypdfium2
import pytest
import sqlalchemy as sa

from builders.phones import admit_phone
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.extensions import Base, db
from micro_projects.supervision.evaluations import queries, rate_queries
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.founded import PASSWORD
from support.old_rows import old_rows
from support.statements import record_statements

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def sign_in(client: Client, login: str) -> None:
    client.post("/sign-out")
    assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303


def text(client: Client, path: str, status: int = 200) -> str:
    answer = client.get(path)
    assert answer.status_code == status, path
    return str(answer.get_data(as_text=True))


def logins(works: Works) -> list[str]:
    """The accounts of those drawn."""
    known = {a.person_id: a.login for a in db.session.scalars(sa.select(Account))}
    return [known[who.id] for who in works.drawn() if who.id in known]


def test_shared_phone_finds_its_invitation_and_rates(works: Works, client: Client) -> None:
    works.evaluating()
    person_ids = [people_queries.account(login).person_id for login in logins(works)]
    couple = [person_id for person_id, held in ties(person_ids, now()).items() if not held.roles][:2]
    with begin_write():
        for person_id in couple:
            people_queries.entry_of(person_id).household = "9-901"
    phone = admit_phone(client.application, *couple)
    url = f"/projects/{works.code}/evaluate"
    assert phone.get("/desk").refusal == "shared_phone"
    assert f'href="{url}' in phone.get("/me").text
    assert phone.post(url, data={"solved": "yes", "satisfaction": "5"}).status_code == 303
    assert f'href="{url}' not in phone.get("/me").text


def test_evaluation_answers_are_collected_by_web_phone_and_paper(works: Works, client: Client) -> None:
    base = f"/projects/{works.code}"
    assert "公开号码产生后进行抽签" in text(client, f"{base}/evaluation")
    works.evaluating()
    first, *others = logins(works)
    sign_in(client, first)
    assert "该项目是否解决了问题" in text(client, "/desk")
    assert "点选后即提交" in text(client, f"{base}/evaluate")
    wrong = client.post(f"{base}/evaluate", data={"satisfaction": "5"})
    assert wrong.status_code == 422
    assert "请先回答此题" in wrong.get_data(as_text=True)
    assert client.post(f"{base}/evaluate", data={"solved": "yes", "satisfaction": "5"}).status_code == 303
    assert "您已评价" in text(client, f"{base}/evaluation")
    again = client.post(f"{base}/evaluate", data={"solved": "no", "satisfaction": "1"})
    assert again.status_code == 409
    text(client, f"{base}/evaluation/asked", 403)

    works.pass_days(8)
    sign_in(client, "worker1")
    assert "位居民未评价" in text(client, "/desk")
    shown = text(client, f"{base}/evaluation/asked")
    assert "000000" not in shown  # the demo's numbers begin so: none stands in the list
    assert client.post(f"{base}/evaluation/call").status_code == 303
    assert "tel:000" in text(client, f"{base}/evaluation/call")
    fields = {"solved": "yes", "satisfaction": "4"}
    assert client.post(f"{base}/evaluation/call/note", data=fields).status_code == 303
    assert client.post(f"{base}/evaluation/call/note", data={"outcome": "unreached"}).status_code == 303
    slips = client.post(f"{base}/evaluation/slips")
    assert slips.mimetype == "application/pdf"
    assert slips.headers["Cache-Control"] == "no-store"
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    silent = queries.list_pending_invitees(evaluation.id)
    page = pypdfium2.PdfDocument(slips.get_data())[0].get_textpage().get_text_range()
    assert silent[0].asked.slip in page
    enter = {"who": silent[-1].asked.slip.lower(), "solved": "no", "satisfaction": "2"}
    assert client.post(f"{base}/evaluation/enter", data=enter).status_code == 303
    assert client.post(f"{base}/evaluation/enter", data=enter).status_code == 409
    assert queries.count_by_channel(evaluation.id) == {"web": 1, "phone": 1, "paper": 1}
    assert others
    works.pass_days(8)
    late = text(client, f"{base}/evaluation/enter")
    assert "已截止" in late
    assert "保存并" not in late


def test_stale_call_form_is_not_recorded_for_next_resident(works: Works) -> None:
    visits, at = Visits(works.app, works.clock), f"/projects/{works.evaluating().code}/evaluation/asked"
    first = visits.presses("worker1", at, "/call")
    second = visits.presses("worker1", first, "/note", outcome="unreached")
    late = visits.presses("worker1", first, "/note", 409, solved="no", satisfaction="1")  # they called back
    assert read_refusal(late) == "other_call"
    assert late.heading == second.heading
    assert "solved" not in late.form("/note").values
    visits.presses("worker1", late, "/note", outcome="declined")
    page = visits.opens("worker1", at)
    assert "已拨打1次，未接通" in page.text
    assert "不愿作答" in page.text
    assert '/slips">' in page.html  # the page stays when the file comes: its button can be pressed again
    printed = visits.browser("worker1").post(page.form("/slips").action, data=page.form("/slips").values)
    assert printed.mimetype == "application/pdf"
    acts = list(db.session.scalars(sa.select(AuditEntry.act).where(AuditEntry.act.like("evaluation.%"))))
    assert [acts.count(f"evaluation.{act}") for act in ("note_call", "print_slips", "answer")] == [2, 1, 0]


def test_hidden_figures_cannot_be_found_by_subtraction(works: Works, client: Client) -> None:
    few = works.code
    many = works.born(who="resident02").to_the_end().evaluating().answered(8, 3).code
    works.code = few
    works.evaluating().answered(9)  # one too few to be shown
    works.pass_days(16)
    for by in rate_queries.GROUPS:
        rows = rate_queries.rates(by)
        assert sum(row.answers for row in rows) == 11, by
        assert sum(row.yes for row in rows) == 8, by
        assert [(row.asked, row.solved, row.silent, row.percent) for row in rows] == [(1, 1, 1, None)]
        assert "11人中8人认为已解决" in text(client, f"/solved?by={by}")
    with record_statements() as asked:
        client.get("/solved")
    assert len(asked) <= 8
    file = client.get("/solved.csv").get_data(as_text=True).lstrip("\ufeff")
    figures = {row["project"]: row for row in csv.DictReader(io.StringIO(file))}
    assert [figures[few][key] for key in ("answers", "said_solved", "marks")] == ["9", "", ""]
    assert [figures[many][key] for key in ("answers", "said_solved", "marks")] == ["11", "8", "44"]


def test_call_note_is_refused_when_resident_answered_meanwhile(works: Works) -> None:
    visits, at = Visits(works.app, works.clock), f"/projects/{works.evaluating().code}/evaluation/asked"
    assert "在居民的“消息”中通知本人" in visits.sees("worker1", at)
    call = visits.presses("worker1", at, "/call")
    assert "系统将注明由您代为登记" in call.text
    works.answered(1)
    page = visits.presses("worker1", call, "/note", 409, solved="no", satisfaction="1")
    assert read_refusal(page) == "already_answered"
    assert visits.presses("worker1", page, "/call").form("/note").values["rank"] == "2"


def test_call_refusal_explains_that_remaining_residents_have_no_phone(works: Works) -> None:
    visits, at = Visits(works.app, works.clock), f"/projects/{works.evaluating().code}/evaluation/asked"
    db.session.execute(sa.delete(PersonSecret).where(PersonSecret.kind == "phone"))
    db.session.commit()
    assert read_refusal(visits.presses("worker1", at, "/call", 409)) == "nobody_to_call"


def test_full_width_phone_number_finds_resident(works: Works) -> None:
    at, phone = (
        f"/projects/{works.evaluating().code}/evaluation/enter",
        people_queries.secret(works.drawn()[0].id, "phone"),
    )
    wide = "".join(chr(ord(digit) + 0xFEE0) for digit in phone or "")
    worker = Visits(works.app, works.clock).browser("worker1")
    assert worker.post(at, data={"who": wide, "solved": "yes", "satisfaction": "5"}).status_code == 303


@pytest.mark.each_database
def test_project_page_shows_first_result_during_second_evaluation(works: Works, client: Client) -> None:
    works.evaluating().answered(10).pass_days(316)
    works.evaluating()
    assert "10人回答，平均满意度4.0分" in text(client, f"/projects/{works.code}")
    works.answered(11).pass_days(16)
    assert "11人回答，平均满意度4.0分" in text(client, f"/projects/{works.code}")


def test_solved_page_total_includes_contractors_cut_from_table(works: Works, client: Client) -> None:
    works.evaluating().answered(10).pass_days(16)
    project_id = works.project.id
    db.session.rollback()
    with old_rows(db.engine) as rows:
        for name, key, own in (
            ("subject", "id", ("id", "code")),
            ("project", "id", ("id", "proposal_id")),
            ("contract", "project_id", ("id", "project_id", "contractor_id", "award_id")),
            ("evaluation", "project_id", ("id", "project_id")),
            ("contractor", "", ("id", "person_id", "credit_code")),
        ):
            table = Base.metadata.tables[name]
            row = rows.connection.execute(
                table.select().where(table.c[key] == project_id if key else True)
            ).first()
            copies = [{**row._mapping, **dict.fromkeys(own, n)} for n in range(9_000, 9_200)]
            rows.connection.execute(table.insert(), copies)
    page = text(client, "/solved?by=contractor")
    assert "居民评价过201个项目，其中201个解决了问题" in page
    assert "仅列出项目数最多的200行" in page
