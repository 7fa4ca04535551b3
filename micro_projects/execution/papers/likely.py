"""The papers that a project most likely gets next. They lead its papers page, and the first names its task."""

from collections.abc import Collection

from micro_projects.execution.facts.balances import Standing

_MOST = 3


def list_likely(
    standing: Standing, kinds: Collection[str], due: Collection[str], *, is_small: bool, is_petty: bool
) -> list[str]:
    """`kinds` are those of its facts, filed ones included, and `due` those that would pay what it owes now."""
    if standing.account:
        closing = ["handover"] * bool(standing.accepted_on and standing.contracts) + ["assessment"]
        likely = [*due, *(kind for kind in closing if kind not in kinds)]
    elif "review" in kinds:
        likely = ["account", *due, "payment"]
    else:
        likely = [*due, *_list_before_account(standing, is_small=is_small, is_petty=is_petty)]
    return list(dict.fromkeys(likely))[:_MOST]


def _list_before_account(standing: Standing, *, is_small: bool, is_petty: bool) -> list[str]:
    completion = "delivery" if is_petty else "acceptance"
    paying = ["payment"] if standing.contracts or not is_small else ["reimbursement", "payment"]
    if standing.accepted_on or (is_petty and standing.done_on):
        return (
            ["account", *paying, "review"] if standing.spent or standing.contracts else [*paying, "account"]
        )
    if standing.acceptances:
        return ["acceptance", *paying]
    if standing.in_force:
        return [completion, "payment", "change"]
    if standing.contracts:
        return ["contract", "refund", "account"]
    if standing.spent:
        return [completion, *paying]
    if is_small and "comparison" not in standing.days:
        return [*paying, completion if is_petty else "contract"]
    return ["contract", "payment"] if "comparison" in standing.days else ["comparison", "contract", "reply"]
