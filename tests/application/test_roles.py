"""Each role opens each page, with no server error, no unauthorised access and no write.

A page may make 8 queries for a visitor and 12 for a signed-in user. The same sweep tries odd ids and page keys,
and checks that no link or form on offer answers 403.
"""

from __future__ import annotations

import re
from typing import Any

import pytest
from flask import Flask, request
from werkzeug.datastructures import ImmutableMultiDict

from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.access import GUARDED, TABLE
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD
from support.offers import Offers
from support.routes import addresses
from support.statements import DISCUSSION, SIGNED_IN, VISITOR, WITH_STEPS, record_statements

pytestmark = [pytest.mark.seeded, pytest.mark.slow, pytest.mark.xdist_group("played")]

LOGINS = (
    "",
    "resident01",
    "council01",
    "moderator",
    "worker1",
    "committee",
    "affairs",
    "officer",
    "district",
    "finance",
    "contractor1",
    "auditor",
    "admin",
    "worker9",
    "neighbour01",
)

COUNTED = ("", "resident01", "council01", "moderator", "worker1", "officer", "auditor", "admin")
"""The users whose queries are counted."""
MORE = {
    "notices.correct_record": 16,  # the record, its siblings and its earlier corrections
    "notices.show_corrections": 13,  # with the answers to a notice's objections, and its corrected prices
    "audits.desk": 82,  # one statement for each group of red flags, the compliance report and the findings
    "reports.review_grid": 75,  # the same
    "reports.review_project": 120,  # the same, with its compliance row, each step's evidence and payments
    **dict.fromkeys(
        (
            f"projects.{page}"
            for page in ("payment", "accept", "verify", "show_delivery", "inspect", "cosign")
        ),
        48,
    ),  # with the project's red flags
    "people.person_request": 13,  # also asks whether it came from the joining link
    "projects.contractor": 14,  # with its exceptions
    **dict.fromkeys(("bank.order", "bank.new_order"), 48),
    "audits.show_flag": 28,
    "front.desk": 85,
    "front.show_board": 95,
    "front.cycle": 79,  # includes the public board and its cards
    "letters.inbox": 85,  # begins with the task list
    "notices.notice": 15,  # with the progress of its batch or project
    "council.sessions": 13,  # with the members
    "front.home": 12,  # test_many_communities.py holds visitors to their budget
    "front.community": 13,  # as the home page, with its staff, forums and headline counts
    "council.convene": 43,  # also explains the proposals that are not ready
    "council.convene_post": 43,
    "council.register_meeting": 43,  # offers the same items
    "projects.warranty": 12,  # a visitor needs nine, with the faults
    "council.session": WITH_STEPS,
    "council.enter_record": 20,  # checks what can be voted on
    "council.agenda_pdf": 20,
    "deliberation.discussion": 13,  # with the counts for and against
    "proposals.proposal": WITH_STEPS + DISCUSSION,  # test_query_counts.py holds visitors to their budget
    "council.show_summary": 16,  # checks the council's conflicts of interest
    "council.supplement": 22,
    "voting.round": WITH_STEPS,
    "voting.result": 17,  # with the changes to the roll and the vote check
    "proposals.decision": 19,  # with the same, for a residents' vote
    "projects.project": 28,  # with its cycle, supervisors, photos, next steps and payments
    "api_v1.get_project_progress": 22,  # built from that page
    "oversight.project": 14,  # with the inspections, on screen or on paper
    "oversight.finding": 13,  # with the money recovered, on screen or on paper
    "projects.prepare_form": 21,  # with the project's facts, for the values that it proposes
    "projects.download_form": 29,  # with the proposal's votes, notices and photographs
    "projects.papers": 21,  # with the signers to choose from, the marks and what the rules need next
    "projects.milestone": 17,
    "projects.procurement": 20,  # staff are offered only the steps that are ready
    "funds.money": 15,  # with what was sent
    "funds.statement": 16,  # all batches, their open items and the published account
    "funds.statement_pdf": 16,
    "funds.year_budget": 16,  # open items, and what keeps the year open
    "evidence.of_cycle": 24,
    "front.own_data_file": 31,  # one statement for each table of personal data
    "conduct.list_posts": 20,  # one statement for each kind of post
    "conduct.review": 20,  # looks for copies in the signed log
    "notices.show_signed_copies": 16,
    "evidence.of_project": 24,
    "open_data.district": 24,
    "reports.show_compliance": 16,  # six steps, and the log's proofs
    "reports.export_compliance": 16,
    "reports.show_overview": 12,  # a visitor needs nine, with the facts
    "reports.draft_annual_report": 41,  # results, the ledger, participation, compliance, exceptions and findings
    "reports.draft_year_audit_report": 97,  # with one for each group of leads
    "reports.draft_audit_report": 48,  # about twenty for each audited year
    "reports.export_ledger": 12,  # with payments and exceptions
    "reports.show_dossier": 45,  # its papers, payments, meetings, notices and files
    "reports.export_dossier": 100,  # the same, its compliance row, and about ten for each meeting's minutes
    "reports.export_archive": 105,
    "reports.export_dossiers": 700,  # that for each project
}
"""Pages with a larger query budget. Task lists, boards and agendas query every package; bundles, the district's
archive and personal data exports contain everything.
"""
LIST_ACTIVITIES = {"front.home", "front.community", "counter.person"}
"""Pages that make one more query, for the coming activities."""
MISTYPING = ("", "worker1", "officer", "auditor")
"""The users who also try malformed URLs."""
NUMBERS = ("0", "-1", "987654", "2147483648", "9" * 40)
KEYS = ("²", "١", "-1", "9" * 40, "0-²", "1-" + "9" * 40, "'", "%00", "")
_LAST = re.compile(r"\d+(?=\D*$)")


