"""The table of ballot conditions: risk assessment, site consent and maintenance (P10)."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import BooleanField, DateField, FormField, SelectField, StringField, TextAreaField
from wtforms.validators import Optional

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import EMPTY_ROW, Column, RowForm, Unsaved, build_choices
from micro_projects.community.files.forms import UploadField
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.conditions import queries, rules
from micro_projects.proposals.conditions.forms import ActivityRiskForm, RiskForm, suggest_assessor
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.web.forms import (
    Form,
    MoneyField,
    ValidationError,
    at_most,
    reject_personal_numbers,
)
lazy from micro_projects.proposals.conditions import actions, activities
lazy from micro_projects.proposals.conditions.risk_actions import assess_risk

ANSWERS = build_choices({"signed": N_("有签字的文件"), "none": N_("不适用")}, N_("暂不登记"))
_NOT_NEEDED = {"consent": N_("不适用：是社区自己的场地"), "maintainer": N_("不适用：不需要日常养护")}
"""Each answer says what its suggested reason would publish, since that field may be folded."""
ROW_FIELDS = {
    "risk": ("risk", "hazard", "precaution"),
    "consent": ("consent", "consent_note", "site", "consent_document"),
    "maintainer": ("maintainer", "maintainer_note", "yearly_cost", "maintainer_document"),
}
"""The row fields that belong to each condition."""
_SUGGESTED_NOTES = (*rules.USUAL_REASONS.values(), rules.OWN_SITE)
ISSUER_NEEDED = Refusal(
    "bulk_issuer_needed",
    N_("未填写文件的出具单位。"),
    N_("请在表格上方填写单位类别和名称，或在本行单独填写。"),
    422,
)
_NOT_AN_ACTIVITY = Refusal(
    "not_an_activity",
    N_("仅小额活动适用简易风险评估（只需回答一个问题）。"),
    N_("请改选“采用共同的风险评估”。"),
    422,
)


class DocumentForm(Form):
    class Meta(Form.Meta):
        """The page's form carries the CSRF token."""

        csrf = False

    party = SelectField(
        _l("单位类别"),
        [Optional()],
        choices=build_choices(
            {party_code: label for party_code, label in rules.PARTIES.items() if party_code != "none"},
            N_("请选择"),
        ),
    )
    who = StringField(_l("单位名称"), [at_most(80), reject_personal_numbers])
    signed_by = StringField(_l("签字人"), [at_most(80)])
    signed_on = DateField(_l("签署日期"), [Optional()])
    document = UploadField(_l("盖章或签字的文件"), [Optional()], description="")


class CommitmentForm(DocumentForm):
    starts_on = DateField(_l("管养起始日期"), [Optional()])


class ConditionRow(RowForm):
    """One proposal's conditions. Whatever its own document forms leave empty comes from the shared ones."""

    risk = BooleanField(_l("采用共同的风险评估"))
    hazard = SelectField(
        _l("活动是否存在风险"),
        choices=build_choices({**rules.HAZARDS, "shared": N_("采用共同的风险评估")}, N_("暂不登记")),
        default="",
    )
    precaution = ActivityRiskForm.precaution
    validate_precaution = ActivityRiskForm.validate_precaution
    consent = SelectField(_l("场地同意"), choices=ANSWERS, default="")
    consent_note = TextAreaField(_l("不适用的理由，或对方的条件"), [at_most(1000), reject_personal_numbers])
    site = StringField(_l("涉及场地"), [at_most(120), reject_personal_numbers])
    consent_document = FormField(DocumentForm, _l("如与上方不同，请在此填写"))
    maintainer = SelectField(_l("后续维护承诺"), choices=ANSWERS, default="")
    maintainer_note = TextAreaField(
        _l("不适用的理由，或对方的条件"), [at_most(1000), reject_personal_numbers]
    )
    yearly_cost = MoneyField(_l("每年维护费用"), [Optional()])
    maintainer_document = FormField(CommitmentForm, _l("如与上方不同，请在此填写"))

    def validate_consent(self, field: SelectField) -> None:
        """Reject a document that the chosen answer would silently discard."""
        document = f"{field.short_name}_document"
        if field.data != "signed" and document in self and self[document].form.signed_by.data:
            raise ValidationError(_l("本行已填写文件信息，请选择“有签字的文件”，或清空签字人。"))

    validate_maintainer = validate_consent


