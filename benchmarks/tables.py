"""Uploaded files at their size limit and a tenth of it: CPU and memory.

Each is read in a process of its own that may take two gigabytes of addresses, two at a time.
"""

from __future__ import annotations

import io
import json
import resource
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from datetime import date, timedelta
from math import cos, pi, sin

from machine import progress, table

WEIGHTS = (7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2)


def person(n: int) -> list[str]:
    """A resident of a made-up place; nobody's number ends in three zeros."""
    digits = (
        f"999999{1940 + n // 83_916:04d}{n % 12 + 1:02d}{n // 12 % 27 + 1:02d}{n // 324 % 259 * 2 + 101:03d}"
    )
    check = "10X98765432"[sum(int(a) * b for a, b in zip(digits, WEIGHTS, strict=True)) % 11]
    return ["张莲", digits + check, f"138{n:08d}", f"{n // 100}-{n % 100}", "FT-LH-G1"]


def line(n: int) -> list[str]:
    """A payment of one yuan."""
    return [
        "2026-03-05",
        "1.00",
        "",
        f"{10**7 - n}.00",
        "青禾工程有限公司",
        "755900000000011111",
        "转账",
        f"A{n}",
    ]


def ballot(n: int) -> list[str]:
    """A ballot with two choices."""
    return [str(10_000_000 + n), "3 7"]


def officer(n: int) -> list[str]:
    """Somebody with a role."""
    return ["张莲", f"officer{n}", "社区工作者", "FT-LH", "2026-03-05", "2026-12-31"]


def day(n: int) -> list[str]:
    """A day of thirty years."""
    return [(date(2026, 1, 1) + timedelta(days=n)).isoformat(), "放假", "节日", "国务院办公厅", "否"]


def price(n: int) -> list[str]:
    """A line of an estimate."""
    return [f"不锈钢扶手{n}", "米", str(n % 90 + 1), "380.00"]


def vote(n: int) -> list[str]:
    """A ballot of a published round."""
    return [f"{n};P{n % 3 + 1}"]


ROUND = """META
key;value
num_projects;3
num_votes;COUNT
budget;10000
vote_type;approval
rule;greedy
PROJECTS
project_id;cost;name
P1;6000;扶手
P2;5000;夜灯
P3;4000;长椅
VOTES
voter_id;vote"""
FILES: dict[str, tuple[str, Callable[[int], list[str]], int]] = {
    "roll": ("姓名,证件号码,电话,户号,网格", person, 200_000),
    "bank": ("交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,流水号", line, 50_000),
    "ballots": ("票号,选择", ballot, 5_000),
    "accounts": ("姓名,账号,角色,辖区,任期开始,任期结束", officer, 20_000),
    "calendar": ("日期,上班,名称,来源,暂定", day, 10_000),
    "prices": ("名称,单位,数量,单价", price, 5_000),
    "round": (ROUND, vote, 200_000),
}


def camt(count: int) -> bytes:
    """A bank's statement in XML, with a payment of one yuan in each entry."""
    money = '<Amt Ccy="CNY">{}</Amt><CdtDbtInd>{}</CdtDbtInd>'
    balance = "<Bal><Tp><CdOrPrtry><Cd>{}</Cd></CdOrPrtry></Tp>{}<Dt><Dt>2026-03-31</Dt></Dt></Bal>"
    of = "<Id><Othr><Id>755900000000011111</Id></Othr></Id>"
    entries = (
        f"<Ntry>{money.format('1.00', 'DBIT')}<Sts>BOOK</Sts><BookgDt><Dt>2026-03-05</Dt></BookgDt>"
        f"<AcctSvcrRef>A{n}</AcctSvcrRef><BkTxCd/><NtryDtls><TxDtls><RltdPties><Cdtr><Nm>青禾工程有限公司</Nm></Cdtr>"
        f"<CdtrAcct>{of}</CdtrAcct></RltdPties><RmtInf><Ustrd>P{n}</Ustrd></RmtInf></TxDtls></NtryDtls></Ntry>"
        for n in range(count)
    )
    return (
        '<?xml version="1.0" encoding="UTF-8"?><Document xmlns="urn:iso:std:iso:20022:tech:xsd:camt.053.001.02">'
        f"<BkToCstmrStmt><GrpHdr><MsgId>M</MsgId></GrpHdr><Stmt><Id>1</Id><Acct>{of}<Ccy>CNY</Ccy></Acct>"
        + balance.format("OPBD", money.format(f"{count}.00", "CRDT"))
        + balance.format("CLBD", money.format("0.00", "CRDT"))
        + "".join(entries)
        + "</Stmt></BkToCstmrStmt></Document>"
    ).encode()


