"""What check_server.py plays: a volunteer's commands, and the council's pages over HTTPS."""

from __future__ import annotations

import json
import re
import ssl
import sys
import time
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

import httpx
from throwaway_debian import DOMAIN, OTHER_DOMAIN, PREVIOUS_SOURCE, ROOT, S3, SFTP, SOURCE, Network, wait_for

sys.path.insert(0, str(ROOT / "tests"))

from builders import joining
from builders.pictures import picture
from micro_projects import __version__
from micro_projects.community.people.sign_in import two_step_rules
from support.walker import FormClient, Page

SCRIPT = "sh micro-projects/installers/server.sh"
UNPACK = f"rm -rf micro-projects && tar xf {SOURCE}"
PASSWORD = "一句好记的话，只有我知道"
ADMINISTRATOR = "陈一"
RESIDENT = "欧阳秀英"
VENUE = "三号楼活动室"
COUNCIL = {
    "members": "陈一\n林二\n黄三\n周四\n吴五",
    "admin": ADMINISTRATOR,
    "moderator": ADMINISTRATOR,
    "worker": "王工",
    "officer": "赵批",
    "district": "钱复",
    "finance": "孙财",
    "affairs": "李监",
    "auditor": "李监",
}
NEXT_VERSION = "99.0.0"
MIGRATION = """
from alembic import op
revision = "{revision:04d}"
down_revision = "{previous:04d}"
def upgrade():
    for statement in {statements!r}:
        op.execute(statement)
"""


class Browser(FormClient):
    """One person's browser, which trusts only the network's certificate authority."""

    def __init__(self, network: Network, domain: str = DOMAIN) -> None:
        trust = ssl.create_default_context(cafile=network.authority)
        self.client = httpx.Client(
            base_url=f"https://{domain}", verify=trust, trust_env=False, follow_redirects=True, timeout=120
        )

    def close(self) -> None:
        """Drop the cookies that end with the browser."""
        self.client.cookies.jar.clear_session_cookies()


@dataclass
class Council:
    """What the people hold outside the server, and the addresses of what they published."""

    phone: Browser
    two_step_secret: str
    last_step: int
    meeting: str
    photo: str


def report(text: str) -> None:
    """Print what has just been shown."""
    print(f"{time.strftime('%H:%M:%S')} ok  {text}", flush=True)


def fail_to_install(network: Network) -> None:
    """Make three mistakes, which must not hinder the installation that follows."""
    run = network.run_on_server
    run(f"{UNPACK} && mkdir /etc/caddy && touch /etc/caddy/Caddyfile")
    assert "another site" in run(f"{SCRIPT} install {DOMAIN}", exit_code=1)
    run("rm -r /etc/caddy && test ! -e /var/lib/micro-projects")
    assert "DNS does not know" in run(f"{SCRIPT} install unknown.test", exit_code=1)
    assert "No certificate" in run(f"{SCRIPT} install storage.test", exit_code=1)
    report("refused another site, an unknown domain and a domain that leads elsewhere")


def install(network: Network, archive: str) -> str:
    """Install a release with its own script, and return the setup code."""
    run = network.run_on_server
    output = run(f"tar xf {archive} && {SCRIPT} install {DOMAIN}")
    run("systemctl is-active micro-projects-backup.timer certbot.timer apt-daily-upgrade.timer")
    report(f"installed {read_release(network)} on {run('. /etc/os-release && echo $PRETTY_NAME').strip()}")
    return re.findall(r"setup code (\S+)", output)[0]


def read_release(network: Network) -> str:
    """Return the version in use, with the hash of its source."""
    return (network.disk / "opt/micro-projects").readlink().name


