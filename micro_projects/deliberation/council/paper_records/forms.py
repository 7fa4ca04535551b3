"""Forms for the record of a session held on paper."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import Any

from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, DateTimeLocalField, SelectField, SelectMultipleField, StringField
from wtforms.fields import SelectChoice
from wtforms.widgets import CheckboxInput, ListWidget

from micro_projects.community.files.forms import UploadField
from micro_projects.deliberation.council.motions.vote_rules import REDUCIBLE
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import PaperVote, Proceedings
from micro_projects.deliberation.council.recusals.queries import OpenChallenge
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.forms import ReductionForm
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.disclosure.departures.rules import LONGEST_REASON
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, ValidationError, at_most, reject_personal_numbers, required

TIME_FORMATS = ["%Y-%m-%dT%H:%M", "%Y-%m-%dT%H:%M:%S"]
NO_VOTE = "none"
MOTIONS = {
    "main": _l("已表决本项动议"),
    "recuse": _l("已表决该回避申请"),
    "defer": _l("已表决是否顺延到下次会议"),
    "refer": _l("已表决是否转为诉求办理"),
    NO_VOTE: _l("未进行表决"),
}
EXCEPTIONS = ("no", "abstain", "recused", "away")
"""The fields that list the attendees who did not vote yes."""


class MembersField(SelectMultipleField):  # type: ignore[misc]  # the library has no types
    widget = ListWidget(prefix_label=False)
    option_widget = CheckboxInput()

    def offer(self, members: Sequence[Member]) -> None:
        self.members = members
        self.choices = [SelectChoice(member.token, member.name) for member in members]

    def tick(self, person_ids: Iterable[int]) -> None:
        ticked = set(person_ids)
        self.data = [member.token for member in self.members if member.person_id in ticked]

    @property
    def person_ids(self) -> list[int]:
        """The ticked members, in seat order."""
        return [member.person_id for member in self.members if member.token in (self.data or ())]


class VoteForm(ReductionForm):
    """The vote on one agenda item or, with `target`, on recusing that member from it."""

    class Meta(Form.Meta):
        """The enclosing form carries the CSRF token."""

        csrf = False

    motion = SelectField(_l("表决情况"))
    text = StringField(_l("表决的动议内容（将公开）"), [at_most(400), reject_personal_numbers])
    grounds = StringField(_l("主要理由（将写入纪要并公开）"), [at_most(400), reject_personal_numbers])
    no = MembersField(_l("反对"))
    abstain = MembersField(_l("弃权"))
    recused = MembersField(_l("回避"))
    away = MembersField(_l("表决时不在场"))
    reason = StringField(_l("回避原因（选填，将公开）"), [at_most(120), reject_personal_numbers])

    def __init__(
        self, members: Sequence[Member], item: AgendaItem, target: Member | None = None, **options: Any
    ) -> None:
        """Offer the motions that the item allows."""
        self.item = item
        self.target = target
        self.target_id = target.person_id if target else None
        self.takes_text = item.purpose == rules.FREE and not target
        self.takes_reduction = item.purpose == REDUCIBLE and not target
        self.takes_recusals = item.purpose not in rules.NO_RECUSAL and not target
        prefix = f"item-{item.number}-{target.token}-" if target else f"item-{item.number}"
        super().__init__(prefix=prefix, **options)
        kinds = ("recuse",) if target else ("main", *rules.PROCEDURAL.get(item.purpose, ()))
        self.motion.choices = [
            SelectChoice(kind, MOTIONS[kind]) for kind in (*kinds, NO_VOTE) if kind in MOTIONS
        ]
        self.motion.data = self.motion.data or (NO_VOTE if target or self.takes_text else "main")
        for name in EXCEPTIONS:
            self[name].offer(members)

    def validate_motion(self, field: SelectField) -> None:
        """Reject votes, reasons or a motion's text that "no vote" would silently discard."""
        if field.data == NO_VOTE and (
            self.text.data
            or self.grounds.data
            or self.reduced_scope.data
            or self.no.data
            or self.abstain.data
        ):
            raise ValidationError(_l("已填写表决内容，但选择了“未进行表决”。请修改选项或清空本项。"))

    def fill(self, vote: PaperVote | None) -> None:
        self.motion.data = vote.kind if vote else NO_VOTE
        if vote:
            self.text.data = vote.text
            self.reason.data = vote.recusal_reason
            self.grounds.data = vote.grounds
            for name in EXCEPTIONS:
                self[name].tick(getattr(vote, name))
        if vote and vote.reduction:
            self.reduced_to.data = Money(vote.reduction.fen)
            self.reduced_scope.data = vote.reduction.scope
            self.reduced_reason.data = vote.reduction.reason

    def build_vote(self) -> PaperVote:
        return PaperVote(
            self.item.number,
            self.motion.data,
            recusal_reason=self.reason.data or "",
            text=(self.text.data or "") if self.takes_text else "",
            target_id=self.target_id,
            grounds="" if self.target else self.grounds.data or "",
            reduction=self.read_reduction() if self.takes_reduction else None,
            **{name: self[name].person_ids for name in EXCEPTIONS},
        )