def shares_risk(form: RowForm) -> bool:
    """Return whether a row adopts the shared assessment."""
    hazard = form.data.get("hazard")
    return bool(hazard == "shared" if hazard else form.data.get("risk"))


class BaseConditionTable(ProposalTable):
    """The shared forms, suggestions and saving of a table whose rows are `ConditionRow`s."""

    def build_sections(self) -> Mapping[str, Form]:
        self.risk = RiskForm(prefix="risk", meta={"csrf": False}, who=suggest_assessor(self.by))
        self.documents = {
            "consent": DocumentForm(prefix="consent"),
            "maintainer": CommitmentForm(prefix="maintainer"),
        }
        forms: dict[str, Form] = {"risk": self.risk, **self.documents}
        return {_(rules.CONDITIONS[kind]): form for kind, form in forms.items()}

    def list_answers_needing(self, section: Form) -> list[str]:
        """A document is required by any row that says it was signed."""
        if not isinstance(section, DocumentForm):
            return []
        kind = "maintainer" if isinstance(section, CommitmentForm) else "consent"
        return [answer for row in self.rows for answer in row.form.qualify_answers([f"{kind}=signed"])]

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Load the current texts, for their locations."""
        self.texts = proposal_queries.versions([proposal.id for proposal in proposals])
        self.shown_texts = dict(zip(self.texts, redact_versions([*self.texts.values()]), strict=True))

    def list_unsaved(self, codes: Collection[str]) -> list[Unsaved]:
        """Name the conditions that each proposal still lacks, and where they can be recorded."""
        proposals = [self.records[code] for code in codes if rules.can_record(self.records[code].state)]
        conditions = queries.load_conditions(proposals)
        unsaved = []
        for proposal in proposals:
            if names := [
                rules.CONDITIONS[kind] for kind in rules.unmet(conditions[proposal.id]) if kind in ROW_FIELDS
            ]:
                url = url_for("proposals.conditions", code=proposal.code)
                unsaved.append(Unsaved(proposal.title, names, url))
        return unsaved

    def suggest_answers(self, form: RowForm, proposal: Proposal, unanswered: Collection[str]) -> None:
        """Offer "not applicable" where it is allowed. Its reason is a public claim, so it is never preselected."""
        form.suggest(risk="risk" in unanswered, site=self.shown_texts[proposal.id].location)
        if "consent" in unanswered:
            form.suggest(consent_note=rules.OWN_SITE)
        if activities.may_be_activity(proposal, self.cycle.pack):
            form.suggest(hazard="shared" if "risk" in unanswered else "")
            is_waived = proposal.kind and "maintainer" in unanswered
            form.unasked = ("risk", *(ROW_FIELDS["maintainer"] if is_waived else ()))
        else:
            form.drop("hazard", "precaution")
        if proposal.kind not in ("service", "goods") or not self.cycle.pack.by_kind:
            form.unfolded = ("yearly_cost",)
        # The author may have left the category to screening.
        categories = [proposal.kind] if proposal.kind else KINDS
        for kind in rules.WRITTEN:
            form[kind].choices = [choice for choice in ANSWERS if choice.value != "none"]
            if any(rules.may_not_apply(kind, category, self.cycle.pack.by_kind) for category in categories):
                form[kind].choices += build_choices({"none": _NOT_NEEDED[kind]})
                if kind in unanswered and (reason := rules.USUAL_REASONS.get((kind, proposal.kind))):
                    form.suggest(**{f"{kind}_note": reason})

    def save_conditions(self, record: Proposal, form: RowForm, now: datetime) -> None:
        data = {name: value for name, value in form.data.items() if name not in form.skipped}
        if data.get("hazard") in rules.HAZARDS:
            require(activities.is_activity(record, self.cycle.pack), _NOT_AN_ACTIVITY)
            aspects = rules.build_activity_aspects(data["hazard"], data["precaution"] or "")
            assess_risk(
                self.by,
                record,
                self.risk.who.data or suggest_assessor(self.by),
                aspects,
                now,
                self.risk.assessed_on.data,
            )
        elif "risk" in data and shares_risk(form):
            assess_risk(
                self.by, record, self.risk.who.data, self.risk.aspects(), now, self.risk.assessed_on.data
            )
        # The preview leaves out suggestions that the chosen answer does not use.
        if data.get("consent") != "signed":
            form.skipped = (*form.skipped, "site")
        for kind in rules.WRITTEN:
            if data.get(kind) != "none" and data.get(f"{kind}_note") in _SUGGESTED_NOTES:
                form.skipped = (*form.skipped, f"{kind}_note")
            if data.get(kind) == "none":
                actions.record_not_applicable(self.by, record, kind, data[f"{kind}_note"] or "", now)
            elif data.get(kind) == "signed":
                actions.record_promise(self.by, record, self._build_promise(record, kind, form, now), now)
        if "maintainer" in data:
            activities.waive_maintenance(self.by, record, now)

    def _build_promise(self, record: Proposal, kind: str, form: RowForm, now: datetime) -> actions.Promise:
        """Combine a row's fields with the shared ones, and attach the signed document."""
        shared = self.documents[kind]
        row_document = form[f"{kind}_document"].form if f"{kind}_document" in form else shared
        # Another organisation never inherits the shared signature or document.
        inherits = row_document.who.data in (None, "", shared.who.data)
        fields = {
            field.short_name: shared[field.short_name] if inherits and not field.data else field
            for field in row_document
        }
        require(fields["party"].data and fields["who"].data, ISSUER_NEEDED)
        note = form[f"{kind}_note"].data or ""
        return actions.Promise(
            kind,
            fields["party"].data,
            fields["who"].data,
            conditions="" if note in _SUGGESTED_NOTES else note,
            site=rules.name_site(form.data.get("site") or "", self.shown_texts[record.id].location),
            yearly_cost=form.data.get("yearly_cost"),
            starts_on=fields["starts_on"].data if "starts_on" in fields else None,
            signed_by=fields["signed_by"].data or "",
            signed_on=fields["signed_on"].data,
            file_id=self.attach(fields["document"], rules.CONDITIONS[kind], now, public=False),
        )


