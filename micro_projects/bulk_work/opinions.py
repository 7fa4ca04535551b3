"""The table of professional opinions: legality, feasibility and price (P7)."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from wtforms import SelectField, StringField
from wtforms.validators import Optional

from micro_projects.bulk_work.proposal_table import ProposalTable
from micro_projects.bulk_work.table import EMPTY_ROW, Column, RowForm, Unsaved, build_choices
from micro_projects.deliberation.discussion.opinions import queries, rules
from micro_projects.deliberation.discussion.opinions.forms import BaseOpinionForm, ItemsField
from micro_projects.deliberation.discussion.rules import LONGEST_ANSWER, takes_opinions
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.forms import (
    Form,
    at_most,
    reject_personal_numbers,
)
lazy from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion


class SharedOpinionForm(BaseOpinionForm):
    explanation = StringField(
        _l("说明"),
        [at_most(LONGEST_ANSWER), reject_personal_numbers],
        description=_l("此内容将公开。如认为提案不合法或不可行，请在对应行单独填写说明。"),
    )


class OpinionRow(RowForm):
    legality = SelectField(
        _l("是否合法"),
        [Optional()],
        choices=build_choices({"yes": N_("合法"), "no": N_("不合法")}, N_("暂不登记")),
    )
    feasibility = SelectField(
        _l("是否可行"),
        [Optional()],
        choices=build_choices({"yes": N_("可行"), "no": N_("不可行")}, N_("暂不登记")),
    )
    items = ItemsField(_l("分项：名称，单位，数量，单价"), [at_most(20_000)], description="")
    explanation = StringField(_l("说明"), [at_most(LONGEST_ANSWER), reject_personal_numbers])


class OpinionTable(ProposalTable):
    title = N_("批量出具专业意见")
    introduction = N_(
        "本表仅列出待出具意见的提案。填写价格时每行一项，可从表格中粘贴，也可暂不填写、日后补录。"
    )
    permission = "deliberation.opinion"
    record_endpoint = "deliberation.opinions"
    columns = (
        Column(N_("合法性意见"), ("legality",), ("explanation",)),
        Column(N_("可行性意见"), ("feasibility",)),
        Column(N_("价格意见"), ("items",)),
    )

    def build_sections(self) -> Mapping[str, Form]:
        """Create the shared form. A legal counsel gives opinions only in their own name."""
        self.shared = SharedOpinionForm()
        self.is_officer = rules.gives_all(self.by, self.cycle.path)
        if not self.is_officer:
            del self.shared["capacity"], self.shared["given_by"]
        return {_("共用内容"): self.shared}

    def load_details(self, proposals: Sequence[Proposal]) -> None:
        self.given = queries.in_force([proposal.id for proposal in proposals])

    def list_missing(self, proposal: Proposal) -> set[str]:
        """Return the kinds of opinion that the proposal lacks and the user may give now."""
        opinions = self.given.get(proposal.id) or queries.CurrentOpinions(proposal.version)
        is_open = takes_opinions(proposal.state)
        if is_open and self.is_officer and opinions.assessed is None:
            return rules.KINDS.keys() - opinions.of.keys()
        return {"legality"} - opinions.of.keys() if is_open or proposal.state == "advanced" else set()

    def list_unsaved(self, codes: Collection[str]) -> list[Unsaved]:
        """Name the opinions that were left for later."""
        return [
            Unsaved(self.records[code].title, names, url_for(self.record_endpoint, code=code))
            for code in codes
            if (names := [rules.KINDS[kind] for kind in sorted(self.list_missing(self.records[code]))])
        ]

    def is_waiting(self, record: Proposal) -> bool:
        return bool(self.list_missing(record))

    def get_version(self, record: Proposal) -> str:
        """Also notice an opinion that a colleague has given meanwhile."""
        return " ".join([str(record.version), *sorted(self.list_missing(record))])

    def build_form(self, proposal: Proposal) -> RowForm:
        form = OpinionRow(prefix=proposal.code)
        form.suggest(legality="yes", feasibility="yes")
        if proposal.simplified:
            form["items"].accept_total()
            form["items"].label.text = _("核定价格")
        form.drop(
            *(
                "items" if kind == "price" else kind
                for kind in rules.KINDS.keys() - self.list_missing(proposal)
            )
        )
        return form

    def save_row(self, record: Proposal, form: RowForm, now: datetime) -> None:
        """Give each opinion that was filled in. The shared explanation never explains a negative one."""
        data = form.data
        shared = self.shared.data
        verdicts = {kind: data[kind] == "yes" for kind in ("legality", "feasibility") if data.get(kind)}
        if "items" in form and form["items"].items:
            verdicts["price"] = True
        require(verdicts, EMPTY_ROW)
        file_id = self.attach(self.shared.document, N_("专业意见"), now, public=True)
        for kind, favourable in verdicts.items():
            # Beside a negative opinion, the row's explanation is about that one only.
            row_explanation = data["explanation"] if not favourable or all(verdicts.values()) else ""
            opinion = OpinionInput(
                kind,
                favourable,
                row_explanation or (favourable and shared["explanation"]) or "",
                shared.get("capacity", "counsel"),
                shared.get("given_by") or "",
                form["items"].items if kind == "price" else (),
                [file_id] if file_id else [],
                happened_on=shared["happened_on"],
            )
            give_opinion(self.by, record, opinion, now)
