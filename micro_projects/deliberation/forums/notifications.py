"""Notification texts sent by forums."""

from micro_projects.kernel.refusal import N_

ABOUT_YOURS = N_("协商会将于%(at)s在%(venue)s讨论您的提案，您可到场说明。")
DRAWN = N_("您被抽中参加协商会，请在%(until)s前答复是否参加。如逾期未答复，将由下一位递补。")
DRAWN_LATE = N_("您被抽中参加协商会。协商会已到开始时间，您无需答复，如能参加，请直接到场。")
ASK_DRAWN = N_(
    "协商会%(forum)s抽中的第%(numbers)s号居民无法接收消息。请在%(until)s前询问其是否参加并登记答复，"
    "逾期将由下一位递补。"
)
CONFIRMED = N_("您的协商会报名已通过核实，请按时到场。")
NOT_CONFIRMED = N_("因未能核实您直接受影响，您的协商会报名未通过。如有疑问，可到窗口咨询。")
CANCELLED = N_("您原定参加的协商会已取消：%(reason)s")
YOURS_CANCELLED = N_("与您的提案相关的协商会已取消：%(reason)s")
TELL_GUESTS = N_("协商会%(forum)s已取消：%(reason)s。请告知受邀人员和无法接收消息的居民。")
OWE = N_("协商会已举行，请在%(until)s前对意见逐条公开反馈。")
OVERDUE = N_("协商会反馈已逾期，逾期情况和责任方已公开，请尽快办理。")
ANSWERED = N_("您参加的协商会已公开反馈，可查看意见采纳情况及理由。")
