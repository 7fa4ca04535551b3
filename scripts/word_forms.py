"""Write the Word forms that ship with the application. Change them here, not in Word, so that changes can be read.

.venv/bin/python scripts/word_forms.py
"""

from __future__ import annotations

from pathlib import Path
from xml.sax.saxutils import escape
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

FOLDER = Path(__file__).resolve().parent.parent / "micro_projects/execution/papers/printing/standard"
SCHEMAS = "http://schemas.openxmlformats.org"
RELATIONSHIPS = f"{SCHEMAS}/officeDocument/2006/relationships"
NAMESPACES = f'xmlns:w="{SCHEMAS}/wordprocessingml/2006/main" xmlns:r="{RELATIONSHIPS}"'
COLUMNS, COLUMN_TWIPS, TWIPS_PER_MM = 24, 405, 57
STYLES = {  # font, half-points, alignment, bold
    "Normal": ("宋体", 21, "left", False),
    "Title": ("黑体", 40, "center", True),
    "Subtitle": ("宋体", 28, "center", False),
    "Label": ("黑体", 21, "center", False),
    "Centred": ("宋体", 21, "center", False),
    "Right": ("宋体", 21, "right", False),
    "Item": ("宋体", 17, "center", False),
    "Amount": ("宋体", 17, "right", False),
    "Note": ("宋体", 18, "left", False),
}
DAY = "年　　月　　日"


def run(text: str) -> str:
    return f'<w:r><w:t xml:space="preserve">{escape(text)}</w:t></w:r>' if text else ""


def paragraph(text: str, style: str = "Normal", after: int = 0) -> str:
    spacing = f'<w:spacing w:after="{after}"/>' if after else ""
    return f'<w:p><w:pPr><w:pStyle w:val="{style}"/>{spacing}</w:pPr>{run(text)}</w:p>'


def cell(span: int, text: str = "", style: str = "Normal", *, ending: str = "", align: str = "center") -> str:
    lines = "".join(paragraph(line, style) for line in text.split("\n")) + ending
    return (
        f'<w:tc><w:tcPr><w:tcW w:w="{span * COLUMN_TWIPS}" w:type="dxa"/><w:gridSpan w:val="{span}"/>'
        f'<w:vAlign w:val="{align}"/></w:tcPr>{lines}</w:tc>'
    )


def row(*cells: str, mm: int = 8, keep: bool = False, may_split: bool = False) -> str:
    """Return a table row. With `keep`, it stays on the page of the next one."""
    content = "".join(cells)
    if keep:
        for style in STYLES:
            content = content.replace(
                f'<w:pStyle w:val="{style}"/>', f'<w:pStyle w:val="{style}"/><w:keepNext/>'
            )
    settings = f'{"" if may_split else "<w:cantSplit/>"}<w:trHeight w:val="{mm * TWIPS_PER_MM}"/>'
    return f"<w:tr><w:trPr>{settings}</w:trPr>{content}</w:tr>"


def facts(*pairs: str, mm: int = 8, keep: bool = False, may_split: bool = False) -> str:
    """Return a row of one or two labels, each followed by its value."""
    span = 20 if len(pairs) == 2 else 8
    cells = [cell(span, text) if index % 2 else cell(4, text, "Label") for index, text in enumerate(pairs)]
    return row(*cells, mm=mm, keep=keep, may_split=may_split)


def money(label: str, name: str, *, keep: bool = False) -> str:
    capitals, figures = f"人民币（大写）{{{{{name}大写}}}}", f"¥{{{{{name}}}}}"
    return row(cell(4, label, "Label"), cell(14, capitals), cell(6, figures, "Right"), mm=11, keep=keep)


def listing(
    name: str, *columns: tuple[int, str, str], mm: int = 6, styles: tuple[str, str] = ("Item", "Amount")
) -> str:
    """Return the headings and the repeating row of a list, from (span, heading, column)."""
    headings = row(*(cell(span, heading, "Label") for span, heading, _column in columns), mm=8, keep=True)
    cells = (
        cell(span, f"{{{{{name}.{column}}}}}", styles[column == "金额"]) for span, _heading, column in columns
    )
    return headings + row(*cells, mm=mm)


def grid(spans: tuple[int, ...], *texts: str, style: str = "Item") -> str:
    return row(*(cell(span, text, style) for span, text in zip(spans, texts, strict=True)), mm=10)


