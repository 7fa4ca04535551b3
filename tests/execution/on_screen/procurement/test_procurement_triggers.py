"""Triggers stop direct SQL from opening a quotation early, changing it or awarding it wrongly."""

from __future__ import annotations

import pytest

from builders.projects import Works
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected, sql

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def test_quotation_cannot_be_opened_early_altered_or_inserted_late(works: Works) -> None:
    works.born().registered().procuring()
    with begin_write() as now:
        procurement_actions.quote(works.as_("contractor1"), works.project, Money.yuan(9), 3, "", now)
    in_clear = "UPDATE quotation SET sealed = NULL, amount = 1, days = 1, text = '', salt = ''"
    assert_sql_rejected("quotation_sealed", in_clear)
    assert_sql_rejected("procurement_fixed", "UPDATE procurement SET opens_at = invited_at")
    assert_sql_rejected("opened", "UPDATE procurement SET opened_at = invited_at")
    assert_sql_rejected("quotation_no_delete", "DELETE FROM quotation")
    assert_sql_rejected(
        "quotation_in_time",
        "INSERT INTO quotation (procurement_id, contractor_id, receipt, amount, days, text, salt, at) "
        "SELECT procurement_id, contractor_id + 1, 'x', 1, 1, '', '', at FROM quotation",
    )
    assert_sql_rejected(
        "quotation_in_time",
        "INSERT INTO quotation (procurement_id, contractor_id, receipt, sealed, at) SELECT q.procurement_id, "
        "q.contractor_id + 1, 'x', q.sealed, p.opens_at FROM quotation q JOIN procurement p ON 1 = 1",
    )
    works.opened()
    assert_sql_rejected("quotation_sealed", "UPDATE quotation SET amount = 1")
    assert_sql_rejected("procurement_fixed", "UPDATE procurement SET opened_at = NULL")
    assert_sql_rejected("procurement_fixed", "UPDATE procurement SET text = 'x'")


AWARD = (
    "INSERT INTO award (project_id, quotation_id, contractor_id, amount, reason, by_id, at) "
    "SELECT p.project_id, q.id, q.contractor_id, {amount}, '', {by}, q.at "
    "FROM quotation q JOIN procurement p ON p.id = q.procurement_id"
)


def test_award_requires_quoted_amount_and_unconflicted_officer(works: Works) -> None:
    works.born().registered().procuring().quoted()
    assert_sql_rejected("award_quoted", AWARD.format(amount="q.amount + 1", by=1))
    owner = "(SELECT person_id FROM contractor WHERE id = q.contractor_id)"
    assert_sql_rejected("award_tied", AWARD.format(amount="q.amount", by=owner))
    sql(
        "INSERT INTO bidder_tie (procurement_id, contractor_id, person_id, role, why, at) "
        "SELECT procurement_id, contractor_id, 1, 'officer', 'phone', at FROM quotation"
    )
    assert_sql_rejected("award_tied", AWARD.format(amount="q.amount", by=1))
    assert_sql_rejected("bidder_tie_no_update", "UPDATE bidder_tie SET person_id = 2")
    assert_sql_rejected("bidder_tie_no_delete", "DELETE FROM bidder_tie")
    assert_sql_rejected(
        "firm_mark_fixed", "UPDATE firm_mark SET kind = CASE kind WHEN 'name' THEN 'phone' ELSE 'name' END"
    )


def test_variation_before_contract_requires_council(works: Works) -> None:
    works.born().registered()
    assert_sql_rejected(
        "before",
        "INSERT INTO variation (project_id, number, amount, days, scope, council, reason, proposed_by, proposed_at, "
        "state, state_since) SELECT id, 1, 1, 0, :no, :no, 'x', author_id, born_at, 'proposed', born_at FROM project",
        no=False,
    )


def test_cancelled_award_cannot_be_repeated(works: Works) -> None:
    works.born().registered().procuring().quoted().awarded()
    sql("UPDATE award SET cancelled_at = at, cancelled_reason = 'x'")
    assert_sql_rejected("award_once", AWARD.format(amount="q.amount", by=1))
