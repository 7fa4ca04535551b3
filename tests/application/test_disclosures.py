"""Every kind of disclosure is documented, has a schema, and has a label for each key and code."""

from __future__ import annotations

import ast
import json
import re
from collections.abc import Iterator
from typing import Any

import jsonschema_rs
import pytest

from micro_projects.execution.project import disclosure_actions as project_disclosure_actions
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.kernel.disclosure import (
    DisclosureKind,
    Fact,
    Facts,
    Kinds,
    disclosure_codes,
    disclosure_facts,
)
from micro_projects.proposals.proposal import transitions as proposal_transitions
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL
from micro_projects.registry import modules
from micro_projects.web.i18n.locale import in_english
from scripts import disclosures
from support.code import files, nodes
from support.disclosure_check import FORMS, SCHEMAS, faults
from support.former import FORMER

pytestmark = pytest.mark.fast

KINDS = [kind for module in modules("disclosures") for kind in module.KINDS]
CODES = sorted(kind.code for kind in KINDS)
MAKE = "run: .venv/bin/python scripts/disclosures.py"


def schema(code: str) -> dict[str, Any]:
    loaded: dict[str, Any] = json.loads((SCHEMAS / f"{code}.json").read_text())
    return loaded


def test_disclosure_kinds_and_schemas_match_one_to_one() -> None:
    assert len(CODES) == len(set(CODES))
    assert {path.stem for path in SCHEMAS.glob("*.json")} == {*CODES, *FORMS}, MAKE


def test_unknown_or_duplicate_disclosure_kind_raises() -> None:
    kinds = Kinds()
    kinds.register(DisclosureKind("a.b", "甲", "乙"))
    assert kinds["a.b"].name == "甲"
    with pytest.raises(LookupError):
        kinds["a.c"]
    with pytest.raises(ValueError):
        kinds.register(DisclosureKind("a.b", "丙", "乙"))


