"""The form for disputing a meeting's record."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField
from wtforms.fields import SelectChoice

from micro_projects.community.inbox.disputes.rules import SUBJECTS
from micro_projects.deliberation.council.paper_records.forms import ReturnForm


class DisputeForm(ReturnForm):
    about = RadioField(
        _l("哪项记录不实"),
        choices=[SelectChoice(key, _l(label)) for key, label in SUBJECTS.items()],
        default="own",
    )
