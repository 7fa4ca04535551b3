"""Copying a row takes every stored column that is not excluded."""

import pytest
from sqlalchemy import JSON
from sqlalchemy.orm import DeclarativeBase, Mapped, column_property, mapped_column

from micro_projects.db.copying import copy_columns


class Base(DeclarativeBase):
    pass


class Report(Base):
    __tablename__ = "report"

    id: Mapped[int] = mapped_column(primary_key=True)
    state: Mapped[str] = mapped_column()
    tags: Mapped[list[str]] = mapped_column("stored_tags", JSON)
    label: Mapped[str] = column_property(state + "!")


def test_copy_takes_unlisted_columns_but_no_key_or_expression():
    source, target = Report(id=1, state="closed", tags=["lamp"], label="closed!"), Report(state="open")
    copy_columns(source, target, exclude=["state"])
    assert (target.id, target.state, target.tags, target.label) == (None, "open", ["lamp"], None)
    assert target.tags is not source.tags


def test_misspelt_exclusion_is_an_error():
    with pytest.raises(ValueError, match="Report has no column status"):
        copy_columns(Report(), Report(), exclude=["status"])
