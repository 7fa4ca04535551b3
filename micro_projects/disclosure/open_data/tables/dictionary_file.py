"""The data dictionary as downloadable CSV and JSON."""

from __future__ import annotations

import csv
import io

from micro_projects.disclosure.open_data.licence import LICENCE
from micro_projects.disclosure.open_data.tables.csv_escaping import harmless
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.disclosure.open_data.tables.tables import BOM, as_json

HEADINGS = ("table", "column", "type", "unit", "meaning_zh", "meaning_en", "source")


def as_csv() -> bytes:
    out = io.StringIO(newline="")
    writer = csv.writer(out, lineterminator="\r\n")
    writer.writerow(HEADINGS)
    for table in TABLES.values():
        for column in table.columns:
            line = (table.name, column.name, column.type, column.unit, column.zh, column.en, column.source)
            writer.writerow([harmless(cell) for cell in line])
    return (BOM + out.getvalue()).encode()


def as_object() -> bytes:
    return as_json(
        {
            "license": LICENCE.url,
            "tables": [
                {
                    "table": table.name,
                    "title_zh": table.zh,
                    "title_en": table.en,
                    "about_zh": table.about_zh,
                    "about_en": table.about_en,
                    "columns": [
                        {
                            "column": column.name,
                            "type": column.type,
                            "unit": column.unit or None,
                            "meaning_zh": column.zh,
                            "meaning_en": column.en,
                            "source": column.source,
                        }
                        for column in table.columns
                    ],
                }
                for table in TABLES.values()
            ],
        }
    )
