"""No text column is added without deciding whether hiding must reach it."""

import re
from collections import defaultdict
from graphlib import TopologicalSorter
from pathlib import Path

import pytest
from sqlalchemy import String

from micro_projects.db import text_copies, user_text
from micro_projects.disclosure.corrections.rows import RowRecord
from micro_projects.disclosure.facts.values import get_format
from micro_projects.extensions import Base
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
from support.code import import_all
from support.valid_rows import checks

pytestmark = pytest.mark.fast

UNMASKED = Path(__file__).with_name("unmasked_columns.txt")
CORRECTIONS_OF_NO_POST = {
    "decision",
    "explanation",
    "instalment",
    "leaving_reason",
    "promise",
    "risk",
    "void_reason",
}
IDENTIFIER = re.compile(r"(^|_)(hash|token|code|key|state|kind|role|path|url|office|channel)$")


def list_unmasked_columns(table):
    """Return the text columns that masks leave alone, except identifiers and fixed choices."""
    choices = re.findall(r'(\w+)"? IN \(', " ".join(checks(table).values()))
    return [
        column.name
        for column in table.c
        if isinstance(column.type, String)
        and not (column.primary_key or column.foreign_keys or IDENTIFIER.search(column.name))
        and column.name not in (*choices, *user_text.list_columns(table.name))
    ]


def test_every_text_column_is_masked_or_listed_as_unmasked(app):
    lines = [line.split() for line in UNMASKED.read_text("utf-8").splitlines() if not line.startswith("#")]
    listed = {f"{table}.{column}" for table, *columns in lines for column in columns}
    tables = Base.metadata.tables.values()
    unmasked = {f"{table.name}.{column}" for table in tables for column in list_unmasked_columns(table)}
    assert unmasked == listed, f"Declare public text as Mapped[UserText]; add other text to {UNMASKED.name}"


def test_every_copied_column_says_what_it_copies(app):
    declarations = (*text_copies.JOINED_COPIES, *text_copies.MATCHED_COPIES)
    declared = {str(text_copies.get_column(column)) for copy in declarations for column in copy.columns}
    columns = [column for table in Base.metadata.tables.values() for column in table.c]
    copied = {str(column) for column in columns if column.info.get("user_text") == "copied"}
    assert copied - declared == set(), "Call declare_copy below the model (db/text_copies.py)"
    assert declared <= {str(column) for column in columns if "user_text" in column.info}


def test_every_joined_copy_leads_back_to_a_record_and_never_to_itself(app):
    sources = defaultdict(set)
    for copy in text_copies.JOINED_COPIES:
        table = text_copies.get_column(copy.key).table
        assert {text_copies.get_column(column).table for column in copy.columns} == {table}
        sources[table.name].add(text_copies.get_target(copy.key, copy.source).table.name)
    without_text = {
        name for name in TopologicalSorter(sources).static_order() if not user_text.list_columns(name)
    }
    assert without_text == {"subject"}, "The key names a row that holds no text: give `source`"


def test_posts_name_kinds_of_correction_that_rewrite_rows(app):
    import_all()
    records = [RowRecord]
    for record in records:
        records += record.__subclasses__()
    named = {kind for model in text_copies.CorrectedInPlace.__subclasses__() for kind in model.CORRECTED_AS}
    others = {record.kind for record in records if hasattr(record, "kind")} ^ named
    assert others == CORRECTIONS_OF_NO_POST, "If it rewrites a post, add it to that model's CORRECTED_AS"


def test_every_field_of_a_proposal_can_be_hidden(app):
    forgotten = set(FIELD_SPECS) - set(user_text.list_written_columns("proposal_version"))
    assert not forgotten, "Declare these as Mapped[UserText] in HasText, then generate the migration again"


def test_every_free_text_of_a_proposal_can_be_redacted_and_corrected(app):
    free_texts = set(FIELD_SPECS) - {"title", "location"}
    assert all(FIELD_SPECS[name].own for name in free_texts), "Give the field's FieldSpec own=True"
    assert {get_format(name) for name in free_texts} == {"prose"}, (
        'Declare it as Fact(…, "prose") in proposals/disclosures.py'
    )
