"""Queries on moderation reviews: their reports, decisions and appeals, and who may decide them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.deliberation.moderation import hookspecs, post_queries, rules
from micro_projects.deliberation.moderation.models import (
    Contribution,
    InterimHiding,
    ModerationAppeal,
    ModerationDecision,
    ModerationReview,
    Report,
)
from micro_projects.deliberation.moderation.rules import NO_REVIEW, NO_WORDS, ContributionText
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.tasks import MOST
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.photos.queries import list_photos


def get_contribution(token: str) -> tuple[Contribution, ContributionText]:
    row = require_found(db.session.scalar(select(Contribution).where(Contribution.token == token)), NO_WORDS)
    return row, get_contribution_text(row.kind, row.said_id)


def get_post_key(token: str) -> rules.PostKey:
    """Return the post named by a contribution's token or a public post's. Raises `Refused` (404) otherwise."""
    if key := rules.parse_post_token(token):
        require(post_queries.is_public(key), NO_WORDS)
        return key
    row = require_found(db.session.scalar(select(Contribution).where(Contribution.token == token)), NO_WORDS)
    return rules.PostKey(row.kind, row.said_id)


def get_contribution_text(kind: str, said_id: int) -> ContributionText:
    if not hookspecs.get_contributions.is_implemented(kind):
        post = post_queries.get_post(kind, said_id)
        return ContributionText(post.author_id, post.text, post.url, post.place_id, post.path)
    texts: dict[int, ContributionText] = hookspecs.get_contributions(kind, [said_id])
    return require_found(texts.get(said_id), NO_WORDS)


def photo(kind: str, said_id: int) -> File | None:
    """Return the photo attached to a contribution (it is hidden along with the text), or None."""
    return (
        hookspecs.get_contribution_photo(kind, said_id)
        if hookspecs.get_contribution_photo.is_implemented(kind)
        else None
    )


def list_attachments(key: rules.PostKey) -> list[File]:
    """Return the files that belong to a post, or the file that is the post."""
    if key.kind == "proposal":
        return [file for _number, file in list_photos(key.said_id)]
    file = db.session.get(File, key.said_id) if key.kind == "file" else photo(*key)
    return [file] if file else []


def list_earlier_texts(review: ModerationReview, now_said: ContributionText) -> list[str]:
    """Return earlier texts that were reported or are still shown, unless `now_said` contains them."""
    if now_said.edition == 1 or not hookspecs.list_contribution_versions.is_implemented(review.kind):
        return []
    texts = [
        *hookspecs.list_contribution_versions(review.kind, review.said_id, review.edition),
        *_list_card_quotations(review),
    ]
    return [text for text in dict.fromkeys(texts) if clean_line(text) not in clean_line(now_said.text)]


def _list_card_quotations(review: ModerationReview) -> list[str]:
    """Return the post's passages that are quoted on the voters' argument card."""
    is_quotable = hookspecs.list_card_quotations.is_implemented(review.kind)
    return list(hookspecs.list_card_quotations(review.kind, review.said_id)) if is_quotable else []


def with_earlier_texts(review: ModerationReview, now_said: ContributionText) -> ContributionText:
    """Prepend the earlier reported or displayed versions; for a hidden post these are the originals."""
    if review.state in rules.MASKING and (originals := mask_queries.list_originals(review.token)):
        return now_said._replace(text="\n\n".join(originals))
    return now_said._replace(text="\n\n".join([*list_earlier_texts(review, now_said), now_said.text]))


def is_auditing(by: Actor, review: ModerationReview, now: datetime) -> bool:
    is_auditor = by.holds(frozenset({"auditor"}), review.path)
    return is_auditor and bool(hookspecs.check_audit_covers_place(by, review.path, now))


def review(token: str) -> ModerationReview:
    return require_found(
        db.session.scalar(select(ModerationReview).where(ModerationReview.token == token)), NO_REVIEW
    )


def by_id(review_id: int) -> ModerationReview:
    return db.session.get_one(ModerationReview, review_id)


def find_latest_review(kind: str, said_id: int) -> ModerationReview | None:
    query = select(ModerationReview).where(ModerationReview.kind == kind, ModerationReview.said_id == said_id)
    return db.session.scalar(query.order_by(ModerationReview.id.desc()).limit(1))


def my_report(review_id: int, person_id: int | None) -> Report | None:
    query = select(Report).where(Report.review_id == review_id, Report.reporter_id == person_id)
    return db.session.scalar(query)


def reports(review_id: int) -> Sequence[Report]:
    query = select(Report).where(Report.review_id == review_id)
    return db.session.scalars(query.order_by(Report.id).limit(MOST)).all()


def newest_reports(person_id: int, most: int) -> list[datetime]:
    query = select(Report.at).where(Report.reporter_id == person_id)
    return list(db.session.scalars(query.order_by(Report.at.desc()).limit(most)))


def reporters(review_id: int) -> set[int]:
    """Return the person ids of a review's reporters. They must never be displayed."""
    return set(db.session.scalars(select(Report.reporter_id).where(Report.review_id == review_id)))


