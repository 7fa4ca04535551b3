"""The receipts that earlier releases reimbursed, on pages and in exports."""

import pytest

from builders.corrections import CorrectionForms
from builders.invoices import NUMBER
from builders.old_purchases import accept_purchase, receipt, release_claim, store_purchase
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.kernel.money import Money

pytestmark = [pytest.mark.founded, pytest.mark.integration]

COST = Money.yuan(1_500)


@pytest.fixture
def forms(works):
    return CorrectionForms(works.born(COST, "service"))


def test_no_generated_code_passes_for_real(works, forms, tmp_path):
    release_claim(
        accept_purchase(store_purchase(works, receipt(1_500, number=NUMBER, share=Money.yuan(500))))
    )
    assert "合计¥1,500.00，本项目报销¥500.00" in forms.open("", "/delivery").text
    register = forms.read("/c/FT-LH/bank/invoices?since=2026-01-01", "finance").text
    assert NUMBER in register
    tables = [
        forms.download(f"/open-data/FT-LH/2026/{name}.csv") for name in ("projects", "payments", "firms")
    ]
    assert not any(made_up in text for text in (register, *tables) for made_up in ("STAFF-", "-BX1"))
    forms.assert_sound(tmp_path)


def test_log_pages_omit_generated_codes_but_show_real_ones(app):
    facts = {"contractor": {"credit_code": "LOCAL-1", "name": "何师傅"}}
    with app.test_request_context():
        assert "LOCAL-" not in repr(fact_layout.block(facts))
        assert fact_layout.block({"invoice": {"issuer": "STAFF-1", "number": "FT-BX1"}}).empty
        assert "9144" in repr(fact_layout.block({"invoice": {"issuer": "9144", "number": "7"}}))
