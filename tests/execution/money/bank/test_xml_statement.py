"""Parsing camt.053 statements in several versions, and rejecting malicious files."""

from __future__ import annotations

from datetime import date

import pytest

from micro_projects.execution.money.bank.statements import xml as statement_xml
from micro_projects.execution.money.bank.statements import xml_parser
from micro_projects.execution.money.bank.statements.rules import Statement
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


def parse_single_statement(data: bytes) -> Statement:
    read = statement_xml.read(data)
    assert read.faults == ()
    (statement,) = read.statements
    return statement


def get_refusal_code(data: bytes) -> str:
    with pytest.raises(Refused) as refusal:
        statement_xml.read(data)
    return refusal.value.refusal.code


@pytest.mark.parametrize(
    ("version", "status", "name"), [("02", OLD, "<Nm>青禾</Nm>"), ("08", NEW, "<Pty><Nm>青禾</Nm></Pty>")]
)
def test_old_and_new_camt_versions_are_parsed(version: str, status: str, name: str) -> None:
    more = f"<NtryDtls>{DETAIL.format(n=1, amount='', name=name)}</NtryDtls>"
    read = parse_single_statement(camt(entry(status=status, more=more), version=version))
    (line,) = read.lines
    assert (line.amount, line.on, line.name) == (Money.yuan(-4_000), date(2026, 3, 5), "青禾")
    assert (line.number, line.serial) == ("75590000", "S4000.00")
    assert "FT-LH-2026-901-P1" in line.text
    assert (read.opening, read.closing, read.account) == (
        Money.yuan(100_000),
        Money.yuan(96_000),
        "4000021209200001234",
    )


def test_batch_entry_is_split_into_transactions() -> None:
    parts = "".join(
        DETAIL.format(n=n, amount=f'<AmtDtls><TxAmt><Amt Ccy="CNY">{yuan}</Amt></TxAmt></AmtDtls>', name="")
        for n, yuan in ((1, "1000.00"), (2, "3000.00"))
    )
    read = parse_single_statement(camt(entry(more=f"<NtryDtls>{parts}</NtryDtls>")))
    assert [line.amount for line in read.lines] == [Money.yuan(-1_000), Money.yuan(-3_000)]


def test_pending_entries_are_ignored() -> None:
    assert len(parse_single_statement(camt(entry(), entry("5.00", status="<Sts>PDNG</Sts>"))).lines) == 1


def test_entry_with_return_info_is_marked_returned() -> None:
    back = "<NtryDtls><TxDtls><RtrInf><Rsn><Cd>AC01</Cd></Rsn></RtrInf></TxDtls></NtryDtls>"
    out, in_ = parse_single_statement(camt(entry(), entry(way="CRDT", more=back), closing="100000")).lines
    assert (out.sent_back, in_.sent_back) == (False, True)


@pytest.mark.parametrize("amount", ["4000.001", "NaN", "-4000", "1e99", "1e999999", "", "4,000.00"])
def test_invalid_amount_is_reported_with_line_number(amount: str) -> None:
    (fault,) = statement_xml.read(camt(entry(amount))).faults
    assert fault.why == statement_xml.BAD_AMOUNT
    assert fault.line > 3


def test_foreign_currency_is_reported_as_error() -> None:
    assert statement_xml.read(camt(entry().replace("CNY", "USD"))).faults


def test_unbalanced_statement_is_rejected() -> None:
    assert get_refusal_code(camt(entry(), closing="96000.01")) == "statement_not_balanced"


def test_gbk_encoded_statement_is_parsed() -> None:
    text = camt(entry(more="<AddtlNtryInf>转账</AddtlNtryInf>")).decode().replace("UTF-8", "GBK")
    assert parse_single_statement(text.encode("gbk")).lines[0].text == "转账"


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
        (camt(entry(), head="<!-- a --><?b c?>\n<!DOCTYPE x>"), "xml_with_document_type"),
        (camt(entry(more="&nothing;")), "not_xml"),
        (camt(entry())[:-30], "not_xml"),
        (camt(entry(more="<!-- x -->")).replace(b" x ", b"\xff"), "not_csv"),
        (b"<a>" * 100_000, "not_xml"),
        (b"<", "not_xml"),
        (camt(entry(), version="01"), "not_camt"),
        (b"<Document><BkToCstmrStmt/></Document>", "not_camt"),
        (camt().replace(b"Stmt>", b"Other>"), "not_camt"),
        (camt("<Ntry ></Ntry>" * 50_001), "too_many_rows"),
        (camt("<a/>" * xml_parser.MOST), "file_too_big"),
    ],
)
def test_malicious_or_malformed_xml_is_rejected(data: bytes, code: str) -> None:
    assert get_refusal_code(data) == code


def test_text_is_whole_around_comments_and_may_quote_a_doctype() -> None:
    data = '<?xml version="1.0" encoding="GBK"?><a><b>莲花<!-- -->社区<c>x</c><![CDATA[<!DOCTYPE]]></b></a>'
    assert xml_parser.parse(data.encode("gbk"))[1].find_text("none", "b") == "莲花社区<!DOCTYPE"


def test_deeply_nested_xml_is_rejected() -> None:
    deep = b"<a>" * (xml_parser.DEEPEST + 1) + b"</a>" * (xml_parser.DEEPEST + 1)
    with pytest.raises(Refused, match="not_xml"):
        xml_parser.parse(deep)


@pytest.mark.parametrize("day", ["2026-03-31", "2026-03-05"])
def test_year_9999_date_is_reported_as_invalid(day: str) -> None:
    read = statement_xml.read(camt(entry()).replace(day.encode(), b"9999-12-31"))
    assert statement_xml.BAD_DATE in [fault.why for fault in read.faults]


def test_statement_period_is_extended_back_to_first_line() -> None:
    late = b"<FrToDt><FrDtTm>2026-04-01T00:00:00</FrDtTm></FrToDt><Acct>"
    read = parse_single_statement(camt(entry()).replace(b"<Acct>", late))
    assert (read.since, read.until) == (date(2026, 3, 5), date(2026, 3, 31))


@pytest.mark.parametrize("day", ["0001-01-01", "1900-01-01", "1970-01-01"])
def test_placeholder_start_date_is_ignored(day: str) -> None:
    none = f"<FrToDt><FrDtTm>{day}T00:00:00</FrDtTm></FrToDt><Acct>".encode()
    read = parse_single_statement(camt(entry()).replace(b"<Acct>", none))
    assert (read.since, read.until) == (date(2026, 3, 5), date(2026, 3, 31))


def test_zero_amount_entry_is_skipped_with_note() -> None:
    read = statement_xml.read(camt(entry(), entry("0.00")))
    assert [line.amount for line in read.statements[0].lines] == [Money.yuan(-4_000)]
    assert [note.facts for note in read.notes] == [{"rows": "5"}]


@pytest.mark.parametrize("version", ["09", "13"])
def test_newer_versions_read_like_version_8(version):
    assert statement_xml.read(camt(entry(), version=version)) == statement_xml.read(
        camt(entry(), version="08")
    )
