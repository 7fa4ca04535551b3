"""Plain data for the print templates in `templates/print`. The Chinese text is binding."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.cycles.ruleset.display import DEFAULT, RuleRow, RuleSection
from micro_projects.disclosure.browser_verification import assets as browser_verification_assets
from micro_projects.disclosure.facts.layout import FactBlock, Table
from micro_projects.disclosure.facts.values import FormattedFact
from micro_projects.disclosure.notices.digest import Item
from micro_projects.kernel.hostnames import readable
from micro_projects.web.pdf.documents import Data, listing
from micro_projects.web.pdf.render import draw_qr_code


@dataclass(frozen=True, slots=True)
class Proof:
    """The data printed on a notice so that it can be verified independently. Hashes are raw bytes."""

    base_url: str
    log: str
    index: int
    content: bytes
    size: int
    root: bytes
    key: bytes
    """The public key that signed `size` and `root`; empty if the log ended without a checkpoint."""

    @property
    def short_address(self) -> str:
        """Return the verification URL without its fragment, short enough to type."""
        return readable(self._page)

    @property
    def _page(self) -> str:
        """Return the URL of the verification page, or of the entry's page if the log was never signed."""
        return f"{self.base_url}/{'v' if self.key else 'disclosures'}/{self.log}/{self.index}"

    @property
    def address(self) -> str:
        """Return the URL for the QR code. Its fragment holds the hashes and is never sent to the server."""
        if not self.key:
            return self._page
        return browser_verification_assets.address(
            self.base_url, self.log, self.index, self.content, self.size, self.root, self.key
        )


_DEFAULT_RULESET = Ruleset()


def group_hex_digits(digest: str) -> str:
    """Split a hex digest into groups of eight for comparison by eye."""
    return " ".join(digest[n : n + 8] for n in range(0, len(digest), 8))


def qr(proof: Proof) -> Data:
    """Return the template data for a notice's QR code: SVG, alt text, caption and explanation."""
    return {
        "svg": draw_qr_code(proof.address),
        "alt": str(_("二维码：%(address)s", address=proof.short_address)),
        "caption": str(_("手机扫码核对")),
        "why": str(
            _("扫码可查看全文，并核对本件是否被改动。")
            if proof.key
            else _("该日志停用前从未签名，无法用手机自动核对。请扫描左侧二维码打开公开记录，自行比对。")
        ),
    }


def evidence(proof: Proof, code: str = "") -> list[list[str]]:
    """Return the [label, value] rows of a printout's proof section: log position, hashes and verification URL."""
    lines = [(_("公示编号"), code)] if code else []
    lines += [
        (_("公开日志"), _("%(log)s 第 %(n)s 条", log=proof.log, n=proof.index)),
        (_("内容校验值"), group_hex_digits(proof.content.hex())),
    ]
    if proof.key:
        lines += [
            (_("检查点"), _("日志前 %(n)s 条，根校验值如下", n=proof.size)),
            (_("日志校验值"), group_hex_digits(proof.root.hex())),
            (_("公钥校验值"), group_hex_digits(browser_verification_assets.fingerprint(proof.key))),
            (_("核对页校验值"), group_hex_digits(browser_verification_assets.page_hash())),
        ]
    lines.append((_("核对网址"), proof.short_address))
    return [[str(label), str(value)] for label, value in lines]


# Published facts


def block(shown: FactBlock, *, hashes: bool = True) -> Data:
    """Convert a block of facts to print template data, omitting hash values unless `hashes` is set."""
    lines = [(label, fact) for label, fact in shown.lines if hashes or fact.kind != "hash"]
    return {
        "title": shown.title,
        "lines": [[label, fact.text] for label, fact in lines],
        "prose": [[label, fact.text] for label, fact in shown.prose],
        "tables": [table(fact_table, hashes=hashes) for fact_table in shown.tables],
        "inner": [block(inner, hashes=hashes) for inner in shown.inner],
    }


def table(shown: Table, *, hashes: bool = True) -> Data:
    """Convert a fact table to print template data with column widths, omitting hash columns unless `hashes` is set."""
    columns = [
        column
        for column in range(len(shown.columns))
        if hashes or not _has_hash(row[column] for row in shown.rows)
    ]
    rows = [[_get_cell_text(row[column]) for column in columns] for row in shown.rows]
    return listing(shown.title, [shown.columns[column] for column in columns], rows)


