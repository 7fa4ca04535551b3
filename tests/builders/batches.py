"""Builders for a year with several batches."""

from dataclasses import replace
from datetime import timedelta

from builders.proposals import TEXT
from micro_projects.cycles import actions, batch_actions
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.web.transactions import begin_write


def open_batch(story):
    """Open the next batch of the story's year for two weeks, and return a story about it."""
    place, year = story.founded.place(), story.cycle.year
    with begin_write() as now:
        cut_off = batch_actions.find_first_day(actions.get_latest_batch(place, year, now), now) + timedelta(
            days=14
        )
        cycle = batch_actions.open_next_batch(story.as_("moderator"), place, year, cut_off, now)
    return replace(story, cycle_id=cycle.id)


def propose(story, text=TEXT, who="resident01", seconds=0):
    """Submit a proposal as the form does, at any time of year."""
    with begin_write() as now:
        proposal = proposal_actions.draft(story.as_(who), story.cycle, text, now)
        proposal_actions.show_similar(story.as_(who), proposal, now)
        proposal_actions.submit(story.as_(who), proposal, now, may_wait=True)
        for n in range(10, 10 + seconds):
            proposal_actions.second(story.as_(f"resident{n}"), proposal, now)
    return proposal


def close_year(story):
    """Close the accounts of the story's year early."""
    with begin_write() as now:
        closing_actions.close_year_early(story.founded.actor("officer", now), story.cycle, now)
