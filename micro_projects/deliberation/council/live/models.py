"""The table that stores each session's live public state."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger
from micro_projects.db.user_text import CopiedJson
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.extensions import Base


class SessionLive(Base):
    """A session's live public state, with a version number that every change increments."""

    __tablename__ = "session_live"

    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), primary_key=True)
    version: Mapped[int]
    state: Mapped[CopiedJson]
    """Canonical JSON of `live.state.state`."""
    at: Mapped[datetime]


declare_copy(SessionLive.state, key=SessionLive.session_id, source=AgendaItem.session_id, is_shared=True)


add_check_trigger("session_live_grows", "session_live", when="UPDATE", sqlite_if="NEW.version <= OLD.version")
