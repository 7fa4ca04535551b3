"""The communities whose published numbers an officer has to look at."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class NumberReview(Base):
    """It stays while a redaction follows from it, so that the task returns if that is declined or overturned."""

    __tablename__ = "number_review"

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
