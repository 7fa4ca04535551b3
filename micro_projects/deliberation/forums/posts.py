"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from micro_projects.deliberation.forums.models import Forum, ForumPoint
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
)
from micro_projects.kernel.refusal import N_

SOURCES = {
    "forum": in_record(N_("协商会"), "forum", Forum.id, Forum.id, Forum.called_by, [Forum.topic]),
    "forum_point": in_record(
        N_("协商会上的意见"),
        "forum",
        ForumPoint.id,
        ForumPoint.forum_id,
        ForumPoint.entered_by,
        [ForumPoint.text_told, ForumPoint.why_told],
    ),
}