def make_map_file(count: int) -> bytes:
    """A community's map: so many grids, each with sixteen corners."""
    turn = [(cos(n * pi / 8), sin(n * pi / 8)) for n in range(17)]
    features = [
        {
            "type": "Feature",
            "properties": {"grid": f"FT-LH-G{n}"},
            "geometry": {
                "type": "Polygon",
                "coordinates": [
                    [
                        [round(114.5 + n % 20 / 100 + x / 300, 6), round(22.5 + n // 20 / 100 + y / 300, 6)]
                        for x, y in turn
                    ]
                ],
            },
        }
        for n in range(count)
    ]
    return json.dumps({"type": "FeatureCollection", "features": features}).encode()


def make_setup_workbook(count: int) -> bytes:
    """A founding workbook: so many people in office, and a grid for every second of them."""
    import openpyxl

    book = openpyxl.Workbook(write_only=True)
    places = book.create_sheet("辖区")
    staff = book.create_sheet("工作人员")
    places.append(["区", "街道", "社区", "网格"])
    staff.append(["姓名", "手机", "职务", "所在单位", "任期"])
    staff.append(["张莲", "13900000000", "管理员", "青禾区", "2026.1.1-2028.12.31"])
    for n in range(count):
        if n % 2 == 0:
            places.append(["青禾区", f"第{n // 2000}街道", f"第{n // 20}社区", f"第{n % 20 // 2 + 1}网格"])
        staff.append(["张莲", f"138{n:08d}", "社区工作者", f"第{n // 20}社区", "2026.1.1-2028.12.31"])
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


FILE_BUILDERS: dict[str, tuple[str, Callable[[int], bytes], int]] = {
    "bank": ("xml", camt, 50_000),
    "map": ("geojson", make_map_file, 300),
    "founding": ("xlsx", make_setup_workbook, 20_000),
}
"""Files that are no single table: their form, how one is written, and how many rows the largest has."""


def make_file(kind: str, count: int, form: str) -> bytes:
    """A file of so many rows."""
    if FILE_BUILDERS.get(kind, ("",))[0] == form:
        return FILE_BUILDERS[kind][1](count)
    heading, row, _ = FILES[kind]
    if form == "csv":
        return "\n".join(
            [heading.replace("COUNT", str(count)), *(",".join(row(n)) for n in range(count))]
        ).encode()
    import openpyxl

    book = openpyxl.Workbook(write_only=True)
    sheet = book.create_sheet()
    for cells in (heading.split(","), *(row(n) for n in range(count))):
        sheet.append(cells)
    kept = io.BytesIO()
    book.save(kept)
    return kept.getvalue()


def measure_file(kind: str, count: int, form: str) -> None:
    """Read one file and print rows, seconds and megabytes."""
    from micro_projects.cli.validate_import import ValidationOptions, validate_file
    from micro_projects.onboarding import plan_builder, sheets
    from micro_projects.tables import read_workbook

    resource.setrlimit(resource.RLIMIT_AS, (2_000_000 * 1024, 2_000_000 * 1024))
    data = make_file(kind, count, form)
    began = time.process_time()
    if kind == "founding":
        plan = plan_builder.read(sheets.rows(read_workbook(data)), {}, date(2026, 3, 2))
        rows = len(plan.offices) - 1
        faults = plan.faults
    else:
        found = validate_file(kind, data, ValidationOptions())
        rows = len(found.rows)
        faults = found.faults
    took = time.process_time() - began
    most = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024
    assert rows and not faults, faults[:3]
    print(count, f"{took:.2f} s", f"{most} MB", sep="\t")


def measure_in_subprocess(kind: str, form: str, count: int) -> list[str]:
    """`measure_file`, in a process of its own; as a row of the table."""
    progress(f"reading {kind} as {form}, {count:,} rows")
    command = [sys.executable, __file__, kind, str(count), form]
    cells = subprocess.run(command, capture_output=True, text=True, check=True).stdout.split("\t")
    return [kind, form, *(cell.strip() for cell in cells)]


def main() -> None:
    """Each kind, as text and as a spreadsheet."""
    every = [(kind, form, most) for kind, (_h, _r, most) in FILES.items() for form in ("csv", "xlsx")]
    every += [(kind, form, most) for kind, (form, _w, most) in FILE_BUILDERS.items()]
    with ThreadPoolExecutor(2) as both:
        begun = [
            both.submit(measure_in_subprocess, kind, form, count)
            for kind, form, most in every
            if (kind, form) != ("round", "xlsx")
            for count in (most // 10, most)
        ]
    rows = [each.result() for each in begun]
    print(table(["file", "form", "rows", "seconds", "memory"], rows))


if __name__ == "__main__":
    if len(sys.argv) == 4:
        measure_file(sys.argv[1], int(sys.argv[2]), sys.argv[3])
    else:
        main()
