"""Pure rules on each step. Help from staff, unanimity, paper records and disclosed departures are normal."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator
from datetime import timedelta
from itertools import chain

from micro_projects.deliberation.council.paper_records.rules import TIME_TO_RECORD
from micro_projects.deliberation.moderation.rules import HIDING
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.name_rules import NameIndex
from micro_projects.supervision.audits.flags.peers.rows import Photo
from micro_projects.supervision.audits.flags.procedure.query_rows import (
    ActRow,
    MeetingRow,
    PictureRow,
    ProposalRow,
    VoteRow,
)
from micro_projects.supervision.audits.flags.procedure.rows import ProcedureLead, Procedures
from micro_projects.supervision.audits.flags.rules import titles_alike

_MINUTE = timedelta(minutes=1)
_NEW_ACCOUNT = timedelta(days=1)
"""For this long, whoever opened or reset an account may be the one using it."""
_FEWEST_SUPPORTS = 2
_FEWEST_ADDED = 4
_FEWEST_IN_SERIES = 3
_ONE_SITTING = timedelta(minutes=10)
_CROWD = 7
"""So many supporters in one sitting are a gathering, not one person with several phones."""
_FEWEST_HIDDEN = 2
_TIME_TO_ANSWER = timedelta(days=3)
_SHORTEST_COMMENT = 12
"""Shorter comments are mere assent, and naturally alike."""
_COMMENTS_ALIKE = 0.75
_FEWEST_COPIES = 3
_FEWEST_ENTERED = 5
_ENTERED_SHARE = 0.8
_RISE_DIVISOR = 10
"""A rise in cost below the simplified limit divided by this is too small to doubt."""
_NEW_MEMBER_DAYS = 20
_FEWEST_NEW_MEMBERS = 2
_ENOUGH_MINUTES = 15
_LATE_RECORD = 2 * TIME_TO_RECORD
_SHORTEST_NAME = 4
_HASTY = timedelta(hours=1)
_SHORTEST_ANSWER = 15
_SHORTEST_HASTY_ANSWER = 30
_ANSWERS_ALIKE = 0.9
_DONE = r"(已经?|早[就已])(先行|提前)?([开动完施]工|[修建装买铺][好完]|垫[付资])|补办?手续"  # zh only


def find_leads(records: Procedures) -> Iterator[ProcedureLead]:
    """Yield every lead, possibly more than once."""
    for rule in (_doubt_support, _doubt_discussion, _doubt_meetings, _doubt_postings, _doubt_objections):
        yield from rule(records)


def read_tally(results_json: str, item_id: int) -> tuple[str, bool] | None:
    """Return a paper record's votes for and against an item, such as ``1:5``, and whether it was carried."""
    for motion in json.loads(results_json)["motions"]:
        if (motion["item_id"], motion["kind"]) == (item_id, "main"):
            return f"{motion['ayes']}:{motion['noes']}", motion["state"] == "carried"
    return None


def _list_acts(records: Procedures, code: str, name: str) -> list[ActRow]:
    return list({act.actor_id: act for act in records.acts.get(code, ()) if act.act == name}.values())


def _list_subjects(records: Procedures, code: str) -> list[str]:
    return sorted({row.subject for row in records.subjects.get(code, ())})


def _are_related(records: Procedures, one: int | None, other: int | None) -> bool:
    ties = chain(records.ties.get(one or 0, ()), records.ties.get(other or 0, ()))
    return one == other or any({tie.person_id, tie.kin_id} == {one, other} for tie in ties)


def _read_hand(act: ActRow) -> tuple[int | None, str]:
    """Return who entered an act or opened its account that day, and how: a key of `join_rules.WAYS`."""
    if act.opened_by == act.actor_id or act.opened_at is None or act.at - act.opened_at > _NEW_ACCOUNT:
        return act.entered_by, ""
    facts = json.loads(act.facts or "{}")
    way = "recovered" if act.opening == "people.reset_password" else facts.get("way", "added")
    return act.entered_by or facts.get("person", act.opened_by), way


