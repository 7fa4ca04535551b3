"""Keep the disputes of meetings with all others, and bar members from confirming a correction of their own record."""

from __future__ import annotations

import json

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0141"
down_revision = "0140"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

CONVERT_OWN = """
UPDATE own_dispute SET
    ending = CASE WHEN closed_at IS NULL THEN NULL WHEN is_marked THEN 'marked' ELSE 'corrected' END,
    closed_at = CASE WHEN outcome = 'stands' THEN answered_at ELSE closed_at END,
    agreed_by = CASE WHEN outcome IS NOT NULL THEN proposed_by END,
    proposed_by = CASE WHEN outcome IS NULL THEN proposed_by END,
    proposed_outcome = CASE WHEN outcome IS NULL THEN proposed_outcome END,
    session_id = (
        SELECT s.id FROM letter l JOIN subject s ON l.url = '/sessions/' || s.code || '/minutes'
        WHERE l.id = own_dispute.letter_id AND s.kind = 'session' AND own_dispute.kind = 'meeting'
    )
"""
# Each takes the notification whose button would have raised it, so that the button shows where it stands.
# Before 2.0.0 nobody was asked what they disputed: those rows say 'others' and have no hash.
MOVE_MEETINGS = """
INSERT INTO own_dispute (
    kind, letter_id, person_id, place_id, session_id, about, reason, is_unreached, holds_approval, at, due_at,
    proposed_by, proposed_outcome, outcome, answer, answered_by, agreed_by, answered_at, ending, closed_at
)
SELECT
    'paper_record',
    (
        SELECT max(l.id) FROM letter l
        WHERE l.person_id = d.person_id AND l.url = '/sessions/' || s.code || '/minutes' AND l.at <= d.at
            AND l.facts LIKE :disputable AND NOT EXISTS (SELECT 1 FROM own_dispute o WHERE o.letter_id = l.id)
    ),
    d.person_id, s.place_id, d.session_id,
    CASE WHEN d.about = 'others' AND d.fact_hash IS NULL THEN '' ELSE d.about END,
    d.reason, FALSE, d.holds_approval, d.at, d.due_at,
    CASE WHEN d.outcome IS NULL THEN d.proposed_by END,
    CASE WHEN d.outcome IS NULL THEN d.proposed_outcome END,
    CASE WHEN d.outcome = 'stands' THEN 'stands' WHEN COALESCE(d.decided_at, d.upheld_at) IS NOT NULL THEN 'upheld' END,
    d.answer, d.decided_by,
    CASE WHEN d.outcome = d.proposed_outcome THEN d.proposed_by END,
    COALESCE(d.upheld_at, d.decided_at), NULLIF(d.outcome, 'stands'), d.decided_at
FROM record_dispute d JOIN subject s ON s.id = d.session_id
ORDER BY d.id
"""
RETURN_MEETINGS = """
INSERT INTO record_dispute (
    session_id, person_id, reason, at, due_at, outcome, answer, decided_by, decided_at, holds_approval, about,
    upheld_at, proposed_by, proposed_outcome
)
SELECT
    session_id, person_id, reason, at, due_at, COALESCE(ending, NULLIF(outcome, 'upheld')), answer, answered_by,
    closed_at, holds_approval, COALESCE(NULLIF(about, ''), 'others'),
    CASE WHEN outcome = 'upheld' THEN answered_at END, proposed_by, proposed_outcome
FROM own_dispute
WHERE id IN (SELECT max(id) FROM own_dispute WHERE kind = 'paper_record' GROUP BY session_id, person_id)
"""
REVERT_OWN = """
UPDATE own_dispute SET
    is_marked = COALESCE(ending = 'marked', FALSE),
    closed_at = CASE WHEN outcome = 'upheld' THEN closed_at END,
    proposed_by = CASE WHEN outcome IS NULL THEN proposed_by ELSE agreed_by END
"""


def _create_partial_index(name: str, table: str, column: str, condition: str) -> None:
    op.create_index(
        name, table, [column], sqlite_where=sa.text(condition), postgresql_where=sa.text(condition)
    )


