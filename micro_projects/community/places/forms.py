"""The map upload form."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from flask_wtf.file import FileField, FileRequired
from wtforms import RadioField, SubmitField
from wtforms.fields import SelectChoice

from micro_projects.community.places.coordinates import SYSTEMS
from micro_projects.community.places.map_rules import NO_SYSTEM
from micro_projects.web.forms import Form, require_choice


class ImportMap(Form):
    file = FileField(
        _l("地图文件"),
        [FileRequired(_l("请选择地图文件。"))],
        description=_l("GeoJSON 格式，不超过 200 kB。如提交失败，需重新选择文件。"),
        render_kw={"accept": ".geojson,.json,application/geo+json"},
    )
    submit = SubmitField(_l("预览地图"))


class ChooseSystem(Form):
    """The question on the preview of a map whose file names no coordinate system."""

    system = RadioField(
        _l("地图使用的坐标系"),
        [require_choice()],
        choices=[SelectChoice(code, _l(label)) for code, label in SYSTEMS.items()],
        description=_l(NO_SYSTEM),
    )
