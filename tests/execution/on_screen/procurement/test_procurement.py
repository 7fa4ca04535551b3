"""Procurement (X3): sealed quotations, simultaneous opening, linked bidders and complaints."""

from __future__ import annotations

import re
import threading
from collections.abc import Callable
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
import sqlalchemy as sa

from builders.projects import Works, credit
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.execution import integrity
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions, rescope_actions
from micro_projects.execution.on_screen.procurement import opening_actions as procurement_opening_actions
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement import sealing as procurement_sealing
from micro_projects.execution.on_screen.procurement.receipt import QuotationContent
from micro_projects.execution.project import award_queries, queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.founded import PASSWORD

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
LARGE = Money.yuan(60_000)


def refused(code: str, action: Callable[[Any], Any]) -> None:
    """`action(now)` inside an act is refused with `code`."""
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def submit_quotation(works: Works, login: str, yuan: int, text: str = "含安装") -> Any:
    with begin_write() as now:
        quotation = procurement_actions.quote(
            works.as_(login), works.project, Money.yuan(yuan), 30, text, now
        )
        return quotation.receipt


def contains_value(value: str, text: str) -> bool:
    """A number counts as a whole: a long fingerprint may hold any digits."""
    return re.search(rf"(?<!\d){value}(?!\d)", text) is not None


def dump_database() -> str:
    """Every row of every table, as whoever has the database reads it."""
    tables = db.metadata.sorted_tables
    return "\n".join(repr(tuple(row)) for table in tables for row in db.session.execute(sa.select(table)))


def get_contractor_id(works: Works, login: str) -> int:
    contractor = queries.contractor_of(works.as_(login).id)
    assert contractor is not None
    return contractor.id


# -- sealed -------------------------------------------------------------------------------------------


def test_sealed_amounts_are_unreadable_in_database(works: Works) -> None:
    works.born().registered().procuring()
    short = submit_quotation(works, "contractor1", 13_579, "独家秘方")
    submit_quotation(works, "contractor2", 15_999, "含材料、人工、运输和两年质保。" * 40)
    dump = dump_database()
    for secret in ("1357900", "13579", "1599900", "独家秘方", "两年质保"):
        assert not contains_value(secret, dump), secret
    lengths = {len(q.sealed or b"") for q, _ in procurement_queries.sealed(_invitation(works).id)}
    assert len(lengths) == 1
    assert short in dump


def _invitation(works: Works) -> Any:
    invitation = queries.procurement(works.project.id)
    assert invitation is not None
    return invitation


def test_sealing_key_file_is_deleted_at_opening(works: Works) -> None:
    works.born().registered().procuring()
    file = procurement_sealing.pairs().path(_invitation(works).public_key)
    assert file.stat().st_mode & 0o777 == 0o600
    refused(
        "not_yet_open",
        lambda now: procurement_opening_actions.open_quotations(works.as_("worker1"), works.project, now),
    )
    assert file.exists()
    procurement_sealing.pairs().make()  # an invitation that was shown first and rolled back
    tick(works.app)
    assert [file] == list(file.parent.iterdir())
    works.quoted(contractor1=16_000)
    assert list(file.parent.iterdir()) == []


def test_receipt_matches_opened_quotation(works: Works) -> None:
    works.born().registered().procuring()
    first = submit_quotation(works, "contractor1", 16_000)
    second = submit_quotation(works, "contractor1", 15_000)
    assert first != second
    works.opened()
    ((quotation, _),) = award_queries.quotations(_invitation(works).id)
    assert (quotation.amount, quotation.days, quotation.text) == (Money.yuan(15_000), 30, "含安装")
    quoted = QuotationContent(works.code, 1, credit(1), 1_500_000, 30, "含安装", str(quotation.salt))
    assert quoted.receipt() == quotation.receipt == second


def test_quotation_can_be_withdrawn_before_opening(works: Works) -> None:
    works.born().registered().procuring()
    submit_quotation(works, "contractor1", 16_000)
    submit_quotation(works, "contractor2", 17_000)
    with begin_write() as now:
        procurement_actions.withdraw_quotation(works.as_("contractor1"), works.project, now)
    refused(
        "not_quoted",
        lambda now: procurement_actions.withdraw_quotation(works.as_("contractor1"), works.project, now),
    )
    works.opened()
    assert [contractor.credit_code for _, contractor in award_queries.quotations(_invitation(works).id)] == [
        credit(2)
    ]


def test_unreadable_quotation_voids_invitation(works: Works) -> None:
    works.born(LARGE).registered().procuring()
    for n in (1, 2, 3):
        submit_quotation(works, f"contractor{n}", 50_000 + n)
    db.session.rollback()
    db.session.execute(sa.text("UPDATE quotation SET sealed = :bad WHERE id = 1"), {"bad": b"\x00" * 64})
    db.session.commit()
    works.opened()
    assert award_queries.quotations(_invitation(works).id) == []
    assert not contains_value("5000200", dump_database())
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor2")
    refused(
        "invitation_void",
        lambda now: award_actions.award(officer, works.project, bidder_id, "", now),
    )
    with begin_write() as now:
        again = procurement_actions.reinvite(officer, works.project, "重新邀请", now + timedelta(days=7), now)
    assert again.attempt == 1
    works.quoted(contractor1=50_000, contractor2=51_000, contractor3=52_000).awarded()


