"""Word files as Word and WPS save them, and what a filled one shows."""

from io import BytesIO
from zipfile import ZIP_DEFLATED, ZipFile

import docx
import zxingcpp
from docx.oxml import parse_xml
from lxml import etree
from PIL import Image

W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
RELATED = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
_NAMESPACES = (
    f'xmlns:w="{W[1:-1]}" xmlns:r="{RELATED}" xmlns:v="urn:schemas-microsoft-com:vml" '
    'xmlns:o="urn:schemas-microsoft-com:office:office"'
)


def runs(*texts):
    """Return a run for each text, parted by the marks that an editing session leaves."""
    marks = '<w:proofErr w:type="spellStart"/><w:bookmarkStart w:id="0" w:name="_GoBack"/><w:bookmarkEnd w:id="0"/>'
    return marks.join(
        f'<w:r w:rsidR="00A1"><w:rPr><w:rFonts w:hint="eastAsia"/></w:rPr><w:t xml:space="preserve">{text}</w:t></w:r>'
        for text in texts
    )


def paragraph(*texts, xml=""):
    return f'<w:p><w:pPr><w:spacing w:line="560" w:lineRule="exact"/></w:pPr>{runs(*texts)}{xml}</w:p>'


def field(*code, shown="1"):
    begin, separate, end = (
        f'<w:r><w:fldChar w:fldCharType="{mark}"/></w:r>' for mark in ("begin", "separate", "end")
    )
    pieces = "".join(f"<w:r><w:instrText>{piece}</w:instrText></w:r>" for piece in code)
    return begin + pieces + separate + runs(shown) + end


def text_box(content, style=""):
    shape = (
        f'<v:shape style="{style}"><v:textbox><w:txbxContent>{content}</w:txbxContent></v:textbox></v:shape>'
    )
    return f"<w:r><w:pict>{shape}</w:pict></w:r>"


def table(*rows):
    """Return a table whose rows are lists of the cells' XML."""
    lines = ("".join(f"<w:tc>{cell}</w:tc>" for cell in row) for row in rows)
    return f"<w:tbl><w:tblPr/><w:tblGrid/>{''.join(f'<w:tr>{line}</w:tr>' for line in lines)}</w:tbl>"


def build(body, header="", links=()):
    """Return a file with Word's usual parts. `links` are (id, type, address) of external relationships."""
    document = docx.Document()
    for index, block in enumerate(list(parse_xml(f"<w:body {_NAMESPACES}>{body}</w:body>"))):
        document.element.body.insert(index, block)
    if header:
        document.sections[0].header.paragraphs[0].text = header
    for link_id, kind, address in links:
        document.part.rels.add_relationship(f"{RELATED}/{kind}", address, link_id, is_external=True)
    output = BytesIO()
    document.save(output)
    return output.getvalue()


def read_parts(body):
    with ZipFile(BytesIO(body)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def replace_part(body, name, content):
    output = BytesIO()
    with ZipFile(output, "w", ZIP_DEFLATED) as archive:
        for part in (read_parts(body) | {name: content}).items():
            archive.writestr(*part)
    return output.getvalue()


def read_text(body, part="document"):
    """Return the text of the parts whose names start so, with a bar before each paragraph."""
    roots = [
        etree.fromstring(xml) for name, xml in read_parts(body).items() if name.startswith(f"word/{part}")
    ]
    return "".join(
        "|" if one.tag == W + "p" else one.text or "" for root in roots for one in root.iter(W + "p", W + "t")
    )


def read_codes(body):
    pictures = [Image.open(BytesIO(data)) for name, data in read_parts(body).items() if "/media/" in name]
    return [code.text for picture in pictures for code in zxingcpp.read_barcodes(picture)]
