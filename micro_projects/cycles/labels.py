"""How pages and stored messages name a cycle. A year's first batch goes by the year alone."""

from __future__ import annotations

from flask_babel import gettext as _

from micro_projects.kernel.batch import Slug, split_slug
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

OF_BATCH = N_("（第%(batch)d批）%(text)s")


def format_cycle(slug: Slug) -> str:
    """Return a cycle's title: 2026年度 or 2026年第2批."""
    year, batch = split_slug(slug)
    return str(_("%(year)d年度", year=year)) if batch == 1 else format_period(slug)


def format_period(slug: Slug) -> str:
    """Return a cycle's name for use inside a sentence: 2026年 or 2026年第2批."""
    year, batch = split_slug(slug)
    return str(
        _("%(year)d年", year=year) if batch == 1 else _("%(year)d年第%(batch)d批", year=year, batch=batch)
    )


def name_batch(batch: int, sentence: Sentence) -> Sentence:
    """Prefix a stored message about a year with the batch it concerns, unless that is the first."""
    return sentence if batch == 1 else build_message(OF_BATCH, batch=batch, text=sentence)
