"""Our own codes for payees that have no unified social credit code."""

STAFF_PREFIX = "STAFF-"
LOCAL_PREFIX = "LOCAL-"


def get_official_code(code: str | None) -> str:
    """Return a payee's code if it is a real credit code, otherwise an empty string."""
    return "" if code is None or code.startswith((STAFF_PREFIX, LOCAL_PREFIX)) else code


def is_reimbursement(payee_code: object) -> bool:
    """Return whether this payee is a member of staff, whose claim has neither an invoice nor a signed contract."""
    return str(payee_code).startswith(STAFF_PREFIX)
