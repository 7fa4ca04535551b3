"""Two people carry a project from approval to its final account, weeks after the events."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.paper_pages import PaperPages
from builders.papers import CONFIRMER, FIRM, SIGNERS, TYPIST
from builders.projects import Works
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.execution.facts.queries import load_standing
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.essential]


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin()
    builder.oversee()
    with begin_write():
        db.session.scalars(select(Place).filter_by(code="FT-LH")).one().unused_features = "online_steps"
    return builder


def start(works, yuan, kind):
    """Approve a project, wait 100 days, and return its page with a function for the signed papers of day n."""
    works.born(Money.yuan(yuan), kind)
    approved_on, signers = works.today(), [str(works.as_(login).id) for login in SIGNERS]
    works.pass_days(100)
    return PaperPages(works), lambda n, **more: {
        "day": approved_on + timedelta(days=n),
        "signers": signers,
        **more,
    }


def test_the_ramp_takes_at_most_eight_submissions_by_two_people(works):
    staff, on = start(works, 90_000, "works")
    assert f"/projects/{works.code}/papers" in staff.visits.opens(TYPIST, "/desk").html
    bids = {
        "lines-0-seller": "南山建设",
        "lines-0-amount": "89500",
        "lines-1-seller": "北岭市政",
        "lines-1-amount": "91000",
    }
    page = staff.type(
        staff.open(),
        "payment",
        comparison1=on(1, party=FIRM, amount="88000", **bids),
        award_notice1=on(2, until=on(9)["day"]),
        contract1=on(12, retention_share="3", warranty_months="12"),
        payment1=on(15, amount="26400", payer="街道财务"),
        change1=on(30, amount="6000", text="增加排水沟"),
        delivery1=on(50),
        acceptance1=on(55, is_passed="yes"),
    )
    staff.type(page, payment2=on(62, amount="64780", withheld="2820"), account1=on(66, amount="94000"))
    assert f"/projects/{works.code}/papers" in staff.visits.opens(CONFIRMER, "/desk").html
    staff.confirm(staff.open(CONFIRMER))

    assert len(staff.submissions) <= 8
    assert set(staff.submissions) == {TYPIST, CONFIRMER}
    standing = load_standing(works.project.id)
    assert (works.project.state, standing.party, standing.contracted) == ("settled", FIRM, Money.yuan(88_000))
    assert (standing.paid, standing.retention) == (Money.yuan(91_180), Money.yuan(2_820))
    assert works.project.in_use_on == on(55)["day"]
    assert set(db.session.scalars(select(Notice.kind).filter_by(owner_code=works.code))) == {"E3", "E4"}
    assert "project.overdue" not in db.session.scalars(select(LogEntry.kind)).all()


def test_an_activity_takes_at_most_four_submissions(works):
    staff, on = start(works, 3_000, "service")
    receipts = {"lines-0-seller": "好邻居水果店", "lines-0-amount": "2856.35", "lines-0-day": on(19)["day"]}
    staff.type(
        staff.open(),
        delivery1=on(20, text="邻里节，76人参加"),
        acceptance1=on(20, is_passed="yes"),
        reimbursement1=on(35, party="林阿姨", **receipts),
        account1=on(36, amount="2856.35"),
    )
    staff.confirm(staff.open(CONFIRMER))

    assert len(staff.submissions) <= 4
    assert (works.project.state, load_standing(works.project.id).paid) == ("settled", Money(285_635))
