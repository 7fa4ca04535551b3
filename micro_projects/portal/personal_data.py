"""A user's own personal data, as a summary page and a complete export."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import date, datetime
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import ScalarSelect, Select, Table, func, select, union

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.inbox import queries as inbox_queries
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention import rules
from micro_projects.community.people.models import Account, Person, PersonSecret, RollEntry
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.rules import ROLES
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.forums.rules import AGES, SEXES
from micro_projects.deliberation.moderation import review_queries
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.execution.activities import queries as activity_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.audit_labels import AUDIT_LABELS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.neighbourhood.exchange import queries as exchange_queries
from micro_projects.neighbourhood.exchange.models import Need
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.proposals.proposal.models import Proposal, ProposalDraft

WRITTEN = {
    "proposal": ("author_id", N_("提案")),
    "proposal_version": ("made_by", N_("提案的文本")),
    "comment": ("author_id", N_("评论")),
    "comment_text": ("author_id", N_("评论的文字")),
    "question": ("author_id", N_("提问")),
    "objection": ("person_id", N_("异议")),
    "matter": ("reporter_id", N_("反映的问题")),
    "need": ("person_id", N_("登记的需求")),
    "statement": ("author_id", N_("观点")),
    "argument": ("author_id", N_("理由")),
    "impression": ("author_id", N_("实地看过的印象")),
    "policy_acceptance": ("person_id", N_("同意过的隐私政策和使用条款")),
    "person_request": ("person_id", N_("请社区核对的登记")),
    "own_dispute": ("person_id", N_("对本人记录的反映")),
    "staff_leave": ("person_id", N_("请假记录")),
    "activity_participant": ("person_id", N_("活动报名和签到")),
    "follow": ("person_id", N_("关注")),
    "letter": ("person_id", N_("消息")),
}
"""Tables that hold text by or to a person: table -> (owner column, label)."""
SECRETS = {
    "name": N_("姓名"),
    "national_id": N_("证件号码（只留几位）"),
    "phone": N_("手机"),
    "address": N_("地址"),
    "mail": N_("电子邮件"),
    "wecom": N_("企业微信"),
    "wechat": N_("微信公众号"),
}
SEALED: dict[str, Callable[[int], Mapping[str, str]]] = {
    "need": lambda key: {"words": exchange_queries.decrypt_need_text(db.session.get_one(Need, key))},
    "person_request": lambda key: request_queries.decrypt_form_data(db.session.get_one(PersonRequest, key)),
}
"""The tables in `WRITTEN` that encrypt their text, with a function that decrypts a row by id."""
LAST = 20
"""The number of audit-trail entries on the page. The export has all of them."""


def page(who: Actor, now: datetime) -> dict[str, Any]:
    counts = db.session.execute(*_select_content_counts(who.id)).one()
    content_counts = [
        (_(name), count) for (_column, name), count in zip(WRITTEN.values(), counts, strict=True)
    ]
    return {
        "known": _decrypt_details(who.id) + _list_demographics(who.id),
        "entry": people_queries.my_entry(who.id),
        "written": [(name, count) for name, count in content_counts if count],
        "acts": _list_audit_entries(who.id, LAST),
        "years": rules.KEPT.days // 365,
        "firm_years": (rules.KEPT + rules.FIRMS_LONGER).days // 365,
        "in_office": bool(who.bound_by),
        "offices": {holding.role: _(ROLES[holding.role]) for holding in who.bound_by},
    }


@built_once
def _select_content_counts(
    person_id: int,
) -> Select[int, int, int, int, int, int, int, int, int, int, *tuple[Any, ...]]:
    counts = [_select_row_count(table, column, person_id) for table, (column, _name) in WRITTEN.items()]
    return select(*counts)


def build_export(who: Actor, now: datetime) -> dict[str, Any]:
    """Return all of the user's personal data as a JSON-serialisable dict with translated section names."""
    person = db.session.get_one(Person, who.id)
    account = db.session.get(Account, who.id)
    entry = people_queries.my_entry(who.id)
    return {
        _("生成时间"): now.isoformat(),
        _("对外显示的名字"): person.public_name,
        _("账号"): account.login if account else "",
        _("登记的信息"): dict(_decrypt_details(who.id) + _list_demographics(who.id)),
        _("被隐藏或等待审核的原文"): [
            mask_queries.list_originals(token) for token in review_queries.list_own_hidden_tokens(who.id)
        ],
        _("名册登记"): _to_json_row(entry._asdict()) if entry else {},
        _("角色"): [
            {
                _("角色"): _(ROLES[holding.role]),
                _("地方"): holding.place,
                _("开始"): _to_json_value(holding.from_on),
                _("结束"): _to_json_value(holding.until_on),
            }
            for holding in people_queries.holdings(who.id, now)
        ],
        _("办理记录"): [
            {_("时间"): at.isoformat(), _("事项"): act, _("编号"): code}
            for at, act, code in _list_audit_entries(who.id)
        ],
        _("草稿"): _export_drafts(who.id),
        _("反映时写的话"): _export_service_request_texts(who.id),
    } | {_(name): _export_rows(table, column, who.id) for table, (column, name) in WRITTEN.items()}