def _bar_concerned_members() -> None:
    """A field of these corrections ends in the id of the member whose attendance or vote it holds."""
    connection = op.get_bind()
    query = "SELECT id, changes, barred FROM correction WHERE decided_at IS NULL AND kind IN ('attendance', 'votes')"
    for key, changes, barred in connection.execute(sa.text(query)).all():
        concerned = {name.rpartition(":")[2] for name in json.loads(changes) if ":" in name}
        connection.execute(
            sa.text("UPDATE correction SET barred = :barred WHERE id = :id"),
            {"id": key, "barred": " ".join(sorted(concerned.union(barred.split()), key=int))},
        )


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.drop_index("ix_own_dispute_open", table_name="own_dispute")
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.add_column(sa.Column("session_id", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("about", sa.Text(), server_default="own", nullable=False))
        batch_op.add_column(sa.Column("reason", sa.Text(), server_default="", nullable=False))
        batch_op.add_column(
            sa.Column("holds_approval", sa.Boolean(), server_default=sa.false(), nullable=False)
        )
        batch_op.add_column(sa.Column("proposed_json", sa.Text(), server_default="{}", nullable=False))
        batch_op.add_column(sa.Column("true_json", sa.Text(), server_default="{}", nullable=False))
        batch_op.add_column(sa.Column("agreed_by", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("ending", sa.Text(), nullable=True))
        batch_op.alter_column("letter_id", existing_type=sa.Integer(), nullable=True)
        batch_op.create_index(batch_op.f("ix_own_dispute_session_id"), ["session_id"], unique=False)
        batch_op.create_foreign_key(batch_op.f("fk_own_dispute_agreed_by"), "person", ["agreed_by"], ["id"])
        batch_op.create_foreign_key(
            batch_op.f("fk_own_dispute_session_id"), "council_session", ["session_id"], ["id"]
        )
        batch_op.create_check_constraint(
            batch_op.f("ck_own_dispute_ending"), "ending IN ('corrected','marked','void')"
        )
    op.execute(CONVERT_OWN)
    op.execute(sa.text(MOVE_MEETINGS).bindparams(disputable='%"dispute":"meeting"%'))
    op.drop_column("own_dispute", "is_marked")
    op.drop_table("record_dispute")
    _create_partial_index("ix_own_dispute_open", "own_dispute", "place_id", "closed_at IS NULL")
    _bar_concerned_members()
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration. The earlier tables hold only a member's last dispute of a paper record."""
    triggers.drop("after")
    op.create_table(
        "record_dispute",
        sa.Column("id", sa.Integer(), nullable=False),
        sa.Column("session_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("reason", sa.Text(), nullable=False),
        sa.Column("at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("due_at", sa.DateTime(timezone=True), nullable=False),
        sa.Column("outcome", sa.Text(), nullable=True),
        sa.Column("answer", sa.Text(), nullable=False),
        sa.Column("decided_by", sa.Integer(), nullable=True),
        sa.Column("decided_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("holds_approval", sa.Boolean(), server_default=sa.false(), nullable=False),
        sa.Column("about", sa.Text(), server_default="others", nullable=False),
        sa.Column("fact_hash", sa.LargeBinary(), nullable=True),
        sa.Column("upheld_at", sa.DateTime(timezone=True), nullable=True),
        sa.Column("proposed_by", sa.Integer(), nullable=True),
        sa.Column("proposed_outcome", sa.Text(), nullable=True),
        sa.CheckConstraint(
            "outcome IN ('stands','corrected','marked','void')", name=op.f("ck_record_dispute_outcome")
        ),
        sa.CheckConstraint("decided_by <> person_id", name=op.f("ck_record_dispute_two_people")),
        sa.ForeignKeyConstraint(["decided_by"], ["person.id"], name=op.f("fk_record_dispute_decided_by")),
        sa.ForeignKeyConstraint(["person_id"], ["person.id"], name=op.f("fk_record_dispute_person_id")),
        sa.ForeignKeyConstraint(["proposed_by"], ["person.id"], name=op.f("fk_record_dispute_proposed_by")),
        sa.ForeignKeyConstraint(
            ["session_id"], ["council_session.id"], name=op.f("fk_record_dispute_session_id")
        ),
        sa.PrimaryKeyConstraint("id", name=op.f("pk_record_dispute")),
        sa.UniqueConstraint("session_id", "person_id", name=op.f("uq_record_dispute_session_id_person_id")),
    )
    op.create_index(op.f("ix_record_dispute_person_id"), "record_dispute", ["person_id"], unique=False)
    _create_partial_index("ix_record_dispute_open", "record_dispute", "session_id", "decided_at IS NULL")
    op.add_column(
        "own_dispute", sa.Column("is_marked", sa.Boolean(), server_default=sa.false(), nullable=False)
    )
    op.execute(RETURN_MEETINGS)
    op.execute("DELETE FROM own_dispute WHERE kind = 'paper_record' OR letter_id IS NULL")
    op.execute(REVERT_OWN)
    op.drop_index("ix_own_dispute_open", table_name="own_dispute")
    with op.batch_alter_table("own_dispute", schema=None) as batch_op:
        batch_op.drop_constraint(batch_op.f("ck_own_dispute_ending"), type_="check")
        batch_op.drop_constraint(batch_op.f("fk_own_dispute_session_id"), type_="foreignkey")
        batch_op.drop_constraint(batch_op.f("fk_own_dispute_agreed_by"), type_="foreignkey")
        batch_op.drop_index(batch_op.f("ix_own_dispute_session_id"))
        batch_op.alter_column("letter_id", existing_type=sa.Integer(), nullable=False)
        for name in "ending agreed_by true_json proposed_json holds_approval reason about session_id".split():
            batch_op.drop_column(name)
    _create_partial_index("ix_own_dispute_open", "own_dispute", "place_id", "answered_at IS NULL")
    triggers.create("before")
