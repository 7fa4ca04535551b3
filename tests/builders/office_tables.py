"""Tables as offices make them, and staff who set them up on the pages."""

from io import BytesIO
from pathlib import Path

from openpyxl import Workbook, load_workbook
from openpyxl.styles import Border, Side

from builders.objections import Objecting
from micro_projects.demo.visitor import Page

WORKBOOKS = Path(__file__).parents[1] / "reports/office_tables/workbooks"
_LINE = Side("thin")


def read_case(name):
    return (WORKBOOKS / f"{name}.xlsx").read_bytes()


def make_table(*rows, merges="", ruled=None, change=None):
    """Return a workbook. A row is a list, or its cells between bars. `ruled` is a range with borders."""
    book = Workbook()
    sheet = book.active
    for row in rows:
        sheet.append([cell or None for cell in row.split("|")] if isinstance(row, str) else row)
    for cells in sheet[ruled] if ruled else ():
        for cell in cells:
            cell.border = Border(_LINE, _LINE, _LINE, _LINE)
    for merge in merges.split():
        sheet.merge_cells(merge)
    if change:
        change(sheet)
    output = BytesIO()
    book.save(output)
    return output.getvalue()


def make_blank(headings):
    """Return a table in yuan with its headings in row 3, two empty rows and a total."""
    last = chr(ord("A") + headings.count("|"))
    return make_table("项目进度表", "单位：元", headings, "", "", "合计", ruled=f"A3:{last}6")


def read_sheet(body, *, results=True):
    """Open a workbook as a viewer that does not calculate would or, without `results`, with its formulas."""
    return load_workbook(BytesIO(body), data_only=results).active


def read_rows(body, first=1):
    return [list(row) for row in read_sheet(body).iter_rows(min_row=first, values_only=True)]


class TablePages:
    def __init__(self, works, who="worker1", place="FT-LH"):
        self.visits, self.who, self.url = Objecting(works), who, f"/reports/{place}/2026/tables"

    def upload(self, body, status=200, url=""):
        answer = self.visits.browser(self.who).post(
            url or self.url, data={"file": (BytesIO(body), "表.xlsx")}
        )
        assert answer.status_code == status, answer.text[-2000:]
        return Page(answer.request.url, status, answer.text)

    def save(self, page, status=200, without=(), **answers):
        """Send the set-up page as it stands, with these answers and `without` these boxes ticked."""
        form = page.form(names=frozenset({"sheet_shown"}))
        values = {name: value for name, value in form.values.items() if name not in without} | answers
        return self.send(form.action, values, status)

    def send(self, url, values, status=200):
        answer = self.visits.browser(self.who).post(url, data=values, follow_redirects=True)
        page = Page(answer.request.url, answer.status_code, answer.text)
        assert page.status == status, (page.status, page.errors)
        return page

    def add(self, body, **answers):
        """Upload and confirm a table, and return its id."""
        page = self.save(self.upload(body), **answers)
        return max(
            int(link.partition(".xlsx")[0].rpartition("/")[2]) for link in page.links if ".xlsx" in link
        )

    def download(self, table_id, month):
        answer = self.visits.browser(self.who).get(f"{self.url}/{table_id}.xlsx?month={month}")
        assert answer.status_code == 200, answer.text[-1500:]
        return answer.data

    def open_typing(self, table_id, month):
        return self.visits.opens(self.who, f"{self.url}/{table_id}?month={month}")

    def type(self, page, texts, status=200):
        """Fill in the typing page's cells, by their position on it."""
        form = page.form(names=frozenset({"page-shown"}))
        names = [name for name in form.values if name.startswith("cell_")]
        return self.send(form.action, form.values | {names[at]: text for at, text in texts.items()}, status)
