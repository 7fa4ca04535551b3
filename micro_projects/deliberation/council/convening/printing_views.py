"""Printable PDFs for a session: agenda, sign-in sheet and minutes."""

from __future__ import annotations

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.deliberation.council import hookspecs
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.obstacles import find_item_obstacles
from micro_projects.deliberation.council.disputes.queries import list_marks
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import outcomes, queries, stored_messages
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.disclosure.corrections.links import describe_history
from micro_projects.disclosure.corrections.queries import list_notes
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.web.access import allow
from micro_projects.web.context import now
from micro_projects.web.formatting import day, moment
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Data, Document
lazy from micro_projects.deliberation.council.minutes import current_text
lazy from micro_projects.deliberation.council.minutes.attendance import describe_attendance


@bp.get("/sessions/<code>/agenda.pdf")
@allow("session.read")
def agenda_pdf(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: _build_agenda(code), f"{code}-agenda")


@bp.get("/sessions/<code>/sign-in-sheet.pdf")
@allow("session.read")
def sign_in_sheet(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: _build_sign_in_sheet(code), f"{code}-sign-in")


@bp.get("/sessions/<code>/minutes.pdf")
@allow("session.read")
def minutes_sheet(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: build_minutes(code), f"{code}-minutes")


def _build_session_facts(session: CouncilSession, members: int = 0) -> Data:
    return documents.facts(
        [
            (_("会议"), session.code),
            (_("时间"), moment(session.starts_at)),
            (_("地点"), session.venue),
            (_("线上或电话参加"), session.online),
            (_("应到"), _("%(n)d人", n=members) if members else ""),
        ]
    )


def _build_agenda(code: str) -> Document:
    session, place = queries.session_and_place(code)
    items = session_state.load_session_state(session).items
    texts = [
        stored_messages.format_stored_message(item.title, correct_quotations(item.title_facts, item))
        for item in items
    ]
    obstacles = find_item_obstacles(session, items, now())
    backgrounds = hookspecs.describe_backgrounds([item.subject_code for item in items])
    motions = [
        [
            *([_(obstacles[item.number])] if item.number in obstacles else []),
            *(
                [
                    _(
                        "将表决的动议：%(text)s",
                        text=stored_messages.format_stored_message(
                            item.text, correct_quotations(item.text_facts, item)
                        ),
                    )
                ]
                if item.purpose != "free"
                else []
            ),
            *backgrounds.get(item.subject_code, ()),
            *([_("材料校验值：%(hash)s", hash=item.paper_hash.hex())] if item.paper_hash else []),
        ]
        for item in items
    ]
    pieces = [
        documents.lead(
            _(
                "会议定于%(at)s在%(venue)s召开，共%(n)d项议题，居民可以旁听。",
                at=moment(session.starts_at),
                venue=session.venue,
                n=len(items),
            )
        ),
        _build_session_facts(session),
        documents.heading(_("议程")),
        documents.numbered(texts, motions),
        documents.prose(_("与议题有利害关系的成员，请在该议题开始前说明并回避。")),
    ]
    return Document(_("居民议事会会议议程"), place.name, code, session.convened_at, pieces)


def _build_sign_in_sheet(code: str) -> Document:
    session, place = queries.session_and_place(code)
    members = member_queries.members_of(session)
    columns = [
        (_("序号"), "text"),
        (_("姓名"), "text"),
        (_("席位"), "text"),
        (_("签名"), "blank"),
        (_("回避议题序号"), "blank"),
    ]
    rows = [[number, member.name, member.seat, "", ""] for number, member in enumerate(members, 1)]
    pieces = [
        documents.lead(_("请本人签名，不得代签。如与议题有利害关系，请注明回避议题的序号。")),
        _build_session_facts(session, members=len(members)),
        documents.table("", columns, rows, by_hand=True),
        documents.table(
            _("旁听"),
            [(_("序号"), "text"), (_("姓名"), "blank"), (_("签名"), "blank")],
            [[number, "", ""] for number in range(1, session.observers + 1)],
            by_hand=True,
        ),
    ]
    # In the title, so that a sheet that is scanned again for another meeting shows at a glance.
    title = day(session.starts_at, weekday=False) + " " + _("居民议事会签到表")
    return Document(title, place.name, code, session.convened_at, pieces)


