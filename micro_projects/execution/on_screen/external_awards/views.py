"""What pages show of an award made elsewhere."""

from __future__ import annotations

from typing import Any

from flask_babel import gettext as _

from micro_projects.community.files.rules import READERS
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.external_awards import queries, rules
from micro_projects.execution.on_screen.procurement.models import Procurement
from micro_projects.execution.project.models import Project
from micro_projects.web.context import get_actor_or_none


@bp.app_template_global()
def load_external_award(project: Project, procurement: Procurement) -> dict[str, Any]:
    record, scan = queries.get_record(procurement.id)
    by = get_actor_or_none()
    may_open = by is not None and by.holds(READERS, project.path)
    return {
        "record": record,
        "source": _(rules.SOURCES[procurement.source]),
        "scan": scan if may_open else None,
    }
