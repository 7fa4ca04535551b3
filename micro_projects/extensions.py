"""Flask extension instances."""

from micro_projects.db.session import Base as Base
from micro_projects.db.session import db as db
