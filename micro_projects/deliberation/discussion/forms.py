"""Forms for the agenda opinion, amendments and merges. They validate input format only."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import StringField, SubmitField, TextAreaField

from micro_projects.deliberation.discussion import rules
from micro_projects.proposals.proposal.forms import ProposalTextForm
from micro_projects.web.forms import Form, at_most, capitals, required


class AgendaForm(Form):
    text = TextAreaField(
        _l("对议题的意见"),
        [required(), at_most(rules.LONGEST_ANSWER)],
        description=_l("意见将公开，仅供议事会参考，不具有否决效力。"),
    )


class AmendForm(ProposalTextForm):
    go_on = SubmitField(_l("公布新版本"))


class MergeForm(ProposalTextForm):
    others = StringField(
        _l("拟合并的提案"),
        [required(_l("请填写至少一个提案编号。")), at_most(200)],
        description=_l("请填写提案序号，例如 002。如有多个，请用逗号分隔。"),
        filters=[capitals],
    )
    go_on = SubmitField(_l("提出合并"))
