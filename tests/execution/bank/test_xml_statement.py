"""camt.053 in the versions banks send, and files made to hurt whoever reads them."""

from __future__ import annotations

from datetime import date

import pytest

from micro_projects.execution.bank.statements import xml as xml_statement
from micro_projects.execution.bank.statements import xml_reading
from micro_projects.execution.bank.statements.rules import Statement
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused

ENTRY = """<Ntry><Amt Ccy="CNY">{amount}</Amt><CdtDbtInd>{way}</CdtDbtInd>{status}
<BookgDt><Dt>2026-03-05</Dt></BookgDt><AcctSvcrRef>S{amount}</AcctSvcrRef><BkTxCd/>{more}</Ntry>"""
OLD, NEW = "<Sts>BOOK</Sts>", "<Sts><Cd>BOOK</Cd></Sts>"
DETAIL = """<TxDtls><Refs><EndToEndId>FT-LH-2026-901-P{n}</EndToEndId></Refs>{amount}
<RltdPties><Cdtr>{name}</Cdtr><CdtrAcct><Id><Othr><Id>7559 0000</Id></Othr></Id></CdtrAcct></RltdPties>
<RmtInf><Ustrd>节点款</Ustrd></RmtInf></TxDtls>"""


def balance(code: str, amount: str, way: str = "CRDT") -> str:
    return (
        f"<Bal><Tp><CdOrPrtry><Cd>{code}</Cd></CdOrPrtry></Tp><Amt Ccy='CNY'>{amount}</Amt>"
        f"<CdtDbtInd>{way}</CdtDbtInd><Dt><Dt>2026-03-31</Dt></Dt></Bal>"
    )


def camt(*entries: str, version: str = "02", closing: str = "96000.00", head: str = "") -> bytes:
    return f"""<?xml version="1.0" encoding="UTF-8"?>{head}
<Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.{version}"><BkToCstmrStmt><GrpHdr><MsgId>M</MsgId>
<CreDtTm>2026-04-01T08:00:00</CreDtTm></GrpHdr><Stmt><Id>1</Id><CreDtTm>2026-04-01T08:00:00</CreDtTm><Acct><Id><Othr><Id>4000021209200001234</Id></Othr></Id><Ccy>CNY</Ccy></Acct>
{balance("OPBD", "100000")}{balance("CLBD", closing)}{"".join(entries)}</Stmt></BkToCstmrStmt></Document>""".encode()


def entry(amount: str = "4000.00", way: str = "DBIT", status: str = OLD, more: str = "") -> str:
    return ENTRY.format(amount=amount, way=way, status=status, more=more)


def only(data: bytes) -> Statement:
    read = xml_statement.read(data)
    assert read.faults == ()
    (statement,) = read.statements
    return statement


def refused(data: bytes) -> str:
    with pytest.raises(Refused) as refusal:
        xml_statement.read(data)
    return refusal.value.refusal.code


@pytest.mark.parametrize(
    ("version", "status", "name"), [("02", OLD, "<Nm>青禾</Nm>"), ("08", NEW, "<Pty><Nm>青禾</Nm></Pty>")]
)
def test_both_versions(version: str, status: str, name: str) -> None:
    more = f"<NtryDtls>{DETAIL.format(n=1, amount='', name=name)}</NtryDtls>"
    read = only(camt(entry(status=status, more=more), version=version))
    (line,) = read.lines
    assert (line.amount, line.on, line.name) == (Money.yuan(-4_000), date(2026, 3, 5), "青禾")
    assert (line.number, line.serial) == ("75590000", "S4000.00")
    assert "FT-LH-2026-901-P1" in line.text
    assert (read.opening, read.closing, read.account) == (
        Money.yuan(100_000),
        Money.yuan(96_000),
        "4000021209200001234",
    )


def test_a_sum_of_several_payments_is_taken_apart() -> None:
    parts = "".join(
        DETAIL.format(n=n, amount=f'<AmtDtls><TxAmt><Amt Ccy="CNY">{yuan}</Amt></TxAmt></AmtDtls>', name="")
        for n, yuan in ((1, "1000.00"), (2, "3000.00"))
    )
    read = only(camt(entry(more=f"<NtryDtls>{parts}</NtryDtls>")))
    assert [line.amount for line in read.lines] == [Money.yuan(-1_000), Money.yuan(-3_000)]


def test_what_is_not_booked_does_not_count() -> None:
    assert len(only(camt(entry(), entry("5.00", status="<Sts>PDNG</Sts>"))).lines) == 1


def test_money_sent_back_is_known() -> None:
    back = "<NtryDtls><TxDtls><RtrInf><Rsn><Cd>AC01</Cd></Rsn></RtrInf></TxDtls></NtryDtls>"
    out, in_ = only(camt(entry(), entry(way="CRDT", more=back), closing="100000")).lines
    assert (out.sent_back, in_.sent_back) == (False, True)


