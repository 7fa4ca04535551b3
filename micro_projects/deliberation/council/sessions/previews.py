"""A meeting's notice and minutes as residents will read them, for the preview before they are published."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _

from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.sessions import outcomes, stored_messages
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.web.formatting import moment
from micro_projects.web.i18n.messages import Sentence
from micro_projects.web.pending_disclosure import PublicPage, PublicRow
lazy from micro_projects.deliberation.council.minutes.current_text import show_paragraphs


def build_notice_page(
    session: CouncilSession, items: Sequence[AgendaItem], left_out: Sequence[tuple[Sentence, str]]
) -> PublicPage:
    """Describe a meeting that is being called. `left_out` holds the title and reason of each omitted item."""
    omissions = [
        PublicRow(stored_messages.sentence_shown(title), [_("本次暂不列入")], reason)
        for title, reason in left_out
    ]
    return PublicPage(
        title=_("会议通知"),
        headline=_("会议于%(at)s召开，居民可以旁听", at=moment(session.starts_at)),
        details=[session.venue, session.online, session.code],
        rows=[*map(_build_row, outcomes.list_outcomes(items, [])), *omissions],
    )


def build_minutes_page(session: CouncilSession, minutes: Minutes, corrections: Sequence[str]) -> PublicPage:
    """Describe minutes that are becoming final, with the texts of their accepted corrections."""
    decisions = outcomes.load_outcomes([session.id])[session.id]
    return PublicPage(
        title=_("会议纪要"),
        headline=outcomes.summarise_outcomes(decisions),
        details=[moment(session.shown_start), session.venue, session.code],
        rows=[_build_row(decision) for decision in decisions],
        paragraphs=[
            *show_paragraphs(minutes),
            *(_("已采纳的更正：%(text)s", text=text) for text in corrections),
        ],
    )


def _build_row(decision: outcomes.Outcome) -> PublicRow:
    counts = ""
    if decision.votes:
        yes, no, abstain = decision.votes
        counts = _("赞成%(yes)d、反对%(no)d、弃权%(abstain)d", yes=yes, no=no, abstain=abstain)
    result = "" if decision.result == "waiting" else decision.label
    return PublicRow(f"{decision.item.number}. {decision.title}", [decision.detail, result, counts])
