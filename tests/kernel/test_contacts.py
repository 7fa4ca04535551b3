"""Phone and identity numbers in user text are kept from publication."""

import pytest

from micro_projects.kernel import pii
from micro_projects.kernel.refusal import Refused


@pytest.mark.parametrize(
    "text",
    [
        "请打13800000051",
        "电话 138-0000-0051。",
        "身份证 440303 19990101 001X",
        "4403031999010100１１",
        "请打１３８００００００５１",
        "+86 138 0000 0051",
        "008613800000051",
        "手机1380 0000 051",
        "电话：138 0000\n0051",
        "1 3 8 0 0 0 0 0 0 5 1",
        "见https://example.com/a，13800000051",
        "https://example.com/?id=44030319990101001X",
        "13800000051 13900000052",
        "电话13800000051 3栋502",
        "3栋502\n138-0000-0051",
    ],
)
def test_phone_and_id_numbers_are_detected_despite_separators(text):
    assert pii.numbers(text)
    with pytest.raises(Refused, match="public_contact"):
        pii.require_no_personal_numbers("好", text)


@pytest.mark.parametrize(
    "text",
    [
        "预算13800元",
        "1.长椅 15000-18000\r\n2.花箱 3000",
        "报价 150 2000 3000元",
        "1501 1502 301 漏水",
        "13-1-1201 1502",
        "参考 https://item.example.com/15238846021.html 这款。",
        "0755-82000000",
        "单号 202603051380000005112",
        "统一代码 124403004557654321",
        "账号 6222 0202 1380 0000 445",
        "",
    ],
)
def test_other_numbers_are_not_flagged_as_personal(text):
    assert not pii.numbers(text)