class ConditionTable(BaseConditionTable):
    title = N_("批量登记表决条件")
    introduction = N_(
        "风险相同的提案可共用一份评估，同一单位出具的文件只需上传一次。除签字人和文件外，其余内容均公开。"
    )
    permission = "proposal.condition"
    record_endpoint = "proposals.conditions"
    columns = (
        Column(N_("风险评估"), ("risk", "hazard"), ("precaution",), N_("防范措施")),
        Column(
            N_("场地产权方书面同意"),
            ("consent", "consent_note"),
            ("site", "consent_document"),
            N_("场地和文件"),
        ),
        Column(
            N_("后续维护承诺"),
            ("maintainer", "maintainer_note"),
            ("yearly_cost", "maintainer_document"),
            N_("费用和文件"),
        ),
    )

    def list_needed_sections(self) -> Iterable[Form]:
        """Require the risk assessment only if a ticked row adopts it."""
        yield from self.documents.values()
        if any(shares_risk(row.form) for row in self.selected):
            yield self.risk

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        """Load the unmet conditions. A high risk that awaits its hearing is confirmed on the proposal's own page."""
        super().load_details(proposals)
        self.missing = {
            proposal_id: {
                line.kind: line.state
                for line in lines
                if line.kind in ROW_FIELDS and line.state not in ("met", "hearing")
            }
            for proposal_id, lines in queries.load_conditions(proposals).items()
        }

    def is_waiting(self, record: Proposal) -> bool:
        return rules.can_record(record.state) and bool(self.missing[record.id])

    def get_version(self, record: Proposal) -> str:
        """Also notice a condition that a colleague has recorded meanwhile."""
        return " ".join([str(record.version), *sorted(self.missing[record.id])])

    def build_form(self, proposal: Proposal) -> RowForm:
        """Ask only for the missing conditions."""
        form = ConditionRow(prefix=proposal.code)
        # An outdated or withdrawn answer needs a deliberate new one.
        unanswered = {kind for kind, state in self.missing[proposal.id].items() if state == "missing"}
        self.suggest_answers(form, proposal, unanswered)
        for kind in ROW_FIELDS.keys() - self.missing[proposal.id]:
            form.drop(*(name for name in ROW_FIELDS[kind] if name in form))
        return form

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        data = form.data
        require(
            "maintainer" in form.unasked or any(data.get(name) for name in (*ROW_FIELDS, "hazard")), EMPTY_ROW
        )
        self.save_conditions(record, form, now)
