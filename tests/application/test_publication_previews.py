"""Every view that writes to the public log previews it with `publish`, or is listed here with a reason.

Calls are followed by name, within a module and through imports. Hooks are not followed.
"""

from __future__ import annotations

import ast
from collections.abc import Iterator
from functools import lru_cache

from support.code import ROOT, parsed

PACKAGE = ROOT / "micro_projects"
LOG = ("micro_projects.disclosure.log.writer", "disclose")
SEALED = "what is sealed or not drawn yet must not be seen before it counts"
SAID = "only a code, dates and a state become public, which the form says; a right with a deadline takes one step"
ALOUD = "said aloud in an open session before"
LISTED = "its own page lists the parts, the ground and both offices before"
LATER = "nothing is published yet: the notice D1 tells of it"
BUTTON = "one fixed sentence, which the button says"
BANK_DAY = "only the day on which the bank paid an already disclosed payment"
HELD = "the post may be held for review, and masking a held post publishes nothing"
LIVE = ("deliberation.council.live.views", "deliberation.council.motions.vote_views")
"""Live session actions: what they publish was already said aloud, and a preview would hold up the room."""
UNSHOWN = {
    "deliberation.discussion.comments.views.revise_post": HELD,
    "deliberation.discussion.questions.views.answer_post": HELD,
    "deliberation.viewpoints.answer_views.say": HELD,
    "deliberation.viewpoints.arguments.views.pick": HELD,
    "deliberation.viewpoints.arguments.views.write": HELD,
    "deliberation.council.paper_records.views.enter_record": "a dry run: the second attendee previews and publishes",
    "execution.on_screen.procurement.views.open_quotations": SEALED,
    "disclosure.notices.draw_views.enter_number": SEALED,
    "deliberation.council.minutes.views.enter_number": SEALED,
    "deliberation.council.minutes.views.name_lot": SEALED,
    "supervision.oversight.supervisors.supervision_views.lot": SEALED,
    "disclosure.objections.views._handle_decision_form": SEALED,
    "disclosure.objections.views._apply_step": SAID,
    "disclosure.objections.views.vote": SEALED,
    "disclosure.objections.list_views.acknowledge_together": SAID,
    "supervision.audits.audit_views.draw": "whoever saw what would be drawn could stop",
    "disclosure.objections.views.renew_objection": SAID,
    "proposals.author_views.revise_second": LATER,
    "disclosure.objections.views.appeal": SAID,
    "disclosure.objections.views.object_post": SAID,
    "disclosure.objections.views.enter_post": SAID,
    "disclosure.objections.views.identity": "nothing is published",
    "deliberation.forums.staff_views.prepare_draw": "codes are random: another draw would be shown than is made",
    "deliberation.forums.views.reply": "a resident's own answer: what is published is which code the lot names next",
    "neighbourhood.service_requests.reply_views.reply": SAID,
    "neighbourhood.views._send": SAID,
    "execution.money.funds.year.views.record_return": "only its three fields and a name are published, as the form says",
    "execution.money.bank.orders.views.send_order": LISTED,
    "execution.money.bank.statements.views.new_statement": BANK_DAY,
    "execution.money.bank.statements.views.match": BANK_DAY,
    "disclosure.views.letter_box": BUTTON,
    "disclosure.redactions.views.confirm_redaction": LISTED,
    "disclosure.redactions.views.decide_redaction": LISTED,
    "disclosure.redactions.views.appeal_redaction": SAID,
    "onboarding.views.found": LISTED,
    "onboarding.wizard.views.submit_wizard": LISTED,
    "execution.imported.upload_views.import_ledger": LISTED,
    "onboarding.handover.views.confirm_handover": LISTED,
    "onboarding.views.add": LISTED,
    "assisted_service.signature_sheet_views.sheet_post": LATER,
    "assisted_service.views.second": LATER,
    "assisted_service.joining_views.review_own_actions": LATER,
    "proposals.author_views.submit": LATER,
    "proposals.author_views.edit_post": LATER,
    "proposals.author_views.second": LATER,
    "proposals.author_views.second_for_post": LATER,
    "voting.codes.letter_views._issue_and_print": BUTTON,
}


