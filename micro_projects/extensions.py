"""Flask extension instances."""

from micro_projects.db.session import Base, db

__all__ = ["Base", "db"]
