"""Take in a pile's files: decode them side by side outside the write lock, and commit each in its turn.

The plain form brings all files in one request, and `pile.js` one in each. Both are filed by the same steps.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from io import BytesIO

from flask import current_app

from micro_projects.community.files import pages, uploads
from micro_projects.community.files.rules import MAX_PHOTO_BYTES, TOO_MANY_PAGES, trim_pdf
from micro_projects.community.places.models import Place
from micro_projects.execution.money.invoices.parser import NOT_AN_INVOICE
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.execution.papers import pile_upload_actions as actions
from micro_projects.execution.papers import scans
from micro_projects.execution.papers.pile_actions import Arrival
from micro_projects.execution.papers.pile_upload_actions import Part
from micro_projects.execution.papers.sheet_models import CODE_PATTERN
from micro_projects.extensions import db
from micro_projects.kernel import memory_budget
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.web.context import now
from micro_projects.web.errors import BAD_REQUEST, is_unavailable
from micro_projects.web.transactions import WRITE_FAILURES, begin_attempt, begin_write

OVERTAKEN_SECONDS = 15
"""How long a file waits for an earlier one that has not even arrived. A small one can overtake a large one."""
_OUT_OF_TURN = Refusal(
    "pile_out_of_turn", N_("排在前面的文件尚未收到。"), N_("请继续上传，已保存的不会重复保存。")
)
_NOT_STORED = Refusal(
    "pile_not_stored", N_("系统暂时无法保存文件，已保存的不受影响。"), N_("请几分钟后继续上传。"), 503
)
_NOT_READ = Refusal(
    "scan_not_read", N_("浏览器未能读取该文件，它可能已被移动或修改。"), N_("请重新选择该文件。"), 422
)
_NOT_A_PAGE = Refusal(
    "not_a_page", N_("这不是照片、PDF 或电子发票。"), N_("Word 表单请先打印、签字，再拍照上传。"), 422
)


def plan_files(bodies: Sequence[bytes]) -> list[pages.Plan | Refused]:
    trimmed = [body if len(body) > MAX_PHOTO_BYTES else trim_pdf(body) for body in bodies]
    return pages.plan_pile(trimmed, CODE_PATTERN)


@dataclass(frozen=True, slots=True)
class Intake:
    """One request's work on a pile. A fault of a file is noted with it; any other raises `Refused`."""

    by: Actor
    place: Place
    token: str

    def receive_all(self, plans: Mapping[int, pages.Plan | Refused]) -> None:
        with self._note_arrival(plans):
            self._file_all(plans)

    def receive(self, position: int, body: bytes | None) -> None:
        """`body` is None if the browser could not read the file."""
        files = actions.get_pile(self.by, self.place, self.token).files
        require(0 <= position < len(files), BAD_REQUEST)
        if files[position].is_settled:
            return
        if body is None or len(body) != files[position].size:
            self._refuse(position, Refused(_NOT_READ))
            return
        with self._note_arrival([position]):
            try:
                (plan,) = plan_files([body])
            except Refused as too_long:
                plan = too_long
            self._file_all({position: plan})

    @contextmanager
    def _note_arrival(self, positions: Collection[int]) -> Iterator[None]:
        with begin_attempt() as at:
            actions.note_arrival(self.by, self.place, self.token, positions, at)
        try:
            yield
        except Exception as error:
            with suppress(*WRITE_FAILURES), begin_attempt():
                actions.note_arrival(self.by, self.place, self.token, positions, None)
            if not is_unavailable(error):
                raise
            # The usual error page would say that everything was saved, or that nothing was.
            current_app.logger.exception("a pile could not be stored")
            raise Refused(_NOT_STORED) from error

    def _file_all(self, plans: Mapping[int, pages.Plan | Refused]) -> None:
        with pages.start_decoding(list(plans.values())) as decoding:
            for (position, plan), decoded in zip(plans.items(), decoding, strict=True):
                if isinstance(plan, Refused):
                    self._refuse(position, plan)
                    continue
                for part in self._iter_parts(position, plan, decoded):
                    try:
                        self._commit(position, part)
                    except Refused as refused:
                        if refused.refusal != TOO_MANY_PAGES:
                            raise
                        self._refuse(position, refused)
                        break

    def _iter_parts(
        self, position: int, plan: pages.Plan, decoded: Iterator[list[pages.Page]]
    ) -> Iterator[Part]:
        """Store a file's pages as they are decoded. If the rest cannot be read, note why and stop."""
        try:
            scans.require_not_withheld(plan.body)
            if not plan.page_count:
                yield Part([Arrival(prepare_invoice(BytesIO(plan.body)))], 0, 1)
            start = 0
            for found in decoded:
                arrivals = [Arrival(scans.store_page(page), page.has_code) for page in found]
                yield Part(arrivals, start, plan.page_count)
                start += len(found)
        except Refused as refused:
            self._refuse(position, Refused(_NOT_A_PAGE) if refused.refusal == NOT_AN_INVOICE else refused)

    def _commit(self, position: int, part: Part) -> None:
        try:
            self._wait_for_turn(position)
            with begin_write() as at:
                actions.file_part(self.by, self.place, self.token, position, part, at)
        except Refused:
            uploads.discard(*(arrival.upload for arrival in part.arrivals))
            raise

    def _wait_for_turn(self, position: int) -> None:
        deadline = time.monotonic() + OVERTAKEN_SECONDS

        def is_turn() -> bool:
            before = actions.get_pile(self.by, self.place, self.token).files[:position]
            is_coming = [file.is_being_read(now()) for file in before if not file.is_settled]
            db.session.rollback()  # or the next look would see the same
            require(all(is_coming) or time.monotonic() < deadline, _OUT_OF_TURN)
            return not is_coming

        if not is_turn():
            memory_budget.admit()
            memory_budget.wait_until(is_turn)

    def _refuse(self, position: int, refused: Refused) -> None:
        if refused.refusal == memory_budget.BUSY:  # no fault of the file, which keeps its place
            raise refused
        with begin_write():
            actions.refuse_file(self.by, self.place, self.token, position, refused)
