"""Plausible input for any form, chosen from what the page says about each field."""

from __future__ import annotations

import io
import re
from dataclasses import dataclass
from datetime import datetime, timedelta
from random import Random

from PIL import Image

from micro_projects.demo.simulation.answers import Files, format_minute
from micro_projects.demo.simulation.pages import Field, Form
from micro_projects.demo.snapshot import PASSWORD

_SENTENCES = (
    "已到现场核对，情况属实，请予办理。",
    "东门台阶的扶手松动了，老人上下不方便。",
    "录入时写错了，现按纸质原件更正。",
    "居民反映夜间照明不够，希望尽快处理。",
)
_PHRASES = ("东门小广场", "南门长椅", "社区活动室", "北区花坛")
_TEXTS = {
    "phone|contact|called": ("13800138000", "13900139000"),
    "mail": ("resident@example.org",),
    "national_id": ("11010519491231002X",),
    "credit_code": ("91440300MA5F00001C",),
    "household": ("1栋101", "2栋305"),
    "login": ("lianhua2026", "xiaoqu88"),
    "estimate|price": ("3000", "4800", "60000"),
    "items|breakdown": ("人工和材料，项，1，3000",),
    "pasted|names": ("周小兰 3栋201\n吴大成 3栋202",),
    "party|seller|holder|organisation|issuer": ("何记工程队", "街坊商店"),
    "(.*_)?(number|code)|voucher|serial|reference|heard": ("20260417", "352614", "407"),
}
"""By a pattern for the end of a field's name."""
_PERSON_FIELD = re.compile("(.*_)?name|resident|signed_by|given_by|leader|owner|representative|who")
_DAYS_AHEAD = {
    "date": (0, 0, 0, 0, -1, -3, 10, 30),
    "datetime-local": (0, -1, 5, 10),
    "month": (0,),
    "time": (0,),
}
_NOT_TYPED = ("hidden", "submit", "button", "reset")


@dataclass(slots=True)
class Typist:
    """Fills in forms. `names` are people whom the site knows."""

    rng: Random
    names: list[str]

    def fill(self, form: Form, now: datetime) -> tuple[dict[str, list[str]], Files]:
        """Answer what is required or marked as wrong, and some of the rest. Now and then, change a suggestion."""
        fields = self._list_visible(form)
        wrong = _find_wrong_names(form)
        is_refused = bool(form.page.root.find_class("errors"))
        share = self.rng.choice((0, 0, 0.3) if wrong else (0.3, 1) if is_refused else (0, 0.3, 1))
        chosen = {
            field.name
            for field in fields
            if field.name in wrong
            or (
                not any(field.values)
                and (field.required or field.kind in ("radio", "password") or self.rng.random() < share)
            )
        }
        suggested = [field.name for field in fields if any(field.values)]
        if suggested and not wrong and self.rng.random() < (0.8 if is_refused else 0.5):
            chosen.add(self.rng.choice(suggested))
        optional = [field.name for field in fields if any(field.values) and not field.required]
        cleared = {name for name in optional if name in wrong and self.rng.random() < 0.4}
        values: dict[str, list[str]] = {}
        files: Files = {}
        for name, field in form.fields.items():
            if field.kind == "file":
                files |= {name: self._make_upload(field)} if name in chosen else {}
            elif field.kind != "submit" and name not in cleared:
                values[name] = self._answer(field, now) if name in chosen else field.values
        return values, files

    def _list_visible(self, form: Form) -> list[Field]:
        """Return the fields that somebody sees who opens at most one of the form's folded parts."""
        folded = form.element.xpath(
            ".//details[not(@open)][not(ancestor::details[not(@open)][ancestor::form])]"
        )
        opened = self.rng.choice([None, *folded, *folded])
        unseen = {name for part in folded if part is not opened for name in part.xpath(".//@name")}
        return [
            field
            for name, field in form.fields.items()
            if name not in unseen and field.kind not in _NOT_TYPED and "readonly" not in field.attributes
        ]

    def _answer(self, field: Field, now: datetime) -> list[str]:
        rng, choices = self.rng, [value for value in field.choices if value]
        if field.kind == "checkbox" or "multiple" in field.attributes:
            if len(choices) == 1:
                return [] if field.values and not field.required else choices
            return rng.sample(choices, rng.choice((min(1, len(choices)), len(choices))))
        if field.kind in ("radio", "select"):
            return choices and [rng.choice((choices[0], rng.choice(choices)))]
        return [self._write(field, now)]

    def _write(self, field: Field, now: datetime) -> str:
        rng, attributes = self.rng, field.attributes
        if field.kind in _DAYS_AHEAD:
            at = format_minute(now + timedelta(days=rng.choice(_DAYS_AHEAD[field.kind])))
            text = {"date": at[:10], "month": at[:7], "time": at[11:]}.get(field.kind, at)
            return min(max(text, attributes.get("min", "")), attributes.get("max", text))
        if field.kind == "password":
            return PASSWORD
        name = field.name.rpartition("-")[2]
        for pattern, texts in _TEXTS.items():
            if re.fullmatch(pattern, name):
                return rng.choice(texts)
        if field.kind == "number" or attributes.get("inputmode") in ("decimal", "numeric"):
            return self._write_number(field)
        if _PERSON_FIELD.fullmatch(name):
            return rng.choice(self.names)
        return rng.choice(_SENTENCES if field.kind == "textarea" or "reason" in name else _PHRASES)

    def _write_number(self, field: Field) -> str:
        """Lower a suggested figure a little, or else give a small count or sum."""
        suggested = re.match(r"\d+", "".join(field.values[:1]).replace(",", ""))
        if suggested and int(suggested[0]) > 1:
            number = int(suggested[0]) * 9 // 10
        else:
            is_sum = field.attributes.get("inputmode") == "decimal"
            number = self.rng.choice((3, 300, 1200, 3000) if is_sum else (1, 2, 5, 12))
        least, most = (float(field.attributes.get(limit) or number) for limit in ("min", "max"))
        return f"{min(max(number, least), max(least, most)):.0f}"

    def _make_upload(self, field: Field) -> tuple[str, bytes, str]:
        """Return a list where only tables are taken, or else a photograph unlike any other."""
        accepted = field.attributes.get("accept", "")
        if "csv" in accepted and "image" not in accepted:
            return "list.csv", "姓名,房号\n周小兰,3栋201\n".encode(), "text/csv"
        file = io.BytesIO()
        Image.frombytes("L", (16, 12), self.rng.randbytes(16 * 12)).resize((64, 48)).save(file, "JPEG")
        return "photo.jpg", file.getvalue(), "image/jpeg"


def _find_wrong_names(form: Form) -> set[str]:
    return set(form.element.xpath(".//*[contains(concat(' ', @class, ' '), ' wrong ')]//@name"))