class RecordForm(Form):
    """A session's times, attendance and scan, with a `VoteForm` per item and open challenge in `votes`."""

    started_at = DateTimeLocalField(_l("实际开始时间"), [required()], format=TIME_FORMATS)
    ended_at = DateTimeLocalField(_l("实际结束时间"), [required()], format=TIME_FORMATS)
    departure_reason = StringField(
        _l("提前或改期的原因"),
        [at_most(LONGEST_REASON), reject_personal_numbers],
        description=_l("原因和实际时间一并公开。"),
    )
    late_reason = StringField(
        _l("逾期补录的原因（将公开）"), [at_most(LONGEST_REASON), reject_personal_numbers]
    )
    absent_told = BooleanField(_l("已事先将新的时间告知每位缺席成员"))
    box_empty = BooleanField(_l("已查看意见箱，没有异议"))
    present = MembersField(_l("到会的成员"))
    online = MembersField(_l("线上参会的成员"))
    phone = MembersField(_l("电话参会的成员"))
    scan = UploadField(
        _l("签字记录的扫描件"),
        description=_l(
            "请上传照片（不超过 30 MB）或 PDF（不超过 12 MB），多页请合并为一个 PDF。文件不公开，仅公开校验值。"
        ),
    )

    def __init__(
        self,
        hall: SessionState,
        challenges: Sequence[OpenChallenge],
        earlier: PaperRecord | None,
        blocked_numbers: Collection[int] = (),
    ) -> None:
        """Build the form for a session, prefilled from its notice or from the `earlier` record to correct."""
        super().__init__()
        self.is_announced_here = hall.session.announced_on is None
        self.earlier = earlier
        for field in (self.present, self.online, self.phone):
            field.offer(hall.members)
        challenged = {
            (challenge.item_id, challenge.person_id) for challenge in challenges if challenge.state == "open"
        }
        self.votes = [
            VoteForm(hall.members, item, target)
            for item in hall.items
            for target in (
                *(member for member in hall.members if (item.id, member.person_id) in challenged),
                None,
            )
        ]
        if not self.is_submitted():
            self._prefill(hall)
            for form in self.votes:
                if form.item.number in blocked_numbers and not earlier:
                    form.fill(None)

    def _prefill(self, session_state: SessionState) -> None:
        self.started_at.data = session_state.session.starts_at.astimezone(ZONE)
        attendance = {person_id: row.channel for person_id, row in session_state.here.items()}
        if self.earlier:
            proceedings = self.earlier.proceedings
            self.started_at.data = self.earlier.started_at.astimezone(ZONE)
            self.ended_at.data = self.earlier.ended_at.astimezone(ZONE)
            self.departure_reason.data = proceedings.departure_reason
            self.late_reason.data = proceedings.late_reason
            self.absent_told.data = proceedings.absent_told
            self.box_empty.data = proceedings.box_empty
            attendance.update(proceedings.attendance)
            for form in self.votes:
                form.fill(proceedings.find_vote(form.item.number, form.target_id))
        self.present.tick(attendance)
        for channel in ("online", "phone"):
            self[channel].tick(
                person_id for person_id, attended_by in attendance.items() if attended_by == channel
            )

    def validate_scan(self, field: UploadField) -> None:
        """Require a scan, unless a correction reuses the earlier one."""
        if not field.data and not self.earlier:
            raise ValidationError(_l("请上传已签字的会议记录。"))

    def validate(self, extra_validators: Any = None) -> bool:
        return all([super().validate(extra_validators), *(form.validate() for form in self.votes)])

    def build_proceedings(self) -> Proceedings:
        fields = {"in_person": self.present, "online": self.online, "phone": self.phone}
        return Proceedings(
            {person_id: channel for channel, field in fields.items() for person_id in field.person_ids},
            [form.build_vote() for form in self.votes if form.motion.data != NO_VOTE],
            departure_reason=(self.departure_reason.data or "") if self.is_announced_here else "",
            absent_told=self.absent_told.data,
            box_empty=self.box_empty.data,
            late_reason=self.late_reason.data or "",
        )


class ReturnForm(Form):
    reason = StringField(_l("与会议情况不符之处"), [required(), at_most(200), reject_personal_numbers])
