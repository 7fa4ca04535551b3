"""Event subscriptions that update the search index in the transaction that publishes content."""

from __future__ import annotations

from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.front import indexing
from micro_projects.neighbourhood import hookspecs as neighbourhood_hooks
from micro_projects.proposals import hookspecs as proposal_hooks

BINDINGS = (
    disclosure_hooks.notice_posted.bind(indexing.notice_posted),
    disclosure_hooks.redaction_changed.bind(indexing.reindex_after_redaction),
    neighbourhood_hooks.list_published.bind(indexing.list_published),
    proposal_hooks.proposal_text_changed.bind(indexing.proposal_written),
    proposal_hooks.proposal_renumbered.bind(indexing.renumber_proposal),
    project_hooks.project_funded.bind(indexing.project_funded),
)
