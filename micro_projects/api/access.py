"""Permissions for tokens. Everything else in the API has the permission of the matching page."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, SIGNED_IN

ACTS = {
    "api.read": ANYONE,
    "api.exchange_code": ANYONE,
    "api.surrender_token": ANYONE,
    "api.authorize": SIGNED_IN,
    "api.revoke": SIGNED_IN,
    "api.use": SIGNED_IN,
}

AUDIT_LABELS = {
    "api.authorize": N_("授权应用"),
    "api.revoke": N_("取消应用授权"),
}

AUDIT_TOPICS = {"api.": N_("已授权的应用")}
