"""Forms for evaluations. Every channel uses the same two questions."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from wtforms import RadioField, StringField
from wtforms.fields import SelectChoice

from micro_projects.supervision.evaluations.answer_actions import Answers
from micro_projects.supervision.evaluations.rules import MARKS
from micro_projects.web.forms import Form, at_most, require_choice, required, to_half_width


class Answer(Form):
    solved = RadioField(
        _l("问题解决了吗？"),
        [require_choice(_l("请先回答此题。"))],
        choices=[SelectChoice("yes", _l("解决了")), SelectChoice("no", _l("未解决"))],
    )
    satisfaction = RadioField(
        _l("您满意吗？"),
        [require_choice()],
        choices=[SelectChoice(str(mark), _l(word)) for mark, word in MARKS.items()],
    )

    def said(self) -> Answers:
        """Return the two answers. Call after `validate`."""
        return Answers(self.solved.data == "yes", int(self.satisfaction.data))


class StaffAnswerForm(Answer):
    who = StringField(
        _l("回答人"),
        [required(), at_most(80)],
        description=_l("请填写问卷右上角的编号。如无问卷，请填写居民姓名。"),
        filters=[to_half_width],
    )
