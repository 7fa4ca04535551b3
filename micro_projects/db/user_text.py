"""The columns that hold what users wrote, which `disclosure.masks` can replace with a placeholder and restore.

Adding a table changes its triggers, so it needs a migration.
"""

_PROPOSAL_TEXT = ("title", "problem", "wish", "location", "beneficiaries")

WRITTEN: dict[str, tuple[str, ...]] = {
    "acceptance": ("text",),
    "activity": ("title", "venue", "contact", "reason"),
    "agenda_opinion": ("text",),
    "answer": ("text",),
    "argument": ("text",),
    "audit_response": ("text",),
    "check_turn": ("text",),
    "comment_text": ("text",),
    "conversation": ("question", "about"),
    "evidence": ("text",),
    "finding": ("text",),
    "finding_answer": ("text",),
    "finding_review": ("text",),
    "forum": ("topic",),
    "forum_point": ("text", "why"),
    "imported_project": ("title", "location"),
    "impression": ("text",),
    "impression_answer": ("text",),
    "inspection": ("text",),
    "interest": ("text",),
    "matter_turn": ("text",),
    "merge_offer": _PROPOSAL_TEXT,
    "merge_part": ("reason",),
    "milestone_check": ("text",),
    "minutes_suggestion": ("text", "note"),
    "motion": ("text_facts",),
    "need": ("title",),
    "need_turn": ("text",),
    "opinion": ("explanation",),
    "partner": ("name", "terms", "contact"),
    "partner_offer": ("text",),
    "past_project": ("lesson",),
    "project": ("title", "location"),
    "proposal": ("title", "organisation"),
    "proposal_version": _PROPOSAL_TEXT,
    "question": ("text",),
    "quotation": ("text",),
    "requirement": ("topic",),
    "screening_appeal": ("text",),
    "settlement_point": ("text", "answer"),
    "site_visit": ("meeting", "look_at"),
    "site_visit_report": ("found",),
    "speech": ("said",),
    "statement": ("text",),
    "supervisor_report": ("looked", "good", "wrong"),
    "variation": ("reason",),
}
"""Where the text is first stored, by table."""

COPIED: dict[str, tuple[str, ...]] = {
    "agenda_item": ("title_facts", "text_facts", "text_zh"),
    "allocation": ("explanation",),
    "announcement": ("facts",),
    "audit_item": ("title",),
    "delivery_line": ("title",),
    "dispatch": ("said",),
    "file": ("alt",),
    "imported_project": ("title", "location"),
    "letter": ("facts",),
    "mailing": ("facts",),
    "matter": ("about_title",),
    "merge_offer": _PROPOSAL_TEXT,
    "minutes": ("paragraphs",),
    "minutes_suggestion": ("text",),
    "motion": ("text_facts",),
    "paper_record": ("proceedings_json", "results_json"),
    "past_project": ("title", "wish"),
    "procurement": ("text",),
    "project": ("title", "location"),
    "proposal": ("title",),
    "proposal_version": _PROPOSAL_TEXT,
    "round_project": ("title",),
    "session_live": ("state",),
    "urgent_request": ("title", "why", "wish"),
}
"""Where it may be repeated, whole or inside other text. `disclosure.masks.copies` says in which rows."""

_KEYS: dict[str, tuple[str, ...]] = {
    "agenda_opinion": ("cycle_id",),
    "allocation": ("project_id",),
    "answer": ("question_id",),
    "audit_item": ("audit_id", "sample", "rank"),
    "comment_text": ("comment_id", "number"),
    "finding_answer": ("finding_id", "number"),
    "finding_review": ("finding_id", "number"),
    "impression_answer": ("impression_id",),
    "merge_part": ("merge_id", "proposal_id"),
    "minutes": ("session_id",),
    "past_project": ("project_id",),
    "proposal_version": ("proposal_id", "number"),
    "screening_appeal": ("proposal_id",),
    "session_live": ("session_id",),
    "site_visit_report": ("visit_id",),
    "supervisor_report": ("supervisor_id",),
}
"""The primary keys other than `id`. Triggers need them before every model is loaded."""

_JSON = {
    ("allocation", "explanation"),
    ("dispatch", "said"),
    ("minutes", "paragraphs"),
    ("session_live", "state"),
}


def holds_json(table: str, column: str) -> bool:
    """Return whether one of these columns holds JSON."""
    return column.endswith(("facts", "_json")) or (table, column) in _JSON


def list_columns(table: str) -> list[str]:
    """Return a table's columns that can be masked."""
    return sorted({*WRITTEN.get(table, ()), *COPIED.get(table, ())})


def build_row_key_sql(table: str, row: str) -> str:
    """Return the SQL for `masked_text.row_key` of the row with the alias `row`."""
    return " || ' ' || ".join(f'CAST({row}."{key}" AS TEXT)' for key in _KEYS.get(table, ("id",)))


def build_cell_sql(layer: str, dialect: str) -> str:
    """Return the SQL for the present value of the cell that the `masked_text` row `layer` names."""
    # SQLite's cast stops at the first space by itself.
    first_key = f"{layer}.row_key" if dialect == "sqlite" else f"split_part({layer}.row_key, ' ', 1)"
    cases = []
    for table in sorted({*WRITTEN, *COPIED}):
        columns = " ".join(f"WHEN '{name}' THEN t.\"{name}\"" for name in list_columns(table))
        cases.append(
            f"WHEN '{table}' THEN (SELECT CASE {layer}.column_name {columns} END FROM {table} t "  # noqa: S608 # nosec B608 - ours
            f"WHERE t.{_KEYS.get(table, ('id',))[0]} = CAST({first_key} AS BIGINT) "
            f"AND {build_row_key_sql(table, 't')} = {layer}.row_key)"
        )
    return f"(CASE {layer}.table_name {' '.join(cases)} END)"
