"""The states that end a proposal, and with it its site visits, forums, surveys and questions."""

from __future__ import annotations

from collections.abc import Sequence

from flask_babel import gettext as _

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import Sentence, build_message

_REFUSED = N_("提案未获通过")
_REASONS = {
    "withdrawn": N_("提案已撤回"),
    "merged": N_("提案已并入其他提案"),
    "referred": N_("提案已转为诉求办理"),
    "lapsed": N_("提案已到期终止"),
    **dict.fromkeys(
        ("not_seconded", "screened_out", "not_advanced", "not_funded", "refused", "refused_finally"), _REFUSED
    ),
}
ENDED_STATES = tuple(_REASONS)
HAS_ENDED = Refusal(
    "proposal_ended",
    N_("该提案已终止，无法继续办理。"),
    N_("终止原因见提案页；如已合并，请前往合并后的提案。"),
)


def find_ending_reasons(proposals: Sequence[Proposal]) -> dict[int, str]:
    """Return the reason to store with a cancellation, by the id of each proposal that has ended."""
    return {proposal.id: _REASONS[proposal.state] for proposal in proposals if proposal.state in _REASONS}


def quote_reason(reason: str) -> str | Sentence:
    """Return a cancellation's reason as a message argument: ours can be translated, a typed one stays as it is."""
    return build_message(reason) if reason in _REASONS.values() else reason


def translate_reason(reason: str) -> str:
    return _(reason) if reason in _REASONS.values() else reason
