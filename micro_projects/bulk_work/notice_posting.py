"""The table for reporting that printed notices were posted on a board."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.bulk_work.table import BulkTable, Row, RowForm
from micro_projects.disclosure.boards.queries import boards, is_never_posted
from micro_projects.disclosure.extensions.queries import load_last_extension_times
from micro_projects.disclosure.forms import ReportPosted
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.notices.actions import report_posted
from micro_projects.disclosure.notices.joint_posting import suggest_board
from micro_projects.disclosure.task_queries import list_board_tasks
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import last_minute
from micro_projects.web.forms import (
    Form,
)


class PostingTable(BulkTable[Notice]):
    """Reports several notices with one photo of the board."""

    title = N_("批量登记张贴")
    introduction = N_("张贴在同一处的公示可一并登记，共用一张照片。点击编号可打印。")
    permission = "notice.report_posted"
    record_endpoint = "notices.report_form"
    record_heading = N_("公示")
    needs_preview = False

    def build_sections(self) -> Mapping[str, Form]:
        self.boards = boards(self.cycle.place_id)
        self.shared = ReportPosted(board=suggest_board(self.boards))
        del self.shared["together"]  # the rows are the choice
        return {_("共用内容"): self.shared}

    def load_records(self) -> Mapping[str, Notice]:
        self.to_post = {
            task.notice.id for task in list_board_tasks(self.by, self.now) if task.what in ("post", "new")
        }
        query = select(Notice, is_never_posted()).where(
            Notice.cycle_id == self.cycle.id, Notice.ends_at.is_not(None)
        )
        query = query.order_by(Notice.id.not_in(self.to_post), Notice.id)
        rows = db.session.execute(query).all()
        notices = [notice for notice, _is_unregistered in rows]
        self.unregistered = {notice.id for notice, is_unregistered in rows if is_unregistered}
        self.extended_at = load_last_extension_times([notice.id for notice in notices])
        return {notice.code: notice for notice in notices}

    def is_waiting(self, record: Notice) -> bool:
        """Return whether the notice is running or was never registered. A posted one may go on a second board."""
        return record.id in self.unregistered or (record.ends_at is not None and record.ends_at > self.now)

    def get_version(self, record: Notice) -> str:
        """Return the end of the period, which is printed on the sheet."""
        return str(record.ends_at)

    def build_row(self, record: Notice) -> Row[Notice]:
        keep_until = display.get_keep_until(record, self.extended_at.get(record.id))
        assert record.ends_at is not None and keep_until is not None
        return Row(
            record,
            record.code,
            display.title(record),
            url_for("notices.sheet", code=record.code),
            _(
                "异议受理截至%(end)s，须张贴至%(keep)s",
                end=last_minute(record.ends_at),
                keep=last_minute(keep_until),
            ),
            RowForm(prefix=record.code),
            self._get_warning(record),
        )

    def _get_warning(self, notice: Notice) -> str:
        if notice.id in self.to_post:
            return ""
        if notice.id in self.unregistered:
            return str(_("该公示已期满，尚未登记张贴。如当时已张贴，请勾选，并填写实际日期。"))
        return str(_("该公示已登记张贴。如有新增张贴地点，请勾选。"))

    def save_row(self, record: Notice, form: RowForm, now: datetime) -> None:
        photo_id = self.attach(self.shared.photo, self.shared.photo_alt.data, now, public=True)
        report_posted(self.by, record, self.shared.board.data, photo_id, now, self.shared.posted_on.data)
