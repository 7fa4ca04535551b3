"""Correct every correctable field, then search every public page and file for what it said before.

The fields come from the code: a new kind of record, or a field that no rule here can change, fails the sweep.
A short walk follows each kind of correction.
"""

import re
from dataclasses import replace
from datetime import timedelta
from urllib.parse import urljoin, urlsplit

import pytest
from journeys.test_late_corrections import correct_claim
from journeys.test_small_council_year import BATCH, BENCHES, STAGES, STEPS, Year
from journeys.test_small_council_year import TEA as TEA_PARTY
from lxml import html
from sqlalchemy import select, update

from builders.conditions import risky
from builders.corrections import CorrectionForms
from builders.objections import Objecting, latest_notice
from builders.old_purchases import accept_purchase, store_purchase
from builders.projects import Works
from builders.simplified import TEA, Batch
from builders.sole_community import PLACE
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.roll.blind_index import decrypt_search_fields
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.deliberation.discussion.site_visits.actions import Plan
from micro_projects.deliberation.discussion.site_visits.actions import plan as plan_visit
from micro_projects.demo.browsing import browser
from micro_projects.demo.invoices import draw_receipt
from micro_projects.demo.simulation.downloads import iter_texts
from micro_projects.demo.visitor import Stuck, Visitor
from micro_projects.disclosure.corrections import queries
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.printouts.pdf_generation import make_due
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions.risk_actions import assess_risk
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.transactions import begin_write
from support.code import import_all
from support.walk.walk import walk_after_correction

pytestmark = pytest.mark.integration

ON_SCREEN = {"price", "category", "title", "location", "meeting", "attendance", "minutes", "screening"}
ON_SCREEN |= {"opinion", "risk", "visit", "wording", "author"}
ON_PAPER = {"title", "location", "meeting", "attendance", "votes", "scan", "posting", "notice"}
ON_PAPER |= {"promise"}
AFTER_THE_VOTE = {"voted_price", "decision"}
"""See test_batch_corrections.py."""
REASONS = {"explanation", "leaving_reason", "void_reason"}
"""One page shows each; see the tests of reconciliation and of seats."""
OF_ANSWERS = {"answer", "reply", "price", "location"}
OF_CONTRACTS = {"title", "contract", "photos", "quantities"}
NOTHING_FORMER = {"note", "description", "rebuilding"}
"""They add to a record, or replace hidden text."""
UPDATES = {"update"}
"""See execution/project/test_updates.py."""
INSPECTIONS = {"outside_inspection"}
"""See test_outside_inspections.py."""
ONLY_IN_OLD_DATA = {"year_account"}
OF_FUNDS = {"instalment", "money_day"}
"""See test_cashbook.py."""

_EXEMPT = re.compile(
    r"^/(log|disclosures|evidence|check|verify)\b|\bdisclosures\.|\.atom$|!.*evidence"  # the raw log and bundles
    r"|/versions$|^/words/proposal|/(round\.json|records\.pb)$"  # hashed versions
    r"|^/corrections/"  # every value there is under "before" or "after"
)
_BOOKS = re.compile(r"/(money|postings)\b|\b(ledger|payments|receipts|papers)\.")
"""Accounts keep a wrong amount, beside its reversal or marked as withdrawn."""
_NOT_RECORDS = re.compile(r"^/(static|sign-in|lang|help|docs|account|files)|-(a3|large)\.pdf$|\.(png|svg)$")
_LABELLED = re.compile(
    r"（原记录：[^）]*）|¥[\d,.]+(?=（已更正为|\(sincecorrected)"
    r'|"description":"[^"]*","url":"[^"]*/disclosures/'  # OCDS lists log entries as documents
    r"|原定[^，]*召开"
    r'|"former_name":"[^"]*"|更正前的标题：[^<]*|Titlebeforecorrection:[^<]*'
    r"|由¥[\d,.]+更正为|correctedfrom¥[\d,.]+"
    r'|¥[\d,.]+</span></span><spanclass="statusstatus-ended".*?</li>|¥[\d,.]+已撤回：.{0,60}'  # withdrawn papers
    r"|本公示的依据已失效，不予生效。原内容：.{0,150}"
)
_VOID = re.compile("本公示的依据已失效|haslostitsbasis")


