"""Hook implementations provided by moderation."""

from micro_projects.community.files import hookspecs as file_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.deliberation.moderation import (
    erasure,
    hookspecs,
    next_steps,
    proposal_posts,
    review_queries,
)
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.proposals import hookspecs as proposal_hookspecs

BINDINGS = (
    people_hookspecs.person_erased.bind(erasure.erase_writing),
    disclosure_hookspecs.check_hiding_reversible.bind(review_queries.is_reversible),
    file_hookspecs.check_own_hidden_file.bind(review_queries.is_own_hidden_file),
    next_step_hookspecs.list_next_steps.bind("conduct", next_steps.list_steps),
    hookspecs.get_contributions.bind("proposal", proposal_posts.load_texts),
    hookspecs.list_contribution_versions.bind("proposal", proposal_posts.list_versions),
    proposal_hookspecs.review_new_version.bind(proposal_posts.review_new_version),
    proposal_hookspecs.review_attachment.bind(proposal_posts.review_attachment),
    proposal_hookspecs.extend_seconding.bind(proposal_posts.extend_seconding),
)
