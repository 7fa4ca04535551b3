"""What the procedure's rules read, and the leads that they find. No sentence quotes or names a resident."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import UTC, datetime, tzinfo
from typing import NamedTuple

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.peers.rows import Photo
from micro_projects.supervision.audits.flags.procedure import query_rows

_SENTENCES = {
    "proposing.series": N_("本批次有%(n)d件提案连同全部附议由同一名工作人员代录。"),
    "proposing.done": N_("项目应先决议后实施，但提案或讨论中提到该事项已经开工、完工或付款。"),
    "proposing.dearer": N_("提案的估算为%(estimate)s，决议金额却达%(cost)s。"),
    "support.disowned": N_("有居民声明，以其名义提交的提案、附议或发言并非本人办理。"),
    "support.own": N_("有%(n)d人的附议由提案人或其亲属代录，或来自其刚刚集中开通的账号。"),
    "support.borrowed": N_("有%(n)d位附议人自己有账号，附议却由同一名工作人员代录。"),
    "support.reset": N_("有%(n)d位附议人的密码在附议前一天内经同一名工作人员重设。"),
    "support.added": N_("有%(n)d位附议人由同一名工作人员刚刚列入名册，随即由其代录附议。"),
    "discussion.copied": N_("有%(n)d位居民的评论文字几乎相同。"),
    "discussion.entered": N_("有%(n)d位居民的评论由同一名工作人员代录，且没有任何不同意见。"),
    "discussion.hidden": N_("有%(n)d条反对意见、提问或其他评论被隐藏。"),
    "discussion.unanswered": N_("有%(n)d个提问已提出三天以上，到表决时仍未答复。"),
    "meeting.copied": N_("%(day)s会议的签字记录与会议%(other)s的是同一个文件，请对照原件。"),
    "meeting.void": N_("%(day)s会议的记录经成员反映，已查明不实。"),
    "meeting.rewritten": N_(
        "%(day)s会议的记录重新录入后，赞成与反对票数由%(before)s变为%(after)s，结果随之改变，请对照签字原件。"
    ),
    "meeting.filled": N_("%(day)s的会议最初录入为未达法定人数，重新录入后却有事项获得通过，请对照签字原件。"),
    "meeting.disputed": N_("有成员反映%(day)s会议的记录不实。"),
    "meeting.interested": N_("%(name)s在%(day)s的会议上投了赞成票，但本人、亲属或所在单位与该提案有关联。"),
    "meeting.packed": N_("%(day)s的会议上有%(n)d张赞成票来自会前20天内新任的成员。"),
    "meeting.short": N_("%(day)s的会议通过了%(n)d个事项，记录的时长却只有%(minutes)d分钟。"),
    "meeting.absent": N_("%(day)s会议的纸面记录将%(n)d位已请假的成员列为到会。"),
    "meeting.late": N_("%(day)s会议的记录在会后%(n)d天才录入。"),
    "meeting.confirmer": N_("%(day)s会议的记录由录入人的亲属确认，或确认人的密码刚经他人重设。"),
    "posting.copied": N_("有%(n)d份公示发布在后，却沿用了%(other)s的张贴照片，最近一份发布于%(day)s。"),
    "posting.missing": N_("%(day)s发布的公示%(record)s已登记张贴，但有人反映公告栏上没有该公示。"),
    "objections.curt": N_("异议%(record)s被驳回，答复只有%(n)d个字。"),
    "objections.stock": N_("异议%(record)s被驳回，答复与另一件内容不同的异议几乎相同。"),
    "objections.ended": N_("异议%(record)s由工作人员代为撤回或接受驳回，可能并非提出人的本意。"),
}
_PAGES = {"meeting": "sessions", "posting": "notices", "objections": "objections"}


class ProcedureLead(NamedTuple):
    """A doubt about a proposal, or about a meeting, notice or objection with all the proposals in it."""

    kind: str
    """The step, a full stop and the doubt."""
    subjects: Sequence[str]
    about: Collection[int | None] = ()
    """The people whose conduct is in doubt."""
    facts: Mapping[str, object] = {}
    record: str = ""
    """The code of the meeting, notice or objection."""
    photos: Sequence[Photo] = ()
    notice: str = ""
    notices: Collection[str] = ()
    """Every notice that shares the doubt."""
    at: datetime | None = None
    """When the meeting opened or the notice was published."""
    repeats: int = 0
    """How many more objections the same submission rejected."""

    @property
    def step(self) -> str:
        """Proposing, support, discussion, meeting, posting or objections."""
        return self.kind.partition(".")[0]

    @property
    def codes(self) -> str:
        return "、".join(self.subjects)

    @property
    def url(self) -> str:
        """The public page with the evidence."""
        return f"/{_PAGES.get(self.step, 'proposals')}/{self.record or self.subjects[0]}"

    @property
    def key(self) -> str:
        """The evidence, whatever the reader's language or the current wording."""
        return " ".join(map(str, (self.kind, *self.facts.values())))

    @property
    def message(self) -> str:
        """The untranslated sentence, with placeholders for `record`, `day` and `facts`."""
        return _SENTENCES[self.kind]


class Procedures(NamedTuple):
    """The rows of the queries of the same names, grouped by their first column."""

    proposals: Mapping[str, Sequence[query_rows.ProposalRow]]
    acts: Mapping[str, Sequence[query_rows.ActRow]]
    posts: Mapping[str, Sequence[query_rows.PostRow]]
    meetings: Mapping[int, Sequence[query_rows.MeetingRow]]
    votes: Mapping[str, Sequence[query_rows.VoteRow]]
    postings: Mapping[int, Sequence[query_rows.PostingRow]]
    objections: Mapping[int, Sequence[query_rows.ObjectionRow]]
    subjects: Mapping[str, Sequence[query_rows.SubjectCodeRow]]
    ties: Mapping[int, Sequence[query_rows.TieRow]]
    replaced: Mapping[str, Sequence[query_rows.ReentryRow]] = {}
    zone: tzinfo = UTC
