"""Without two-step verification, a role grants no permissions but its restrictions still apply."""

from __future__ import annotations

import pytest

from builders import counter
from micro_projects.community.people import actions, queries
from micro_projects.community.people.independence import NOT_INDEPENDENT
from micro_projects.community.people.sign_in.sessions import SignedIn
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.audits.flags import unmask_actions
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = pytest.mark.founded
AUDIT = {
    "place": "FT-LH",
    "title": "年度审计",
    "questions": "付款对不对？",
    "since": "2026-01-01",
    "until": "2026-03-01",
    "ends": "2026-04-01",
}


def actor_without_two_step(visits, founded, login):
    counter.override_settings(visits, two_step=True)
    return SignedIn(founded.actor(login, visits.clock.now()), 0, None).actor


def test_role_without_two_step_grants_no_permissions(visits):
    counter.override_settings(visits, two_step=True)
    visits.sees("worker1", "/c/FT-LH/requests", 403)
    visits.sees("admin", "/people/FT-LH", 403)


@pytest.mark.parametrize("login", ["moderator", "auditor"])
def test_moderators_and_auditors_need_two_step_too(visits, founded, login):
    assert login in {holding.role for holding in actor_without_two_step(visits, founded, login).resting}


def test_dormant_role_still_blocks_auditing_own_area(visits):
    counter.grant_role(visits, "finance", "auditor", "QH")
    assert NOT_INDEPENDENT.why in visits.sends("finance", "/audits/new", NOT_INDEPENDENT.status, **AUDIT)
    visits.sends("auditor", "/audits/new", **AUDIT)
    counter.override_settings(visits, two_step=True)
    assert read_refusal(visits.sends("finance", "/audits/new", 403, **AUDIT)) == "not_allowed"


def test_dormant_role_still_blocks_unmasking_in_audit(visits, founded):
    counter.grant_role(visits, "finance", "auditor", "QH")
    visits.sends("auditor", "/audits/new", **AUDIT)
    person = counter.person_of("resident05")
    for actor, code in (
        (founded.actor("finance", visits.clock.now()), NOT_INDEPENDENT.code),
        (actor_without_two_step(visits, founded, "finance"), "not_allowed"),
    ):
        with pytest.raises(Refused) as refused, begin_write() as now:
            unmask_actions.unmask_person(actor, founded.place(), person, "核对", now)
        assert refused.value.refusal.code == code


def test_dormant_role_still_blocks_reading_hidden_content(visits, founded, clock):
    counter.grant_role(visits, "finance", "auditor", "QH")
    visits.sends("auditor", "/audits/new", **AUDIT)
    path, now = founded.place().path, clock.now()
    assert moderation_hookspecs.check_audit_covers_place(founded.actor("auditor", now), path, now)
    assert not moderation_hookspecs.check_audit_covers_place(
        actor_without_two_step(visits, founded, "finance"), path, now
    )


def test_dormant_role_still_blocks_deleting_account_and_contacts(visits):
    counter.override_settings(visits, two_step=True)
    assert "注销我的账号" not in visits.sees("finance", "/account/data")
    for path in ("/account/data/close", "/account/data/contacts"):
        assert read_refusal(visits.sends("finance", path, 409)) == "holds_office"
    counter.refresh_session()
    assert queries.account("finance").password_hash


def test_dormant_administrator_role_still_blocks_payment_actions(visits, founded, clock):
    with pytest.raises(Refused) as refused:
        actions.require_independent_signer(actor_without_two_step(visits, founded, "admin"), clock.now())
    assert refused.value.refusal.code == "gives_accounts"