@pytest.fixture
def paged_endpoints(monkeypatch):
    """The endpoints that were seen to read a page key. The others ignore it."""
    endpoints = set()
    get = ImmutableMultiDict.get

    def note_key(values, key, *more, **named):
        if key == "after":
            endpoints.add(request.endpoint)
        return get(values, key, *more, **named)

    monkeypatch.setattr(ImmutableMultiDict, "get", note_key)
    return endpoints


@pytest.mark.parametrize(
    "login", [*LOGINS, pytest.param("auditor", marks=pytest.mark.postgres, id="postgres")]
)
def test_every_page_respects_access_and_query_budget_for_each_role(
    app: Flask, login: str, paged_endpoints
) -> None:
    client = app.test_client()
    if login:
        signed = client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
        assert signed.status_code == 303
    who = _actor(app, login)
    wrong = []
    walked = 0
    offers = Offers(app, client)
    pages = list(addresses(app))
    for endpoint, path in pages:
        if path is None:
            continue
        walked += 1
        try:
            with record_statements() as asked:
                response = client.get(path, buffered=True)
        except Exception as error:
            wrong.append(f"{endpoint} {path}: {type(error).__name__}: {error}"[:300])
            continue
        status = response.status_code
        offers.note(endpoint, path, response)
        if status >= 500 and endpoint != "front.readyz":
            wrong.append(f"{endpoint} {path}: {status}")
        if status == 200 and not _may_somewhere(who, GUARDED[app.view_functions[endpoint]]):
            wrong.append(f"{endpoint} {path}: open to {login or 'a visitor'}")
        wrong += [f"{path} writes: {s[:120]}" for s in asked if not s.upper().startswith(("SELECT", "WITH"))]
        if status == 200 and login in COUNTED:
            most = MORE.get(endpoint, SIGNED_IN if login else VISITOR) + (endpoint in LIST_ACTIVITIES)
            wrong += _check_query_budget(client, path, asked, most)
    wrong += offers.list_forbidden()
    if login in MISTYPING:
        wrong += _try_malformed_urls(app, client, pages, paged_endpoints)
    assert walked > 120
    assert len(offers.links) > 100
    assert not wrong, "\n".join(wrong)


def _try_malformed_urls(app, client, pages, paged_endpoints):
    """Report server errors for odd page keys and ids."""
    assert paged_endpoints, "no page was seen to read its key"
    numbered = {rule.endpoint for rule in app.url_map.iter_rules() if re.search("<int:|<cycle:", rule.rule)}
    urls = []
    for endpoint, path in pages:
        if path and endpoint in paged_endpoints:
            urls += [f"{path}{'&' if '?' in path else '?'}after={key}" for key in KEYS]
        if path and endpoint in numbered:
            urls += [_LAST.sub(number, path) for number in NUMBERS]
    assert len(urls) > 300
    client.inspect = False
    return [f"{url}: {status}" for url in urls if (status := client.get(url).status_code) >= 500]


def _check_query_budget(client: Any, path: str, asked: list[str], most: int) -> list[str]:
    """Report a page that exceeds its query budget. It is opened again so that per-process caches do not count."""
    if len(asked) > most:
        with record_statements() as asked:
            client.get(path, buffered=True)
    return [f"{path}: {len(asked)}\n  " + "\n  ".join(s[:150] for s in asked)] if len(asked) > most else []


def _actor(app: Flask, login: str):  # type: ignore[no-untyped-def]
    from micro_projects.community.people import queries

    if not login:
        return None
    with app.app_context():
        account = queries.account(login)
        assert account is not None
        return queries.actor(account.person_id, app.extensions["clock"].now())


def _may_somewhere(who, name: str) -> bool:  # type: ignore[no-untyped-def]
    allowed = TABLE[name]
    if allowed.who == "anyone":
        return True
    if who is None or allowed.who == "clock":
        return False
    if allowed.who == "signed_in":
        return True
    if allowed.who == "role":
        return bool(who.roles & allowed.roles)
    return bool(who.rolls) or bool(who.roles & allowed.roles)


TELL_NOTHING = {"neighbourhood.phone_answer", "people.roll_sample", "voting.simulation_sample"}
"""Another community's pages that staff may open: sample files, and one that only says it is not theirs."""
OF_NO_COMMUNITY = {"projects.speaker"}
"""Contractors belong to the whole district."""


def test_staff_of_another_community_see_no_more_pages_than_a_resident(app: Flask, founded) -> None:
    general = {rule.rule for rule in app.url_map.iter_rules()}
    here = [(endpoint, path) for endpoint, path in addresses(app) if path and path not in general]

    def opened() -> set[str]:
        client = app.test_client()
        client.post("/sign-in", data={"login": "resident50", "password": PASSWORD, "next": ""})
        return {endpoint for endpoint, path in here if client.get(path).status_code == 200}

    before = opened()
    with app.app_context(), begin_write() as now:
        person, since = founded.actor("resident50", now).id, now.astimezone(ZONE).date()
        for role in ROLES:
            add_role_holding(CLOCK_ACTOR, founded.other, person, role, since, None, now)
    assert len(before) > 80
    assert opened() - before == TELL_NOTHING | OF_NO_COMMUNITY


@pytest.mark.parametrize("path", ["/c/FT-LH/roll", "/c/FT-LH/cycles/new", "/c/FT-LH/sessions/new"])
@pytest.mark.parametrize("login", ["worker9", "moderator9"])
def test_staff_of_another_community_get_403_on_staff_pages(app: Flask, login: str, path: str) -> None:
    client = app.test_client()
    client.post("/sign-in", data={"login": login, "password": PASSWORD, "next": ""})
    assert client.get(path).status_code == 403
