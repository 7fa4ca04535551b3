"""A situation in words, the same on a page, on a card, in a shared message and in a report."""

from collections.abc import Callable, Iterable
from datetime import date

from flask_babel import gettext as _

from micro_projects.execution.project.updates.rules import STATUSES, Situation, Update
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import day, short_day
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, build_message, translate_message

_PAUSED = {
    "open": N_("%(since)s起暂停，恢复日期未定"),
    "expected": N_("%(since)s起暂停，预计%(until)s恢复"),
    "passed": N_("%(since)s起暂停，原预计%(until)s恢复，尚未登记恢复"),
}
_FULL_STOPS = tuple("。！？.!?")  # zh only
_GOING = {
    "started": N_("%(since)s已开始实施"),
    "resumed": N_("%(since)s已恢复实施"),
    "finished": N_("%(since)s已完成，尚未登记验收"),
}


def format_near_day(on: date, today: date) -> str:
    return short_day(on) if on.year == today.year else day(on, weekday=False)


def build_status(situation: Situation, today: date, write_day: Callable[[date], object]) -> Sentence | None:
    if not (situation.onset and situation.explanation):
        return None
    since, until = write_day(situation.onset.day), situation.explanation.resumes_on
    paused = _PAUSED["open" if until is None else "passed" if until < today else "expected"]
    # All wordings take the same arguments, so that a correction can exchange them in a notice.
    return build_message(
        _GOING.get(situation.status, paused), since=since, until=write_day(until) if until else ""
    )


def describe_status(situation: Situation, today: date) -> str:
    status = build_status(situation, today, lambda on: format_near_day(on, today))
    return translate_message(status) if status else ""


def describe_dates(situation: Situation, agreed_on: date | None, today: date) -> str:
    """Return the estimated end beside the agreed one. An estimate that has passed is no longer offered as one."""
    parts = []
    if estimate := situation.finishes_on:
        on = format_near_day(estimate, today)
        parts.append(
            _("原预计%(day)s完成，尚未登记完成", day=on) if estimate < today else _("预计%(day)s完成", day=on)
        )
    if agreed_on and (estimate or situation.status):
        parts.append(_("合同约定%(day)s完成", day=format_near_day(agreed_on, today)))
    return str(_("；").join(parts))


def describe_update(update: Update, today: date) -> str:
    """Return an update as one dated line."""
    words = {"day": format_near_day(update.day, today), "text": update.text}
    if update.status:
        return str(_("%(day)s（%(status)s）：%(text)s", status=_(STATUSES[update.status]), **words))
    return str(_("%(day)s：%(text)s", **words))


def list_lines(situation: Situation, agreed_on: date | None, today: date) -> list[str]:
    """Return all that a situation says, as plain lines."""
    sentences = (
        update.text if update == situation.onset else describe_update(update._replace(status=""), today)
        for update in situation.sentences
    )
    lines = (describe_status(situation, today), *sentences, describe_dates(situation, agreed_on, today))
    return list(filter(None, lines))


def join_lines(lines: Iterable[str]) -> str:
    """Return lines as running text, each with its full stop."""
    stopped = (line if line.endswith(_FULL_STOPS) else _("%(sentence)s。", sentence=line) for line in lines)
    return ("" if language() == "zh" else " ").join(stopped)