def list_kinds(base=Correctable):
    kinds = {kind for subclass in base.__subclasses__() for kind in list_kinds(subclass)}
    is_typed = base.__module__.startswith("micro_projects") and getattr(base, "roles", None)
    return kinds | ({base.kind} if is_typed and hasattr(base, "kind") else set())


def test_every_kind_of_record_is_swept(app):
    import_all()
    assert (
        list_kinds()
        == ON_SCREEN
        | ON_PAPER
        | OF_ANSWERS
        | OF_CONTRACTS
        | INSPECTIONS
        | AFTER_THE_VOTE
        | REASONS
        | UPDATES
        | NOTHING_FORMER
        | ONLY_IN_OLD_DATA
        | OF_FUNDS
    )


def read_site(app, place):
    """Return the text of everything that a visitor can reach, by language and path, without white space."""
    while make_due(app):
        pass
    with app.app_context():
        records = [f"/notices/{code}" for code in db.session.scalars(select(Notice.code))]
        subjects = select(SubjectRow).where(SubjectRow.kind.in_(("proposal", "project", "session", "round")))
        records += [f"/objections/{code}" for code in db.session.scalars(select(Objection.code))]
        records += [f"/{row.kind}s/{row.code}" for row in db.session.scalars(subjects)]
    queue = [
        "/",
        f"/c/{place}",
        f"/open-data/{place}/2026",
        *records,
        *(f"/search?q={path.rpartition('/')[2]}" for path in records),
        *(
            f"{start}{path}/result{end}"
            for path in records
            if "/rounds/" in path
            for start, end in (("/api/v1", ""), ("", ".json"))
        ),
        *(f"/api/v1{path}" for path in records),
    ]
    client, texts = browser(app), {}
    for path in queue:
        response = client.get(path, follow_redirects=False)
        assert not response.is_server_error, path
        if not response.is_success:
            continue
        if response.headers["Content-Type"].startswith("text/html"):
            english = client.get(path, headers={"Accept-Language": "en"})
            texts |= {path: response.text, f"{path} (en)": english.text}
            for link in html.fromstring(response.text).xpath("//a/@href"):
                url = urlsplit(urljoin(str(response.url), link))
                is_new = url.hostname == response.url.host and url.path not in queue
                if is_new and not _EXEMPT.search(url.path) and not _NOT_RECORDS.search(url.path):
                    queue.append(url.path)
        else:
            texts |= dict(iter_texts(path, response.content))
    unescape = lambda text: re.sub(r"\\u([0-9a-f]{4})", lambda code: chr(int(code[1], 16)), text)  # noqa: E731
    return {path: "".join(unescape(text).split()) for path, text in texts.items() if not _EXEMPT.search(path)}


