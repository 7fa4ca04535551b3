"""Notification texts for supervision, and a project's initial followers."""

from __future__ import annotations

from micro_projects.community.inbox.queries import followers
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.seconding_queries import seconders

IN_LOT = N_("项目%(code)s“%(title)s”将抽签产生监督员。您的签号是%(lot_code)s，结果公布后可自行核对。")
SEATED = N_(
    "经抽签，您已成为项目%(code)s“%(title)s”的居民监督员。请先阅读监督员须知，约需五分钟。如不愿担任，可以辞任。"
)
NOT_SEATED = N_(
    "项目%(code)s“%(title)s”的监督员已抽签产生，您本次未被抽中。如有人卸任，将由候补接替，轮到您时会另行通知。"
)
REPORT_DUE = N_(
    "项目%(code)s“%(title)s”的监督工作即将结束，请用三句话总结查看的内容、优点和不足。小结将公开。"
)
REPORT_AGAIN = N_("您尚未提交项目%(code)s“%(title)s”的监督小结，写三句话即可。")
RAISED = N_("请在%(due)s前书面答复发现事项%(finding)s。")
ANSWERED = N_("您提出的发现事项%(finding)s已有书面答复，请在%(due)s前复查。")
TAKEN_OVER = N_("发现事项%(finding)s已有书面答复，提出人已经卸任，请您在%(due)s前复查。")
NOBODY_LOOKS = N_(
    "发现事项%(finding)s的答复应由%(holder)s复查，但当前无人可以办理。请管理员登记一名无需回避的人员。"
)
SENT_BACK = N_("发现事项%(finding)s复查未通过，请在%(due)s前再次书面答复。")
CLOSED = N_("发现事项%(finding)s已经了结。")


def list_initial_followers(proposal_id: int, author_id: int) -> set[int]:
    """Return the ids of a proposal's author, supporters and followers, who become the project's followers."""
    return {author_id, *authors(proposal_id), *seconders(proposal_id), *followers(proposal_id)}