def test_invitation_with_too_short_quoting_period_is_refused(works: Works) -> None:
    works.born(LARGE).registered()
    officer = works.as_("officer")
    refused(
        "too_short_to_quote",
        lambda now: procurement_actions.procure(officer, works.project, "座椅", now + timedelta(days=1), now),
    )


@pytest.mark.each_database
def test_concurrent_requote_and_opening_are_atomic(works: Works) -> None:
    """Two presses at once: the one that comes second finds the first done."""
    works.born().registered().procuring()
    submit_quotation(works, "contractor1", 16_000)
    works.clock.forward(timedelta(days=1) - timedelta(milliseconds=1))
    contractor, worker, code = works.as_("contractor1"), works.as_("worker1"), works.code
    db.session.rollback()
    outcomes: dict[str, str] = {}

    def press(name: str, do: Callable[[Any, Any], Any]) -> None:
        with works.app.app_context():
            try:
                with begin_write() as now:
                    do(queries.project(code), now)
                outcomes[name] = "done"
            except Refused as error:
                outcomes[name] = error.refusal.code

    def replaces(project: Any, now: Any) -> None:
        procurement_actions.quote(contractor, project, Money.yuan(15_000), 20, "", now)
        works.clock.forward(timedelta(seconds=1))

    both = [
        threading.Thread(target=press, args=("quote", replaces)),
        threading.Thread(
            target=press,
            args=("open", lambda p, now: procurement_opening_actions.open_quotations(worker, p, now)),
        ),
    ]
    for thread in both:
        thread.start()
    for thread in both:
        thread.join()
    assert outcomes["quote"] == "done"
    assert outcomes["open"] in ("done", "not_yet_open")
    if outcomes["open"] == "not_yet_open":
        with begin_write() as now:
            procurement_opening_actions.open_quotations(worker, works.project, now)
    ((quotation, _),) = award_queries.quotations(_invitation(works).id)
    assert quotation.amount == Money.yuan(15_000)


# -- who belongs together -----------------------------------------------------------------------------


def test_single_source_award_is_refused_after_budget_exceeds_threshold(works: Works) -> None:
    works.born(Money.yuan(49_000)).registered().procuring()
    with begin_write() as now:
        terms = pledge_actions.Terms("organisation", "莲花商会", Money.yuan(9_000), "", "协议 1 号")
        pledge_actions.agree(works.as_("worker1"), works.project.subject, terms, now)
    with begin_write() as now:
        pledge_actions.contribute(
            works.as_("finance"), works.project.subject, 1, Money.yuan(9_000), "回单", now
        )
    works.quoted(contractor1=52_000)
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor1")
    refused(
        "asked_alone",
        lambda now: award_actions.award(officer, works.project, bidder_id, "只有一家", now),
    )
    with pytest.raises(Refused, match="too_short_to_quote"), begin_write() as now:  # now everybody is asked
        procurement_actions.reinvite(officer, works.project, "再邀请", now + timedelta(hours=1), now)


@pytest.mark.parametrize("asked_alone", [1, 2])
def test_single_source_invitations_do_not_count_as_competitive_attempts(
    works: Works, asked_alone: int
) -> None:
    works.born(Money.yuan(49_000)).registered().procuring().opened()
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor1")

    def invite() -> Works:
        with begin_write() as now:
            procurement_actions.reinvite(officer, works.project, "再邀请", now + timedelta(days=14), now)
        return works

    if asked_alone == 2:
        invite().opened()
    with begin_write() as now:
        more = Money.yuan(9_000)
        terms = pledge_actions.Terms("organisation", "莲花商会", more, "", "协议 1 号")
        pledge_actions.agree(works.as_("worker1"), works.project.subject, terms, now)
        pledge_actions.contribute(works.as_("finance"), works.project.subject, 1, more, "回单", now)
    invite().quoted(contractor1=52_000)
    with pytest.raises(Refused, match="too_few"), begin_write() as now:
        award_actions.award(officer, works.project, bidder_id, "只有一家", now)
    invite().quoted(contractor1=52_000)
    with begin_write() as now:
        award_actions.award(officer, works.project, bidder_id, "两次都只有一家", now)


def test_contractors_that_shared_an_address_count_as_one_bidder(works: Works) -> None:
    works.born(LARGE).registered()
    with begin_write() as now:
        contractor_actions.register_contractor(
            works.as_("contractor2"), works.firm(2, address="青禾路１号"), now
        )
    works.procuring()
    with begin_write() as now:
        contractor_actions.register_contractor(works.as_("contractor2"), works.firm(2), now)
    works.quoted(contractor1=50_000, contractor2=51_000, contractor3=52_000)
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor1")
    refused(
        "too_few_independent",
        lambda now: award_actions.award(officer, works.project, bidder_id, "最低", now),
    )


