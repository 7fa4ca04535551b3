"""Seeded projects, typed in any order: every reader gives their sums, and only dishonest ones are noticed."""

import json
from datetime import timedelta
from io import BytesIO
from random import Random

import pytest
from pypdf import PdfReader

from builders import papers, stories
from builders.batches import close_year
from builders.money_checks import assert_records_are_sound
from builders.projects import Works
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.open_data import export
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds import queries as funds
from micro_projects.execution.money.funds.pledges import actions as pledges
from micro_projects.execution.papers import deals, queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import ZERO, Money
from micro_projects.reports import ledger
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits.flags.check import HIGH
from micro_projects.supervision.audits.flags.descriptions import get_seriousness
from micro_projects.supervision.audits.flags.period import ALL_TIME
from micro_projects.supervision.audits.queue.leads import load_leads
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SKIPPED = {"missing_notice", "unchecked_box"}
"""Leads about the steps before approval, which the builder leaves out."""


@pytest.fixture
def works(inside, clock, founded):
    return Works(inside, clock, founded, overseen=True).begin(Ruleset(procedure="simplified", by_kind=True))


def approve(works, story, number):
    kind = "works" if story.approved > 10_000 else "service"
    works.born(Money.yuan(story.approved), kind, f"resident0{number}", f"第{number}件实事")
    if story.gift:
        with begin_write() as at:
            terms = pledges.Terms("organisation", "莲花商会", Money.yuan(story.gift), "", "协议 1 号")
            pledges.agree(works.as_("officer"), works.project.subject, terms, at)
            pledges.contribute(works.as_("finance"), works.project.subject, 1, terms.amount, "到账", at)
    return works.code


def to_paper(works, step, approved_on):
    def day(number):
        return approved_on + timedelta(number)

    lines = [papers.line(name, yuan) for name, yuan in step.bids]
    lines += (
        papers.line(name, yuan, day=day(29), invoice_number=number) for name, yuan, number in step.receipts
    )
    columns = step.columns | ({"until": day(step.columns["until"])} if "until" in step.columns else {})
    columns |= {"party": step.payee or step.owner, "lines": lines, "signers": papers.SIGNERS[: step.signers]}
    return papers.paper(works, step.kind, day(step.day), step.yuan, withheld=step.withheld, **columns)


def type_in(works, story, approved_on, chance):
    """Enter each paper in a random order, choosing its contract as the form offers it, and confirm at random."""
    left = [
        (step, to_paper(works, step, approved_on)) for step in chance.sample(story.steps, len(story.steps))
    ]
    numbers = {}
    while left:
        step, paper = left.pop(0)
        if step.owner:
            with begin_write():
                paper.deal = numbers.get(step.owner, deals.NEW)
        papers.enter(works, paper)
        if not paper.entered_at:  # money cannot come back before it was paid
            assert left, step
            left.append((step, paper))
            continue
        numbers[step.owner] = paper.deal
        if chance.random() < 0.4 or not left:
            papers.confirm(works)
    assert not queries.list_papers(queries.WAITING)


def list_leads(works):
    return [
        lead
        for lead in load_leads(None, [works.project.path], ALL_TIME, now())
        if lead.check.code not in SKIPPED
    ]


def read_sums(works, client):
    """Return, by reader, what was paid and what is retained."""
    project = works.project
    scope = load_scope(place_queries.by_id(project.place_id).code, project.born_at.year)
    sheet = ledger.build_ledger(scope, now())[0]
    rows = (
        dict(zip((name for name, _width in sheet.columns), row.values, strict=True)) for row in sheet.rows
    )
    row = next(row for row in rows if row["项目编号"] == project.code)
    files = json.loads(export.files("FT-LH", 2026)["projects.json"])["rows"]
    data = next(row for row in files if project.code in row.values())
    api = client.get(f"/api/v1/projects/{project.code}/progress").json["balances"]
    standing, accounts = load_standing(project.id), funds.balances(project.id)
    return {
        "balances": (standing.paid, standing.retention),
        "accounts": (accounts.get("paid", ZERO), accounts.get("retention", ZERO)),
        "ledger": (row["已拨付"], row["质保金"]),
        "open data": tuple(Money.yuan(int(float(data[name]))) for name in ("paid_cny", "retention_held_cny")),
        "api": (
            Money(sum(row["paid_fen"] - row["refunded_fen"] for row in api)),
            Money(sum(row["retained_fen"] for row in api)),
        ),
    }, {"ledger": row["已拨付"] + row["质保金"] + row["已立项待支付"], "balances": standing.cost}


@pytest.mark.parametrize("first_seed", [0, 4, 8, 12])
def test_every_reader_agrees_with_honest_projects_and_the_year_closes(works, client, tmp_path, first_seed):
    chance, approved_on = Random(first_seed), works.today()
    told = [stories.invent(seed) for seed in range(first_seed, first_seed + 4)]
    codes = [approve(works, story, number) for number, story in enumerate(told, 1)]
    works.pass_days(stories.LAST_DAY)
    for works.code, story in zip(codes, told, strict=True):
        type_in(works, story, approved_on, chance)
        paid, cost = read_sums(works, client)
        assert paid == dict.fromkeys(paid, (Money.yuan(story.sum_paid()), Money.yuan(story.retained)))
        assert cost == dict.fromkeys(cost, Money.yuan(story.cost))
        assert papers.load_marks([works.project.id]) == {}
        assert not story.cost or f"¥{story.cost:,}" in client.get(f"/projects/{works.code}").text
        dossier = PdfReader(BytesIO(client.get(f"/projects/{works.code}/dossier.pdf").data))
        summary = "".join(page.extract_text() for page in dossier.pages[:4])
        assert all(f"¥{yuan:,}.00" in summary for yuan in (story.cost, story.sum_paid()))
    scope = load_scope("FT-LH", approved_on.year)
    assert [row.delivery.failures for row in load_report(scope, now()).rows] == [[]] * len(told)
    works.pass_days(40)
    leads = list_leads(works)
    assert [
        lead.sentence
        for lead in leads
        if get_seriousness(lead.check, lead.entry.row) == HIGH or "paper" in lead.check.code
    ] == []
    assert not funds.is_unfinished(works.cycle_id)
    with begin_write() as at:
        apply_transition(works.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=at)
    close_year(works)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.parametrize("cheat", stories.CHEATS)
def test_a_dishonest_change_reaches_the_auditor(works, cheat):
    chance, approved_on = Random(cheat.__name__), works.today()
    story = next(filter(None, (stories.corrupt(seed, cheat) for seed in chance.sample(range(99), 99))))
    approve(works, story, 1)
    works.pass_days(stories.LAST_DAY)
    type_in(works, story, approved_on, chance)
    works.pass_days(31)
    assert any("paper" in lead.check.code for lead in list_leads(works))
