"""Event subscriptions: the staff's start page, and updates of the search index as content is published."""

from __future__ import annotations

from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.neighbourhood import hookspecs as neighbourhood_hookspecs
from micro_projects.portal import oversight_posts, search_index
from micro_projects.portal.board.areas import suggest_start_page
from micro_projects.proposals import hookspecs as proposal_hookspecs

BINDINGS = (
    disclosure_hookspecs.mask_changed.bind("proposal", search_index.reindex_masked_proposal),
    disclosure_hookspecs.mask_changed.bind("project", search_index.reindex_masked_project),
    disclosure_hookspecs.check_oversight_of.bind(oversight_posts.check_oversight_of),
    disclosure_hookspecs.require_impartial_confirmer.bind(oversight_posts.require_impartial_confirmer),
    moderation_hookspecs.find_oversight.bind(oversight_posts.find_oversight),
    disclosure_hookspecs.title_corrected.bind("proposal", search_index.retitle_proposal),
    disclosure_hookspecs.title_corrected.bind("project", search_index.retitle_project),
    disclosure_hookspecs.title_corrected.bind("notice", search_index.reword_notice),
    people_hookspecs.suggest_start_page.bind(suggest_start_page),
    disclosure_hookspecs.notice_posted.bind(search_index.notice_posted),
    disclosure_hookspecs.redaction_changed.bind(search_index.reindex_after_redaction),
    neighbourhood_hookspecs.list_published.bind(search_index.list_published),
    proposal_hookspecs.proposal_text_changed.bind(search_index.proposal_written),
    proposal_hookspecs.proposal_renumbered.bind(search_index.renumber_proposal),
    execution_hookspecs.project_funded.bind(search_index.project_funded),
)
