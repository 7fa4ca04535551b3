"""Notification texts for evaluations."""

from __future__ import annotations

from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_

DRAWN = N_(
    "您已被抽中，请评价项目“%(title)s”是否解决了问题。共两道题，请在%(at)s前回答。评价只公布汇总结果。"
)
INVITED = N_("邀请您评价项目“%(title)s”是否解决了问题。共两道题，请在%(at)s前回答。只公布汇总结果。")
OPENED = N_("您关注的项目“%(title)s”已开始居民评价，%(at)s截止。")
REMINDED = N_("您尚未评价项目“%(title)s”，请在%(at)s前回答。此后不再提醒。")
ANSWERED_FOR_YOU = N_("工作人员已代您登记对项目“%(title)s”的评价。如与您的意见不符，可在截止前自行重新评价。")


def build_answer_url(project: Project) -> str:
    return f"/projects/{project.code}/evaluate"