def _doubt_support(records: Procedures) -> Iterator[ProcedureLead]:
    """Yield support from one hand without which a proposal lacks what its rules require, if more is odd about it."""
    series: dict[tuple[int, int], list[str]] = {}
    for code, [proposal] in records.proposals.items():
        supports = _list_acts(records, code, "proposal.support")
        hands = group_by(supports, lambda act: _read_hand(act)[0])
        if proposal.is_disowned or _list_acts(records, code, "people.disown"):
            staff = {proposal.entered_by, *(_read_hand(act)[0] for act in records.acts.get(code, ()))}
            yield ProcedureLead("support.disowned", [code], staff)
        if proposal.entered_by and {act.entered_by for act in supports} == {proposal.entered_by}:
            series.setdefault((proposal.Cycle.id, proposal.entered_by), []).append(code)
        least = max(_FEWEST_SUPPORTS, len(supports) - max(proposal.Cycle.pack.seconders, 1) + 1)
        for hand, acts in hands.items():
            entered = [act for act in acts if act.entered_by]
            asked = sorted(act.asked_at or act.at for act in acts)
            own = acts if asked[-1] - asked[0] <= _ONE_SITTING and len(acts) < _CROWD else entered
            added = sum(_read_hand(act)[1] == "added" for act in entered)
            counts = {
                "support.own": len(own) if hand and _are_related(records, hand, proposal.author_id) else 0,
                "support.reset": sum(_read_hand(act)[1] == "recovered" for act in acts if not act.entered_by),
                "support.borrowed": sum(act.has_account for act in entered),
                "support.added": added if added >= _FEWEST_ADDED else 0,
            }
            if kind := next((kind for kind, count in counts.items() if hand and count >= least), None):
                yield ProcedureLead(kind, [code], {hand}, {"n": counts[kind]})
    for (_cycle_id, hand), codes in series.items():
        if len(codes) >= _FEWEST_IN_SERIES:
            yield ProcedureLead("proposing.series", sorted(codes), {hand}, {"n": len(codes)})


def _doubt_discussion(records: Procedures) -> Iterator[ProcedureLead]:
    meetings = chain.from_iterable(records.meetings.values())
    voted = {code: row.ended_at for row in meetings for code in _list_subjects(records, row.code)}
    for code, [proposal] in records.proposals.items():
        posts = {(post.kind, post.id): post for post in records.posts.get(code, ())}.values()
        critical = [post for post in posts if post.stance in ("against", "question")]
        hidden = [post for post in posts if post.stance != "for" and post.state in HIDING]
        if len(hidden) >= _FEWEST_HIDDEN or (critical and all(post.state in HIDING for post in critical)):
            hiders = {by_id for post in records.posts[code] for by_id in (post.by_id, post.interim_by_id)}
            yield ProcedureLead("discussion.hidden", [code], hiders, {"n": len(hidden)})
        asked = [post for post in critical if post.kind == "question" and post.state not in HIDING]
        due = [post for post in asked if code in voted and voted[code] - post.at >= _TIME_TO_ANSWER]
        if count := sum(not post.done or post.done > voted[code] for post in due):
            yield ProcedureLead("discussion.unanswered", [code], (), {"n": count})
        comments = _list_acts(records, code, "deliberation.comment")
        hands = group_by((act for act in comments if act.entered_by), lambda act: act.entered_by)
        texts = [(None, post.text, post.author_id) for post in posts if len(post.text) >= _SHORTEST_COMMENT]
        index = NameIndex(texts)
        copies = max(
            (len(set(index.find_similar(None, text[1], _COMMENTS_ALIKE))) for text in texts), default=0
        )
        entered = max(map(len, hands.values()), default=0)
        if copies >= _FEWEST_COPIES:
            yield ProcedureLead("discussion.copied", [code], set(hands), {"n": copies})
        elif not critical and entered >= max(_FEWEST_ENTERED, _ENTERED_SHARE * len(comments)):
            yield ProcedureLead("discussion.entered", [code], set(hands), {"n": entered})
        if re.search(_DONE, " ".join((proposal.problem, proposal.wish, *(post.text for post in posts)))):
            yield ProcedureLead("proposing.done", [code])
        if _is_much_dearer(proposal):
            facts = {"estimate": proposal.estimate, "cost": proposal.cost}
            yield ProcedureLead("proposing.dearer", [code], (), facts)


