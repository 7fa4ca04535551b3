"""Keep second factors, and the answers to open surveys and evaluations, in forms that the server seals.

This only marks them as unsealed: the account that migrates may not have the server's keys.
"""

# ruff: noqa: S608
from __future__ import annotations

import json
import struct
from collections import defaultdict

import sqlalchemy as sa
from alembic import op
from flask import current_app

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0114"
down_revision = "0113"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)

UNSEALED = b"\x00"
MOST_STATEMENTS = 200
IS_SECOND_FACTOR = "kind = 'two_step' OR kind LIKE 'two_step_spare%'"
OPEN_EVALUATIONS = "SELECT id FROM evaluation WHERE closed_at IS NULL"
OPEN_SURVEYS = "SELECT id FROM conversation WHERE state = 'open'"


def run(statement: str, values: object = None) -> sa.CursorResult:
    """Run one statement."""
    return op.get_bind().execute(sa.text(statement), values)


def mark_second_factors() -> None:
    """Mark each secret, and the hash of each recovery code, which is short enough to be searched for."""
    query = f"SELECT id, coalesce(ciphertext, blind_index) FROM person_secret WHERE {IS_SECOND_FACTOR}"
    for row_id, value in run(query).all():
        run(
            "UPDATE person_secret SET ciphertext = :value, blind_index = NULL WHERE id = :id",
            {"id": row_id, "value": UNSEALED + value},
        )


def gather_survey_answers() -> None:
    """Make one sheet of each participant's answers, and one value of each open survey's totals."""
    sheets = defaultdict(lambda: bytearray(1 + MOST_STATEMENTS))
    totals = defaultdict(lambda: [0] * 3 * MOST_STATEMENTS)
    for survey, entry, number, value in run(
        "SELECT a.conversation_id, a.entry_id, s.number, a.value FROM stance a "
        "JOIN statement s ON s.id = a.statement_id"
    ):
        sheets[survey, entry][number] = value + 2
        totals[survey][3 * (number - 1) + (1, -1, 0).index(value)] += 1
    for survey, entry, cluster in run("SELECT conversation_id, entry_id, cluster FROM participant").all():
        sheets[survey, entry][0] = 0 if cluster is None else cluster + 1
        run(
            "UPDATE participant SET sealed = :sealed WHERE conversation_id = :survey AND entry_id = :entry",
            {"sealed": UNSEALED + sheets[survey, entry], "survey": survey, "entry": entry},
        )
    for survey, counts in totals.items():
        run(
            "UPDATE conversation SET sealed_totals = :sealed WHERE id = :survey AND state = 'open'",
            {"sealed": UNSEALED + struct.pack(f">{len(counts)}I", *counts), "survey": survey},
        )
    run(f"UPDATE statement SET agree = 0, disagree = 0, passed = 0 WHERE conversation_id IN ({OPEN_SURVEYS})")


def gather_evaluation_answers() -> None:
    """Put open evaluations' answers into boxes, and store the others again, so that their order on disk is lost."""
    entered_for = {}
    for entry, key, sealed_id in run("SELECT entry_id, key, sealed_id FROM evaluation_replaceable"):
        vault = current_app.extensions["vault"]
        if vault.fits(bytes(key)):
            entered_for[int(vault.open(bytes(key), "evaluation answer", bytes(sealed_id)))] = entry
    open_ids = set(run(OPEN_EVALUATIONS).scalars())
    answers = run(
        "SELECT id, evaluation_id, drawn, solved, satisfaction FROM evaluation_answer ORDER BY id"
    ).all()
    run("DELETE FROM evaluation_answer")
    boxes = defaultdict(lambda: ([], {}))
    for row in answers:
        said = [int(row.drawn), int(row.solved), row.satisfaction]
        if row.evaluation_id not in open_ids:
            run(
                "INSERT INTO evaluation_answer (id, evaluation_id, drawn, solved, satisfaction) "
                "VALUES (:id, :evaluation_id, :drawn, :solved, :satisfaction)",
                row._asdict(),
            )
        elif row.id in entered_for:
            boxes[row.evaluation_id][1][entered_for[row.id]] = said
        else:
            boxes[row.evaluation_id][0].append(said)
    for evaluation, box in boxes.items():
        run(
            "INSERT INTO evaluation_box (evaluation_id, sealed) VALUES (:evaluation, :sealed)",
            {"evaluation": evaluation, "sealed": UNSEALED + json.dumps(box).encode()},
        )


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "evaluation_box",
        sa.Column("evaluation_id", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(
            ["evaluation_id"], ["evaluation.id"], name=op.f("fk_evaluation_box_evaluation_id")
        ),
        sa.PrimaryKeyConstraint("evaluation_id", name=op.f("pk_evaluation_box")),
    )
    op.add_column("conversation", sa.Column("sealed_totals", sa.LargeBinary(), nullable=True))
    op.add_column("participant", sa.Column("sealed", sa.LargeBinary(), nullable=True))
    mark_second_factors()
    gather_survey_answers()
    gather_evaluation_answers()
    op.drop_table("stance")
    op.drop_table("evaluation_replaceable")
    with op.batch_alter_table("participant", schema=None) as batch_op:
        batch_op.drop_column("answers")
        batch_op.drop_column("cluster")
        batch_op.drop_column("key")

    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    for rows in ("participant", "evaluation_box", f"person_secret WHERE {IS_SECOND_FACTOR}"):
        if run(f"SELECT 1 FROM {rows} LIMIT 1").first():
            raise RuntimeError("Sealed answers and second factors cannot be downgraded; restore a backup.")
    triggers.drop("after")
    with op.batch_alter_table("participant", schema=None) as batch_op:
        batch_op.add_column(sa.Column("key", sa.LargeBinary(), nullable=True))
        batch_op.add_column(sa.Column("cluster", sa.Integer(), nullable=True))
        batch_op.add_column(sa.Column("answers", sa.Integer(), nullable=False))
        batch_op.drop_column("sealed")

    op.drop_column("conversation", "sealed_totals")
    op.create_table(
        "evaluation_replaceable",
        sa.Column("evaluation_id", sa.Integer(), nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("key", sa.LargeBinary(), nullable=False),
        sa.Column("sealed_id", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(
            ["entry_id"], ["roll_entry.id"], name=op.f("fk_evaluation_replaceable_entry_id")
        ),
        sa.ForeignKeyConstraint(
            ["evaluation_id"], ["evaluation.id"], name=op.f("fk_evaluation_replaceable_evaluation_id")
        ),
        sa.PrimaryKeyConstraint("evaluation_id", "entry_id", name=op.f("pk_evaluation_replaceable")),
    )
    op.create_table(
        "stance",
        sa.Column("statement_id", sa.Integer(), nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("conversation_id", sa.Integer(), nullable=False),
        sa.Column("value", sa.Integer(), nullable=False),
        sa.CheckConstraint("value IN (-1, 0, 1)", name=op.f("ck_stance_value")),
        sa.ForeignKeyConstraint(
            ["conversation_id", "statement_id"],
            ["statement.conversation_id", "statement.id"],
            name=op.f("fk_stance_conversation_id_statement_id"),
        ),
        sa.ForeignKeyConstraint(["entry_id"], ["roll_entry.id"], name=op.f("fk_stance_entry_id")),
        sa.PrimaryKeyConstraint("statement_id", "entry_id", name=op.f("pk_stance")),
    )
    op.create_index(
        op.f("ix_stance_conversation_id_entry_id"), "stance", ["conversation_id", "entry_id"], unique=False
    )
    op.drop_table("evaluation_box")
    triggers.create("before")
