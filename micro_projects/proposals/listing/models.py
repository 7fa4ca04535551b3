"""Trigger-maintained tables that make proposal lists and counts fast in large cycles."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.expressions import inline_literal
from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_trigger
from micro_projects.extensions import Base


class ProposalNumber(Base):
    """A submitted proposal's place in the list of its cycle."""

    __tablename__ = "proposal_number"
    __table_args__ = ({"sqlite_with_rowid": False},)

    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)


class ProposalCount(Base):
    """How many submitted proposals of a cycle are in a state."""

    __tablename__ = "proposal_count"
    __table_args__ = (index_where("ix_proposal_count_some", "proposals > 0", "in_state"),)

    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), primary_key=True)
    in_state: Mapped[str] = mapped_column(primary_key=True)
    proposals: Mapped[int]


SOME = ProposalCount.proposals > inline_literal(0)
"""The condition for a non-zero count, written to match the partial index."""

_OWN = "FROM subject WHERE id = NEW.id AND cycle_id IS NOT NULL"
_LEAVES = (
    "UPDATE proposal_count SET proposals = proposals - 1 WHERE OLD.number IS NOT NULL "  # noqa: S608
    f"AND in_state = OLD.state AND cycle_id = (SELECT cycle_id {_OWN}); "  # nosec B608 - our own words
)
_ENTERS = (
    "INSERT INTO proposal_number (cycle_id, number, proposal_id) "  # nosec B608 - our own words
    f"SELECT cycle_id, NEW.number, NEW.id {_OWN} AND NEW.number IS NOT NULL ON CONFLICT DO NOTHING; "
    "INSERT INTO proposal_count (cycle_id, in_state, proposals) "
    f"SELECT cycle_id, NEW.state, 1 {_OWN} AND NEW.number IS NOT NULL "
    "ON CONFLICT (cycle_id, in_state) DO UPDATE SET proposals = proposal_count.proposals + 1; "
)
for _name, _after, _does in (
    ("proposal_listed", "INSERT", _ENTERS),
    ("proposal_listed_anew", "UPDATE OF state, number", _LEAVES + _ENTERS),
):
    add_trigger(
        _name,
        "proposal",
        f"CREATE TRIGGER {_name} AFTER {_after} ON proposal BEGIN {_does}END",
        f"BEGIN {_does}RETURN NULL; END",
        f"AFTER {_after} ON proposal FOR EACH ROW",
    )