def signatures(*roles: str, mm: int = 20) -> str:
    span = COLUMNS // len(roles)
    cells = (cell(span, f"{role}（签字）：\n\n", ending=paragraph(DAY, "Right")) for role in roles)
    return row(*cells, mm=mm, keep=True)


def seals(*bodies: str) -> str:
    """Return boxes that hold an official seal, which is 42 mm wide."""
    ending = paragraph("负责人（签字）：") + paragraph("（盖章）　　", "Right") + paragraph(DAY, "Right")
    cells = (cell(COLUMNS // len(bodies), f"{body}：\n\n\n\n", ending=ending) for body in bodies)
    return row(*cells, mm=43, keep=True)


def table(*rows: str) -> str:
    sides = ("top", "left", "bottom", "right", "insideH", "insideV")
    borders = "".join(f'<w:{side} w:val="single" w:sz="{4 if "inside" in side else 8}"/>' for side in sides)
    margins = "".join(
        f'<w:{side} w:w="{twips}" w:type="dxa"/>'
        for side, twips in zip(sides, (15, 85, 15, 85), strict=False)
    )
    grid = f'<w:gridCol w:w="{COLUMN_TWIPS}"/>' * COLUMNS
    return (
        f'<w:tbl><w:tblPr><w:tblW w:w="{COLUMNS * COLUMN_TWIPS}" w:type="dxa"/><w:jc w:val="center"/>'
        f'<w:tblBorders>{borders}</w:tblBorders><w:tblLayout w:type="fixed"/><w:tblCellMar>{margins}</w:tblCellMar>'
        f"</w:tblPr><w:tblGrid>{grid}</w:tblGrid>{''.join(rows)}</w:tbl>"
    )


def photos(*numbers: int) -> str:
    cells = (cell(12, f"{{{{照片{number}}}}}\n{{{{照片{number}.说明}}}}", "Item") for number in numbers)
    return row(*cells, mm=57, keep=1 in numbers)


NAME = facts("项目名称", "{{项目名称}}")
SEALS = seals("申报单位意见", "审批单位意见")
RECEIPTS = listing(
    "票据",
    (2, "序号", "序号"),
    (9, "开票单位", "单位"),
    (3, "日期", "日期"),
    (7, "票据号码", "号码"),
    (3, "金额", "金额"),
) + facts("附票据（张）", "{{票据张数}}", "票据合计", "{{票据合计}}", keep=True)
FUNDS, MARKS = (4, 4, 4, 4, 2, 3, 3), (2, 2, 3, 5, 5, 2, 2, 3)
"""The spans of a self-assessment's columns."""
VERDICT = (
    facts("完成情况", "{{完成情况}}", mm=14)
    + facts("验收意见", "{{说明}}", mm=20, keep=True)
    + facts("验收结论", "□ 合格　　□ 不合格", "验收日期", "　　　　" + DAY, mm=11, keep=True)
    + facts("验收人员\n（签字）", "", mm=18, keep=True)
    + signatures("经办人", "居民监督员")
    + seals("承接单位（自办的不填）", "申报单位意见")
)
FORMS = {  # title, rows, closing note
    "application": (
        "项目申报表",
        NAME,
        facts("申报社区", "{{街道名称}}{{社区名称}}", "项目类别", "{{项目类别}}"),
        facts("项目年度", "{{年度}}年", "联系电话", "{{联系电话}}"),
        facts("实施地点", "{{实施地点}}"),
        facts("受益人群", "{{受益人群}}"),
        facts("申报理由", "{{申报理由}}", mm=22, may_split=True),
        facts("项目内容", "{{项目内容}}", mm=22, may_split=True),
        facts("议事和\n公示情况", "{{议事和公示情况}}", mm=18),
        facts("实施时间", "{{实施时间}}"),
        facts("经费明细", "{{经费明细}}", mm=12, keep=True),
        money("申报金额", "申报金额", keep=True),
        signatures("经办人", "议事会召集人"),
        SEALS,
        "",
    ),
    "comparison": (
        "比价记录表",
        NAME,
        facts("项目类别", "{{项目类别}}", "立项金额", "{{立项金额}}"),
        facts("采购内容", "{{项目概要}}\n{{经费明细}}", mm=16),
        listing(
            "报价",
            *((2, "序号", "序号"), (14, "报价单位", "单位"), (5, "报价", "金额"), (3, "结果", "结果")),
            mm=9,
            styles=("Centred", "Right"),
        ),
        facts("中选单位", "{{对方名称}}", keep=True),
        money("中选金额", "金额", keep=True),
        facts("选定理由", "{{说明}}", mm=16, keep=True),
        facts("比价人员\n（签字）", "", mm=20, keep=True),
        signatures("经办人", "居民监督员"),
        seals("申报单位意见"),
        "附：各单位的报价单。与报价单位有利害关系的人员应当回避。",
    ),
    "change": (
        "项目变更审批表",
        NAME,
        facts("承接单位", "{{承接单位}}", "立项金额", "{{立项金额}}"),
        facts("合同金额", "{{合同金额}}", "此前变更", "{{变更金额}}"),
        facts("变更内容\n和理由", "{{说明}}", mm=36, may_split=True),
        facts("是否改变\n议定内容", "{{是否改变内容}}", "变更后金额", "{{变更后金额}}"),
        facts("原定完成日期", "{{约定完成日期}}", "新的完成日期", "{{变更后完成日期}}"),
        money("本次增减", "金额", keep=True).replace("¥", ""),
        signatures("经办人", "居民监督员", "承接单位"),
        SEALS,
        "减少的金额为负数。改变议定内容，或增减超过规定比例的，须先经议事会表决。",
    ),
    "handover": (
        "资产移交单",
        NAME,
        facts("实施地点", "{{实施地点}}"),
        facts("移交单位", "{{社区名称}}", "接收和\n管养单位", "{{管养单位}}"),
        facts("承接单位", "{{承接单位}}", "验收日期", "{{验收日期}}"),
        facts("质保期", "{{质保期}}", "移交日期", "　　　　" + DAY),
        listing(
            "资产",
            *((2, "序号", "序号"), (7, "名称", "名称"), (3, "数量", "数量")),
            *((8, "规格和位置", "规格和位置"), (4, "价值", "金额")),
            mm=9,
        ),
        facts("管养约定", "{{说明}}", mm=24, keep=True),
        signatures("移交人", "接收人", "居民监督员"),
        seals("移交单位", "接收单位"),
        "",
    ),
    "cover": (
        "付款申请汇总表",
        facts("申报社区", "{{街道名称}}{{社区名称}}", "付款单位", "{{付款单位}}"),
        listing(
            "申请",
            *((2, "序号", "序号"), (6, "项目名称", "项目名称"), (4, "项目编号", "项目编号")),
            *((6, "收款方", "收款方"), (2, "类别", "类别"), (4, "金额", "金额")),
            mm=9,
        ),
        facts("申请份数", "{{申请份数}}", "附票据（张）", "{{票据张数}}", keep=True),
        money("合计", "金额", keep=True),
        signatures("经办人", "财务审核", "收件人"),
        SEALS,
        "附：各份付款申请单、报销单及票据。",
    ),
    "assessment": (
        "项目支出绩效自评表",
        NAME,
        facts("主管部门", "{{街道名称}}", "实施单位", "{{社区名称}}"),
        grid(
            FUNDS,
            "项目资金\n（万元）",
            "年初预算数",
            "全年预算数",
            "全年执行数",
            "分值",
            "执行率",
            "得分",
            style="Label",
        ),
        grid(
            FUNDS,
            "资金总额",
            "{{年初预算万元}}",
            "{{全年预算万元}}",
            "{{全年执行万元}}",
            "10",
            "{{执行率}}",
            "{{执行率得分}}",
        ),
        grid((4, 10, 10), "", "预期目标", "实际完成情况", style="Label"),
        grid((4, 10, 10), "年度总体目标", "{{项目概要}}", "{{项目状态}}\n{{完成情况}}"),
        grid(
            MARKS,
            "一级\n指标",
            "二级\n指标",
            "三级指标",
            "年度指标值",
            "实际完成值",
            "分值",
            "得分",
            "偏差原因分析及改进措施",
            style="Label",
        ),
        grid(MARKS, "产出", "数量", "完成的内容", "{{项目概要}}", "{{完成情况}}", "15", "", ""),
        grid(MARKS, "产出", "质量", "验收结果", "验收合格", "{{项目状态}}", "15", "", ""),
        grid(MARKS, "产出", "时效", "完成日期", "{{约定完成日期}}", "{{完成日期}}", "10", "", ""),
        grid(MARKS, "产出", "成本", "总成本（元）", "≤{{可用资金}}", "{{实际成本}}", "10", "", ""),
        grid(MARKS, "效益", "社会效益", "问题得到解决", "{{受益人群}}", "{{问题解决情况}}", "30", "", ""),
        grid(MARKS, "满意度", "服务对象", "居民评分", "", "{{满意度}}", "10", "", ""),
        grid((17, 2, 2, 3), "总分", "100", "", "", style="Label"),
        facts("偏差原因和\n改进措施", "{{说明}}", mm=14, keep=True),
        signatures("填表人", "单位负责人", mm=16),
        "分值可按本地要求修改；除执行率外，得分由填表人评定。",
    ),
    "acceptance": (
        "项目验收单",
        NAME,
        facts("实施地点", "{{实施地点}}"),
        facts("承接单位", "{{承接单位}}", "立项金额", "{{立项金额}}"),
        facts("合同或\n中选金额", "{{合同金额}}", "变更金额", "{{变更金额}}"),
        facts("约定完成日期", "{{约定完成日期}}", "实际完成日期", "{{实际完成日期}}"),
        facts("质保期", "{{质保期}}", "管养单位", "{{管养单位}}"),
        facts("项目内容", "{{项目概要}}\n{{经费明细}}", mm=16),
        VERDICT,
        "",
    ),
    "activity": (
        "活动验收单",
        NAME,
        facts("活动地点", "{{实施地点}}"),
        facts("承办单位", "{{承接单位}}", "立项金额", "{{立项金额}}"),
        facts("举办日期", "{{实际完成日期}}", "参加人数", "{{参加人数}}"),
        facts("活动内容", "{{项目概要}}", mm=16),
        VERDICT,
        "",
    ),
    "payment": (
        "付款申请单",
        NAME,
        facts("收款单位", "{{对方名称}}"),
        facts("开户银行", "", "银行账号", ""),
        facts("付款单位", "{{付款单位}}", "单据编号", "{{单据编号}}"),
        facts("立项金额", "{{立项金额}}", "验收日期", "{{验收日期}}"),
        facts("合同或\n中选金额", "{{合同金额}}", "变更金额", "{{变更金额}}"),
        facts("此前已付", "{{已付金额}}", "付后累计", "{{累计付款}}"),
        facts("本次另扣\n质保金", "{{本次暂扣质保金}}", "本次另扣\n违约金", "{{违约金}}"),
        facts("付款事由", "{{说明}}", mm=12),
        RECEIPTS,
        money("本次申请付款", "金额", keep=True),
        signatures("经办人", "证明人", "财务审核"),
        SEALS,
        facts("实际付款日期", f"　　　　{DAY}　（付款后填写）"),
        "须有三人签字，附发票。",
    ),
    "reimbursement": (
        "费用报销单",
        NAME,
        facts("报销人", "{{对方名称}}", "单据编号", "{{单据编号}}"),
        facts("开户银行", "", "银行账号", ""),
        facts("付款单位", "{{付款单位}}", "立项金额", "{{立项金额}}"),
        facts("此前已付", "{{已付金额}}", "付后累计", "{{累计付款}}"),
        facts("报销事由", "{{说明}}", mm=12),
        RECEIPTS,
        money("报销金额", "金额", keep=True),
        signatures("报销人", "证明人", "财务审核"),
        SEALS,
        facts("报销到账日期", f"　　　　{DAY}　（付款后填写）"),
        "须有三人签字，附全部票据。",
    ),
    "account": (
        "项目决算表",
        NAME,
        facts("承接单位", "{{承接单位}}", "完成情况", "{{项目状态}}"),
        facts("立项日期", "{{立项日期}}", "验收日期", "{{验收日期}}"),
        facts("立项金额", "{{立项金额}}"),
        facts("追加资金", "{{追加资金}}", "居民和单位\n出资", "{{出资金额}}"),
        facts("合同或\n中选金额", "{{合同金额}}", "变更金额", "{{变更金额}}"),
        listing(
            "付款",
            (2, "序号", "序号"),
            (4, "日期", "日期"),
            (10, "收款方", "收款方"),
            (4, "类别", "类别"),
            (4, "金额", "金额"),
        ),
        facts("付款合计", "{{累计付款}}", "尚未支付", "{{待付金额}}", keep=True),
        facts("质保金", "{{质保金}}", "已扣违约金", "{{违约金}}", keep=True),
        money("决算总额", "金额", keep=True),
        money("结余", "结余金额", keep=True).replace("¥", ""),
        facts("说明", "{{说明}}", mm=12, keep=True),
        signatures("经办人", "居民监督员", "财务审核"),
        SEALS,
        "决算总额＝付款合计＋尚未支付＋质保金。结余＝立项金额＋追加资金和出资－决算总额，负数为超支。",
    ),
}
PHOTO_PAGE = (
    paragraph("附件：现场照片", "Subtitle", 120).replace("<w:spacing", "<w:keepNext/><w:spacing")
    + table(facts("项目名称", "{{项目名称}}", keep=True), photos(1, 2), photos(3, 4))
    + paragraph("空白处可粘贴照片。", "Note")
)


def build_parts(kind: str) -> dict[str, str]:
    title, *rows, note = FORMS[kind]
    code = "" if kind == "cover" else "项目编号：{{项目编号}}　　　　"
    body = (
        paragraph("{{社区名称}}{{年度}}年度{{专项名称}}", "Subtitle")
        + paragraph(title, "Title", 100)
        + paragraph(f"{code}填表日期：　　　{DAY}　　　金额单位：元", "Centred", 40)
        + table(*rows)
        + paragraph(note, "Note")
        + (PHOTO_PAGE if VERDICT in rows else "")
        + '<w:sectPr><w:footerReference w:type="default" r:id="footer"/><w:pgSz w:w="11906" w:h="16838"/>'
        '<w:pgMar w:top="1440" w:right="1093" w:bottom="1020" w:left="1093" w:header="567" w:footer="567" '
        'w:gutter="0"/></w:sectPr>'
    )
    page, pages = (f'<w:fldSimple w:instr="{name}">{run("1")}</w:fldSimple>' for name in ("PAGE", "NUMPAGES"))
    numbering = run(f"{{{{项目编号}}}} {title}　第 ") + page + run(" 页，共 ") + pages + run(" 页")
    styles = "".join(
        f'<w:style w:type="paragraph" w:styleId="{name}" w:default="{int(name == "Normal")}">'
        f'<w:name w:val="{name}"/><w:qFormat/><w:pPr><w:jc w:val="{alignment}"/></w:pPr><w:rPr>'
        f'<w:rFonts w:ascii="Times New Roman" w:hAnsi="Times New Roman" w:eastAsia="{font}" w:hint="eastAsia"/>'
        f'<w:b w:val="{int(bold)}"/><w:sz w:val="{size}"/><w:lang w:eastAsia="zh-CN"/></w:rPr></w:style>'
        for name, (font, size, alignment, bold) in STYLES.items()
    )
    word = {
        "document": f"<w:body>{body}</w:body>",
        "styles": styles,
        "footer": paragraph("", "Item").replace("</w:p>", numbering + "</w:p>"),
        "settings": '<w:compat><w:compatSetting w:name="compatibilityMode" '
        'w:uri="http://schemas.microsoft.com/office/word" w:val="15"/></w:compat>',
    }
    types = "".join(
        f'<Override PartName="/word/{name}.xml" ContentType="application/vnd.openxmlformats-officedocument.'
        f'wordprocessingml.{name.replace("document", "document.main")}+xml"/>'
        for name in word
    )
    return {
        "[Content_Types].xml": f'<Types xmlns="{SCHEMAS}/package/2006/content-types"><Default Extension="rels" '
        f'ContentType="application/vnd.openxmlformats-package.relationships+xml"/>{types}</Types>',
        "_rels/.rels": relate(officeDocument="word/document.xml"),
        "word/_rels/document.xml.rels": relate(
            styles="styles.xml", footer="footer.xml", settings="settings.xml"
        ),
        **{
            f"word/{name}.xml": f"<w:{tag} {NAMESPACES}>{content}</w:{tag}>"
            for name, content in word.items()
            for tag in [name.replace("footer", "ftr")]
        },
    }


def relate(**targets: str) -> str:
    links = "".join(
        f'<Relationship Id="{kind}" Type="{RELATIONSHIPS}/{kind}" Target="{target}"/>'
        for kind, target in targets.items()
    )
    return f'<Relationships xmlns="{SCHEMAS}/package/2006/relationships">{links}</Relationships>'


def main() -> None:
    for kind in FORMS:
        with ZipFile(FOLDER / f"{kind}.docx", "w") as archive:
            for name, content in build_parts(kind).items():
                archive.writestr(
                    ZipInfo(name), '<?xml version="1.0" encoding="UTF-8"?>\n' + content, ZIP_DEFLATED
                )


if __name__ == "__main__":
    main()
