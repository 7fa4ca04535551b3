"""A batch whose small proposals are deliberated in an open discussion."""

from builders.objections import Objecting
from builders.proposals import TEXT
from builders.simplified import Batch
from micro_projects.deliberation.council.convening.actions import due_motions
from micro_projects.deliberation.council.summaries import queries
from support.lookups import list_own_steps

URL = "/c/FT-LH/2026/summary"
SUMMARY = "多数居民赞成；有人担心噪音，答复是改在下午。"


class DiscussedBatch(Batch):
    def open_pair(self, second_author="resident02"):
        """Take two small proposals to the moment at which D1 takes effect."""
        tea, seats = self.review(), self.review(TEXT, second_author)
        self.close_window()
        self.clear_notice(tea, "D1")
        return tea, seats

    def summarise(self, login="moderator", status=303, text=SUMMARY):
        return Objecting(self).sends(login, URL, status, text=text)

    def request_session(self, login, status=303):
        return Objecting(self).sends(login, f"{URL}/request-session", status)

    def read(self, login, url=URL):
        return Objecting(self).browser(login).get(url).text

    def list_statuses(self):
        return [row.status for row in queries.list_open_proposals(self.cycle, self.now)]

    def list_tasks(self, login):
        return [task.what for task in list_own_steps(self.as_(login), self.now, ["council_summaries"])]

    def list_motions(self):
        return [motion.purpose for motion in due_motions(self.cycle.place_id, self.now)]