def _is_much_dearer(proposal: ProposalRow) -> bool:
    if not (proposal.cost and proposal.estimate):
        return False
    rise = (proposal.cost - proposal.estimate).fen
    return rise > 0 and rise >= max(
        proposal.estimate.fen, proposal.Cycle.pack.simplified_limit / _RISE_DIVISOR
    )


def _doubt_meetings(records: Procedures) -> Iterator[ProcedureLead]:
    for meetings in records.meetings.values():
        for position, meeting in enumerate(meetings):
            about = {meeting.chair_id, meeting.reviewed_by}
            subjects = _list_subjects(records, meeting.code)
            lead = ProcedureLead("meeting.copied", subjects, about, {}, meeting.code, at=meeting.opened_at)
            yield from _find_copy(lead, meeting, meetings[:position])
            votes = records.votes.get(meeting.code, ())
            if meeting.entered_at:
                yield from _doubt_record(records, lead, meeting, len({vote.subject_code for vote in votes}))
                yield from _doubt_reentry(records, lead)
            day = meeting.opened_at.astimezone(records.zone).date()
            new = [vote for vote in votes if (day - (vote.seated_on or day)).days <= _NEW_MEMBER_DAYS]
            count = len({vote.person_id for vote in new})
            if len(new) < len(votes) and (
                count >= _FEWEST_NEW_MEMBERS or any(vote.ayes == vote.needed for vote in new)
            ):
                yield lead._replace(kind="meeting.packed", facts={"n": count})
            for vote in votes:
                if any(_has_tie(records, vote, row) for row in records.proposals.get(vote.subject_code, ())):
                    facts = {"name": vote.public_name}
                    own = lead._replace(subjects=[vote.subject_code], about={vote.person_id})
                    yield own._replace(kind="meeting.interested", facts=facts)


def _doubt_record(
    records: Procedures, lead: ProcedureLead, meeting: MeetingRow, items: int
) -> Iterator[ProcedureLead]:
    minutes = (meeting.ended_at - meeting.opened_at) // _MINUTE
    delay = (meeting.entered_at or meeting.ended_at) - meeting.ended_at
    ways = [_read_hand(act)[1] for act in _list_acts(records, meeting.code, "session.confirm_record")]
    if meeting.disputes:
        yield lead._replace(kind="meeting.void" if meeting.void else "meeting.disputed")
    if items and minutes < min((items + 1) * meeting.speech_seconds / 60, _ENOUGH_MINUTES):
        yield lead._replace(kind="meeting.short", facts={"n": items, "minutes": minutes})
    if meeting.excused:
        yield lead._replace(kind="meeting.absent", facts={"n": meeting.excused})
    if delay > _LATE_RECORD:
        yield lead._replace(kind="meeting.late", facts={"n": delay.days})
    if "recovered" in ways or _are_related(records, meeting.chair_id, meeting.reviewed_by):
        yield lead._replace(kind="meeting.confirmer")


def _doubt_reentry(records: Procedures, lead: ProcedureLead) -> Iterator[ProcedureLead]:
    """Yield outcomes that changed on re-entry. A member who sends back forgotten votes against is normal."""
    for row in records.replaced.get(lead.record, ()):
        before = read_tally(row.before, row.id)
        tally, is_carried = read_tally(row.after, row.id) or ("0:0", False)
        own = lead._replace(subjects=[row.subject_code]) if row.subject_code in lead.subjects else lead
        if before and before[1] != is_carried and (is_carried or not row.returned_by):
            yield own._replace(kind="meeting.rewritten", facts={"before": before[0], "after": tally})
        elif is_carried and not json.loads(row.before)["quorate"]:
            yield lead._replace(kind="meeting.filled")


