"""Where an award made elsewhere came from."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

SOURCES = {
    "paper_quotations": N_("纸质报价"),
    "supplier_list": N_("从供应商库选取"),
    "platform": N_("采购平台"),
}
OWN_PROCEDURE = ("supplier_list", "platform")
"""Sources with their own selection rules. A published reason makes up for too few bidders there."""
