"""A mask opens one cell for one value, and its stored original cannot be exchanged."""

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from builders.simplified import TEA, Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.masks import actions
from micro_projects.extensions import db
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration
LAYER = "WHERE table_name = 'proposal_version' AND column_name = 'wish' AND row_key = :key"
ANNOUNCE = f"UPDATE masked_text SET is_changing = TRUE, next_shown = original {LAYER}"
INSERT = (
    "INSERT INTO masked_text (mask_id, table_name, row_key, column_name, original, phrases, shown, is_changing) "
    "SELECT mask_id, table_name, {}, column_name, '编造', phrases, {}, FALSE FROM masked_text " + LAYER
)
REFUSED = {
    "proposal_version_no_update": [
        [ANNOUNCE, "UPDATE proposal_version SET wish = :wish WHERE proposal_id = :twin"],
        [ANNOUNCE, "UPDATE proposal_version SET wish = '编造' WHERE proposal_id = :id"],
        [ANNOUNCE, "UPDATE proposal_version SET wish = :wish, problem = :wish WHERE proposal_id = :id"],
        [
            ANNOUNCE,
            "UPDATE proposal_version SET wish = :wish, made_at = '2020-01-01' WHERE proposal_id = :id",
        ],
    ],
    "masked_text_fixed": [
        [f"UPDATE masked_text SET {change} {LAYER}"]
        for change in (
            "original = '编造'",
            "shown = original",
            "next_shown = '编造'",
            "next_shown = '编造（已隐藏）'",
        )
    ],
    "masked_text_genuine": [
        [INSERT.format(*values)]
        for values in (("row_key", "shown"), (":public", "shown"), (":public", "original"))
    ],
    "masked_text_needed": [[f"DELETE FROM masked_text {LAYER}"]],
}


def execute_together(statements, values):
    with begin_write():
        for statement in statements:
            db.session.execute(text(statement), values)


@pytest.mark.founded
@pytest.mark.each_database
def test_mask_allows_no_other_row_column_value_or_original(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    hidden, twin, public = (batch.review(TEA, f"resident0{number}") for number in (1, 2, 3))
    with begin_write() as now:
        for proposal in (hidden, twin):
            actions.hide("review", proposal, proposal.place_id, now)
    values = {
        "id": hidden.id,
        "key": f"{hidden.id} 1",
        "twin": twin.id,
        "public": f"{public.id} 1",
        "wish": TEA.wish,
    }
    for trigger, attempts in REFUSED.items():
        for statements in attempts:
            with pytest.raises(DBAPIError, match=f"{trigger} refused"):
                execute_together(statements, values)
    with begin_write():
        actions.lift("review")
    assert proposal_queries.version(hidden.id, 1).words == TEA
