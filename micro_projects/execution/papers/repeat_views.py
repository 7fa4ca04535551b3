"""What the confirmer is told about papers that may repeat another claim."""

from __future__ import annotations

from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.papers import facts, queries, repeats


@bp.app_template_global()
def describe_repeats(project_id: int) -> dict[int, dict[str, str]]:
    """Return, by paper id, each warning with the code of the other claim's project. Waiting papers count too."""
    return {
        paper_id: {_(repeats.HINTS[row.reason], code=row.code): row.code for row in rows}
        for paper_id, rows in repeats.find_repeats([project_id], facts.STANDS | queries.WAITING).items()
    }
