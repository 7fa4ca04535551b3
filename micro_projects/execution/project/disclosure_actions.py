"""Helpers to publish log entries and notices about a project."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import writer
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.disclosure.objections import corrections
from micro_projects.disclosure.objections.answers import upheld_answer
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message


def disclose(
    project: Project, kind: str, sentence: Sentence, now: datetime, facts: Mapping[str, Any] | None = None
) -> LogEntry:
    """Append an entry of kind `project.<kind>` to the public log and return it."""
    return writer.disclose_about(project, f"project.{kind}", sentence, at=now, facts=facts)


def post(
    by: Actor,
    kind: str,
    project: Project,
    words: Sentence,
    facts: Mapping[str, Any],
    now: datetime,
    corrects: Notice | None = None,
) -> Notice:
    """Post a public notice about a project.

    The new notice supersedes `corrects`, and includes the decision on the upheld objection.
    """
    answer = upheld_answer(corrects.id, project.id) if corrects else None
    return notice_actions.post_notice(
        by,
        kind,
        project.subject,
        [project.ref],
        words,
        now,
        facts={**facts, "correction": redactable_parts.mark_user_text(answer)} if answer else facts,
        supersedes=corrects,
        reason_code="fact" if corrects else None,
        simplified=project.simplified and kind in ("E1", "E3"),
    )


def as_corrected(notice: Notice, project: Project) -> Notice:
    """Return the latest correction of a notice, or the notice itself if it has none."""
    return corrections.corrected_by(notice, project.id) or notice


def is_latest_notice(notice: Notice, project: Project) -> bool:
    """Return whether a notice, or its latest correction, is the project's newest notice of its kind."""
    newest = log_queries.newest(project.id, notice.kind)
    return newest is not None and newest[0].id == as_corrected(notice, project).id


MOVED = {
    "replace": N_("项目%(code)s“%(title)s”要换承接单位，重新邀请报价；没有用完的合同金额留在这个项目。"),
    "return_to_rectify": N_("项目%(code)s“%(title)s”因异议成立，要整改后重新验收。"),
    "accept_again": N_("项目%(code)s“%(title)s”因异议成立，要重新验收。"),
    "begin_evaluation": N_("项目%(code)s“%(title)s”开始居民评价：请居民说说问题解决了没有。"),
}
"""Log messages for transitions that no other entry announces."""


def transition_and_disclose(project: Project, act: str, *, by: Actor, at: datetime, **facts: Any) -> None:
    """Apply the state transition `act` to a project and publish it in the public log. The caller must check
    permissions.

    Only for transitions that no other log entry announces (the keys of `MOVED`), such as `replace`.
    """
    previous_state = project.state
    apply_transition(project, MACHINE, act, by=by, at=at, **facts)
    message = build_message(MOVED[act], code=project.code, title=project.title)
    disclose(
        project,
        "moved",
        message,
        at,
        {"became": project.state, "project": project.code, "was": previous_state},
    )


def to_date_argument(day: date) -> dict[str, str]:
    """Wrap a date as a message argument, so that it is formatted in the reader's language."""
    return {"day": f"{day.isoformat()}T12:00:00+08:00"}
