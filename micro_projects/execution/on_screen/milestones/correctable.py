"""Correcting a delivery's photos and quantities. Others checked the work against them, so it takes two people."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.files.actions import replace_file
from micro_projects.community.files.models import File
from micro_projects.community.people.household_queries import with_households
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.execution.activities import delivery_record
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Evidence, EvidenceFile, Milestone
from micro_projects.execution.on_screen.services_and_goods import queries as goods_queries
from micro_projects.execution.on_screen.services_and_goods import rules as goods_rules
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.project import hook_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.i18n.messages import build_message

_CONFIRMERS = frozenset({"officer", "finance", "affairs", "district"})
NEW_TOTAL = N_("合计由%(old)d更正为%(new)d，应付和已付的金额不变。")
BELOW_FEEDBACK = N_("更正后的参加人次少于已登记的反馈人数（%(asked)d人）。")
ALREADY_CHECKED = N_("监督员验收时依据的是更正前的记录。")
SAME_PHOTO = Refusal(
    "correction_same_photo", N_("更正后有两张照片完全相同。"), N_("请为各项分别选择不同的照片。"), 422
)


@dataclass
class _DeliveryRecord(Correctable):
    roles = frozenset({"worker", "officer"})
    allows_clerical = False

    project: Project
    contract: Contract

    def list_interested(self) -> Collection[int]:
        """Return those recused from the project and, for a purchase, the claimant's household."""
        claimants = [self.contract.by_id] if self.project.purchase else []
        return {*with_households(claimants), *hook_queries.list_recused_people(self.project.id)}

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Say so if the acceptance rests on the record as it was."""
        acceptance = project_queries.acceptance(self.project.id)
        is_checked = acceptance is not None and acceptance.cosigned_by is not None
        return Assessment([build_message(ALREADY_CHECKED)] if is_checked else [], confirmers=_CONFIRMERS)


@dataclass
class DeliveryPhotos(_DeliveryRecord):
    """The photos submitted with milestones and for acceptance."""

    kind = "photos"
    hint = N_("仅需替换上传有误的照片。原照片不再公开，留存供审计查阅。")

    photos: Sequence[File]

    def list_fields(self) -> Sequence[Field]:
        """Return a field for each photo. Captions stay out of the log, as they may have to be hidden."""
        return [
            Field(f"photo:{photo.id}", N_("照片"), "photo", photo.id, f"{number}.")
            for number, photo in enumerate(self.photos, 1)
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Refuse one picture for two places, such as before and after."""
        new = {db.session.get_one(File, file_id).sha256 for file_id in edit.values.values()}
        kept = {photo.sha256 for photo in self.photos if f"photo:{photo.id}" not in edit.values}
        require(len(new - kept) == len(edit.values), SAME_PHOTO)
        return super().assess(edit, now)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Put each new photo wherever the old one was."""
        for photo in self.photos:
            if new_id := edit.values.get(f"photo:{photo.id}"):
                self._replace_photo(photo, db.session.get_one(File, new_id), now)

    def _replace_photo(self, old: File, new: File, now: datetime) -> None:
        replace_file(old.id, new.id)
        if not old.is_withheld:
            new.alt = old.alt
        if row := db.session.get(EvidenceFile, old.id):
            db.session.add(
                EvidenceFile(file_id=new.id, milestone_id=row.milestone_id, evidence_id=row.evidence_id)
            )
            row.evidence_id = None
            row.withdrawn_at = now
        for acceptance in db.session.scalars(select(Acceptance).filter_by(project_id=self.project.id)).all():
            if acceptance.before_file_id == old.id:
                acceptance.before_file_id = new.id
            if acceptance.after_file_id == old.id:
                acceptance.after_file_id = new.id


@dataclass
class DeliveredQuantities(_DeliveryRecord):
    """The counts of goods, or the attendance of sessions."""

    kind = "quantities"
    hint = N_("请按清点记录或签到表填写。")

    lines: Sequence[DeliveryLine]

    def _name_lines(self) -> dict[str, DeliveryLine]:
        """Return the lines by field name: the position among all that the project ever published, and the id."""
        query = select(DeliveryLine.id).filter_by(project_id=self.project.id).order_by(DeliveryLine.id)
        published = db.session.scalars(query).all()
        return {f"line-{published.index(line.id)}:{line.id}": line for line in self.lines}

    def list_fields(self) -> Sequence[Field]:
        label = goods_rules.LINE_LABELS[self.project.paperwork].quantity
        return [
            Field(name, label, "count", line.quantity, f"{line.delivered_on}《{line.title_told}》")  # zh only
            for name, line in self._name_lines().items()
        ]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Check the quantities as on submission, and state the new total."""
        items = [
            goods_rules.DeliveredItem(
                line.delivered_on, line.title_told, edit.values.get(name, line.quantity)
            )
            for name, line in self._name_lines().items()
        ]
        for item in items:
            require(item.quantity > 0, goods_rules.WRONG_LINE, title=item.title)
        delivery_record.check_lines(self.project, items)
        total = sum(item.quantity for item in items)
        effects = [build_message(NEW_TOTAL, old=sum(line.quantity for line in self.lines), new=total)]
        acceptance = project_queries.acceptance(self.project.id)
        if acceptance and total < (acceptance.participants_asked or 0):
            effects.append(build_message(BELOW_FEEDBACK, asked=acceptance.participants_asked))
        return Assessment([*effects, *super().assess(edit, now).effects], confirmers=_CONFIRMERS)

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        for name, line in self._name_lines().items():
            line.quantity = edit.values.get(name, line.quantity)


def _list_photos(project_id: int) -> Sequence[File]:
    submitted = select(EvidenceFile.file_id).join(Evidence, Evidence.id == EvidenceFile.evidence_id)
    submitted = submitted.join(Milestone, Milestone.id == Evidence.milestone_id)
    used = submitted.where(Milestone.project_id == project_id).union(
        select(Acceptance.before_file_id).filter_by(project_id=project_id),
        select(Acceptance.after_file_id).filter_by(project_id=project_id),
    )
    query = select(File).where(File.id.in_(used), File.width.is_not(None))
    return db.session.scalars(query.order_by(File.id)).all()


def list_delivery_records(project: Project) -> list[Correctable]:
    """Return the submitted photos and quantities, also after the project has closed."""
    contract = project_queries.newest_contract(project.id)
    if contract is None:
        return []
    owner = (project.subject, project.code, project.id)
    page = Link("projects.project", {"code": project.code})
    records: list[Correctable] = []
    if photos := _list_photos(project.id):
        records.append(DeliveryPhotos(*owner, build_message(N_("现场照片")), page, project, contract, photos))
    if lines := goods_queries.list_lines(contract):
        label = build_message(goods_rules.LINE_LABELS[project.paperwork].quantity)
        records.append(DeliveredQuantities(*owner, label, page, project, contract, lines))
    return records
