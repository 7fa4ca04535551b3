"""One receipt is recognised however it is typed, and honest ones are kept apart."""

from datetime import date

import pytest

from micro_projects.execution.money.invoices.identity import Identity, is_same_document
from micro_projects.kernel.money import Money

NUMBER, SHOP, SALE = "26442000000012345678", "青禾文体用品店", (date(2026, 3, 2), Money(500))


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
    [
        ((NUMBER, SHOP), (NUMBER, "别的商家"), True),
        ((NUMBER, SHOP), ("12345678", "深圳市青禾文體用品有限公司"), True),
        (("00120034", SHOP), ("No.12-OO34", "青禾文休用品店"), True),
        (("SJ0034", SHOP, *SALE), ("34", SHOP, *SALE), True),
        (("7", "何师傅", *SALE), ("007", "何师付", *SALE), True),
        (("7", SHOP, *SALE), ("无", SHOP, *SALE), True),
        (("0000007", "何师傅"), ("0000007", "李师傅"), False),
        (("", "何师傅", *SALE), ("", "李师傅", *SALE), False),
        (("7", SHOP, *SALE), ("17", SHOP, *SALE), False),
        (("00120034", SHOP), ("00120034", "街坊茶点铺"), False),
        ((NUMBER, SHOP), ("04403190011112345678", SHOP), False),
    ],
)
def test_documents_are_matched_by_number_seller_and_sale(one, other, is_same):
    assert is_same_document(Identity(*one), Identity(*other)) is is_same
    assert is_same_document(Identity(*other), Identity(*one)) is is_same
