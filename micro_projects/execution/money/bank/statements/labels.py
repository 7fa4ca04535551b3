"""Read the account number and currency from the text above or below a statement's table."""

from __future__ import annotations

import re
from unicodedata import normalize

YUAN = frozenset({"", "人民币", "人民币元", "CNY", "RMB", "156", "01"})  # zh only

_AFTER_LABEL = r"(?:\s*[(\[]?[A-Za-z][A-Za-z .]{0,30}[)\]]?|\s*[(\[][^\d)\]]{0,30}[)\]])?[\s:\[【(']*"
ACCOUNT = re.compile(
    r"(?<!对方)(?<!对手)(?:[账帐賬帳卡]\s*[号號户戶](?:\s*号)?(?:\s*码)?|account|a/c)"  # zh only
    + _AFTER_LABEL
    + r"(?!20\d\d-\d\d-)([0-9*](?:[ \-]?(?!(?<= )20\d\d[-/.年])[0-9*]){7,39})",  # zh only
    re.IGNORECASE,
)
_CURRENCY = re.compile(
    r"(?:[币幣]\s*[种别種別]|货\s*币|currency|ccy)(?:\W{0,2}(?:currency|钞汇)[)\]]?)?"  # zh only
    r" ?[:\t][\s:\[【]*([^\s,;\]】]+)",  # zh only
    re.IGNORECASE,
)
_FOREIGN = re.compile(
    r"(?:[美欧日港澳加韩]元|美金|港币|英镑)(?=\W|$|账户|户|活期|对账|明细)|\b(?:USD|HKD|EUR|JPY|GBP|MOP)\b"  # zh only
)


def find_accounts(text: str) -> list[str]:
    """Return the distinct labelled account numbers, which may be masked with asterisks."""
    return list(
        dict.fromkeys(re.sub("[ -]", "", number) for number in ACCOUNT.findall(normalize("NFKC", text)))
    )


def is_yuan(currency: str) -> bool:
    """Return whether a currency name or code means renminbi."""
    name = normalize("NFKC", currency).replace(" ", "").upper()
    return name in {*YUAN, "-", "元", "001"} or re.search("人民[币幣]|CNY|RMB", name) is not None  # zh only


def find_foreign_currency(text: str) -> str:
    """Return the currency other than yuan that the text names, or ""."""
    text = re.sub("(?<=[\u4e00-\u9fff]) (?=[民元币种别])", "", normalize("NFKC", text))  # zh only
    labelled: list[str] = [
        currency for currency in _CURRENCY.findall(text) if ":" not in currency and currency != "全部"
    ]  # zh only
    return next((currency for currency in labelled or _FOREIGN.findall(text) if not is_yuan(currency)), "")
