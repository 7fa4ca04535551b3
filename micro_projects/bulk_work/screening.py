"""The screening table (P4). It also records opinions and conditions."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import lazy_pgettext
from sqlalchemy import select
from wtforms import SelectChoice, SelectField, StringField
from wtforms.validators import Optional

from micro_projects.bulk_work.conditions import ROW_FIELDS, BaseConditionTable, ConditionRow, shares_risk
from micro_projects.bulk_work.table import NOT_SAVED, Column, Row, RowForm, Unsaved, build_choices
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion.amendments.actions import suggest_merge
from micro_projects.deliberation.discussion.opinions.forms import ItemsField
from micro_projects.deliberation.discussion.opinions.review_actions import Review, review_proposal
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.proposals.conditions.rules import ASPECTS, HAZARDS, can_record
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.forms import EstimateField, ScreenForm, offer_grounds, yes_no
from micro_projects.proposals.proposal.grounds import list_grounds
from micro_projects.proposals.proposal.models import Proposal, Screening
from micro_projects.proposals.proposal.rules import list_open_fields
from micro_projects.proposals.proposal.text_fields import LONGEST_TEXT
from micro_projects.proposals.screening.forms import USUAL_REASON
from micro_projects.web import slips
from micro_projects.web.access import may
from micro_projects.web.errors import format_refusal
from micro_projects.web.forms import (
    Form,
    at_most,
    reject_personal_numbers,
)
from micro_projects.web.i18n.messages import build_message

_CONDITION_FIELDS = tuple(name for names in ROW_FIELDS.values() for name in names)
RISK_BLANK = Refusal(
    "bulk_risk_blank",
    N_("有提案采用共同的风险评估，但该评估尚未填写。已填写的内容仍保留在页面中。"),
    N_("请在表格下方逐项填写，或勾选“未填写的各项均不涉及”。如日后再评估，请在对应行取消采用。"),
    422,
)
_RISK_LEFT = N_("“%(title)s”的风险评估尚未填写，表决前须补录。如现在填写，请返回修改。")


class SharedScreeningForm(Form):
    reason = StringField(
        _l("通过的理由"),
        [at_most(LONGEST_TEXT), reject_personal_numbers],
        description=_l("此内容将公开。如提案初审不通过或不可行，请在对应行单独填写理由。"),
        default=USUAL_REASON,
    )
    decided_on = ScreenForm.decided_on


class ScreeningRow(ConditionRow):
    passed = SelectField(
        _l("初审结果"), choices=yes_no(lazy_pgettext("screening", "通过"), _l("不通过")), default="yes"
    )
    ground = ScreenForm.ground
    validate_ground = ScreenForm.validate_ground
    reason = StringField(_l("理由"), [at_most(LONGEST_TEXT), reject_personal_numbers])
    merge_into = SelectField(_l("建议并入（须提案人同意）"), [Optional()], choices=[])
    kind = SelectField(_l("类别"), [Optional()], choices=build_choices(KINDS, N_("请选择")))
    estimate = EstimateField(_l("估算"), [Optional()])
    price = EstimateField(_l("核定价格（留空则采用估算金额）"), [Optional()])
    feasible = SelectField(
        _l("是否可行"), choices=build_choices({"yes": N_("可行"), "no": N_("不可行")}), default="yes"
    )
    items = ItemsField(
        _l("分项价格：名称，单位，数量，单价"),
        [at_most(20_000)],
        description=_l("每行一项。填写后一并公开合法、可行和价格意见；留空则日后出具。"),
    )

    shown_when = {
        "ground": ("passed=no",),
        "feasible": ("passed=yes",),
        "price": ("passed=yes",),
        "items": ("passed=yes",),
        "precaution": ("hazard=minor",),
        "consent_note": ("consent=none",),
        "site": ("consent=signed",),
        "maintainer_note": ("maintainer=none",),
        "yearly_cost": ("maintainer=signed",),
    }


def _goes_on(form: RowForm) -> bool:
    return bool(form["passed"].data == "yes" and form["feasible"].data != "no")


class ScreeningTable(BaseConditionTable):
    title = N_("批量初审")
    introduction = N_(
        "初审仅审查必填材料是否齐全、是否属于不得使用本资金的事项，不评价提案优劣。未填写的表决条件可日后补充。"
    )
    permission = "proposal.screen"
    record_endpoint = "proposals.screening"
    columns = (
        Column(
            N_("初审"),
            ("passed", "feasible", "kind", "estimate", "price", "items"),
            ("ground", "reason", "merge_into"),
            N_("不通过、不可行或重复"),
            needed_when=("passed=no", "feasible=no"),
        ),
        Column(
            N_("风险、场地和维护"),
            _CONDITION_FIELDS,
            shown_when=("passed=yes",),
        ),
    )
    rows_first = True

    @property
    def criteria(self) -> list[str]:
        """The grounds to check each proposal against."""
        return list(list_grounds(self.cycle.pack).values())

    def build_sections(self) -> Mapping[str, Form]:
        """Create the forms for the shared reason and, if the user may record them now, the conditions."""
        self.shared = SharedScreeningForm()
        self.has_conditions = may(self.by, "proposal.condition", self.cycle.place_id, self.cycle.path)
        if not self.has_conditions:
            return {_("共用内容"): self.shared}
        self.open_sections = 2
        return {_("共用内容"): self.shared, **super().build_sections()}

    def list_answers_needing(self, section: Form) -> list[str]:
        """The shared assessment is required by any row that adopts it."""
        if self.has_conditions and section is self.risk:
            adoptions = ("risk=y", "hazard=shared")
            return [answer for row in self.rows for answer in row.form.qualify_answers(adoptions)]
        return super().list_answers_needing(section)

    def validate(self) -> None:
        """Also refuse to save a row's other conditions without the assessment that it adopts."""
        super().validate()
        if self.has_conditions and not self._is_risk_entered():
            for row in self.selected:
                data = row.form.data
                is_answered = data["consent"] or data["maintainer"]
                require(not (_goes_on(row.form) and is_answered and shares_risk(row.form)), RISK_BLANK)

    def list_needed_sections(self) -> Iterable[Form]:
        """Require the whole risk assessment only once a part of it is filled in."""
        yield self.shared
        if self.has_conditions:
            yield from self.documents.values()
            if self._is_risk_entered():
                yield self.risk

    def _is_risk_entered(self) -> bool:
        fields = [
            self.risk.who,
            self.risk.none_else,
            *(field for aspect in ASPECTS for field in self.risk[aspect]),
        ]
        return any(field.data and field.data != field.object_data for field in fields)

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Load the texts and photos, the grounds that community staff have noted, and what a duplicate could join."""
        super().load_details(proposals)
        self.merge_targets = {
            proposal.code: proposal for proposal in proposals if proposal.state in ("seconded", "screened_in")
        }
        query = (
            select(Proposal.id, Screening.prepared_ground, photo_queries.first(Proposal.id))
            .outerjoin(Screening, Screening.proposal_id == Proposal.id)
            .where(Proposal.id.in_(proposal.id for proposal in proposals))
        )
        rows = db.session.execute(query).all()
        self.noted_grounds = {proposal_id: ground for proposal_id, ground, _photo in rows}
        self._photos = {proposal_id: photo for proposal_id, _ground, photo in rows}

    def build_row(self, record: Proposal) -> Row[Proposal]:
        row = super().build_row(record)
        text = self.shown_texts[record.id]
        row.paragraphs = [part for part in (text.location, text.problem, text.wish) if part]
        row.photo = self._photos[record.id]
        return row

    def list_unsaved(self, codes: Collection[str]) -> list[Unsaved]:
        """Name the missing conditions only if this table records any."""
        return super().list_unsaved(codes) if self.has_conditions else []

    def is_waiting(self, record: Proposal) -> bool:
        return record.state == "seconded"

    def get_version(self, record: Proposal) -> str:
        """Also notice a ground that community staff have noted meanwhile."""
        return f"{super().get_version(record)} {self.noted_grounds.get(record.id) or ''}".rstrip()

    def get_warning(self, proposal: Proposal) -> str:
        """Point out a ground that community staff noted."""
        ground = self.noted_grounds.get(proposal.id)
        return (
            str(_("社区提示可能涉及：%(ground)s", ground=list_grounds(self.cycle.pack)[ground]))
            if ground
            else ""
        )

    def build_form(self, proposal: Proposal) -> RowForm:
        """Ask for what the author left open, and for a total or an itemised price."""
        form = ScreeningRow(prefix=proposal.code)
        open_fields = list_open_fields(proposal)
        ruleset = self.cycle.pack
        offer_grounds(form, ruleset)
        may_be_small = ruleset.procedure == "simplified" and proposal.estimate.fen <= ruleset.simplified_limit
        form.merge_into.choices = [
            SelectChoice("", _("不合并")),
            *(
                SelectChoice(code, f"{other.number:03d} {other.title}")
                for code, other in self.merge_targets.items()
                if other is not proposal
            ),
        ]
        wanted = {
            "merge_into": len(form.merge_into.choices) > 1,
            "kind": "kind" in open_fields,
            "estimate": "estimate" in open_fields,
            "price": may_be_small and "estimate" not in open_fields,
            "items": not may_be_small and "estimate" not in open_fields,
        }
        form.drop(*(name for name, is_wanted in wanted.items() if not is_wanted))
        if self.has_conditions:
            self.suggest_answers(form, proposal, ROW_FIELDS)
            # With a row's own documents, a full page would exceed the limit on form parts.
            form.drop("consent_document", "maintainer_document")
            form.consent_note.label.text = form.maintainer_note.label.text = _("不适用的理由")
        else:
            form.drop(*_CONDITION_FIELDS)
        return form

    def save(self, now: datetime) -> None:
        """Screen every ticked row, then make one offer to merge for each proposal that has duplicates."""
        super().save(now)
        duplicates: dict[str, list[Row[Proposal]]] = defaultdict(list)
        for row in self.selected:
            if code := row.form.data.get("merge_into"):
                duplicates[code].append(row)
        for code, rows in duplicates.items():
            try:
                suggest_merge(self.by, self.merge_targets[code], [row.record for row in rows], now)
            except Refused as refused:
                for row in rows:
                    row.refusal = format_refusal(refused)
        require(not any(row.refusal for row in self.rows), NOT_SAVED)

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        """Screen the proposal. The shared reason never explains a negative finding."""
        data = form.data
        passed = data["passed"] == "yes"
        feasible = data.get("feasible") != "no"
        reason = data["reason"] or (self.shared.reason.data if passed and feasible else "")
        price = data.get("price", data.get("estimate"))
        items = form["items"].items if "items" in form and _goes_on(form) else ()
        review = Review(
            passed,
            reason or "",
            price,
            feasible,
            data["ground"] or None,
            data.get("kind") or "",
            items,
            self.shared.decided_on.data,
        )
        review_proposal(self.by, record, review, now)
        if not (self.has_conditions and feasible and can_record(record.state)):
            form.skipped = _CONDITION_FIELDS
        elif not self._is_risk_entered() and data.get("hazard") not in HAZARDS:
            form.skipped = ROW_FIELDS["risk"]
            slips.warn(build_message(_RISK_LEFT, title=record.title))
        self.save_conditions(record, form, now)
