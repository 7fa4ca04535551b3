"""The declarative base and the Flask-SQLAlchemy instance; application code imports both from `extensions`."""

from __future__ import annotations

from datetime import datetime

import sqlalchemy as sa
from flask_sqlalchemy import SQLAlchemy
from sqlalchemy.orm import DeclarativeBase, registry

from micro_projects.db.types import MoneyType, UtcDateTime
from micro_projects.kernel.money import Money


class Base(DeclarativeBase):
    """Base class of all models. Constraints get predictable names so that migrations work on both databases."""

    registry = registry(
        metadata=sa.MetaData(
            naming_convention={
                "ix": "ix_%(table_name)s_%(column_0_N_name)s",
                "uq": "uq_%(table_name)s_%(column_0_N_name)s",
                "ck": "ck_%(table_name)s_%(constraint_name)s",
                "fk": "fk_%(table_name)s_%(column_0_N_name)s",
                "pk": "pk_%(table_name)s",
            }
        ),
        type_annotation_map={
            datetime: UtcDateTime(),
            Money: MoneyType(),
            str: sa.Text(),
            bytes: sa.LargeBinary(),
        },
    )


db = SQLAlchemy(model_class=Base, session_options={"expire_on_commit": False})
