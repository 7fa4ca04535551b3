"""What a session decided, one line per decision, for its pages and its printed minutes."""

from __future__ import annotations

import json
from collections import Counter, defaultdict
from collections.abc import Sequence
from typing import NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext
from sqlalchemy import Select, select

from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.minutes.sentence_templates import ENDED
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.sessions import rules, stored_messages
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.deliberation.council.sessions.state import DECISIVE, choice_of
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import format_message

_QUESTIONS = {
    "proposal.advance": N_("是否交付最终表决"),
    "proposal.resolve": N_("是否予以实施"),
    "proposal.readmit": N_("是否支持申诉"),
    "proposal.ask_district": N_("是否提请区里复议"),
    "proposal.ratify": N_("是否追认应急项目"),
}
"""What the council is asked about a proposal, by the item's purpose."""
_TITLES = {"result.adopt": N_("确认居民投票的结果"), "result.void": N_("宣布该轮表决作废")}
"""For items whose stored title has only a code."""
_RESULTS = {
    "carried": (N_("通过"), "done"),
    "incomplete": (N_("通过，但条件不齐，须重新表决"), "held"),
    "lost": (N_("未通过"), "ended"),
    "defer": (N_("顺延"), "held"),
    "refer": (N_("转为诉求办理"), "ended"),
    "to_residents": (N_("不经表决，进入公示"), "done"),
    "to_office": (N_("交街道决定"), "waiting"),
    "granted": (N_("街道同意"), "done"),
    "denied": (N_("街道不同意"), "ended"),
    "voided": (N_("表决无效，须重新表决"), "held"),
    "waiting": (N_("未开始"), "waiting"),
    "open": (N_("审议中"), "running"),
    "undecided": (N_("未议决"), "ended"),
    "withdrawn": (N_("提案已撤回"), "ended"),
    "merged": (N_("提案已合并"), "ended"),
    "ended": (N_("提案已终止"), "ended"),
}


class Outcome(NamedTuple):
    """An agenda item with the motion that decided it, if any. A divided motion gives one for each part."""

    item: AgendaItem
    motion: Motion | None
    ending: str = ""
    """The state of its proposal, if that ended before the session did."""

    @property
    def title(self) -> str:
        """What the item is about, without its code."""
        if self.item.purpose in _TITLES:
            return str(_(_TITLES[self.item.purpose]))
        if self.question and self.item.corrected_title:
            return self.item.corrected_title
        subject = _format_fact(self.item.title_facts, "title" if self.question else "topic")
        quoted = correct_quotations(self.item.title_facts, self.item)
        return subject or stored_messages.format_stored_message(self.item.title, quoted)

    @property
    def question(self) -> str:
        """What was asked about a proposal; empty for other items."""
        return str(_(_QUESTIONS[self.item.purpose])) if self.item.purpose in _QUESTIONS else ""

    @property
    def is_reduced(self) -> bool:
        """Whether the motion funds less than the proposal asks for."""
        return self.motion is not None and self.motion.reduced_to is not None

    @property
    def detail(self) -> str:
        """The question and the sum for a proposal, otherwise the motion's words."""
        if self.question and not self.is_reduced:
            quoted = correct_quotations(self.item.text_facts, self.item)
            sums = (_format_fact(quoted, name) for name in ("price", "cost", "estimate"))
            return " · ".join(filter(None, (self.question, *sums)))
        if self.motion is None and self.item.purpose == rules.FREE:
            return ""
        source = self.motion or self.item
        return stored_messages.format_stored_message(
            source.text, correct_quotations(source.text_facts, self.item)
        )

    @property
    def result(self) -> str:
        """A key of `_RESULTS`."""
        if self.motion is None and self.ending:
            return self.ending if self.ending in ("withdrawn", "merged") else "ended"
        if self.motion is None:
            return self.item.state if self.item.state in ("waiting", "open") else "undecided"
        if self.question and self.motion.state == "carried" and self.item.state == "put_off":
            return "incomplete"
        is_procedural = self.motion.state == "carried" and self.motion.kind != "main"
        return self.motion.kind if is_procedural else self.motion.state

    @property
    def label(self) -> str:
        return str(_(_RESULTS[self.result][0]))

    @property
    def tone(self) -> str:
        """The style of the result's status label."""
        return _RESULTS[self.result][1]

    @property
    def votes(self) -> tuple[int, int, int] | None:
        """The votes for, against and abstaining, if a valid vote was taken."""
        motion = self.motion
        if motion is None or motion.state not in ("carried", "lost"):
            return None
        return motion.counts


