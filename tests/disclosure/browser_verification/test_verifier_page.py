"""The verification page's assets: one script, one file, both languages and unmodified vendored code."""

from __future__ import annotations

import hashlib
import json
import re
from base64 import b64decode

import pytest

from micro_projects.disclosure.browser_verification import assets as browser_verification_assets
from micro_projects.disclosure.browser_verification.messages import FOR_THE_SCRIPT, WORDS
from micro_projects.kernel.tlog import note
from support.code import ROOT

KEY = bytes(range(32))


def test_printed_verification_url_has_documented_format() -> None:
    url = browser_verification_assets.address(
        "https://example.cn/", "QH", 17, b"\x01" * 32, 40, b"\x02" * 32, KEY
    )
    digest = hashlib.sha256(KEY).hexdigest()
    assert url == f"https://example.cn/v/QH/17#h={'01' * 32}&s=40&r={'02' * 32}&k={digest[:32]}"
    assert browser_verification_assets.fingerprint(KEY) == note.fingerprint(KEY).replace(" ", "")


def test_vendored_files_are_unchanged() -> None:
    rows = re.findall(
        r"^\| `([^`]+)` .*`([0-9a-f]{64})` \|$", (ROOT / "static/vendor/README.md").read_text(), re.M
    )
    kept = {path.name for path in (ROOT / "static" / "vendor").glob("*.js")}
    assert {name for name, _ in rows} == kept
    assert browser_verification_assets.ED25519 in kept
    for name, digest in rows:
        assert hashlib.sha256((ROOT / "static" / "vendor" / name).read_bytes()).hexdigest() == digest
    assert "MIT" in (ROOT / "static" / "vendor" / "noble-ed25519-LICENSE").read_text()


def test_script_bundles_every_module_without_duplicate_names() -> None:
    modules = {path.stem for path in (ROOT / "static" / "js" / "checking").glob("*.js")}
    assert modules == set(browser_verification_assets.MODULES)
    script = browser_verification_assets.script()
    assert not re.search(r"^(import|export)\b", script.split("// ---- bytes ----")[1], re.M)
    names = re.findall(
        r"^(?:async )?(?:const|let|function|class) (\w+)", script.split("// ---- bytes ----")[1], re.M
    )
    assert len(names) > 40
    assert sorted(names) == sorted(set(names))


def test_the_script_has_no_static_fields_which_ios_14_cannot_read() -> None:
    assert not re.search(r"^ +static \w+( =|;)", browser_verification_assets.script(), re.M)


def test_script_messages_match_catalogue() -> None:
    script = browser_verification_assets.script().split("// ---- bytes ----")[1]
    outcomes = set(re.findall(r'(?:good|bad|open)\("(\w+)"', script))
    outcomes |= set(re.findall(r'Fault\("\w+", "(\w+)"', script))
    # `? good("a") : bad("b")` and the like are found above; states and verdicts are made of their parts
    used_keys = {f"is_{word}" for word in outcomes}
    used_keys |= {f"value_{label}" for label in re.findall(r'\["(\w+)", (?!")', script)}
    used_keys |= {f"value_{label}" for label in ("witness", "witnessUnknown")}
    steps = re.search(r"STEPS = \[(.*?)\]", script, re.S)
    assert steps
    used_keys |= {f"{what}_{step}" for step in re.findall(r"\w+", steps[1]) for what in ("title", "proves")}
    verdicts = {"same", "different", "undecided", "noPaper", "broken"}
    used_keys |= {f"verdict_{name}" for name in verdicts} | {f"verdict_{name}_more" for name in verdicts}
    used_keys |= {f"state_{name}" for name in ("good", "bad", "open", "waiting")} | {"by_browser", "by_page"}
    used_keys |= {f"ground_{name}" for name in ("personal", "statute", "court")}
    used_keys |= {f"office_{name}" for name in ("officer", "district")}
    used_keys |= set(re.findall(r'say\("(\w+)"', script))
    assert used_keys == set(FOR_THE_SCRIPT)
    assert (
        browser_verification_assets.get_messages("en").keys()
        == browser_verification_assets.get_messages("zh").keys()
    )
    assert not [
        word
        for word in browser_verification_assets.get_messages("en", script=False).values()
        if re.search("[\u3400-\u9fff]", word)
    ]


def test_standalone_page_is_complete_and_same_for_all_users(client) -> None:
    client.inspect = False
    answer = client.get("/check.html")
    client.set_cookie("lang", "en")
    again = client.get("/check.html")
    assert answer.data == again.data == browser_verification_assets.page_bytes()
    assert hashlib.sha256(answer.data).hexdigest() == browser_verification_assets.page_hash()
    assert client.get("/check.html", headers={"If-None-Match": answer.headers["ETag"]}).status_code == 304
    html = answer.get_data(as_text=True)
    assert not re.search(r"""(?:src|href|action)=|@import|url\(""", html.split("<script")[0])
    policy = re.search(r'http-equiv="Content-Security-Policy" content="([^"]+)"', html)
    assert policy
    allowed = policy[1].replace("&#39;", "'")
    assert answer.headers["Content-Security-Policy"] == f"{allowed}; frame-ancestors 'none'"
    assert "unsafe" not in allowed
    for tag, what in (("style", "style-src"), ('script type="module"', "script-src")):
        inside = re.search(rf"<{tag}>(.*?)</{tag.split()[0]}>", html, re.S)
        named = re.search(rf"{what} 'sha256-([^']+)'", allowed)
        assert inside
        assert named
        assert hashlib.sha256(inside[1].encode()).digest() == b64decode(named[1])


def test_script_is_served_with_permanent_caching(client) -> None:
    answer = client.get(f"/check.js?v={browser_verification_assets.script_hash()}")
    assert answer.get_data(as_text=True) == browser_verification_assets.script()
    assert "immutable" in answer.headers["Cache-Control"]
    assert "immutable" not in client.get("/check.js?v=older").headers["Cache-Control"]
    assert "".join(browser_verification_assets.script().split()) in "".join(
        browser_verification_assets.page_bytes().decode().split()
    )


@pytest.mark.founded
def test_verifier_page_opens_for_unknown_entry_but_not_unknown_log(client, founded) -> None:
    assert client.get("/v/QH/99999").status_code == 200
    assert client.get("/v/XX/0").status_code == 404
    page = client.get("/v/QH/0").get_data(as_text=True)
    assert browser_verification_assets.page_hash() in page
    assert WORDS["noScript"] in page
    assert "check-good" not in page
    withheld = json.loads(client.get("/disclosures/QH/0/withheld.json").data)
    assert withheld == {"log": "QH", "index": 0, "parts": {}}
    assert client.get("/log/QH/witnesses").data == b""
    assert client.get("/log/QH/witnesses").headers["Access-Control-Allow-Origin"] == "*"
