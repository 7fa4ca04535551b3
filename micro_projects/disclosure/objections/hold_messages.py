"""The messages that speak of an objection's hold, each with its wording for a notice that holds nothing."""

from typing import NamedTuple

from micro_projects.disclosure import hookspecs
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.refusal import N_


def holds_nothing(notice: Notice) -> bool:
    """Return whether the project goes on despite an objection, because it is run on paper."""
    return notice.kind in ("E1", "E3") and hookspecs.check_project_on_paper(notice.owner_code)


class HoldMessage(NamedTuple):
    with_hold: str
    without_hold: str

    def choose(self, notice: Notice) -> str:
        return self.without_hold if holds_nothing(notice) else self.with_hold


RECEIVED = HoldMessage(
    N_("收到对公示%(notice)s的异议%(code)s，针对%(about)s，最迟%(due)s受理；办结之前这一项暂缓。"),
    N_("收到对公示%(notice)s的异议%(code)s，针对%(about)s，最迟%(due)s受理；项目照常进行。"),
)
RECEIVED_PROCEDURE = HoldMessage(
    N_("收到对公示%(notice)s的异议%(code)s，针对办理程序，最迟%(due)s受理；办结之前公示里的各项都暂缓。"),
    N_("收到对公示%(notice)s的异议%(code)s，针对办理程序，最迟%(due)s受理；项目照常进行。"),
)
REJECTED = HoldMessage(
    N_("异议%(code)s不成立；提出人在%(due)s前可以申请复核，在此之前仍然暂缓。答复全文已公开。"),
    N_("异议%(code)s不成立；提出人在%(due)s前可以申请复核。答复全文已公开。"),
)
HEEDED = HoldMessage(
    N_(
        "异议%(code)s的意见已采纳，所涉事项无需重新办理；提出人在%(due)s前可以申请复核，在此之前仍然暂缓。答复全文已公开。"
    ),
    N_("异议%(code)s的意见已采纳，项目照常进行；提出人在%(due)s前可以申请复核。答复全文已公开。"),
)
LONGER_BY_OUTAGE = HoldMessage(
    N_("系统曾经无法访问，对异议%(code)s的答复申请复核的期限顺延到%(due)s，在此之前仍然暂缓。"),
    N_("系统曾经无法访问，对异议%(code)s的答复申请复核的期限顺延到%(due)s。"),
)
LONGER_BY_HOLIDAYS = HoldMessage(
    N_("放假安排有变，对异议%(code)s的答复申请复核的期限顺延到%(due)s，在此之前仍然暂缓。"),
    N_("放假安排有变，对异议%(code)s的答复申请复核的期限顺延到%(due)s。"),
)
LONGER_BY_CORRECTION = HoldMessage(
    N_("对异议%(code)s的答复已更正，申请复核的期限顺延到%(due)s，在此之前仍然暂缓。"),
    N_("对异议%(code)s的答复已更正，申请复核的期限顺延到%(due)s。"),
)
NOBODY = HoldMessage(
    N_(
        "异议%(code)s到%(due)s尚无办结记录；现在没有可以办理的人，也没有可以抽签的议事会成员，由区里负责，继续暂缓。"
    ),
    N_("异议%(code)s到%(due)s尚无办结记录；现在没有可以办理的人，也没有可以抽签的议事会成员，由区里负责。"),
)

# Notifications
TELL_RECEIVED = HoldMessage(
    N_("已收到对%(subject)s的异议%(code)s，将于%(due)s前受理。异议办结前，该事项暂缓办理。"),
    N_("已收到对%(subject)s的异议%(code)s，将于%(due)s前受理。项目照常进行。"),
)
TELL_REJECTED = HoldMessage(
    N_("对%(subject)s的异议%(code)s经认定不成立，该事项将在复核申请期满后进入下一步。"),
    N_("对%(subject)s的异议%(code)s经认定不成立，提出人仍可申请复核。"),
)
TELL_APPEALED = HoldMessage(
    N_("您对异议%(code)s的复核申请已登记，将于%(due)s前受理。办结前，相关事项继续暂缓。"),
    N_("您对异议%(code)s的复核申请已登记，将于%(due)s前受理。"),
)