def is_decision(motion: Motion) -> bool:
    """Return whether a motion decided its item, even if it was later voided."""
    return choice_of(motion) is not None or (motion.state == "voided" and motion.kind in DECISIVE)


def list_outcomes(items: Sequence[AgendaItem], motions: Sequence[Motion]) -> list[Outcome]:
    """Pair the items with their deciding motions."""
    deciding: dict[int, list[Motion | None]] = defaultdict(list)
    for motion in sorted(
        filter(is_decision, motions), key=lambda row: (vote_rules.part_key(row.part), row.number)
    ):
        deciding[motion.item_id].append(motion)
    endings = load_endings([item for item in items if item.state == "put_off"])
    return [
        Outcome(item, decision, endings.get(item.id, ""))
        for item in items
        for decision in deciding.get(item.id, [None])
    ]


def load_endings(items: Sequence[AgendaItem]) -> dict[int, str]:
    """Return, by item id, the state of each proposal that ended before its session did, or was recorded."""
    item_ids = [item.id for item in items if item.subject_kind == "proposal"]
    if not item_ids:
        return {}
    query = (
        select(AgendaItem.id, Proposal.state)
        .join(Proposal, Proposal.id == AgendaItem.subject_id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .where(AgendaItem.id.in_(item_ids), Proposal.state.in_(list(ENDED)))
        .where(
            CouncilSession.ended_at.is_(None)
            | (Proposal.state_since <= CouncilSession.ended_at)
            | (Proposal.state_since <= AgendaItem.state_since)
        )
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def load_outcomes(session_ids: Sequence[int]) -> dict[int, list[Outcome]]:
    """Return each session's outcomes in agenda order."""
    rows = db.session.execute(*_select_items_and_motions(session_ids)).all()
    items = list(dict.fromkeys(row[0] for row in rows))
    by_session: dict[int, list[Outcome]] = {session_id: [] for session_id in session_ids}
    for outcome in list_outcomes(items, list(filter(None, (row[1] for row in rows)))):
        by_session[outcome.item.session_id].append(outcome)
    return by_session


@built_once
def _select_items_and_motions(session_ids: Sequence[int]) -> Select[AgendaItem, Motion]:
    return (
        select(AgendaItem, Motion)
        .outerjoin(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.session_id.in_(session_ids))
        .order_by(AgendaItem.session_id, AgendaItem.number)
    )


def summarise_outcomes(outcomes: Sequence[Outcome]) -> str:
    """Count an ended session's results in one line, such as "6 passed, 1 rejected"."""
    counts = Counter(outcome.result for outcome in outcomes)
    groups = (
        (N_("%(n)d项未通过"), counts["lost"]),
        (N_("%(n)d项顺延"), counts["defer"]),
        (
            N_("%(n)d项转交"),
            sum(counts[key] for key in ("refer", "to_residents", "to_office", "granted", "denied")),
        ),
        (N_("%(n)d项表决无效"), counts["voided"]),
        (N_("%(n)d项提案已撤回"), counts["withdrawn"]),
        (N_("%(n)d项提案已合并"), counts["merged"]),
        (N_("%(n)d项提案已终止"), counts["ended"]),
        (N_("%(n)d项未议决"), counts["undecided"] + counts["incomplete"]),
    )
    passed = (
        [ngettext("%(num)d项议题通过", "%(num)d项议题通过", counts["carried"])] if counts["carried"] else []
    )
    others = [_(text, n=count) for text, count in groups if count]
    return str(_("，").join(passed + others) or _("未议决"))


def _format_fact(stored_facts: str, name: str) -> str:
    """Format one argument of a stored message; empty if it has none of that name."""
    facts = json.loads(stored_facts)
    return format_message(f"%({name})s", {name: facts[name]}, language()) if name in facts else ""
