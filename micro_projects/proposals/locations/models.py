"""Model for a proposal's map position (地图上的位置).

The position only helps people find a proposal. It is not part of the hashed text that is published, voted on and
approved.
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base
from micro_projects.proposals.locations.rules import STATES


class ProposalPoint(Base):
    """The newest position counts. With neither point nor grid, it removes the proposal from the map."""

    __tablename__ = "proposal_point"
    __table_args__ = (
        Index("ix_proposal_point_proposal_id_id", "proposal_id", "id"),
        CheckConstraint("(lon IS NULL) = (lat IS NULL)", name="whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    map_id: Mapped[int] = mapped_column(ForeignKey("place_map.id"))
    """The map edition it was set on."""
    lon: Mapped[int | None]
    """WGS-84, in millionths of a degree; none when only the grid is named."""
    lat: Mapped[int | None]
    grid_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    """The grid that was chosen, or that the point lies in."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


append_only("proposal_point")
add_check_trigger(
    "proposal_point_on_map",
    "proposal_point",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM place_map m JOIN subject s ON s.place_id = m.place_id "
        "WHERE m.id = NEW.map_id AND s.id = NEW.proposal_id AND (NEW.lon IS NULL OR "
        "(NEW.lon BETWEEN m.west AND m.east AND NEW.lat BETWEEN m.south AND m.north)))"
    ),
)
add_check_trigger(
    "proposal_point_grid",
    "proposal_point",
    when="INSERT",
    sqlite_if=(
        "NEW.grid_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM place g JOIN place_map m ON m.place_id = g.parent_id "
        "WHERE g.id = NEW.grid_id AND g.level = 'grid' AND m.id = NEW.map_id)"
    ),
)
_STATES = f"({', '.join(repr(state) for state in STATES)})"
add_check_trigger(
    "proposal_point_before_freezing",
    "proposal_point",
    when="INSERT",
    sqlite_if="(SELECT p.state FROM proposal p WHERE p.id = NEW.proposal_id) NOT IN " + _STATES,  # noqa: S608 # nosec B608 - our own words
)