@pytest.mark.parametrize("amount", ["4000.001", "NaN", "-4000", "1e99", "1e999999", "", "4,000.00"])
def test_an_amount_that_is_none_is_named(amount: str) -> None:
    (fault,) = xml_statement.read(camt(entry(amount))).faults
    assert fault.why == xml_statement.BAD_AMOUNT
    assert fault.line > 3


def test_other_money_is_named() -> None:
    assert xml_statement.read(camt(entry().replace("CNY", "USD"))).faults


def test_it_must_add_up() -> None:
    assert refused(camt(entry(), closing="96000.01")) == "statement_not_balanced"


def test_a_chinese_code_page() -> None:
    text = camt(entry(more="<AddtlNtryInf>转账</AddtlNtryInf>")).decode().replace("UTF-8", "GBK")
    assert only(text.encode("gbk")).lines[0].text == "转账"


LAUGHS = (
    "<!DOCTYPE x ["
    + "".join(f'<!ENTITY a{n} "{f"&a{n - 1};" * 10 if n else "ha"}">' for n in range(9))
    + "]>"
)


@pytest.mark.parametrize(
    ("data", "code"),
    [
        (camt(entry(more="<AddtlNtryInf>&a8;</AddtlNtryInf>"), head=LAUGHS), "xml_with_document_type"),
        (
            camt(entry(), head='<!DOCTYPE x [<!ENTITY f SYSTEM "file:///etc/passwd">]>'),
            "xml_with_document_type",
        ),
        (camt(entry(), head='<!DOCTYPE x SYSTEM "http://127.0.0.1/x.dtd">'), "xml_with_document_type"),
        (
            camt(entry(), head="<!DOCTYPE x>").decode().replace("UTF-8", "UTF-16").encode("utf-16"),
            "xml_with_document_type",
        ),
        (camt(entry(more="&nothing;")), "not_xml"),
        (camt(entry())[:-30], "not_xml"),
        (camt(entry()).replace(b"UTF-8", b"nonsense"), "not_xml"),
        (b"<a>" * 100_000, "not_xml"),
        (b"", "not_xml"),
        (camt(entry(), version="01"), "not_camt"),
        (b"<Document><BkToCstmrStmt/></Document>", "not_camt"),
        (camt().replace(b"Stmt>", b"Other>"), "not_camt"),
        (camt("<Ntry ></Ntry>" * 50_001), "too_many_rows"),
        (camt("<a/>" * xml_reading.MOST), "file_too_big"),
    ],
)
def test_files_made_to_hurt(data: bytes, code: str) -> None:
    assert refused(data) == code


def test_nothing_is_nested_without_end() -> None:
    deep = b"<a>" * (xml_reading.DEEPEST + 1) + b"</a>" * (xml_reading.DEEPEST + 1)
    with pytest.raises(Refused, match="not_xml"):
        xml_reading.parse(deep)


@pytest.mark.parametrize("day", ["2026-03-31", "2026-03-05"])
def test_the_last_day_there_is_is_no_day_of_a_statement(day: str) -> None:
    read = xml_statement.read(camt(entry()).replace(day.encode(), b"9999-12-31"))
    assert xml_statement.BAD_DATE in [fault.why for fault in read.faults]


def test_a_statement_begins_no_later_than_its_first_line() -> None:
    late = b"<FrToDt><FrDtTm>2026-04-01T00:00:00</FrDtTm></FrToDt><Acct>"
    read = only(camt(entry()).replace(b"<Acct>", late))
    assert (read.since, read.until) == (date(2026, 3, 5), date(2026, 3, 31))


@pytest.mark.parametrize("day", ["0001-01-01", "1900-01-01", "1970-01-01"])
def test_a_placeholder_for_its_first_day_says_nothing(day: str) -> None:
    none = f"<FrToDt><FrDtTm>{day}T00:00:00</FrDtTm></FrToDt><Acct>".encode()
    read = only(camt(entry()).replace(b"<Acct>", none))
    assert (read.since, read.until) == (date(2026, 3, 5), date(2026, 3, 31))


def test_an_entry_of_nothing_is_left_out_and_named() -> None:
    read = xml_statement.read(camt(entry(), entry("0.00")))
    assert [line.amount for line in read.statements[0].lines] == [Money.yuan(-4_000)]
    assert [note.facts for note in read.notes] == [{"rows": "5"}]


@pytest.mark.parametrize("version", ["09", "13"])
def test_newer_versions_read_like_version_8(version):
    assert xml_statement.read(camt(entry(), version=version)) == xml_statement.read(
        camt(entry(), version="08")
    )