def has_known_reporter(review_id: int, excluding: Collection[int]) -> bool:
    """Return whether somebody reported a post while signed in. A visitor could be anybody, even its reviewer."""
    query = select(Report.id).join(Account, Account.person_id == Report.reporter_id)
    query = query.where(Report.review_id == review_id, Report.reporter_id.not_in(excluding))
    return db.session.scalar(query.limit(1)) is not None


def decisions(review_id: int) -> dict[bool, ModerationDecision]:
    """Return a review's decisions: key False holds the initial decision, key True the decision on appeal."""
    rows = db.session.scalars(select(ModerationDecision).where(ModerationDecision.review_id == review_id))
    return {row.on_appeal: row for row in rows}


def find_interim_hiding(review_id: int) -> InterimHiding | None:
    """Return the hiding that preceded a review's decision, or None."""
    return db.session.get(InterimHiding, review_id)


def is_reversible(token: str) -> bool:
    """Return whether a review awaits a decision or can still be appealed."""
    state = db.session.scalar(select(ModerationReview.state).filter_by(token=token))
    return state is not None and state not in rules.MACHINE.finals


def has_hidden_before(person_id: int, key: rules.PostKey, edition: int) -> bool:
    """Return whether a person has already hidden this edition of a post, in the interim or by a decision."""
    hid = select(InterimHiding.review_id).where(InterimHiding.by_id == person_id)
    decided = select(ModerationDecision.review_id).filter_by(by_id=person_id, outcome="hide")
    query = select(ModerationReview.id).filter_by(kind=key.kind, said_id=key.said_id, edition=edition)
    return db.session.scalar(query.where(ModerationReview.id.in_(hid.union(decided))).limit(1)) is not None


def list_own_hidden_tokens(person_id: int) -> Sequence[str]:
    """Return the tokens of the reviews that keep a person's posts from the public."""
    query = select(ModerationReview.token).filter_by(author_id=person_id).order_by(ModerationReview.id)
    return db.session.scalars(query.where(ModerationReview.state.in_(rules.MASKING))).all()


def is_own_hidden_file(actor: Actor, file: File) -> bool:
    """Return whether a file was sealed with one of the actor's posts, and not redacted since."""
    return any(file in mask_queries.list_files(token) for token in list_own_hidden_tokens(actor.id))


def find_next_held(review: ModerationReview) -> ModerationReview | None:
    """Return the oldest other held post that waits for the same office in the same area."""
    query = select(ModerationReview).filter_by(place_id=review.place_id, state="held", office=review.office)
    return db.session.scalar(
        query.where(ModerationReview.id != review.id).order_by(ModerationReview.id).limit(1)
    )


def appeal(review_id: int) -> ModerationAppeal | None:
    return db.session.get(ModerationAppeal, review_id)


@dataclass(frozen=True, slots=True)
class Deciders:
    """Person ids holding each moderation role over an area (`holders`), and those recused from a review (`apart`)."""

    holders: Mapping[str, frozenset[int]]
    apart: frozenset[int]
    concerned: frozenset[int] = frozenset()
    """Those whose own office or work the post oversees."""
    is_oversight: bool = False

    is_unreviewed: bool = False
    """Whether the post is hidden and nobody has reviewed that."""

    def has_impartial_holder(self) -> bool:
        """Return whether any office holder or member, other than its author, is not concerned by oversight."""
        return bool(frozenset().union(*self.holders.values()) - self.concerned - self.holders[rules.AUTHOR])

    def find_eligible(self, role: str) -> frozenset[int]:
        return self.holders[role] if role == rules.AUTHOR else self.holders[role] - self.apart

    def resolve_role(self, assigned: str) -> str:
        """Return who decides now. Oversight moves on if the assigned office has become concerned or vacant.

        A hiding that nobody could review goes to the first impartial person who takes office.
        """
        if assigned == rules.AUTHOR and self.is_unreviewed:
            return self.office()
        return self.office(assigned) if self.is_oversight and not self.find_eligible(assigned) else assigned

    def office(self, after: str = "") -> str:
        """Return the first role after `after` with a non-recused holder, or else the last role."""
        choose = rules.choose_oversight_reviewer if self.is_oversight else rules.choose_deciding_role
        return choose(self.holders, self.apart, after)


