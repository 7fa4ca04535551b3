"""Move encrypted ballots from rows that name their voters into a shuffled box; record "I have not voted"."""

from __future__ import annotations

import os
from random import SystemRandom

import sqlalchemy as sa
from alembic import op

from micro_projects.ops.migration_triggers import TriggerFile

revision = "0116"
down_revision = "0115"
branch_labels = None
depends_on = None

triggers = TriggerFile(__file__)
SLOTS = 64
BALLOTS = (
    "SELECT round_id, sealed FROM sealed_ballot UNION ALL "
    "SELECT m.session_id, s.sealed FROM secret_sealed s JOIN motion m ON m.id = s.motion_id"
)


def fill_boxes() -> None:
    connection = op.get_bind()
    boxes: dict[int, list[bytes]] = {}
    for box, sealed in connection.execute(sa.text(BALLOTS)).all():
        boxes.setdefault(box, []).append(bytes(sealed))
    for box, ballots in boxes.items():
        SystemRandom().shuffle(ballots)
        for part, start in enumerate(range(0, len(ballots), SLOTS)):
            sealed = b"".join(ballots[start : start + SLOTS]).ljust(SLOTS * len(ballots[0]), b"\0")
            connection.execute(
                sa.text("INSERT INTO ballot_box (subject_id, part, sealed) VALUES (:box, :part, :sealed)"),
                {"box": box, "part": part, "sealed": sealed},
            )


def deal_boxes() -> None:
    """Give each voter one of the ballots. Nobody knows whose each is, but the count stays the same."""
    connection = op.get_bind()
    boxes: dict[int, list[bytes]] = {}
    for box, sealed in connection.execute(sa.text("SELECT subject_id, sealed FROM ballot_box")).all():
        size = len(sealed) // SLOTS
        slots = (bytes(sealed[start : start + size]) for start in range(0, len(sealed), size))
        boxes.setdefault(box, []).extend(slot for slot in slots if any(slot))
    for marks, insert in (
        (
            "SELECT round_id, round_id, entry_id FROM roll_mark WHERE channel <> 'paper'",
            "INSERT INTO sealed_ballot VALUES (:vote, :voter, :sealed, :salt)",
        ),
        (
            "SELECT session_id, m.id, k.person_id FROM secret_mark k JOIN motion m ON m.id = k.motion_id "
            "WHERE m.state = 'voting'",
            "INSERT INTO secret_sealed VALUES (:vote, :voter, :sealed)",
        ),
    ):
        for box, vote, voter in connection.execute(sa.text(marks)).all():
            if boxes.get(box):
                row = {"vote": vote, "voter": voter, "sealed": boxes[box].pop(), "salt": os.urandom(32)}
                connection.execute(sa.text(insert), row)


def upgrade() -> None:
    """Apply this migration."""
    triggers.drop("before")
    op.create_table(
        "ballot_box",
        sa.Column("subject_id", sa.Integer(), nullable=False),
        sa.Column("part", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(["subject_id"], ["subject.id"], name=op.f("fk_ballot_box_subject_id")),
        sa.PrimaryKeyConstraint("subject_id", "part", name=op.f("pk_ballot_box")),
    )
    op.create_table(
        "missing_ballot",
        sa.Column("round_id", sa.Integer(), nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.ForeignKeyConstraint(
            ["round_id", "entry_id"],
            ["roll_mark.round_id", "roll_mark.entry_id"],
            name=op.f("fk_missing_ballot_round_id_entry_id"),
        ),
        sa.PrimaryKeyConstraint("round_id", "entry_id", name=op.f("pk_missing_ballot")),
        sqlite_with_rowid=False,
    )
    fill_boxes()
    op.drop_table("secret_sealed")
    op.drop_table("sealed_ballot")
    triggers.create("after")


def downgrade() -> None:
    """Revert this migration."""
    triggers.drop("after")
    op.create_table(
        "sealed_ballot",
        sa.Column("round_id", sa.Integer(), nullable=False),
        sa.Column("entry_id", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.LargeBinary(), nullable=False),
        sa.Column("salt", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(
            ["round_id", "entry_id"],
            ["roll_mark.round_id", "roll_mark.entry_id"],
            name=op.f("fk_sealed_ballot_round_id_entry_id"),
        ),
        sa.PrimaryKeyConstraint("round_id", "entry_id", name=op.f("pk_sealed_ballot")),
        sqlite_with_rowid=False,
    )
    op.create_table(
        "secret_sealed",
        sa.Column("motion_id", sa.Integer(), nullable=False),
        sa.Column("person_id", sa.Integer(), nullable=False),
        sa.Column("sealed", sa.LargeBinary(), nullable=False),
        sa.ForeignKeyConstraint(
            ["motion_id", "person_id"],
            ["secret_mark.motion_id", "secret_mark.person_id"],
            name=op.f("fk_secret_sealed_motion_id_person_id"),
        ),
        sa.PrimaryKeyConstraint("motion_id", "person_id", name=op.f("pk_secret_sealed")),
        sqlite_with_rowid=False,
    )
    deal_boxes()
    op.drop_table("missing_ballot")
    op.drop_table("ballot_box")
    triggers.create("before")
