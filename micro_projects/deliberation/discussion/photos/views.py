"""Route that serves the photos of comments and questions."""

from __future__ import annotations

from flask.typing import ResponseReturnValue

from micro_projects.community.files import rules as file_rules
from micro_projects.community.files.views import build_file_response
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.photos import queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none


@bp.get("/said/<token>/photo/<int:width>")
@allow("deliberation.read")
def said_photo(token: str, width: int) -> ResponseReturnValue:
    """Serve a comment's or question's photo at one of the stored widths. If hidden, only its author gets it."""
    contribution = require_found(moderation_queries.find_contribution(token), file_rules.NO_FILE)
    is_author = (actor := get_actor_or_none()) is not None and actor.person_id == contribution.author_id
    require(
        is_author or not moderation_queries.hidden(contribution.kind, [contribution.said_id]),
        file_rules.NO_FILE,
    )
    ids = {
        kind: [contribution.said_id] if contribution.kind == kind else [] for kind in ("comment", "question")
    }
    file = queries.load_photos(ids["comment"], ids["question"]).get((contribution.kind, contribution.said_id))
    require(file is not None and width in file_rules.WIDTHS, file_rules.NO_FILE)
    assert file is not None
    return build_file_response(file, width)