def set_up_council(network: Network, setup_code: str) -> Council:
    """Run the wizard, set up two-step verification, call a meeting, and admit a resident who posts a photo."""
    admin = Browser(network)
    admin.submit("/start", code=setup_code)
    page = admin.submit("/start/community", name="柳荫社区", budget="20万", preset="standalone")
    page = admin.submit(admin.submit(page, **COUNCIL), password=PASSWORD)
    secret, step = set_up_two_step(admin, page)
    joining.import_list(admin, [(RESIDENT, "5栋302")])
    phone = Browser(network)
    joining.confirm(admin, [joining.read_chat_line(phone.submit("/join", name=RESIDENT, household="5栋302"))])
    phone.get("/join/status")
    day = datetime.now(UTC).date() + timedelta(days=7)
    meeting = admin.submit("/c/SQ-LY/sessions/new", starts_at=f"{day}T19:00", venue=VENUE).path
    upload = {"photo": ("photo.jpg", picture(), "image/jpeg")}
    page = phone.submit("/c/SQ-LY/matters/new", files=upload, text="路灯不亮", dangerous="no")
    council = Council(phone, secret, step, meeting, re.findall(r"/files/[\w-]+/\d+", page.text)[0])
    check_people(network, council)
    report("set up a council over HTTPS, with two-step verification, a meeting, a resident and a photo")
    return council


def set_up_two_step(admin: Browser, page: Page) -> tuple[str, int]:
    """Enrol an authenticator on this page; return its secret and the time step that was used."""
    secret = page.form(names=frozenset({"secret"})).values["secret"][0]
    step = int(time.time()) // two_step_rules.SECONDS
    admin.submit(page, password=PASSWORD, code=two_step_rules.code(secret, step))
    return secret, step


