"""The procedure's rules on made-up rows: each abuse beside the honest case that resembles it."""

import json
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace as Row

import pytest

from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.procedure.rows import Procedures
from micro_projects.supervision.audits.flags.procedure.rules import find_leads

AT = datetime(2026, 5, 11, 11, tzinfo=UTC)
DAY = timedelta(days=1)
MINUTE = timedelta(minutes=1)
AUTHOR, WORKER, CHAIR, MEMBER = range(1, 5)
ANSWER = "经到现场查看并核对产权资料，该处属于小区公共部位，物业已经书面同意使用。"


def make_row(defaults, **changes):
    return Row(**defaults | changes)


def proposal(**changes):
    texts = dict.fromkeys(("title", "problem", "wish", "location", "organisation"), "")
    texts |= {"estimate": Money.yuan(2500), "cost": None}
    batch = Row(id=1, pack=Row(seconders=2, simplified_limit=20_000_00))
    return make_row(
        {"Cycle": batch, "author_id": AUTHOR, "entered_by": None, "is_disowned": False, **texts}, **changes
    )


def acts(count, act="proposal.support", way="", apart=0, **changes):
    row = {"act": act, "at": AT, "entered_by": None, "has_account": False, "opening": "people.admit"}
    row |= {"opened_at": AT if way else None, "opened_by": WORKER, "facts": json.dumps({"way": way})}
    return [make_row(row, actor_id=10 + n, asked_at=AT - n * apart * MINUTE, **changes) for n in range(count)]


def posts(*texts, **changes):
    row = {"kind": "comment", "stance": "for", "state": None, "by_id": None, "at": AT - 4 * DAY, "done": None}
    row |= {"interim_by_id": None}
    return [make_row(row, id=text, text=text, author_id=n, **changes) for n, text in enumerate(texts)]


def meeting(**changes):
    row = {
        "code": "S",
        "opened_at": AT,
        "ended_at": AT + 40 * MINUTE,
        "entered_at": AT + DAY,
        "chair_id": CHAIR,
    }
    row |= {"reviewed_by": MEMBER, "speech_seconds": 180, "disputes": 0, "void": 0, "excused": 0}
    return make_row(row | {"file_id": 1, "perceptual_hash": "", "token": "", "public": False}, **changes)


def votes(*days_seated, needed=3):
    row = {"subject_code": "P", "public_name": "林二", "ayes": len(days_seated), "needed": needed}
    return [
        make_row(row, person_id=MEMBER + n, seated_on=AT.date() - days * DAY)
        for n, days in enumerate(days_seated)
    ]


def reentry(before, after, returned_by=None):
    """Return a record of six members that was entered twice, given the votes for; None stands for no quorum."""

    def results(ayes):
        state = "carried" if (ayes or 0) > 3 else "lost"
        motion = {"item_id": 1, "kind": "main", "state": state, "ayes": ayes, "noes": 6 - (ayes or 0)}
        return json.dumps({"quorate": ayes is not None, "motions": [] if ayes is None else [motion]})

    row = Row(id=1, subject_code="P", before=results(before), after=results(after), returned_by=returned_by)
    return {"replaced": [row]}


def tie(person_id, kin_id=None, name=""):
    return {person_id: [Row(person_id=person_id, kin_id=kin_id, name=name)]}


def objection(text="地点不是公共地方。", answer=ANSWER, after=DAY, **changes):
    filed = {"code": text, "text": text, "entered_at": AT, "ended_by_staff": False, "state_since": AT + DAY}
    row = {
        "code": "N",
        "subject": "P",
        "by_id": CHAIR,
        "ended_by": WORKER,
        "answer": answer,
        "at": AT + after,
    }
    return make_row(row, Objection=make_row(filed, **changes))


def list_kinds(text=None, held=None, ties=None, objections=(), **of_proposal):
    records = Procedures(
        proposals={"P": [text or proposal()]},
        acts={"P": of_proposal.get("acts", []), "S": of_proposal.get("confirmed", [])},
        posts={"P": of_proposal.get("posts", [])},
        meetings={1: [held or meeting()]},
        votes={"S": of_proposal.get("votes", votes(90, 90, 90, 90))},
        postings={},
        objections={1: objections},
        subjects={"S": [Row(subject="P")]},
        ties=ties or {},
        replaced={"S": of_proposal.get("replaced", [])},
    )
    return {lead.kind for lead in find_leads(records)}


