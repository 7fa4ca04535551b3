"""Demo steps for service requests about finished projects."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.demo.pictures import illustrate
from micro_projects.demo.stage import Stage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db


def mend(stage: Stage, code: str, contractor: str) -> None:
    """Demo step: simulate a warranty defect that is reported, repaired and confirmed."""
    page = stage.by("resident21").submit(
        f"/matters/new?about={code}",
        "/matters/new",
        files={"photo": ("loose.jpg", illustrate("路灯"), "image/jpeg")},
        topic="work",
        text="靠路边的一颗螺丝松了，踩上去会响。",
    )
    stage.pass_days(1)
    stage.by(contractor).submit(page.path, "/answer", text="今天上午已经拧紧，其余的也都查过一遍。")
    page = stage.by("resident21").submit(page.path, "/reply", solved="yes")
    stage.step("X11", "质保期内的问题：居民反映，承接单位修好，反映人确认", page)


def wonder(stage: Stage) -> None:
    """Demo step: submit a service request about the first project and leave it unanswered."""
    with stage.app.app_context():
        code = db.session.scalars(select(Project).order_by(Project.id).limit(1)).one().code
    page = stage.by("resident33").submit(
        f"/matters/new?about={code}",
        "/matters/new",
        topic="other",
        text="晚上这里有点暗，旁边的路灯能不能晚一点关？",
    )
    stage.step("–", "居民反映一个问题，等待答复", page)