class Sweep:
    """Corrects records through their forms, and remembers how their old values were written."""

    def __init__(self, app, place, sign_in):
        self.app, self.place, self.sign_in = app, place, sign_in
        self.kinds, self.traces = set(), {}

    def correct(self, code, kind, logins, values=None, traces=(), only="", number=1):
        """Change every field, or those that match `only`. `values` and `traces` serve those without a rule."""
        with self.app.test_request_context():
            fields = [row for row in queries.get_record(code, kind, number).list_fields() if not row.derived]
            typed, files = {}, {}
            for field in (row for row in fields if re.search(only, row.name)):
                rule = (values or {}).get(field.name.partition(":")[0].rpartition("-")[2])
                if field.name == "happened_on" and not rule:  # a day is not distinctive enough to trace
                    continue
                new, old = (rule(field), ()) if rule else self._change(field)
                (files if isinstance(new, tuple) else typed)[f"new-{field.name}"] = new
                self.traces |= dict.fromkeys(old, f"{kind} {field.name}")
        assert typed or files
        self.traces |= dict.fromkeys(traces, kind)
        asker, confirmer = map(self.sign_in, logins)
        path = f"/corrections/{code}/{kind}/{number}"
        asker.submit(path, files=files, reason="录入有误。", **typed)
        history = confirmer.get(f"/corrections/{code}")
        history.forms[:] = [form for form in history.forms if "note" not in form.offered]
        if any("/corrections/" in form.action for form in history.forms):
            with pytest.raises(Stuck, match="已有一项更正待确认"):  # a second one never replaces it
                asker.submit(path, files=files, reason="再改一次。", **typed)
            confirmer.send(history, choice="confirm")
        if kind not in self.kinds:
            walk_after_correction(self.app, code, kind)
        self.kinds.add(kind)

    def _change(self, field):
        """Return a distinctive new value, and the ways in which pages write the old one."""
        old = field.value
        match field.type:
            case "line" | "text" | "code":
                return f"{old[:1]}{'的' if field.type != 'code' else 'X'}{old[1:]}", [old]
            case "photo" | "file":
                is_public = old and db.session.get_one(File, old).public
                return ("new.jpg", draw_receipt(field.name)), [db.session.get(File, old).token] * bool(
                    is_public
                )
        raise AssertionError(f"no rule changes {field.name}")

    def list_findings(self, allowed=()):
        """Return each old value that a page presents as current. `allowed` holds other uses of the same words."""
        site = read_site(self.app, self.place)
        assert len(site) > 50
        findings = []
        for path, text in site.items():
            if "/notices/" in path and _VOID.search(text):
                continue
            text = re.sub('<spanlang="zh">([^<]*)</span>', r"\1", text)
            text = re.sub("|".join(allowed) or "$^", "", _LABELLED.sub("", text))
            for trace, source in self.traces.items():
                is_booked = source in ("paper", "contract") and _BOOKS.search(path)
                if not is_booked and (at := text.find("".join(trace.split()))) >= 0:
                    findings.append(f"{source} on {path}: {text[max(at - 40, 0) : at + 50]}")
        return findings


def sweep_with(works):
    return Sweep(works.app, "FT-LH", CorrectionForms(works).sign_in)


def examine(batch, proposal):
    """Give it an opinion, a risk assessment and a site visit in words that no other proposal has."""
    officer = batch.as_("officer")
    with begin_write() as now:
        opinion = OpinionInput(
            "legality", explanation="符合章程规定。", capacity="counsel", given_by="衡正律所"
        )
        give_opinion(officer, proposal, opinion, now)
        assess_risk(officer, proposal, "安澜评估所", risky(1, 1), now)
        plan = Plan(
            starts_at=now + timedelta(hours=1), meeting="西门岗亭", leader="梁工", look_at="查看台阶高度。"
        )
        plan_visit(officer, proposal, plan, now)


def assert_none(findings):
    assert not findings, "\n".join(findings)