def test_officer_tied_to_bidder_cannot_award_to_it(works: Works) -> None:
    works.born().registered()
    officer = works.as_("officer")
    with begin_write() as now:
        contractor_actions.register_contractor(
            works.as_("contractor1"), works.firm(1, holders=(officer.name,)), now
        )
    works.procuring().quoted(contractor1=16_000, contractor2=17_000)
    bidder_id = get_contractor_id(works, "contractor1")
    refused("tied", lambda now: award_actions.award(officer, works.project, bidder_id, "低", now))
    with begin_write() as now:
        award_actions.award(works.as_("officer2"), works.project, bidder_id, "低", now)


def test_council_members_declared_interest_is_published_with_award(works: Works, client: Client) -> None:
    from micro_projects.deliberation.council.recusals import interest_actions

    works.born().registered()
    member = works.as_("council01")
    with begin_write() as now:
        interest_actions.declare(
            member, works.founded.place(), "employer", "兼职会计", now, credit_code=credit(1)
        )
    works.procuring().quoted(contractor1=16_000).awarded()
    page = client.get(f"/projects/{works.code}/procurement").get_data(as_text=True)
    assert f"议事会成员{member.name}：曾申报在该单位任职或与其有往来" in page
    notice = client.get(f"/notices/{works.code}-E1").get_data(as_text=True)
    assert f"议事会成员{member.name}与报价单位青禾1号工程有限公司有关联。" in notice


# -- too dear -----------------------------------------------------------------------------------------


def rescoped(works: Works, yuan: int, *, scope: bool) -> None:
    """Proposed, carried by the council, confirmed, on notice, over."""
    with begin_write() as now:
        rescope_args = (Money.yuan(yuan), scope, "三张椅子加固地基")
        rescope_actions.rescope(works.as_("worker1"), works.project, *rescope_args, now)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.vary", works.project.id, "carry", works.as_("moderator"), now
        )
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.pass_days(14)


def test_over_budget_award_succeeds_after_council_adds_funds(works: Works) -> None:
    works.born().registered().procuring().quoted(contractor1=19_000)
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor1")
    refused(
        "too_dear",
        lambda now: award_actions.award(officer, works.project, bidder_id, "唯一", now),
    )
    refused(
        "over_cap",
        lambda now: rescope_actions.rescope(officer, works.project, Money.yuan(200_000), False, "更多", now),
    )
    rescoped(works, 1_500, scope=False)
    assert funds_queries.balance(works.project.id, "committed") == Money.yuan(19_500)
    assert funds_queries.reconcile() == []
    works.awarded().contracted(amount=19_000)
    assert works.project.state == "contracted"
    assert list(integrity.money()) == []


def test_scope_change_voids_quotations(works: Works) -> None:
    works.born().registered().procuring().quoted(contractor1=19_000)
    rescoped(works, 0, scope=True)
    officer, bidder_id = works.as_("officer"), get_contractor_id(works, "contractor1")
    refused(
        "invitation_void",
        lambda now: award_actions.award(officer, works.project, bidder_id, "", now),
    )
    with begin_write() as now:
        again = procurement_actions.reinvite(officer, works.project, "三张", now + timedelta(days=1), now)
    assert again.attempt == 1


# -- a complaint --------------------------------------------------------------------------------------


def test_upheld_bidder_objection_cancels_award(works: Works, client: Client) -> None:
    works.born().registered().procuring().quoted(contractor1=16_000, contractor2=17_000)
    with begin_write() as now:
        award_actions.award(
            works.as_("officer"), works.project, get_contractor_id(works, "contractor1"), "低", now
        )
    base = f"/projects/{works.code}/procurement"

    def signed_in(login: str) -> None:
        client.post("/sign-out")
        assert client.post("/sign-in", data={"login": login, "password": PASSWORD}).status_code == 303

    signed_in("contractor2")
    form = f"/notices/{works.code}-E1/object"
    assert form in client.get(base).get_data(as_text=True)
    response = client.post(form, data={"about": works.code, "text": "中选单位没有安装资质。"})
    assert response.status_code == 303
    objection = response.headers["Location"]
    signed_in("officer2")
    assert client.post(f"{objection}/acknowledge").status_code == 303
    decided = client.post(f"{objection}/decide", data={"outcome": "substance", "answer": "核实无资质。"})
    assert decided.status_code == 303
    assert "异议成立，取消中选" in client.get(base).get_data(as_text=True)
    signed_in("officer")
    chosen = {"contractor": get_contractor_id(works, "contractor1"), "reason": "还是它"}
    assert client.post(f"/projects/{works.code}/award", data=chosen).refusal == "award_fell"
    chosen = {"contractor": get_contractor_id(works, "contractor2"), "reason": "第二低，有资质"}
    assert client.post(f"/projects/{works.code}/award", data=chosen).status_code == 303
    award = award_queries.award(works.project.id)
    assert award is not None
    assert award.amount == Money.yuan(17_000)