SCRIPT = [f"这个项目非常好，我们全家都很支持{end}" for end in "。！啊"]
OWN = proposal(author_id=WORKER)
ABUSES = [
    ("proposing.done", {"posts": posts("这里上个月就已经修好了。")}),
    ("support.disowned", {"text": proposal(is_disowned=True)}),
    ("support.disowned", {"acts": acts(1, "people.disown")}),
    ("support.own", {"text": OWN, "acts": acts(2, entered_by=WORKER)}),
    ("support.own", {"text": OWN, "acts": acts(3, way="added", apart=1)}),
    ("support.reset", {"acts": acts(2, way="recovered")}),
    ("support.borrowed", {"acts": acts(2, entered_by=WORKER, has_account=True)}),
    ("support.added", {"acts": acts(4, way="added", entered_by=WORKER)}),
    ("discussion.copied", {"posts": posts(*SCRIPT)}),
    ("discussion.entered", {"acts": acts(5, "deliberation.comment", entered_by=WORKER)}),
    ("discussion.hidden", {"posts": posts("太贵", stance="against", state="confirmed")}),
    ("discussion.unanswered", {"posts": posts("谁维护？", kind="question", stance="question")}),
    ("proposing.dearer", {"text": proposal(cost=Money.yuan(7500))}),
    ("meeting.rewritten", reentry(1, 6)),
    ("meeting.rewritten", reentry(1, 6, returned_by=MEMBER)),
    ("meeting.rewritten", reentry(6, 1)),
    ("meeting.filled", reentry(None, 6)),
    (
        "objections.curt",
        {"objections": [objection(answer=f"经{verb}，不予采纳。") for verb in ("研究", "讨论")]},
    ),
    ("meeting.short", {"held": meeting(ended_at=AT + 5 * MINUTE)}),
    ("meeting.absent", {"held": meeting(excused=1)}),
    ("meeting.late", {"held": meeting(entered_at=AT + 21 * DAY)}),
    ("meeting.disputed", {"held": meeting(disputes=1)}),
    ("meeting.void", {"held": meeting(disputes=1, void=1)}),
    ("meeting.confirmer", {"ties": tie(CHAIR, MEMBER)}),
    ("meeting.confirmer", {"confirmed": acts(1, "session.confirm_record", way="recovered")}),
    ("meeting.packed", {"votes": votes(90, 90, 3)}),
    ("meeting.packed", {"votes": votes(90, 90, 90, 3, 3)}),
    ("meeting.interested", {"ties": tie(MEMBER, AUTHOR)}),
    ("meeting.interested", {"ties": tie(MEMBER, name="3栋202"), "text": proposal(location="3栋202门前")}),
    (
        "meeting.interested",
        {"ties": tie(MEMBER, name="青禾家具店"), "text": proposal(wish="向青禾家具店购买")},
    ),
    ("objections.curt", {"objections": [objection(answer="不成立。")]}),
    ("objections.curt", {"objections": [objection(answer=ANSWER[:20], after=MINUTE)]}),
    ("objections.stock", {"objections": [objection(), objection("价格比市场高一倍。")]}),
    ("objections.ended", {"objections": [objection(ended_by_staff=True)]}),
]
HONEST = {
    "unanimous vote on paper": {},
    "older residents helped": {
        "text": proposal(entered_by=WORKER),
        "acts": acts(3, way="added", entered_by=WORKER),
    },
    "joining to support a neighbour": {"acts": acts(3, way="added")},
    "many joining at a meeting": {"text": OWN, "acts": acts(12, way="added")},
    "support asked for over hours and admitted together": {
        "text": OWN,
        "acts": acts(3, way="added", apart=60),
    },
    "short assent": {"posts": posts("支持", "支持！", "支持。")},
    "one insult hidden": {
        "posts": posts("蠢", stance="against", state="hidden") + posts("太贵", stance="against")
    },
    "answered question": {"posts": posts("谁维护？", kind="question", stance="question", done=AT)},
    "record entered after a holiday": {"held": meeting(entered_at=AT + 12 * DAY)},
    "one vote corrected": reentry(6, 5),
    "forgotten votes against, sent back by a member": reentry(6, 1, returned_by=MEMBER),
    "estimate somewhat low": {"text": proposal(cost=Money.yuan(4900))},
    "small estimate tripled": {"text": proposal(estimate=Money.yuan(500), cost=Money.yuan(1500))},
    "no estimate": {"text": proposal(estimate=Money(0), cost=Money.yuan(7500))},
    "one panel member gives the reasons": {"objections": [objection(answer="同意。"), objection()]},
    "one by-election": {"votes": votes(90, 90, 90, 3)},
    "new term": {"votes": votes(3, 3, 3)},
    "another flat": {"ties": tie(MEMBER, name="3栋202"), "text": proposal(location="13栋202门前")},
    "quick but reasoned answer": {"objections": [objection(after=MINUTE)]},
    "one answer to one complaint": {"objections": [objection(), objection("地点不是公共的地方")]},
    "rejection accepted at the counter a day later": {
        "objections": [objection(ended_by_staff=True, state_since=AT + 2 * DAY)]
    },
}


@pytest.mark.parametrize(("kind", "records"), ABUSES, ids=[kind for kind, _ in ABUSES])
def test_abuse_raises_its_lead_alone(kind, records):
    assert list_kinds(**records) == {kind}


@pytest.mark.parametrize("case", HONEST)
def test_honest_practice_raises_nothing(case):
    assert list_kinds(**HONEST[case]) == set()


@pytest.mark.parametrize(("digest", "kinds"), [(b"first", ["meeting.copied"]), (b"second", [])])
def test_sheets_that_look_the_same_are_a_lead_only_if_they_are_one_file(digest, kinds):
    held = [
        meeting(sha256=b"first", perceptual_hash="ab"),
        meeting(code="T", sha256=digest, perceptual_hash="ab"),
    ]
    assert [lead.kind for lead in find_leads(Procedures({}, {}, {}, {1: held}, *[{}] * 5))] == kinds


def test_objections_rejected_in_one_submission_are_one_lead():
    together = [objection(f"第{number}件", "不成立。") for number in range(5)]
    later = objection("另一件", "不成立。", after=2 * DAY)
    leads = find_leads(Procedures(*[{}] * 6, {1: [*together, later]}, {}, {}))
    assert [(lead.record, lead.repeats) for lead in leads] == [("第0件", 4), ("另一件", 0)]


def test_three_proposals_entered_with_all_their_support_are_one_lead():
    proposals = {code: [proposal(entered_by=WORKER)] for code in "ABC"}
    supports = {code: acts(2, entered_by=WORKER) for code in "ABC"}
    [lead] = find_leads(Procedures(proposals, supports, *[{}] * 7))
    assert (lead.kind, lead.codes) == ("proposing.series", "A、B、C")
