"""Column types for public text that users wrote, which `disclosure.masks` can replace with a placeholder and restore.

Such a column changes its table's triggers, so give it its type before generating the migration.
"""

from typing import Annotated

from sqlalchemy.orm import mapped_column

from micro_projects.db.session import Base

UserText = Annotated[str, mapped_column(info={"user_text": "written"})]
"""Where the text is first stored."""
UserJson = Annotated[str, mapped_column(info={"user_text": "written", "is_json": True})]
CopiedText = Annotated[str, mapped_column(info={"user_text": "copied"})]
"""Where it may be repeated, whole or inside other text. Its model says whose text that is (`text_copies`)."""
CopiedJson = Annotated[str, mapped_column(info={"user_text": "copied", "is_json": True})]


def list_columns(table: str) -> list[str]:
    """Return a table's columns that can be masked."""
    return sorted(column.name for column in Base.metadata.tables[table].c if "user_text" in column.info)


def list_written_columns(table: str) -> list[str]:
    """Return the columns in which a table's own text is first stored."""
    return [
        column.name for column in Base.metadata.tables[table].c if column.info.get("user_text") == "written"
    ]


def holds_json(table: str, column: str) -> bool:
    return "is_json" in Base.metadata.tables[table].c[column].info


def build_row_key_sql(table: str, row: str) -> str:
    """Return the SQL for `masked_text.row_key` of the row with the alias `row`."""
    keys = Base.metadata.tables[table].primary_key
    return " || ' ' || ".join(f'CAST({row}."{key.name}" AS TEXT)' for key in keys)


def build_cell_sql(table: str, layer: str, dialect: str) -> str:
    """Return the SQL for the present value of the cell of `table` that the `masked_text` row `layer` names."""
    # SQLite's cast stops at the first space by itself.
    first_value = f"{layer}.row_key" if dialect == "sqlite" else f"split_part({layer}.row_key, ' ', 1)"
    first_key = Base.metadata.tables[table].primary_key.columns[0].name
    columns = " ".join(f"WHEN '{name}' THEN t.\"{name}\"" for name in list_columns(table))
    return (
        f"COALESCE((SELECT CASE {layer}.column_name {columns} END FROM {table} t "  # noqa: S608 # nosec B608 - ours
        f"WHERE t.{first_key} = CAST({first_value} AS BIGINT) "
        f"AND {build_row_key_sql(table, 't')} = {layer}.row_key), '')"
    )