@pytest.mark.founded
def test_meeting_on_screen_and_running_shortlist(inside, clock, founded, tmp_path):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    kept = batch.review(
        replace(TEA, problem="独居老人少有来往。", wish="每月办一次茶叙。", beneficiaries="独居长者")
    )
    with begin_write():
        db.session.execute(update(Proposal).filter_by(id=kept.id).values(entered_by=batch.as_("worker2").id))
    author = batch.as_("resident40")
    name = decrypt_search_fields([author.id])[author.id]["name"]
    words = replace(
        TEA, title="社区象棋赛", location="南门棋亭", wish="办一场比赛。", estimate=Money.yuan(7_300)
    )
    priced = batch.review(words, "resident02", price=Money.yuan(7_210))
    words = replace(words, title="添置健身器材", kind="goods", estimate=Money.yuan(4_100))
    sorted_wrongly = batch.review(words, "resident03")
    batch.close_window()
    batch.clear_notice(kept, "D1")
    batch.meet_conditions(kept, priced, sorted_wrongly)
    examine(batch, kept)
    batch.carry_all()
    sweep, council, staff = sweep_with(batch), batch.council, ("worker1", "officer")
    session, notice = (
        db.session.scalars(select(SubjectRow.code).filter_by(kind="session")).all()[-1],
        latest_notice(kept, "D2"),
    )
    batch.go_to(batch.now + timedelta(hours=1))
    sweep.correct(
        session, "minutes", staff, {"3": lambda row: row.value.replace("开议时", "开议之时")}, only="h-3$"
    )
    sweep.correct(session, "meeting", staff)
    swapped = {"present": lambda row: "" if row.value else "y"}
    # One of the fourteen was absent, and two others came.
    only = "|".join(f":{council.member(number).id}$" for number in (14, 15, 16))
    sweep.correct(
        session, "attendance", staff, swapped, ["实到14人", "在场14人", "赞成14", "到会14人，"], only
    )
    for kind in ("title", "location", "wording"):
        sweep.correct(kept.code, kind, staff)
    sweep.correct(kept.code, "author", staff, {"author": lambda row: name})
    assert author.id == db.session.scalar(select(Proposal.author_id).filter_by(id=kept.id))
    by_officer = ("officer", "finance")
    amounts = {"price": lambda row: "2170", "estimate": lambda row: "2300"}
    sweep.correct(
        priced.code, "price", by_officer, amounts, ["7,210", "721000", "7210.00", "7,300", "7300.00"]
    )
    sweep.correct(
        sorted_wrongly.code, "category", by_officer, {"kind": lambda row: "service"}, ['"kind":"goods"']
    )
    for proposal in (kept, priced, sorted_wrongly):
        sweep.correct(proposal.code, "screening", by_officer)
    sweep.correct(kept.code, "opinion", by_officer, number=5)
    scores = {"likelihood": lambda row: "2", "severity": lambda row: "2"}
    sweep.correct(kept.code, "risk", staff, scores, number=2)
    sweep.correct(kept.code, "visit", staff)
    assert sweep.kinds == ON_SCREEN
    assert_none(sweep.list_findings())
    forms = CorrectionForms(batch)
    assert "1件提案经商议交付表决" in forms.read(f"/notices/{notice.code}").text
    assert "内容或截止时间有变" in forms.read("/desk", "worker1").text
    english = forms.connect().get(f"/sessions/{session}/minutes", headers={"Accept-Language": "en"}).text
    assert not re.search("实到|赞成\\d|召开", english)
    minutes = forms.read(f"/sessions/{session}/minutes").text
    assert all(text in minutes for text in ("开议之时", "实到15人", "在场15人", "共作出1项决定"))
    forms.assert_sound(tmp_path)


@pytest.mark.founded
def test_answers_and_what_is_corrected_before_the_shortlist(inside, clock, founded, tmp_path):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.review(replace(TEA, location="东门岗亭旁", estimate=Money.yuan(8_640)))
    batch.close_window()
    sweep, pages, first = sweep_with(batch), Objecting(batch), latest_notice(proposal, "D1")
    staff = ("worker1", "finance")
    upheld = pages.takes_up(pages.objects("resident02", first, proposal.code))
    pages.sends(pages.handler(upheld), f"{upheld}/decide", outcome="fact", answer="每场实为三十人。")
    assert "每场实为三十人" in CorrectionForms(batch).read(f"/notices/{first.code}.2").text
    sweep.correct(first.code, "answer", staff, {"answer": lambda row: "每场实为十三人。"}, ["每场实为三十人"])
    sweep.correct(proposal.code, "location", staff)
    amounts = dict.fromkeys(("price", "estimate"), lambda row: "864")
    sweep.correct(proposal.code, "price", ("officer", "finance"), amounts, ["8,640", "864000", "8640.00"])
    db.session.rollback()
    batch.clear_notice(proposal, "D1")
    with begin_write() as now:
        question = question_actions.ask(batch.as_("resident03"), proposal, "worker", "几点开始？", now)
        question_actions.answer(batch.as_("worker2"), question, proposal, "下午四点开始。", now)
    sweep.correct(proposal.code, "reply", staff)
    batch.meet_conditions(proposal)
    batch.carry_all()
    assert sweep.kinds == OF_ANSWERS
    assert_none(sweep.list_findings())
    forms = CorrectionForms(batch)
    assert all("每场实为十三人" in forms.read(path).text for path in (upheld, f"/notices/{first.code}.2"))
    assert "下的午四点开始" in forms.read(f"/proposals/{proposal.code}/discussion").text
    forms.assert_sound(tmp_path)


