"""Phone, identity and bank card numbers in user text are kept from publication."""

import random
import re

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
        "王建138.0000.0051",
        "（+86）138\u20110000\u20110051",
        "440303 19990101 001X 13栋",
        "3栋 440303 19990101 0011 502",
        "身份证440303990101001",
        "王建6222020200112233445",
        "工行 6222 0202 0011 2233 445，已转",
        "６２２２－０２０２－００１１－２２３３",
        "622202  0200112233445",
        "6222 0202 0011 2233 445 3000元",
        "2026 6222020200112233",
        "Visa 4111 1111 1111 1111",
        "9558 8040 0011 2233 444",
        "卡号：4367 4200 1122 3344 556",
        "转入6222.0212.3456.7890.128",
        "6222/0212/3456/7890",
        "刘师傅1391 2345 678",
        "(139)12345678",
        "139，1234，5678",
        "1380000005113900000052",
        "王建440303650101001",
        "张三11010519491231002×",
        "11010519491231002",
        "0138-1234-5678",
        "电话013812345678",
        "138、1234、5678",
        "138～1234～5678",
        "卡号62220240000123456703000元",
    ],
)
def test_phone_and_id_numbers_are_detected_despite_separators(text):
    assert pii.numbers(text)
    assert pii.list_as_written(text)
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
        "账号 4000 0202 1380 0000 445",
        "尾号 6222 **** **** 2233",
        "2644 6222 0202 0011 2233",
        "401 402 501 502 1201",
        "报价6200，3500，4800，1250",
        "1500/2000/350",
        "1501、1502、301",
        "凭证44030320260305001",
        "合计139,123,456.78",
        "2026.03.05-2026.04.18",
        "",
    ],
)
def test_other_numbers_are_not_flagged_as_personal(text):
    assert not pii.numbers(text)


ORDINARY = {
    "invoice number": "########",
    "invoice code": "AA03Y1130",
    "electronic invoice code": "0AAAAY00111",
    "code and number": "0AAAAY00111 ########",
    "digital invoice": "YAA2000000#########",
    "digital invoice in groups": "YAA 2000 00## #### ####",
    "voucher": "记-D-###",
    "dated voucher": "D####",
    "bank serial": "D##########",
    "short bank serial": "D########",
    "payment serial": "420000####D##########",
    "credit code": "91440300#########N",
}
"""``#`` is a digit, ``Y`` a year, ``D`` a date and ``AA`` a province."""


@pytest.mark.parametrize("shape", ORDINARY)
def test_ordinary_voucher_and_invoice_numbers_pass(shape):
    rng = random.Random(shape)
    parts = {
        "#": lambda: str(rng.randrange(10)),
        "Y": lambda: str(rng.randint(15, 29)),
        "D": lambda: f"20{rng.randint(24, 29)}{rng.randint(1, 12):02}{rng.randint(1, 28):02}",
        "AA": lambda: rng.choice(["11", "13", "15", "31", "44", "51", "62"]),
    }
    numbers = [re.sub("#|Y|D|AA", lambda mark: parts[mark[0]](), ORDINARY[shape]) for _ in range(300)]
    assert [number for number in numbers if pii.numbers(number)] == []


def test_numbers_are_found_as_they_were_written():
    text = "王建+86 １３８-0000-0051，卡6222 0202 0011 2233 445 3000元，单号202603051380000005112"
    assert pii.list_as_written(text) == ["１３８-0000-0051", "6222 0202 0011 2233 445"]
