"""Statements that are put together once ask with each call's own values."""

import pytest
from sqlalchemy import literal, select

from micro_projects.extensions import db
from micro_projects.statements import built_once, starts_with


def test_built_once_asked_often(inside):
    built = []

    @built_once
    def longer(than, by=1):
        built.append(than)
        return select(literal(10) - than - by)

    assert [db.session.scalar(*longer(1, 2)), db.session.scalar(*longer(4, by=1))] == [7, 5]
    assert len(built) == 1
    with pytest.raises(TypeError, match="than"):
        longer()


@pytest.mark.each_database
@pytest.mark.parametrize(
    ("path", "found"),
    [("", True), ("a_", True), ("a%", False), ("A_", False), ("a_b/", True), ("a_b/c", False)],
)
def test_every_character_means_itself(inside, path, found):
    below = built_once(lambda path: select(starts_with(literal("a_b/"), path)))
    assert bool(db.session.scalar(*below(path))) is found