def build_proposal_table(items: Sequence[Item]) -> Data:
    """Return the table of a notice's proposals, without the columns that are empty throughout."""
    amount = next((item.amount_label for item in items if item.amount_label), _("金额"))
    columns = [(_("名称和编号"), "text"), (_("地点"), "text"), (_("结果"), "text"), (amount, "money")]
    rows = [
        [
            f"{item.title}\n{item.code}",
            item.location,
            "\n".join(filter(None, (item.outcome, item.votes, "" if item.advances else item.reason))),
            str(item.amount or ""),
        ]
        for item in items
    ]
    used = [index for index in range(len(columns)) if any(row[index] for row in rows)]
    return listing("", [columns[index] for index in used], [[row[index] for index in used] for row in rows])


def _has_hash(cells: Iterable[FormattedFact | None]) -> bool:
    return any(cell is not None and cell.kind == "hash" for cell in cells)


def ruleset_tables(parts: Sequence[RuleSection], before: int | None) -> list[Data]:
    """Return the cycle rules as print tables, one per group. `before` is the year they are compared with."""
    columns = [(_("规则"), "text"), (_("内容"), "text")]
    return [
        listing(
            part.title,
            [("", "text"), ("", "text")] if n else columns,  # headings only once, to save space
            [
                [line.label, _format_rule_value(line, before) + _format_rule_source(line)]
                for line in part.lines
            ],
        )
        for n, part in enumerate(parts)
    ]


def _format_rule_source(line: RuleRow) -> str:
    """Return a rule's source in brackets, or an empty string if it is the default."""
    return "" if line.source == _(DEFAULT) else str(_("（%(source)s）", source=line.source))


def _format_rule_value(line: RuleRow, previous_year: int | None) -> str:
    """Return a rule's value, followed by its value in the year `previous_year` if the line has one."""
    if not line.before or previous_year is None:
        return line.value
    return str(_("%(now)s（%(year)d年：%(value)s）", now=line.value, year=previous_year, value=line.before))


def _get_cell_text(cell: FormattedFact | None) -> str:
    return cell.text if cell else ""


# Objection and contact details


def objection_instructions(
    base_url: str,
    code: str,
    place: Any,
    pack: Ruleset = _DEFAULT_RULESET,
    *,
    by_letter: str = "",
    holds_nothing: bool = False,
) -> Data:
    """Return the print data on how to object and when to expect a reply. `by_letter` replaces the objection box."""
    address = place.address or str(_("社区服务窗口"))
    channels = [
        (
            _("窗口"),
            _("%(address)s，请带身份证，由工作人员代办。", address=address)
            if getattr(place, "needs_id_number", True)
            else _("%(address)s，由工作人员代办。", address=address),
        ),
        (_("写信"), by_letter or _("请写明公示编号 %(code)s、姓名和电话，投入社区意见箱。", code=code)),
        (_("网上"), _("打开 %(url)s，点击“提出异议”。", url=readable(f"{base_url}/notices/{code}"))),
    ]
    if place.phone:
        channels.append((_("电话"), _("%(phone)s（咨询）", phone=place.phone)))
    days = {"take": pack.acknowledge_days, "answer": pack.decide_days}
    return {
        "lead": str(_("如认为内容不实、结果不妥或程序不当，可在截止前提出异议。")),
        "ways": [[str(label), str(text)] for label, text in channels],
        "answer": str(
            _(
                "异议在%(take)d个工作日内受理，受理后%(answer)d个工作日内由未参与此事的人员答复，其间项目照常进行。"
                "您可要求不公开身份。",
                **days,
            )
            if holds_nothing
            else _(
                "异议在%(take)d个工作日内受理，受理后%(answer)d个工作日内由未参与此事的人员答复，其间该事项暂缓。"
                "您可要求不公开身份。",
                **days,
            )
        ),
    }


def contact(base_url: str, code: str, place: Any) -> Data:
    """Return the print data with contact details, for a notice that has no objection period."""
    lines = [
        (_("窗口"), place.address or _("社区服务窗口")),
        (_("电话"), place.phone or "—"),
        (_("网上"), readable(f"{base_url}/notices/{code}")),
    ]
    return {"lead": "", "ways": [[str(label), str(text)] for label, text in lines], "answer": ""}
