"""Administrative areas, their maps, and versions of the working-day calendar."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, true
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Place(Base):
    """An administrative area. `path` is the codes from the district down, each followed by a slash."""

    __tablename__ = "place"
    __table_args__ = (
        CheckConstraint("level IN ('district','subdistrict','community','grid')", name="level"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    parent_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"), index=True)
    level: Mapped[str]
    code: Mapped[str] = mapped_column(unique=True)
    name: Mapped[str]
    name_en: Mapped[str]
    path: Mapped[str] = mapped_column(unique=True)
    address: Mapped[str] = mapped_column(default="")
    phone: Mapped[str] = mapped_column(default="")
    unused_features: Mapped[str] = mapped_column(default="", server_default="")
    """Space-separated keys of `features.FEATURES` that stay out of a community's menus."""
    needs_id_number: Mapped[bool] = mapped_column(default=True, server_default=true())
    """If false, an invitation code or staff approval admits a resident."""
    preset: Mapped[str] = mapped_column(default="", server_default="")
    """The preset chosen in the setup wizard; the first cycle's rules start from it and `first_budget`."""
    first_budget: Mapped[Money | None] = mapped_column(default=None)

    def uses(self, feature: str) -> bool:
        """Return whether a feature belongs in this community's menus."""
        if feature == "invitations":
            return not self.needs_id_number
        return feature not in self.unused_features.split()


class PlaceMap(Base):
    """A version of a community's map; the newest is current."""

    __tablename__ = "place_map"
    __table_args__ = (
        UniqueConstraint("place_id", "edition"),
        CheckConstraint("edition > 0", name="edition"),
        CheckConstraint("west < east AND south < north", name="extent"),
        CheckConstraint("west >= -180000000 AND east <= 180000000", name="longitudes"),
        CheckConstraint("south >= -90000000 AND north <= 90000000", name="latitudes"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    edition: Mapped[int]
    geojson: Mapped[str]
    """The validated and re-serialised map, with known features and properties only."""
    west: Mapped[int]
    """The bounding box of its grids, in millionths of a degree (WGS-84)."""
    south: Mapped[int]
    east: Mapped[int]
    north: Mapped[int]
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The uploader; None for the CLI."""
    at: Mapped[datetime]


class CalendarVersion(Base):
    """A disclosed version of the working-day calendar; the newest is current."""

    __tablename__ = "calendar_version"

    id: Mapped[int] = mapped_column(primary_key=True)
    made_at: Mapped[datetime]
    zone: Mapped[str]


class CalendarYear(Base):
    """A year covered by a calendar version, with its source and whether it is still provisional."""

    __tablename__ = "calendar_year"
    __table_args__ = (UniqueConstraint("version_id", "year"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    version_id: Mapped[int] = mapped_column(ForeignKey("calendar_version.id"))
    year: Mapped[int]
    source: Mapped[str]
    provisional: Mapped[bool]


class CalendarDay(Base):
    """A day that differs from Monday–Friday: a holiday, or a make-up working day (调休)."""

    __tablename__ = "calendar_day"
    __table_args__ = (UniqueConstraint("version_id", "on"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    version_id: Mapped[int] = mapped_column(ForeignKey("calendar_version.id"))
    on: Mapped[date]
    working: Mapped[bool]
    name: Mapped[str]


for table in ("place_map", "calendar_version", "calendar_year", "calendar_day"):
    append_only(table)
never_deleted("place")
add_check_trigger(
    "place_map_of_community",
    "place_map",
    when="INSERT",
    sqlite_if="NOT EXISTS (SELECT 1 FROM place p WHERE p.id = NEW.place_id AND p.level = 'community')",
)