@pytest.mark.not_posted
def test_meeting_and_project_on_paper(app, clock):
    year = Year(app, clock)
    for play in (year.open, year.propose, year.decide, year.deliver):
        play()
    sweep = Sweep(app, PLACE, lambda role: Visitor(year.staff[role].client))
    staff, session = ("worker", "officer"), f"{BATCH}-S02"
    for kind in ("title", "location"):
        sweep.correct(BENCHES, kind, staff)
    moved = {
        "day": lambda row: str(row.value - timedelta(days=1)),
        "start": lambda row: "09:20",
        "end": lambda row: "10:50",
    }
    times = ["3月9日周一 19:00", "2026-03-09T19:00", "20260309T110000Z"]
    sweep.correct(f"{BATCH}-S01", "meeting", staff, moved, times)
    with pytest.raises(Stuck, match="尚未期满"):
        sweep.correct(session, "meeting", staff, {"day": lambda row: "2026-04-01"}, only="day")
    sweep.correct(session, "meeting", staff, only="venue")
    for code in (f"{BATCH}-S01", session):
        with app.test_request_context():
            last = [
                row.name for row in queries.get_record(code, "attendance").list_fields() if not row.derived
            ][-1]
        sweep.correct(
            code,
            "attendance",
            staff,
            {"present": lambda row: ""},
            ["实到6人", "赞成6", "到会6人"],
            f"^{last}$",
        )
    with app.test_request_context():
        first = queries.get_record(session, "votes").list_fields()[0].name
    sweep.correct(session, "votes", staff, {"cast": lambda row: "no"}, only=f"^{first}$")
    sweep.correct(session, "scan", staff)
    sweep.correct(
        f"{BATCH}-D2",
        "notice",
        staff,
        {"discussion_summary": lambda row: "有4户居民担心噪声。"},
        ["没有收到评论或提问"],
        "summary",
    )
    upkeep = {"yearly_cost": lambda row: "120", "who": lambda row: "绿洲物业", "party": lambda row: "other"}
    upkeep |= dict.fromkeys(("starts_on", "signed_on"), moved["day"])
    sweep.correct(
        STEPS,
        "promise",
        staff,
        upkeep,
        ['"yearly_cost":10000', "每年¥100", '"who":"柳荫物业","yearly_cost":1'],
        number=2,
    )
    for kind in ("C1", "D1", "D2", "D3"):
        sweep.correct(f"{BATCH}-{kind}", "posting", staff, only="board")
    for code in STAGES:
        sweep.correct(f"{code}-E3", "posting", staff, only="board")
    correct_claim(year, "2010")
    walk_after_correction(app, TEA_PARTY, "paper")
    sweep.traces |= dict.fromkeys(("2,910", "2910.00", "291000"), "paper")
    assert sweep.kinds == ON_PAPER
    assert_none(sweep.list_findings(allowed=["添置四张长椅。"]))  # the author's wish repeats the title
    assert "赞成4票，反对1票" in year.residents[0].get(f"/proposals/{TEA_PARTY}").text


@pytest.mark.founded
def test_project_on_screen(inside, clock, founded, tmp_path):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, small_repairs=True, quotations_from=30_000_00))
    works.oversee()
    sweep, staff = sweep_with(works), ("worker1", "officer")
    works.born(kind="works").registered().procuring().quoted().awarded().contracted(amount=15_130).executing()
    earlier = lambda row: str(row.value - timedelta(days=1))  # noqa: E731
    terms = dict.fromkeys(("signed_on", "starts_on", "ends_on", "due_on"), earlier)
    terms |= {"amount": lambda row: str((row.value.fen - 200_00 * (1 + 2 * (row.name == "amount"))) // 100)}
    terms |= {"advance": lambda row: str(row.value.fen // 100 - 200)}
    sweep.correct(works.code, "contract", ("officer", "finance"), terms, ["15,130", "15130.00", "1513000"])
    sweep.correct(works.code, "title", staff)
    works.born(Money.yuan(6_000), "goods", title="添置折叠桌")
    accept_purchase(store_purchase(works))
    sweep.correct(works.code, "photos", staff)
    sweep.correct(works.code, "quantities", staff, {"0": lambda row: "4"}, ["到货40件", "共40件"])
    assert sweep.kinds == OF_CONTRACTS
    assert_none(sweep.list_findings())
    CorrectionForms(works).assert_sound(tmp_path, works.code)
