"""Turn the households of a list, from a table or from typed lines, into residents, notes and questions.

Nothing is guessed in silence: what is left out is named in a note, and what is doubtful becomes a question.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby

from micro_projects.community.people.roll import name_rules
from micro_projects.community.people.roll.address_rules import Address, compose_flats
from micro_projects.community.people.roll.flat_rules import folded
from micro_projects.community.people.roll.name_rules import Mention, NameCell
from micro_projects.community.people.roll.rules import DoubtfulRow
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Choices, Layout, Note, ParsedTable, cell_types
from micro_projects.tables.rows import Fault, Row

ANSWERS = "same_as"
"""The key in `Choices.meanings` of staff's answers, by `Question.key` or `RollLine.label`."""
YES = "yes"
NO = "no"
_MOST_LISTED = 200

_VACANT = N_("以下%(count)d处没有居民（空置、单位或未填姓名），不列入：%(items)s")
_ABSENT = N_("以下%(count)d人已标注去世、迁出或未满 18 周岁，不列入：%(items)s")
_UNUSED = N_("以下%(count)d处电话或证件号码不完整，或无法确定属于谁，未保存：%(items)s")
_REMARKS = N_("以下%(count)d处文字视为备注，未读取：%(items)s")
_SHARED = N_("以下%(count)d处写有多个姓名，已分别列入，请核对：%(items)s")
_FIRST_FLAT = N_("以下%(count)d处写有多个房号，只按第一个列入：%(items)s")
_SCATTERED = N_(
    "以下%(count)d个房号在不相邻的行重复出现，已按同一户计；如分属不同楼栋，请补充楼栋：%(items)s"
)
_NO_HOME = N_("以下%(count)d处是车位或储藏室，不列入：%(items)s")
_WHO = N_("%(flat)s的“%(typed)s”是谁？")
_WHO_IS_ABSENT = N_("%(flat)s标有“%(typed)s”，应列入谁？")
_ONE_PERSON = N_("一位居民：%(names)s")
_PEOPLE = N_("%(count)d位居民：%(names)s")
_NOBODY = N_("不列入")
_PARKING = re.compile("车[位库棚]|储[藏物]|杂物间|柴火?[间房]")  # zh only
_SEVERAL_FLATS = re.compile(r"(.*?\d{3}\D?)[、,/;和及&+]+\S*\d{3}\D?")  # zh only


@dataclass(frozen=True, slots=True)
class Source:
    """Where in a list something is written. `sheet` is empty unless several sheets are read."""

    line: int
    text: str = ""
    sheet: str = ""


@dataclass(frozen=True, slots=True)
class Question:
    """Something that only staff can say about a list. Its key and answers hold no personal data."""

    key: str
    source: Source
    prompt: Note
    options: Mapping[str, Note]


@dataclass(slots=True)
class People:
    """One cell of names, with the other columns that are about them."""

    cell: NameCell
    details: dict[str, str] = field(default_factory=dict)
    """Values by column key, which can belong to only one person."""


@dataclass(slots=True)
class Household:
    """One flat's row or line, as written."""

    source: Source
    address: Address
    door: str
    people: list[People]
    remarks: list[str] = field(default_factory=list)
    shared: dict[str, str] = field(default_factory=dict)
    """Values by column key that apply to everybody in the row."""


@dataclass(frozen=True, slots=True)
class ParsedList(ParsedTable):
    """A list's residents, one in each row. An open question is also a fault of every row that depends on it."""

    questions: Sequence[Question] = ()
    doubtful: Sequence[DoubtfulRow] = ()


