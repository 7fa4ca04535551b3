"""Demo step for the vote check."""

from __future__ import annotations

from flask import Flask

from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.refusal import require_found
from micro_projects.server.scheduler import tick
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.samples import check_actions, check_queries, rules
from micro_projects.web.transactions import begin_write


def confirm_voters(app: Flask, code: str) -> None:
    """Have each member hear from their drawn voters that they voted, and let the scheduler report it."""
    tick(app)
    with app.app_context(), begin_write() as now:
        round_ = round_queries.round_or_404(code)
        check = check_queries.find_check(round_)
        while check and (takers := check_queries.find_takers(round_, check, now)):
            person_id = min(set().union(*takers.values()))
            own = [call for call, people in takers.items() if person_id in people]
            by = require_found(people_queries.actor(person_id, now), rules.NOT_YOUR_CALL)
            answers = {call.rank: "cleared" if call.answer else "yes" for call in own}
            check_actions.record_answers(by, round_, answers, now)
    tick(app)
