"""Drop the penalty that open paper contracts took from the rules, and let notes follow a proposal's new code."""

from __future__ import annotations

import json

import sqlalchemy as sa
from alembic import op

revision = "0115"
down_revision = "0114"
branch_labels = None
depends_on = None

# Since 1.5.0 a paper contract's terms are entered with it, and its `defect_days` is then never NULL.
# A supplier that agreed to the final account has agreed to its penalty.
_UNSETTLED = """
    SELECT c.id, c.at, c.contractor_id, f.on_paper, y.pack_json
    FROM contract c JOIN contractor f ON f.id = c.contractor_id
    JOIN subject s ON s.id = c.project_id JOIN cycle y ON y.id = s.cycle_id
    WHERE c.penalty > 0 AND c.defect_days IS NULL AND c.ended_at IS NULL
    AND c.project_id NOT IN (SELECT project_id FROM settlement)
    AND c.id NOT IN (SELECT contract_id FROM settlement_draft WHERE state = 'agreed')
"""
_MARK_CARRIED = """
    UPDATE subject SET is_corrected = TRUE WHERE id IN (
        WITH RECURSIVE later (id) AS (
            SELECT p.id FROM proposal p JOIN correction k ON k.subject_id = p.carried_from_id
            WHERE k.accepted AND k.kind IN ('note', 'location')
            UNION SELECT p.id FROM proposal p JOIN later ON later.id = p.carried_from_id
        )
        SELECT id FROM later UNION SELECT j.id FROM project j JOIN later ON later.id = j.proposal_id
    )
"""
_MOVE_PENDING = """
    UPDATE correction SET code = (SELECT s.code FROM subject s WHERE s.id = correction.subject_id),
        number = number + (SELECT max(k.number) FROM correction k)
    WHERE decided_at IS NULL AND kind IN ('title', 'note', 'location')
    AND code <> (SELECT s.code FROM subject s WHERE s.id = correction.subject_id)
"""


def upgrade() -> None:
    """Apply this migration."""
    if contract_ids := _list_paper_contracts():
        _drop_penalties(contract_ids)
    op.execute(_MARK_CARRIED)
    op.execute(_MOVE_PENDING)


def downgrade() -> None:
    """Leave the data, which the earlier schema holds as it is."""


def _list_paper_contracts() -> list[int]:
    """Return the unsettled contracts of a small council, or of a supplier that was on paper when it signed."""
    connection = op.get_bind()
    query = sa.text("SELECT at, facts FROM journal WHERE act = 'project.set_on_paper' ORDER BY id")
    switches = [(at, json.loads(facts)) for at, facts in connection.execute(query)]
    found = []
    for row in connection.execute(sa.text(_UNSETTLED)).all():
        earlier_values = (
            not facts["allowed"]
            for at, facts in switches
            if facts["contractor"] == row.contractor_id and at > row.at
        )
        if json.loads(row.pack_json).get("small_council") or next(earlier_values, row.on_paper):
            found.append(row.id)
    return found


def _drop_penalties(contract_ids: list[int]) -> None:
    connection = op.get_bind()
    if connection.dialect.name == "sqlite":
        before = "DROP TRIGGER contract_fixed"
        after = connection.scalar(sa.text("SELECT sql FROM sqlite_master WHERE name = 'contract_fixed'"))
    else:
        before, after = (
            f"ALTER TABLE contract {verb} TRIGGER contract_fixed" for verb in ("DISABLE", "ENABLE")
        )
    connection.exec_driver_sql(before)
    connection.execute(
        sa.text("UPDATE contract SET penalty = 0, penalty_most = 0 WHERE id = :id"),
        [{"id": contract_id} for contract_id in contract_ids],
    )
    connection.exec_driver_sql(after)