class ListReader:
    """Collects what the parts of one list say."""

    def __init__(self, choices: Choices) -> None:
        """Prepare to read a list with the answers that staff have given so far."""
        self.households: list[Household] = []
        self.notes: list[Note] = []
        self._answers = choices.meanings.get(ANSWERS, {})
        self._faults: list[Fault] = []
        self._doubtful: list[DoubtfulRow] = []
        self._questions: dict[object, Question] = {}
        self._asked_in_row: Counter[str] = Counter()
        self._listed: defaultdict[str, list[str]] = defaultdict(list)

    def ask(self, topic: object, source: Source, prompt: Note, options: Mapping[str, Note]) -> str:
        """Return staff's answer, or "" while there is none. Each topic is asked about once, where it first occurs."""
        if topic not in self._questions:
            # Keyed by row, so that an answer stays with its question when other rows raise new ones.
            row = f"{source.sheet}!{source.line}".lstrip("!")
            self._asked_in_row[row] += 1
            self._questions[topic] = Question(f"q{row}.{self._asked_in_row[row]}", source, prompt, options)
        answer = self._answers.get(self._questions[topic].key, "")
        return answer if answer in options else ""

    def set_aside(self, source: Source, why: Note | Fault, flat: str = "") -> None:
        """Record that a row, or somebody in it, cannot be imported as it is."""
        fault = why if isinstance(why, Fault) else Fault(source.line, why.why, why.facts, sheet=source.sheet)
        self._faults.append(fault)
        self._doubtful.append(DoubtfulRow(source.text, flat))

    def note_unused(self, flat: str) -> None:
        """Note that a phone or ID number of this flat is not kept."""
        self._listed[_UNUSED].append(flat)

    def finish(
        self, written: Mapping[str, str], unread: Sequence[str] = (), layouts: Sequence[Layout] = ()
    ) -> ParsedList:
        """Return the residents of all the households."""
        rows = []
        homes = compose_flats(
            [(household.address, self._pick_door(household)) for household in self.households]
        )
        # A door that recurs further down may be where the list runs on into another building.
        runs = Counter(
            flat
            for flat, _run in groupby(
                flat for _address, door, flat in homes if door.isdigit() and len(door) < 5
            )
        )
        self._listed[_SCATTERED] = [flat for flat, count in runs.items() if count > 1]
        for household, (address, door, flat) in zip(self.households, homes, strict=True):
            home = {"estate": address.area, "building": address.building, "staircase": address.staircase}
            shared = {key: part for key, part in home.items() if part} | household.shared
            shared |= {"door": door} if "door" in shared or flat != door else {}
            rows += [
                Row(
                    household.source.line,
                    {"name": "", "household": flat} | person | shared,
                    household.source.sheet,
                )
                for person in self._read_residents(household, flat)
            ]
        notes = [
            Note(message, {"count": len(items), "items": join_items(items)})
            for message in (_SCATTERED, _VACANT, _NO_HOME, _ABSENT, _SHARED, _FIRST_FLAT, _UNUSED, _REMARKS)
            if (items := [*dict.fromkeys(self._listed[message])])
        ]
        questions = [
            question
            for question in self._questions.values()
            if self._answers.get(question.key) not in question.options
        ]
        return ParsedList(
            rows, [*self.notes, *notes], self._faults, written, unread, layouts, questions, self._doubtful
        )

    def _pick_door(self, household: Household) -> str:
        if not (several := _SEVERAL_FLATS.fullmatch(household.door)):
            return household.door
        names = (mention.word for people in household.people for mention in people.cell.mentions)
        self._listed[_FIRST_FLAT].append(" ".join([household.door, *names]))
        return several[1].rstrip("、,/;和及&+")  # zh only

    def _read_residents(self, household: Household, flat: str) -> list[dict[str, str]]:
        """Return the values of each resident of a row, by column key."""
        has_id_number = any(people.details.get("national_id") for people in household.people)
        if _PARKING.search(flat) and not has_id_number:
            self._listed[_NO_HOME].append(flat)
            return []
        residents: dict[str, dict[str, str]] = {}
        remarks = [remark for people in household.people for remark in people.cell.remarks]
        fault_count = len(self._faults)
        for people in household.people:
            names = [
                name
                for mention in people.cell.mentions
                for name in self._settle(mention, household.source, flat)
            ]
            if len(names) > 1:
                self._listed[_SHARED].append(f"{flat} {'、'.join(names)}")  # zh only
            for person in self._share_details(people, names, flat):
                residents.setdefault(person["name"], person)
        if not residents:
            if len(self._faults) == fault_count:
                self._listed[_VACANT].append(" ".join([flat, *remarks]))
            return []
        self._listed[_REMARKS] += [
            f"{flat} {remark}" for remark in remarks if name_rules.find_absent([*residents], remark) == []
        ]
        self._listed[_REMARKS] += [
            f"{flat} {each}" for each in household.remarks if name_rules.may_name_somebody(each)
        ]
        present = self._leave_out_absent([*residents], [*remarks, *household.remarks], household.source, flat)
        return [residents[name] for name in present]

    def _settle(self, mention: Mention, source: Source, flat: str) -> Sequence[str]:
        """Return the names that a word stands for."""
        if not mention.readings:
            return [mention.word]
        prompt = Note(_WHO, {"flat": flat, "typed": mention.word[:40]})
        return self._choose_names(mention, mention.readings, prompt, source, flat)

    def _choose_names(
        self, topic: object, readings: Sequence[Sequence[str]], prompt: Note, source: Source, flat: str
    ) -> Sequence[str]:
        offered = {str(number): names for number, names in enumerate(filter(None, readings), 1)} | {NO: ()}
        answer = self.ask(topic, source, prompt, {key: _describe(names) for key, names in offered.items()})
        if not answer:
            self.set_aside(source, prompt, flat)
        return offered.get(answer, ())

    def _share_details(self, people: People, names: Sequence[str], flat: str) -> list[dict[str, str]]:
        """Give each person their phone and other details, unless it is unclear whose they are."""
        phones = [cell_types.telephone(cell_types.compact(phone)) for phone in people.cell.phones]
        is_alone = len(names) == len(people.cell.mentions) == 1
        kept = phones[: len(names)] if is_alone or len(phones) == len(names) else []
        if names and (kept != phones or "" in phones or (people.details.get("national_id") and not is_alone)):
            self.note_unused(flat)
        persons = [{"name": name, "phone": ""} | (people.details if is_alone else {}) for name in names]
        for person, phone in zip(persons, kept, strict=False):
            person["phone"] = person["phone"] or phone
        ages = re.split("[、，,/ ]+", people.details.get("age", ""))  # zh only
        if len(ages) == len(names) > 1:
            for person, age in zip(persons, ages, strict=True):
                person["age"] = age
        return persons

    def _leave_out_absent(
        self, names: list[str], remarks: Sequence[str], source: Source, flat: str
    ) -> list[str]:
        present = names
        for remark in remarks:
            absent = name_rules.find_absent(names, remark)
            if absent is None and present:
                fewer = [[name for name in present if name != left_out] for left_out in present]
                prompt = Note(_WHO_IS_ABSENT, {"flat": flat, "typed": remark[:40]})
                present = [
                    *self._choose_names((source, flat, remark), [present, *fewer], prompt, source, flat)
                ]
            elif absent:
                self._listed[_ABSENT] += [f"{flat} {name}" for name in absent if name in present]
                present = [name for name in present if name not in absent]
        return present


def group_by_flat(households: Sequence[Household]) -> dict[str, list[Household]]:
    """Return the households by their flat, as it is first written."""
    spellings: dict[str, str] = {}
    groups = defaultdict(list)
    homes = compose_flats([(household.address, household.door) for household in households])
    for household, (_address, _door, flat) in zip(households, homes, strict=True):
        groups[spellings.setdefault(folded(flat), flat)].append(household)
    return groups


def _describe(names: Sequence[str]) -> Note:
    facts = {"count": len(names), "names": "、".join(names)}  # zh only
    return Note(_PEOPLE if len(names) > 1 else _ONE_PERSON, facts) if names else Note(_NOBODY)


def join_items(items: Sequence[str]) -> str:
    """Return the first of the items that a note lists, as one text."""
    return "；".join(item[:60] for item in items[:_MOST_LISTED]) + (
        "…" if items[_MOST_LISTED:] else ""
    )  # zh only