def sign_in_administrator(network: Network, council: Council, domain: str = DOMAIN) -> Browser:
    """Sign in with the password and an unused code."""
    admin = Browser(network, domain)
    page = admin.submit("/sign-in", login="admin", password=PASSWORD)
    wait_for("the next code", lambda: time.time() // two_step_rules.SECONDS > council.last_step)
    council.last_step = int(time.time()) // two_step_rules.SECONDS
    admin.submit(page, code=two_step_rules.code(council.two_step_secret, council.last_step))
    return admin


def check_people(network: Network, council: Council) -> None:
    """The phone is still signed in, the meeting and photo are there, and the administrator can read names."""
    council.phone.close()
    assert Page(council.phone.client.get("/account")).path == "/account"
    assert Page(Browser(network).client.get("/account")).path != "/account"
    assert VENUE in council.phone.get(council.meeting).text
    assert council.phone.client.get(council.photo).headers["Content-Type"].startswith("image/")
    assert RESIDENT in sign_in_administrator(network, council).get("/c/SQ-LY/roll").text


def check_health(network: Network, domain: str = DOMAIN) -> None:
    """The site is ready. `doctor` may find unannounced holidays, and no activated account to answer the resident."""
    wait_for("/readyz", lambda: Browser(network, domain).client.get("/readyz").status_code == 200)
    findings = json.loads(network.run_on_server("micro-projects doctor --json --files 2>/dev/null || true"))
    assert all(found["check"] == "holidays" or "step matter.answer" in found["what"] for found in findings), (
        findings
    )


def verify_log(network: Network, earlier: bytes = b"") -> bytes:
    """Verify every entry, and that the log extends an earlier checkpoint; return the newest checkpoint."""
    client = Browser(network).client
    newest = client.get(f"/log/{client.get('/log').json()[-1]['id']}/checkpoint").content
    (network.disk / "var/tmp/earlier").write_bytes(earlier or newest)
    (network.disk / "var/tmp/newest").write_bytes(newest)
    network.run_on_server(
        "chmod a+r /var/tmp/earlier /var/tmp/newest && SSL_CERT_DIR=/etc/ssl/certs micro-projects verify "
        f"https://{DOMAIN} --lang en --at-least /var/tmp/earlier --at-least /var/tmp/newest"
    )
    return newest


def read_sheet(output: str) -> list[str]:
    """Return the four lines of a printed recovery sheet."""
    return re.findall(r"^[1-4]\. .*\n +(.*)", output, re.M)


def back_up(network: Network) -> list[str]:
    """Back up to SFTP and hand over to S3; return the sheet in use."""
    run = network.run_on_server
    assert "password is wrong" in run("micro-projects-server offsite", *S3[:2], "wrong", exit_code=1)
    old_sheet = read_sheet(run("micro-projects-server offsite", *SFTP))
    assert list(network.folder.glob("sftp/home/*/backups/*/snapshots/*"))
    report("backed up to SFTP")
    # The volunteer types the new passphrase back from the screen.
    typist = r"""timeout 300 sh -c "until grep -sE '^ +(\w{4}-){5}\w{4}$' screen; do sleep 1; done" """
    output = run(f"{{ cat; {typist}; }} | micro-projects-server offsite >screen; cat screen", "yes", *S3)
    sheet = read_sheet(output)
    assert "old copies are deleted" in output, output
    assert sheet[3] != old_sheet[3]
    assert not list(network.folder.glob("sftp/home/*/backups/*/data/*/*"))
    report("handed over to S3 with a new sheet; the old repository is empty")
    return sheet


def run_nightly_job(network: Network) -> None:
    """Start what the timer starts, and wait for the off-site copy."""
    run = network.run_on_server
    mark = network.disk / "var/lib/micro-projects/last_offsite_copy"
    copied_at = mark.stat().st_mtime
    run("systemctl is-active micro-projects-backup.timer && systemctl start micro-projects-backup")
    wait_for("the nightly copy", lambda: mark.stat().st_mtime > copied_at)
    run("micro-projects-server sheet && ! systemctl is-failed micro-projects-offsite")
    report("the nightly job sent a copy")


def renew_and_repair(network: Network, council: Council) -> None:
    """Renew the certificate, reboot and run the installer again."""
    certificate = network.disk / "var/lib/micro-projects/certificate.pem"
    first_certificate = certificate.read_text(encoding="utf-8")
    network.run_on_server("certbot renew --force-renewal --no-random-sleep-on-renew")
    assert certificate.read_text(encoding="utf-8") != first_certificate
    network.shut_down()
    network.boot()
    check_health(network)
    assert "The site is running" in network.run_on_server(f"{SCRIPT} install {DOMAIN}")
    assert "site in use" in network.run_on_server(f"{SCRIPT} restore", exit_code=1)
    check_people(network, council)
    report("renewed the certificate, rebooted, and ran the installer again")


def restore_in_place(network: Network, council: Council) -> None:
    """Have a count's backup start the nightly job, ruin the database, and restore twice on the same server."""
    run, home = network.run_on_server, "/var/lib/micro-projects"
    mark = network.disk / home[1:] / "last_offsite_copy"
    copied_at = mark.stat().st_mtime
    run(f"runuser -u micro-projects -- mkdir -p {home}/after-count/0")  # so old that the server deletes it
    wait_for("the copy after a count", lambda: mark.stat().st_mtime > copied_at)
    run(
        f"systemctl stop micro-projects && rm -f {home}/*.sqlite3-* && shred -s 8192 {home}/micro-projects.sqlite3"
    )
    assert "--replace" in run("micro-projects-server restore", exit_code=1)
    for _ in range(2):  # the second time, the site is running
        assert "The site is back" in run("micro-projects-server restore --replace")
        check_health(network)
    assert len(list((network.disk / home[1:] / "set-aside").iterdir())) == 2
    check_people(network, council)
    report("a count's backup was sent; restored a ruined database in place, twice, and nobody enrolled again")


def restore(network: Network, council: Council, sheet: list[str]) -> None:
    """Wipe the server, and restore with nothing but the sheet and the software."""
    settings = network.disk / "etc/micro-projects/environment"
    secret = re.findall(r"(?m)^MICRO_PROJECTS_SECRET_KEY=(\w+)", settings.read_text(encoding="utf-8"))[0]
    network.replace_server()
    # Two programs ask in turn. From a pipe, unlike a terminal, the first would read the second's answer too.
    output = network.run_on_server(f"{UNPACK} && script -qec '{SCRIPT} restore' /dev/null", *sheet, "none")
    admin = Browser(network)
    page = admin.submit("/activate", code=re.findall(r"(?m)^  (\S+)  admin ", output)[0])
    admin.submit(page, password=PASSWORD)
    council.two_step_secret, council.last_step = set_up_two_step(admin, admin.get("/account/two-step"))
    assert secret not in settings.read_text(encoding="utf-8")
    check_health(network)
    check_people(network, council)
    network.run_on_server("micro-projects-server backup")
    report(
        "wiped and restored under a new secret: the administrator enrolled again; names and the phone work"
    )


def prepare_release(network: Network, *statements: str) -> None:
    """Unpack the source as a later release, whose one migration runs these statements."""
    network.run_on_server(UNPACK)
    source = network.disk / "root/micro-projects"
    package = source / "micro_projects/__init__.py"
    package.write_text(
        package.read_text(encoding="utf-8").replace(__version__, NEXT_VERSION), encoding="utf-8"
    )
    previous = max(int(path.name[:4]) for path in source.glob("migrations/versions/[0-9]*.py"))
    migration = MIGRATION.format(revision=previous + 1, previous=previous, statements=statements)
    (source / f"migrations/versions/{previous + 1:04d}_check.py").write_text(migration, encoding="utf-8")


def roll_back(network: Network, council: Council) -> None:
    """Try to upgrade to a release that damages the data."""
    run = network.run_on_server
    release = read_release(network)
    read_signed = "cat /var/lib/micro-projects/keys/log-*.checkpoint"
    signed = run(read_signed)
    prepare_release(network, "UPDATE account SET epoch = epoch + 1", "CREATE TABLE stray (id INTEGER)")
    assert "its data are back" in run(f"{SCRIPT} upgrade", exit_code=1)
    assert read_release(network) == release
    check_health(network)
    check_people(network, council)
    assert run(read_signed) == signed
    report(f"went back to {release} from a release that signed everybody out; nothing was signed")


def upgrade(network: Network, council: Council, version: str) -> None:
    """Upgrade to the unpacked source."""
    network.run_on_server(f"{SCRIPT} upgrade")
    assert version in network.run_on_server("micro-projects --version")
    check_health(network)
    check_people(network, council)
    report(f"upgraded to {read_release(network)}")


def move_domain(network: Network, council: Council) -> None:
    """Give the site another domain."""
    network.run_on_server(f"micro-projects-server install {OTHER_DOMAIN}", "yes")
    check_health(network, OTHER_DOMAIN)
    assert RESIDENT in sign_in_administrator(network, council, OTHER_DOMAIN).get("/c/SQ-LY/roll").text
    report("moved to another domain")


def play_new_site(network: Network) -> None:
    """Play the whole life of a site that begins with this release."""
    fail_to_install(network)
    council = set_up_council(network, install(network, SOURCE))
    sheet = back_up(network)
    run_nightly_job(network)
    renew_and_repair(network, council)
    restore_in_place(network, council)
    restore(network, council, sheet)
    prepare_release(network, "SELECT 1")
    upgrade(network, council, NEXT_VERSION)
    move_domain(network, council)


def play_old_site(network: Network) -> None:
    """Upgrade a site of the previous release, and restore both releases' copies with its first sheet."""
    council = set_up_council(network, install(network, PREVIOUS_SOURCE))
    checkpoint = verify_log(network)
    sheet = read_sheet(network.run_on_server("micro-projects-server offsite", *SFTP))
    copies = network.folder / "sftp/home" / SFTP[1] / "backups" / sheet[0].rpartition("/")[2] / "snapshots"
    old_copies = set(copies.iterdir())
    roll_back(network, council)
    network.run_on_server(UNPACK)
    upgrade(network, council, __version__)
    verify_log(network, checkpoint)
    run_nightly_job(network)
    assert set(copies.iterdir()) > old_copies
    restore(network, council, sheet)
    verify_log(network, checkpoint)
    for copy in set(copies.iterdir()) - old_copies:  # as if the server had been lost before the upgrade
        copy.unlink()
    restore(network, council, sheet)
    verify_log(network, checkpoint)
    report("the old sheet restored both releases' copies; the log always extended its old checkpoint")


def play_story(network: Network) -> None:
    """A failed step ends the check; commands.log has every command's output."""
    play_new_site(network)
    network.replace_server()
    play_old_site(network)
    print("The server check passed.")