def _decrypt_details(person_id: int) -> list[tuple[str, str]]:
    """Return the person's decrypted details as (label, value) pairs; empty if their key has been destroyed."""
    wrapped_key = people_queries.key_of(person_id)
    query = select(PersonSecret.kind, PersonSecret.ciphertext).where(PersonSecret.person_id == person_id)
    sealed = {kind: text for kind, text in db.session.execute(query) if text is not None}
    if wrapped_key is None:
        return []
    decrypt = people_queries.vault().opener(wrapped_key)
    return [(_(name), decrypt(kind, sealed[kind])) for kind, name in SECRETS.items() if kind in sealed]


def _list_demographics(person_id: int) -> list[tuple[str, str]]:
    """Return the sex and age band on the person's latest roll entry, which stay stored after they move away."""
    query = select(RollEntry).filter_by(person_id=person_id).order_by(RollEntry.id.desc())
    entry = db.session.scalar(query.limit(1))
    stored = [(_("性别"), SEXES, entry.sex), (_("年龄段"), AGES, entry.age_band)] if entry else []
    return [(label, _(names[code])) for label, names, code in stored if code]


def _list_audit_entries(person_id: int, limit: int | None = None) -> list[tuple[datetime, str, str]]:
    query = (
        select(AuditEntry.at, AuditEntry.act, SubjectRow.code)
        .outerjoin(
            SubjectRow,
            (SubjectRow.id == AuditEntry.subject_id) & (SubjectRow.kind == AuditEntry.subject_kind),
        )
        .where(AuditEntry.person_id == person_id)
        .order_by(AuditEntry.id.desc())
        .limit(limit)
    )
    return [
        (at, _(AUDIT_LABELS[act]) if act in AUDIT_LABELS else act, code or "")
        for at, act, code in db.session.execute(query)
    ]


def _export_drafts(person_id: int) -> list[dict[str, Any]]:
    query = select(ProposalDraft).join(Proposal, Proposal.id == ProposalDraft.proposal_id)
    rows = db.session.scalars(query.where(Proposal.author_id == person_id).order_by(Proposal.id))
    return [_to_json_row({**row.words.columns(), "saved_at": row.saved_at}) for row in rows]


def _export_service_request_texts(person_id: int) -> list[dict[str, Any]]:
    """Return what the person wrote on their own service requests, and on those these were merged into or became."""
    keys = (ServiceRequest.id, ServiceRequest.joined_id, ServiceRequest.signal_id)
    request_ids = union(*(select(key).where(ServiceRequest.reporter_id == person_id) for key in keys))
    query = (
        select(SubjectRow.code, ServiceRequestEvent.at, ServiceRequestEvent.text)
        .join(SubjectRow, SubjectRow.id == ServiceRequestEvent.matter_id)
        .where(
            ServiceRequestEvent.matter_id.in_(request_ids),
            ServiceRequestEvent.by_id == person_id,
            ServiceRequestEvent.text != "",
        )
    )
    return [
        _to_json_row(dict(row))
        for row in db.session.execute(query.order_by(ServiceRequestEvent.id)).mappings()
    ]


def _get_table(name: str) -> Table:
    return db.metadata.tables[name]


def _select_row_count(name: str, column: str, person_id: int) -> ScalarSelect[int]:
    table = _get_table(name)
    return select(func.count()).select_from(table).where(table.c[column] == person_id).scalar_subquery()


def _export_rows(name: str, column: str, person_id: int) -> list[dict[str, Any]]:
    """Return the person's rows of table `name`, decrypted, without ids, hashes or references to other people."""
    table = _get_table(name)
    overrides: Mapping[str, Any] = inbox_queries.build_display_columns() if name == "letter" else {}
    columns = [
        overrides.get(table_column.name, table_column)
        for table_column in table.c
        if not table_column.foreign_keys and not table_column.primary_key
    ]
    if name == "activity_participant":
        columns += activity_queries.build_export_columns()
    query = select(*columns).where(table.c[column] == person_id).order_by(*table.primary_key)
    query = query.add_columns(*table.primary_key) if name in SEALED else query
    rows = [dict(row) for row in db.session.execute(query).mappings()]
    if name in SEALED:
        for row in rows:
            row |= SEALED[name](row.pop("id"))
    return [_to_json_row(row) for row in rows]


def _to_json_row(row: dict[str, Any]) -> dict[str, Any]:
    return {
        name: _to_json_value(value)
        for name, value in row.items()
        if value not in (None, "") and not isinstance(value, bytes)
    }


def _to_json_value(value: Any) -> Any:
    if isinstance(value, datetime | date):
        return value.isoformat()
    return str(value) if isinstance(value, Money) else value
