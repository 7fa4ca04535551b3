"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from dataclasses import replace

from sqlalchemy import case

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.discussion.models import AgendaOpinion, Merge, MergePart
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.deliberation.discussion.questions.models import IS_ANSWER_CORRECTED, Answer, Question
from micro_projects.deliberation.discussion.site_visits.models import SiteVisit, VisitReport
from micro_projects.deliberation.moderation.post_sources import (
    in_community,
    in_record,
    redact_logged,
    select_first,
)
from micro_projects.deliberation.moderation.rules import COUNTED_KINDS
from micro_projects.disclosure.redactions.redacted_columns import (
    WITHHELD,
    any_withheld,
    select_by_id,
)
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.models import NOTICES, Proposal, ScreeningAppeal
from micro_projects.proposals.proposal.text_fields import FIELD_SPECS

_proposal = in_record(
    N_("提案"),
    "proposal",
    Proposal.id,
    Proposal.id,
    Proposal.author_id,
    [Proposal.title],
    Proposal.version > 0,
)
_appeal_id = ScreeningAppeal.proposal_id
# A joint text may repeat what was redacted from a notice, which only its own page can work out.
_has_redaction = (Merge.outcome != "open") & any_withheld(SubjectRow.place_id, NOTICES)
_joint_texts = [case((_has_redaction, WITHHELD), else_=getattr(Merge, name)) for name in FIELD_SPECS]
_comment_text = select_first(
    CommentText.text, CommentText.number.desc(), CommentText.comment_id == Comment.id
)

SOURCES = {
    "proposal": replace(_proposal, records=("proposal", "project")),
    "screening_appeal": in_record(
        N_("对初审的申诉"),
        "proposal",
        _appeal_id,
        _appeal_id,
        select_by_id(Proposal.author_id, _appeal_id),
        [ScreeningAppeal.text],
    ),
    "merge": in_record(
        N_("合并后的提案文本"), "proposal", Merge.id, Merge.survivor_id, Merge.offered_by, _joint_texts
    ),
    "merge_refusal": in_record(
        N_("不同意合并的理由"),
        "proposal",
        case((MergePart.agreed.is_(False), MergePart.merge_id)),
        select_by_id(Merge.survivor_id, MergePart.merge_id),
        select_by_id(Proposal.author_id, MergePart.proposal_id),
        [MergePart.reason],
        MergePart.agreed.is_(False),
        model=MergePart,
    ),
    "opinion": in_record(
        N_("论证意见"),
        "proposal",
        Opinion.id,
        Opinion.proposal_id,
        Opinion.by_id,
        [Opinion.explanation_told],
        page="/opinion",
    ),
    "site_visit": in_record(
        N_("现场踏勘安排"),
        "proposal",
        SiteVisit.id,
        SiteVisit.proposal_id,
        SiteVisit.by_id,
        redact_logged(SiteVisit.look_at),
        page="/visits",
    ),
    "visit_report": in_record(
        N_("现场踏勘记录"),
        "proposal",
        VisitReport.visit_id,
        select_by_id(SiteVisit.proposal_id, VisitReport.visit_id),
        VisitReport.by_id,
        redact_logged(VisitReport.found),
        page="/visits",
    ),
    "comment": in_record(
        COUNTED_KINDS["comment"],
        "proposal",
        Comment.id,
        Comment.proposal_id,
        Comment.author_id,
        [_comment_text],
    ),
    "question": in_record(
        COUNTED_KINDS["question"],
        "proposal",
        Question.id,
        Question.proposal_id,
        Question.author_id,
        [Question.text],
    ),
    "answer": in_record(
        N_("对提问的答复"),
        "proposal",
        Answer.question_id,
        select_by_id(Question.proposal_id, Answer.question_id),
        Answer.by_id,
        [Answer.text],
        ~IS_ANSWER_CORRECTED,  # its text is then in the log, and is redacted there
        page="/discussion",
    ),
    "agenda_opinion": in_community(
        N_("对议题的意见"),
        AgendaOpinion.cycle_id,
        select_by_id(SubjectRow.place_id, AgendaOpinion.cycle_id),
        AgendaOpinion.by_id,
        [AgendaOpinion.text],
    ),
}
