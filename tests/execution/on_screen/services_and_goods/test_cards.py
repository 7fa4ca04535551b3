"""Cards name who was paid, show the delivery's photo and say when a project was terminated."""

import pytest

from builders.old_purchases import store_purchase
from builders.projects import Works
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.project.card_queries import select_cards
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.listing.models import ProposalNumber
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.each_database
@pytest.mark.parametrize("pays_seller", [False, True])
def test_a_purchase_names_the_shop_and_shows_its_photo(inside, clock, founded, client, pays_seller):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, streamlined=True))
    works.oversee()
    works.born(Money.yuan(6_000), "service")
    store_purchase(works, pays_seller=pays_seller)
    card = db.session.execute(select_cards(works.project.place_id, works.now)).one()
    page = client.get("/").text
    assert "收款方：街坊茶点铺" in page
    assert card.contractor not in page.partition('class="cards"')[2].partition("</ul>")[0]
    assert card.photo in page


def test_a_terminated_projects_proposal_no_longer_reads_as_approved(works, forms, client):
    works.born(Money.yuan(6_000), "service").terminating()
    with begin_write():  # the builder skips submission, which lists a proposal
        db.session.add(
            ProposalNumber(cycle_id=works.project.cycle_id, number=1, proposal_id=works.project.proposal_id)
        )
    assert "项目已终止" not in client.get("/c/FT-LH/2026/proposals").text
    forms.submit("officer", "/terminate")
    assert "项目已终止" in client.get("/c/FT-LH/2026/proposals").text
    assert "项目已终止" in client.get("/").text
