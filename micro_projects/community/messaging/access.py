"""Permissions for notification preferences and delivery status."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import SIGNED_IN, role

ACTS = {
    "delivery.choose": SIGNED_IN,
    "delivery.print": role("worker", "admin"),
    "delivery.send_test": role("admin", "district"),
    "delivery.resend": role("admin", "district"),
    "delivery.look": role("admin", "district"),
}

AUDIT_LABELS = {
    "delivery.choose": N_("选择通知方式"),
    "delivery.print": N_("打印通知条"),
    "delivery.resend": N_("重发未送达的通知"),
    "delivery.send_test": N_("发送测试消息"),
}
