"""Notification texts for supervision, and a project's initial followers."""

from __future__ import annotations

from micro_projects.community.inbox.queries import followers
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.proposal.queries import seconders

IN_LOT = N_("项目%(code)s“%(title)s”抽监督员，您的签号是%(lot_code)s，抽签结果公布后可以自己核对。")
SEATED = N_(
    "您抽签成为项目%(code)s“%(title)s”的居民监督员。请先花五分钟读一读监督员须知；不愿意担任可以辞任。"
)
NOT_SEATED = N_(
    "项目%(code)s“%(title)s”的监督员已经抽签产生，这次没有轮到您。有人卸任时由候补接替，轮到您会再通知。"
)
REPORT_DUE = N_("项目%(code)s“%(title)s”的监督告一段落，请写三句话：看了什么、哪里好、哪里不好。会公开。")
REPORT_AGAIN = N_(
    "还没有收到您对项目%(code)s“%(title)s”的监督小结，三句话就行；不写的，页面上会显示“没有写”。"
)
RAISED = N_("发现事项%(finding)s需要书面答复，请在%(due)s前答复。")
ANSWERED = N_("您提出的发现事项%(finding)s已有书面答复，请在%(due)s前复查。")
TAKEN_OVER = N_("发现事项%(finding)s已有书面答复，提出人已经卸任，请您在%(due)s前复查。")
NOBODY_LOOKS = N_(
    "发现事项%(finding)s的答复现在没有人可以复查：应由%(holder)s办理，请管理员登记一位不用回避的人。"
)
SENT_BACK = N_("发现事项%(finding)s复查没有通过，请在%(due)s前再次书面答复。")
CLOSED = N_("发现事项%(finding)s已经了结。")


def list_initial_followers(proposal_id: int, author_id: int) -> set[int]:
    """Return the ids of a proposal's author, supporters and followers, who become the project's followers."""
    return {author_id, *seconders(proposal_id), *followers(proposal_id)}