def walk_subschemas(node: Any, key: str = "") -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield every nested schema with its property name."""
    if isinstance(node, list):
        for item in node:
            yield from walk_subschemas(item, key)
    elif isinstance(node, dict):
        yield key, node
        for word, inner in node.items():
            if word in ("properties", "$defs"):
                for name, subschema in inner.items():
                    yield from walk_subschemas(subschema, name if word == "properties" else "")
            elif word in ("items", "oneOf", "anyOf", "additionalProperties"):
                yield from walk_subschemas(inner, key)


@pytest.mark.parametrize("code", [*CODES, *FORMS])
def test_schema_is_valid_closed_and_bilingual(code: str) -> None:
    root = schema(code)
    jsonschema_rs.meta.validate(root)
    assert root["$id"] == f"urn:micro-projects:schema:{code}"
    for _key, subschema in walk_subschemas(root):
        if "properties" in subschema:
            assert subschema.get("additionalProperties") is False, subschema.get("title")
            assert set(subschema.get("required", ())) <= set(subschema["properties"])
            unnamed = [
                name
                for name, inner in subschema["properties"].items()
                if name != "part" and "title" not in inner
            ]
            assert not unnamed, f"Give these a title in docs/schemas/{code}.json"
        for text in (subschema.get("title"), subschema.get("description")):
            if isinstance(text, str):
                assert re.search("[\u4e00-\u9fff].* / .*[A-Za-z]", text), (
                    f"Write {text!r} as 中文 / English in docs/schemas/{code}.json"
                )


def test_every_schema_key_and_code_has_display_label(app) -> None:
    silent = set()
    labels = disclosure_codes
    for code in CODES:
        root = schema(code)
        for key, subschema in walk_subschemas(root):
            silent |= {
                f"{code}: {name}"
                for name in subschema.get("properties", ())
                if name not in {*disclosure_facts.labels, "part"}
            }
            choices = subschema.get("oneOf", [])
            codes = [c["const"] for c in choices if isinstance(c, dict) and isinstance(c.get("const"), str)]
            codes += [c for c in subschema.get("enum", ()) if isinstance(c, str)]
            silent |= {f"{code}: {key}={value}" for value in codes if not labels.word(key, value, code)}
        if code == "notice.C1":
            silent = {
                line for line in silent if "notice.C1: " not in line or "=" in line
            }  # its table has its own labels
    assert not silent, "Label keys in the kind's facts, and codes in CODES, in the package's disclosures.py"


def test_generated_disclosure_docs_are_up_to_date() -> None:
    pages = disclosures.pages()
    assert {path for path in pages if not path.exists() or path.read_text() != pages[path]} == set(), MAKE


@pytest.mark.parametrize(
    ("key", "limit"),
    [("notice_days.D1", "5 working days"), ("notice_days.E8", "1 working day"), ("pay_days", "30 days")],
)
def test_reference_gives_each_limit_in_the_unit_of_its_rule(key: str, limit: str) -> None:
    assert disclosures.describe_limit(key) == f"{limit} (`{key}`)"


def test_schemas_have_every_declared_fact() -> None:
    assert [path.name for path in disclosures.schemas()] == [], MAKE


def test_new_kind_gets_a_schema_from_its_facts() -> None:
    facts = {"hours": Fact("时间", "prose"), "fee": Fact("费用", "money"), "free": Fact("免费", "flag")}
    kind = DisclosureKind("a.b", "甲", "乙", facts=facts)
    english = {"甲": "A", "乙": "B", "时间": "Hours", "费用": "Fee", "免费": "Free"}
    made = disclosures.complete_schema({}, kind, english)
    assert made["properties"]["hours"]["title"] == "时间 / Hours"
    assert jsonschema_rs.is_valid(made, {"hours": {"part": "said-1"}, "fee": 300, "free": False})
    assert not jsonschema_rs.is_valid(made, {"fee": "3"})
    assert not jsonschema_rs.is_valid(made, {"other": 1})


def test_kind_may_relabel_a_shared_fact_but_not_reformat_it() -> None:
    facts, kind = Facts(), DisclosureKind("a.b", "甲", "乙")
    facts.register({"paid": Fact("已付", "money")})
    facts.register({"paid": Fact("已拨付")}, kind)
    assert (facts.labels, facts.labels_at) == ({"paid": "已付"}, {"a.b": {"paid": "已拨付"}})
    with pytest.raises(ValueError, match="choose another key"):
        facts.register({"paid": Fact("已付", "flag")}, kind)
    with pytest.raises(ValueError, match="is called"):
        facts.register({"paid": Fact("付讫")})


def test_every_disclosure_kind_is_used_in_source() -> None:
    """A kind is matched by its code, or by the prefix of a computed one (``f"money.{act}"``)."""
    strings = set()
    for path in files(".py", under=("micro_projects",)):
        if path.name != "disclosures.py":
            for node in nodes(path):
                if isinstance(node, ast.Constant) and isinstance(node.value, str):
                    strings.add(node.value)
    first = {word for word in strings if re.fullmatch(r"[a-z]+\.", word)}
    silent = [
        c
        for c in CODES
        if c not in strings and not (c.partition(".")[0] + "." in first and c.partition(".")[2] in strings)
    ]
    silent = [code for code in silent if f"the disclosure {code}" not in FORMER]
    assert not silent, "Nothing discloses these kinds: pass each code to disclose_about"


# Transitions that another kind of entry reports.
PROPOSAL_TOLD_BY = {
    "submit": "notice.D1",
    "pool": "notice.D1",
    "admit": "notice.D1",
    "second": "notice.D1",
    "fail_seconding": "notice.D1",
    "screen_in": "notice.D1",
    "screen_out": "notice.D1",
    "readmit": "notice.D1",
    "skip_seconding": "notice.D1",
    "lose_seconds": "notice.D1",
    "send_back": "prior_review.recorded",
    "advance": "notice.D2",
    "not_advance": "session.minutes",
    "refer": "session.minutes",
    "ballot": "round.frozen",
    "select": "round.counted",
    "not_fund": "round.counted",
    "void": "round.voided",
    "approve": "proposal.approved",
    "refuse": "proposal.refused",
    "withdraw": "proposal.withdrawn",
    "urge": "notice.E8",
    "stop": "objection.decided",
    "ratify": "session.minutes",
    "not_ratify": "session.minutes",
}
PROJECT_TOLD_BY = {
    "fund": "money.commit",
    **dict.fromkeys(("import_funded", "import_contracted", "import_executing"), "money.opening"),
    "procure": "project.invite",
    "withdraw_invitation": "project.quotations_void",
    "contract": "money.contract",
    "start": "project.start",
    "suspend": "project.suspend",
    "resume": "project.resume",
    "request_acceptance": "project.acceptance_requested",
    "rectify": "project.rectify",
    "rectified": "project.rectified",
    "begin_settling": "project.account_drafted",
    "accept": "notice.E3",
    "settle": "notice.E4",
    "close": "notice.E5",
    "close_with_reservations": "notice.E5",
    "terminate": "project.terminated",
    **{step.act: "project.moved" for step in PROJECT.steps if step.act.startswith("paper_")},
}


def test_every_proposal_and_project_transition_is_disclosed() -> None:
    for machine, stepped, told_by in (
        (PROPOSAL, proposal_transitions.STEPPED, PROPOSAL_TOLD_BY),
        (PROJECT, project_disclosure_actions.MOVED, PROJECT_TOLD_BY),
    ):
        assert {step.act for step in machine.steps} == set(stepped) | set(told_by)
        assert not set(stepped) & set(told_by)
        assert set(told_by.values()) <= set(CODES)


def test_schema_rejects_unknown_missing_and_mistyped_fields() -> None:
    good = {"reason": "换了承接单位", "resume_on": "2026-05-06"}
    assert not faults("project.suspend", good)
    assert faults("project.suspend", good | {"name": "张三丰"})
    assert faults("project.suspend", {})
    assert faults("money.open", {"cycle": "FT-LH-2026", "postings": [{"fen": "3"}]})


def test_generated_docs_do_not_use_button_translations() -> None:
    translations = disclosures.english()
    assert (translations["更正"], translations["不同意"]) == ("Correction", "Disagree")


@pytest.mark.parametrize("kind", ["committee.set", "partner.signed"])
def test_term_end_label_says_date_is_exclusive(app, kind: str) -> None:
    assert "当日起失效" in disclosure_facts.labels_at[kind]["until_on"]


def test_related_firm_and_person_have_different_english_headings(inside) -> None:
    assert in_english(disclosure_facts.labels_at["tied"]["name"]) != in_english(
        disclosure_facts.labels["person"]
    )
