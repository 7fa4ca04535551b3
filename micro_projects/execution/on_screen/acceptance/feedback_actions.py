"""Commands for residents' feedback (impressions) on finished work, and staff replies (X8).

Feedback does not decide the acceptance.
"""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.discussion.contributions import (
    clean_contribution,
    get_author_id,
    get_on_behalf_of,
    notify_if_assisted,
)
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.execution.on_screen.acceptance import queries, rules
from micro_projects.execution.on_screen.acceptance.models import Impression, ImpressionAnswer
from micro_projects.execution.project import task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import IMPRESSION_ANSWERED, url
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message


def say_impression(
    by: Actor,
    project: Project,
    words: str,
    fault: bool,
    file_id: int | None,
    now: datetime,
    *,
    entry: RollEntry | None = None,
) -> Impression:
    """Record a resident's feedback on the finished work.

    A worker may enter it for the resident in `entry`. With `fault`, staff get a task to reply.
    """
    permit(by, "project.say_impression", project.place_id, project.path)
    require(project.state in rules.HEARD, rules.NOT_HEARD)
    words = clean_contribution(words, rules.LONGEST_IMPRESSION)
    author_id = get_author_id(by, project, entry)
    ruleset = get_ruleset(project)
    moderation_actions.enforce_posting_limit(
        by, project.place_id, project.path, now, ruleset, speaker=author_id
    )
    row = Impression(
        project_id=project.id,
        author_id=author_id,
        fault=fault,
        text=words,
        file_id=file_id,
        at=now,
        by_staff=by.id != author_id,
    )
    db.session.add(row)
    db.session.flush()
    moderation_actions.register_contribution("impression", row.id, author_id, project.place_id, now)
    audit_trail.write_audit_entry(
        by,
        "project.say_impression",
        project.ref,
        now,
        on_behalf_of=get_on_behalf_of(by, author_id),
        impression=row.id,
    )
    notify_if_assisted(by, author_id, project.title, f"{url(project)}/acceptance", now)
    if fault:
        due = place_queries.due_after(now, ruleset.answer_days)
        task_actions.open_task(project, "answer_impression", "worker", now, due=due, ref_id=row.id)
    return row


def answer_impression(by: Actor, project: Project, said: Impression, words: str, now: datetime) -> None:
    """Reply to a resident's feedback.

    A worker or officer replies once, never to their own feedback; its author is notified.
    """
    permit(by, "project.answer_impression", project.place_id, project.path)
    require_unbarred(by, project, "answer_impression", said)
    require(not queries.answered(said.id), rules.ANSWERED)
    words = clean_contribution(words, rules.LONGEST_ANSWER)
    db.session.add(ImpressionAnswer(impression_id=said.id, by_id=by.id, text=words, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.answer_impression", project.ref, now, impression=said.id)
    task_actions.complete_task(project, "answer_impression", now, said.id)
    inbox.send_notification(
        [said.author_id],
        build_message(IMPRESSION_ANSWERED, title=project.title),
        f"{url(project)}/acceptance",
        now,
    )
