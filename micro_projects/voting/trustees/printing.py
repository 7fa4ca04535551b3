"""The printable key share, to be locked away until closing."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees import pages as trustee_pages
from micro_projects.voting.trustees import rules
from micro_projects.voting.trustees.mnemonics import Share
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.formatting import last_minute
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document

ACROSS = 3
SECRET = N_("请上锁保管。投票截止前，请勿向任何人出示，也不要拍照或存入电脑、手机。")
WHAT_THEN = N_("投票于%(closes)s截止。截止后请登录，在本轮的“开票密钥”页面按顺序输入这33个词或对应的数字。")
WHEN_LOST = N_("如本份遗失，仍可用另外两份开票。如遗失两份，选票将永远无法开启，本轮须作废并重新投票。")


def sheet(round_: Round, seat: str, share: Share, now: datetime) -> Document:
    """Build the one-page document of a key share: its words in three columns, with instructions."""
    numbered_words = trustee_pages.number_share_words(share)
    row_count = -(-len(numbered_words) // ACROSS)
    rows = [
        [
            cell
            for numbered_word in numbered_words[row::row_count]
            for cell in _format_word_cells(numbered_word)
        ]
        for row in range(row_count)
    ]
    columns = [(_("序号"), "text"), (_("词"), "text"), (_("数字"), "text")] * ACROSS
    closes = last_minute(get_closing_time(round_, now))
    office = queries.place_of(round_).name
    return Document(
        _("开票密钥份额：%(seat)s", seat=_(rules.SEATS[seat])),
        office,
        round_.code,
        now,
        [
            documents.lead(
                _(
                    "%(round)s的开票密钥共分三份，本件为其中一份。任意两份合并后方可开票，单独一份无法使用。",
                    round=pages.title_of(round_),
                )
            ),
            documents.table("", columns, rows),
            documents.numbered([_(SECRET), _(WHAT_THEN, closes=closes), _(WHEN_LOST)]),
            documents.facts([(_("投票轮次"), round_.code), (_("席位"), _(rules.SEATS[seat]))]),
        ],
    )


def _format_word_cells(numbered_word: tuple[int, str, int]) -> list[str]:
    position, word, number = numbered_word
    return [f"{position}.", word, str(number)]
