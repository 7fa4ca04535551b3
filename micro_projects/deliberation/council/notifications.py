"""Notification texts sent by the council."""

from micro_projects.kernel.refusal import N_

CALLED = N_("议事会会议%(session)s定于%(at)s在%(venue)s召开，请查看议程和材料。如无法到会，请告知召集人。")
MOVED = N_("议事会会议%(session)s改于%(at)s在%(venue)s召开，议程和材料不变。原因：%(reason)s")
CANCELLED = N_("议事会会议%(session)s取消：%(reason)s")
DRAFTED = N_("会议%(session)s的纪要已起草，请核对。如有出入，请在%(until)s前提出更正。")
SIGN = N_("经抽签，您被选为会议%(session)s纪要的签署人，请在%(until)s前核对并签署。")
SIGN_IN_TURN = N_("按轮值顺序，会议%(session)s的纪要由您签署，请在%(until)s前核对并签署。")
REQUIRED = N_("五分之一以上议事会成员要求开会，请在%(until)s前召集。")
THIRD = N_("%(place)s连续两次会议人数不足，可由街道召集第三次会议，届时过半数成员到会即可开会。")
REQUIRED_BY_RESIDENTS = N_("居民联名要求议事会开会，请在%(until)s前召集。")
SUPPLEMENTED = N_("议事会会议%(session)s补充了议题，请查看补充的材料。")
ON_AGENDA = N_("您的提案已列入议事会会议%(session)s的议程，会议定于%(at)s在%(venue)s召开，您可以到会说明。")
OBSERVER_SEAT = N_("议事会会议%(session)s有人取消旁听，您已候补成功，请按时到场。")
TELL_OF_SESSION = N_(
    "议事会定于%(at)s在%(venue)s审议提案《%(title)s》的申诉。提案人无法接收消息，请告知其可到会说明。"
)
TELL_OF_CANCELLING = N_(
    "原定审议提案《%(title)s》申诉的议事会会议已取消。提案人无法接收消息，请告知其无需到会。"
)