@lru_cache
def modules() -> dict[str, ast.Module]:
    return {
        ".".join(path.relative_to(ROOT).with_suffix("").parts): parsed(path.relative_to(ROOT))
        for path in PACKAGE.rglob("*.py")
        if "demo" not in path.parts
    }


def imported(tree: ast.Module) -> dict[str, tuple[str, str]]:
    """Map each imported name to (module, attribute); the attribute is empty for a module."""
    found = {}
    for node in tree.body:
        if isinstance(node, ast.ImportFrom) and node.module:
            for alias in node.names:
                dotted = f"{node.module}.{alias.name}"
                found[alias.asname or alias.name] = (
                    (dotted, "") if dotted in modules() else (node.module, alias.name)
                )
    return found


@lru_cache
def graph() -> dict[tuple[str, str], set[tuple[str, str]]]:
    """Return the functions that each function refers to."""
    edges: dict[tuple[str, str], set[tuple[str, str]]] = {}
    for name, tree in modules().items():
        known = imported(tree)
        for node in tree.body:
            if isinstance(node, ast.FunctionDef):
                edges[name, node.name] = set(_referenced_functions(node, name, known))
    return edges


def _referenced_functions(
    node: ast.FunctionDef, module: str, known: dict[str, tuple[str, str]]
) -> Iterator[tuple[str, str]]:
    for child in ast.walk(node):
        if isinstance(child, ast.Name):
            yield known.get(child.id, (module, child.id))
        elif (
            isinstance(child, ast.Attribute) and isinstance(child.value, ast.Name) and child.value.id in known
        ):
            yield known[child.value.id][0], child.attr


@lru_cache
def find_publishing_functions() -> set[tuple[str, str]]:
    """Return every function that can write to the public log."""
    reached = {LOG}
    while True:
        more = {f for f, to in graph().items() if f not in reached and to & reached}
        if not more:
            return reached
        reached |= more


def views_within(transaction: str) -> set[str]:
    """Return the view functions that publish inside this kind of transaction."""
    found = set()
    for name, tree in modules().items():
        if not name.endswith(("views", "form_handling", "phone.submissions")):
            continue
        known = imported(tree)
        for node in tree.body:
            if (
                isinstance(node, ast.FunctionDef)
                and _opens_transaction(node, transaction)
                and set(_referenced_functions(node, name, known)) & find_publishing_functions()
            ):
                found.add(f"{name.removeprefix('micro_projects.')}.{node.name}")
    return found


def _opens_transaction(node: ast.FunctionDef, transaction: str) -> bool:
    """Return whether the transaction is opened here or passed on; `handle_form` defaults to `begin_write`."""
    return any(
        (isinstance(child, ast.Name) and child.id == transaction and isinstance(child.ctx, ast.Load))
        or (
            transaction == "begin_write"
            and isinstance(child, ast.Call)
            and isinstance(child.func, ast.Name)
            and child.func.id == "handle_form"
            and not any(keyword.arg == "within" for keyword in child.keywords)
        )
        for child in ast.walk(node)
    )


def test_views_that_publish_show_preview_unless_listed() -> None:
    unshown = {
        view for view in views_within("begin_write") if view not in UNSHOWN and not view.startswith(LIVE)
    }
    assert not unshown, "Pass within=publish (web/preview.py) to handle_form, or give the reason in UNSHOWN"


def test_call_graph_finds_known_publishing_views() -> None:
    shown = views_within("publish")
    for view in (
        "disclosure.views.report",
        "supervision.oversight.findings.views.raise_finding",
        "proposals.screening.views.decide",
    ):
        assert view in shown
    assert ("micro_projects.execution.on_screen.acceptance.actions", "accept") in find_publishing_functions()
