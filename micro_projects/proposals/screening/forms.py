"""The screening form with the extra fields of the simplified procedure."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField
from wtforms.validators import Optional

from micro_projects.proposals.proposal.forms import ScreenForm, yes_no
from micro_projects.web.forms import MoneyField


class ReviewForm(ScreenForm):
    """Screening, feasibility and price in one entry. Cycles without the simplified procedure ignore the last two."""

    feasible = RadioField(_l("是否可行"), choices=yes_no(_l("可行"), _l("不可行")), default="yes")
    price = MoneyField(_l("核定价格"), [Optional()], description=_l("按估算办的，请把价格留空。"))
