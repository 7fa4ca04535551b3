"""Notification texts for evaluations."""

from __future__ import annotations

from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_

DRAWN = N_("抽签抽到了您：项目“%(title)s”把问题解决了吗？两个问题，请在%(at)s前回答；只公布合计。")
INVITED = N_("请您评价：项目“%(title)s”把问题解决了吗？两个问题，请在%(at)s前回答；只公布合计。")
REMINDED = N_("还没有收到您对项目“%(title)s”的评价，请在%(at)s前回答；不会再提醒。")
ANSWERED_FOR_YOU = N_("工作人员登记了您对项目“%(title)s”的评价。不是您的意思的，截止前可以自己重答。")
WRITTEN_DOWN = N_("工作人员登记了您对项目“%(title)s”的评价。如果您没有答过，请马上告诉居务监督委员会。")


def build_answer_url(project: Project) -> str:
    """Return the path of the project's evaluation form."""
    return f"/projects/{project.code}/evaluate"