def deciders(path: str, said: ContributionText, also: Sequence[int], now: datetime) -> Deciders:
    """Return the holders of each moderation role over `path`, and who is recused from deciding on
    `get_contribution_text`.

    An entire role is recused if one of its holders wrote the text or is named in it. The people in `also`
    (reporters and earlier deciders) are recused individually, and so are the holders of the last role, where a
    colleague or substitute must be able to decide.
    """
    holders = people_queries.holders(path, now, rules.CHAIN)
    by_office = {
        office: frozenset(holder.person_id for holder in holders if holder.role == office)
        for office in rules.CHAIN
    }
    recused = {said.author_id, *also}
    for office, holder_ids in by_office.items():
        is_mentioned = rules.mentions_any_name(
            said.text, {holder.name for holder in holders if holder.role == office}
        )
        if office == rules.CHAIN[-1]:
            recused |= {
                holder.person_id
                for holder in holders
                if holder.role == office and rules.mentions_any_name(said.text, [holder.name])
            }
        elif is_mentioned or said.author_id in holder_ids or rules.about_office(said.text, office):
            recused |= holder_ids
    return Deciders(by_office, frozenset(recused))


def find_deciders(key: rules.PostKey, said: ContributionText, also: Sequence[int], now: datetime) -> Deciders:
    """Return who may decide on a post. Oversight also recuses every office that it concerns or names."""
    usual = deciders(said.path, said, also, now)
    oversight = hookspecs.find_oversight(key, now)
    if oversight is None:
        return usual
    holders = people_queries.holders(said.path, now, (*rules.CHAIN, rules.MEMBER))
    involved_ids = oversight.concerned_ids | {
        holder.person_id
        for holder in holders
        if rules.mentions_any_name(said.text, [holder.name, rules.OFFICES.get(holder.role, "")])
    }
    concerned = involved_ids.union(*(ids for ids in usual.holders.values() if ids & involved_ids))
    fallbacks = {
        rules.MEMBER: frozenset(holder.person_id for holder in holders if holder.role == rules.MEMBER),
        rules.AUTHOR: frozenset({said.author_id}),
    }
    return Deciders({**usual.holders, **fallbacks}, usual.apart | concerned, concerned, is_oversight=True)


def load_deciders(review: ModerationReview, now: datetime) -> Deciders:
    """Return who may decide a review, excluding whoever reported or hid the post or has already decided on it."""
    earlier: list[ModerationDecision | InterimHiding | None] = [
        *decisions(review.id).values(),
        find_interim_hiding(review.id),
    ]
    involved_ids = [*reporters(review.id), *(row.by_id for row in earlier if row)]
    content = with_earlier_texts(review, get_contribution_text(review.kind, review.said_id))
    found = find_deciders(rules.PostKey(review.kind, review.said_id), content, involved_ids, now)
    return replace(found, is_unreviewed=review.state == "suspended")


def still_disclosed(review: ModerationReview, ground: str, words: str) -> list[log_queries.QuotingPart]:
    """Return where the log still quotes a post, if it was hidden on a ground that allows redaction."""
    if review.state not in rules.HIDING or ground not in rules.WITHHELD_FOR:
        return []
    copies = [words, *_list_card_quotations(review)]
    if hookspecs.list_contribution_versions.is_implemented(review.kind):
        copies += hookspecs.list_contribution_versions(review.kind, review.said_id, 1)
    places = (log_queries.quoting(review.place_id, rules.QUOTED_IN, text) for text in dict.fromkeys(copies))
    return [quotation for quoted in places for quotation in quoted]


def list_past_deadline(states: Sequence[str], now: datetime) -> list[ModerationReview]:
    """Return the moderation reviews in one of `states` whose deadline has passed, earliest first."""
    query = select(ModerationReview).where(ModerationReview.state.in_(states), ModerationReview.due_at <= now)
    return list(db.session.scalars(query.order_by(ModerationReview.due_at, ModerationReview.id)))
