"""What voters are told about ballot secrecy, which depends on who holds the key (docs/security/ballot-secrecy.md)."""

from __future__ import annotations

from flask_babel import gettext as _

from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.queries import has_trustees

PATH = "/ballot-secrecy"


def describe_secrecy(round_: Round) -> str:
    """Return the sentence on ballot secrecy that all of a round's pages and voting letters use."""
    if round_.public_key is None:
        return str(_("纸质选票不记名，由工作人员录入。"))
    if has_trustees(round_):
        return str(_("选票加密封存，密钥由三人分别保管，须合并其中两人的份额才能开启。"))
    return str(_("选票加密封存，不与姓名对应；密钥保存在服务器上，运维人员在技术上可以开启。"))