def _has_tie(records: Procedures, vote: VoteRow, proposal: ProposalRow) -> bool:
    """Return whether the voter is tied to the author, or the text names them, their flat or their organisation."""
    text = " ".join((proposal.title, proposal.wish, proposal.location, proposal.organisation))
    names = {
        vote.public_name,
        *(tie.name for tie in records.ties.get(vote.person_id, ()) if len(tie.name) >= _SHORTEST_NAME),
    }
    is_named = any(name in text and re.search(rf"(?<!\d){re.escape(name)}(?!\d)", text) for name in names)
    return is_named or _are_related(records, vote.person_id, proposal.author_id)


def _find_copy(
    lead: ProcedureLead, row: PictureRow, earlier: Iterable[PictureRow]
) -> Iterator[ProcedureLead]:
    """Yield the lead if an earlier row has the same file. Likeness proves nothing: honest sheets share a form."""
    for other in earlier if row.file_id else ():
        if other.sha256 == row.sha256:
            yield lead._replace(facts={"other": other.code}, photos=(_read_photo(other), _read_photo(row)))
            return


def _read_photo(row: PictureRow) -> Photo:
    hashes = tuple(int(digits, 16) for digits in (row.perceptual_hash or "").split())
    return Photo(row.code, row.file_id or 0, hashes, url=f"/files/{row.token}/960" if row.public else "")


def _doubt_postings(records: Procedures) -> Iterator[ProcedureLead]:
    """Yield missing sheets, and photos older than their notice. Notices on one board may share a photo."""
    copies: list[ProcedureLead] = []
    for postings in records.postings.values():
        for row in postings:
            subjects = _list_subjects(records, row.code) or [row.owner_code]
            lead = ProcedureLead("posting.copied", subjects, {row.by_id}, {}, row.code, notice=row.code)
            lead = lead._replace(at=row.posted_at)
            earlier = (old for old in postings if old.uploaded_at and old.uploaded_at < row.posted_at)
            copies += _find_copy(lead, row, earlier)
            if row.is_missing:
                yield lead._replace(kind="posting.missing")
    for same in group_by(copies, lambda copy: copy.photos[0].id).values():
        codes = sorted({code for copy in same for code in copy.subjects})
        notices = {copy.notice for copy in same}
        about = {key for copy in same for key in copy.about}
        facts = {**same[-1].facts, "n": len(notices)}
        yield same[-1]._replace(subjects=codes, about=about, facts=facts, notices=notices)


def _doubt_objections(records: Procedures) -> Iterator[ProcedureLead]:
    for rows in records.objections.values():
        rejections: dict[tuple[object, ...], list[ProcedureLead]] = {}
        answers = NameIndex((None, row.answer, row.Objection.text) for row in rows if row.answer)
        for signers in group_by(rows, lambda row: (row.Objection.code, row.at)).values():
            row = max(signers, key=lambda row: len(row.answer or ""))  # a panel's fullest reply
            objection = row.Objection
            about = {signer.by_id for signer in signers}
            subjects = [row.subject] if row.subject else _list_subjects(records, row.code) or [row.owner_code]
            lead = ProcedureLead("objections.stock", subjects, about, {}, objection.code, notice=row.code)
            if objection.ended_by_staff and (row.at is None or objection.state_since - row.at < _HASTY):
                yield lead._replace(kind="objections.ended", about={row.ended_by})
            if row.answer is None or row.at is None:
                continue
            is_hasty = row.at - objection.entered_at < _HASTY
            if len(row.answer) < (_SHORTEST_HASTY_ANSWER if is_hasty else _SHORTEST_ANSWER):
                lead = lead._replace(kind="objections.curt", facts={"n": len(row.answer)})
            elif not any(
                text != objection.text and not titles_alike(text, objection.text)
                for text in answers.find_similar(None, row.answer, _ANSWERS_ALIKE)
            ):
                continue
            rejections.setdefault((row.at, row.answer, *about), []).append(lead)
        for together in rejections.values():
            subjects = sorted({code for lead in together for code in lead.subjects})
            yield min(together, key=lambda lead: lead.record)._replace(
                subjects=subjects, repeats=len(together) - 1
            )
