"""Who may dispute a meeting's record, and what its disputes have found."""

from __future__ import annotations

from collections.abc import Sequence

from micro_projects.community.inbox.disputes import queries as dispute_queries
from micro_projects.community.inbox.disputes.models import AWAITS_REPAIR, OF_PAPER_RECORD, Dispute
from micro_projects.community.inbox.disputes.queries import OwnRecord
from micro_projects.community.inbox.disputes.rules import SUBJECTS
from micro_projects.community.inbox.models import Notification
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.queries import find_record
from micro_projects.deliberation.council.seats.member_queries import names_in
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.departures.queries import list_departures


def is_moved(session: CouncilSession) -> bool:
    """Return whether a meeting was held early or on another day, by its record as corrected."""
    return any("announced" in departure.arguments for departure in list_departures(session.ref))


def is_off_plan(session: CouncilSession, record: PaperRecord) -> bool:
    """Return whether the absent may dispute it. A correction can give them a say, but cannot take it away."""
    return (
        record.is_off_plan
        or session.announced_on is not None
        or (bool(session.subject.is_corrected) and is_moved(session))
    )


def may_dispute_paper(session: CouncilSession, record: PaperRecord | None, person_id: int) -> bool:
    """Return whether a confirmed record lists a person as present, or they missed a meeting off plan."""
    if record is None or not record.confirmed:
        return False
    is_listed = person_id in record.proceedings.attendance
    return is_listed or (is_off_plan(session, record) and person_id in names_in(session))


def find_last_told(session: CouncilSession, person_id: int) -> OwnRecord | None:
    """Return the latest notification of what a meeting's minutes say about a member."""
    is_own = (Notification.person_id == person_id) & (Notification.url == f"/sessions/{session.code}/minutes")
    return next(iter(dispute_queries.list_records(is_own)), None)


def list_subjects(session: CouncilSession, person_id: int) -> list[str]:
    """Return what a person may dispute in a meeting's record, as keys of `SUBJECTS`."""
    if may_dispute_paper(session, find_record(session.id), person_id):
        return list(SUBJECTS)
    is_member = session.state == "stood" and person_id in names_in(session)
    return ["own"] if is_member or find_last_told(session, person_id) else []


def list_undisputed(session: CouncilSession, person_id: int) -> list[str]:
    """Return the subjects that are still open to a member, who can dispute once more after each correction of theirs.

    The button under a notification asks nothing, so it uses up only the member's own record.
    """
    told = find_last_told(session, person_id)
    disputes = dispute_queries.list_disputes(Dispute.session_id == session.id, Dispute.person_id == person_id)
    if told:
        since = told.letter.at
        disputes = [row for row in disputes if row is told.dispute or (not row.letter_id and row.at >= since)]
    if any(dispute.reason for dispute in disputes):
        return []
    return [subject for subject in list_subjects(session, person_id) if not (disputes and subject == "own")]


def list_unrepaired(session_id: int) -> Sequence[Dispute]:
    return dispute_queries.list_disputes(Dispute.session_id == session_id, AWAITS_REPAIR)


def list_marks(session: CouncilSession) -> list[str]:
    """Return what the minutes must say about their disputes, as message ids."""
    is_public = OF_PAPER_RECORD | (Dispute.outcome == "upheld")
    disputes = dispute_queries.list_disputes(Dispute.session_id == session.id, is_public)
    return list(dict.fromkeys(dispute.status for dispute in disputes))