def build_minutes(code: str) -> Document:
    session, place = queries.session_and_place(code)
    minutes = minutes_actions.minutes_of(session)
    version = current_text.read_minutes(minutes)
    paragraphs = [paragraph.shown for paragraph in version]
    corrections = [] if minutes.is_withheld else queries.suggestions(session.id)
    notes = [
        [_format_correction(correction) for correction in corrections if correction.row.paragraph == number]
        for number in range(1, len(paragraphs) + 1)
    ]
    signers = member_queries.signers(session, minutes.round)
    drafted = session.state == "minutes_drafted"
    late = [documents.prose(_("未按期签署"))] if stored_messages.is_late(minutes, drafted) else []
    attendance = describe_attendance(version, [correction.row for correction in corrections])
    marks = list_marks(session)
    pieces = [
        *(documents.prose(f"{_('有成员提出记录不实')}{_('：')}{_(mark)}") for mark in marks),
        documents.facts([(_("时间"), moment(session.opened_at)), (_("地点"), session.venue), *attendance]),
        *([] if minutes.is_withheld else _build_decisions(session)),
        documents.heading(_("会议经过")),
    ]
    ending = [
        documents.numbered(paragraphs, notes),
        documents.prose(stored_messages.format_minutes_status(minutes, drafted)),
        *late,
    ]
    if session.subject.is_corrected:
        ending += [documents.facts([(_("补充说明"), text)]) for text, _published in list_notes(code)]
        ending.append(documents.prose(describe_history(code)))
    if signers:
        rows = [
            [_format_signer_role(line, minutes), line.name, moment(line.at) if line.at else ""]
            for line in signers
        ]
        columns = [(_("身份"), "text"), (_("姓名"), "text"), (_("签署"), "text")]
        ending += [
            documents.table(_("签署"), columns, rows),
            documents.signatures([f"{_format_signer_role(line, minutes)} {line.name}" for line in signers]),
        ]
    pieces += map(documents.keep_with_next, ending)  # nobody should sign a page without any of the text
    for departure in list_departures(session.ref) if session.has_departures else ():
        reason = _("原因：%(reason)s", reason=departure.reason) if departure.reason else ""
        pieces.append(documents.prose(f"{_('与计划不符事项')}{_('：')}{departure.summary} {reason}"))
    dated = minutes.stood_at or minutes.drafted_at
    issuer = (
        _("%(place)s居民议事会常务委员会", place=place.name)
        if session.form == "committee"
        else _("%(place)s居民议事会", place=place.name)
    )
    pieces.append(documents.issued_by(issuer, day(dated, weekday=False)))
    title = _("%(issuer)s会议纪要", issuer=issuer)
    return Document(title, place.name, code, dated, pieces, watermark=_("草稿") if drafted else "")


def _build_decisions(session: CouncilSession) -> list[Data]:
    """Build the minutes' opening sentence and their table of decisions."""
    decisions = outcomes.load_outcomes([session.id])[session.id]
    if not decisions:
        return []
    columns = [
        (_("序号"), "text"),
        (_("议题"), "text"),
        *((label, "number") for label in (_("赞成"), _("反对"), _("弃权"))),
        (_("结果"), "text"),
    ]
    rows = [
        [
            decision.item.number,
            f"{decision.title}\n{decision.detail}",
            *(decision.votes or ("—",) * 3),
            decision.label,
        ]
        for decision in decisions
    ]
    return [
        documents.prose(
            _("经会议审议，%(results)s。现纪要如下。", results=outcomes.summarise_outcomes(decisions))
        ),
        documents.table(_("议定事项"), columns, rows),
    ]


def _format_signer_role(line: queries.SignLine, minutes: Minutes) -> str:
    chosen = _("轮值成员") if minutes.by_rotation else _("抽签成员")
    member = _("到会成员") if minutes.on_paper else chosen
    return str(_("召集人") if line.part == "chair" else member)


def _format_correction(correction: queries.Correction) -> str:
    outcomes = {
        "accepted": _("（召集人已采纳）"),
        "rejected": _("（召集人未采纳：%(note)s）", note=correction.row.note_told),
    }
    text = _("%(name)s提出更正：%(text)s", name=correction.name, text=correction.row.text_told)
    return str(text + outcomes.get(correction.row.state, _("（未处理）")))
