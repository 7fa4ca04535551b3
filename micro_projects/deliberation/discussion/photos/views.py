"""Route that serves the photos of comments and questions."""

from __future__ import annotations

from typing import Any

from micro_projects.community.files import rules as file_rules
from micro_projects.community.files.views import sent
from micro_projects.deliberation.conduct import queries as conduct
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.photos import queries
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none


@bp.get("/said/<token>/photo/<int:width>")
@allow("deliberation.read")
def said_photo(token: str, width: int) -> Any:
    """Serve a comment's or question's photo at one of the stored widths. If hidden, only its author gets it."""
    said = require_found(conduct.contributed(token), file_rules.NO_FILE)
    own = (actor := get_actor_or_none()) is not None and actor.person_id == said.author_id
    require(own or not conduct.hidden(said.kind, [said.said_id]), file_rules.NO_FILE)
    ids = {kind: [said.said_id] if said.kind == kind else [] for kind in ("comment", "question")}
    file = queries.beside(ids["comment"], ids["question"]).get((said.kind, said.said_id))
    require(file is not None and width in file_rules.WIDTHS, file_rules.NO_FILE)
    assert file is not None
    return sent(file, width)
