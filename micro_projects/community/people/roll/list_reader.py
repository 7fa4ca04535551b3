"""Turn the households of a list, from a table or from typed lines, into residents, notes and questions.

Nothing is guessed in silence: what is left out is named in a note, and what is doubtful becomes a question.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import reduce
from itertools import groupby

from micro_projects.community.people.roll import name_rules
from micro_projects.community.people.roll.address_rules import (
    Address,
    compose_flats,
    cut_door,
    find_address,
    list_doors,
    names_building,
    read_band,
)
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
_NO_RESIDENT = N_("以下%(count)d人不属于居民，不列入：%(items)s")
_UNUSED = N_("以下%(count)d处有电话或证件号码未保存（不完整、无法确定属于谁，或一人有多个）：%(items)s")
_REMARKS = N_("以下%(count)d处文字视为备注，未读取：%(items)s")
_SHARED = N_("以下%(count)d处写有多个姓名，已分别列入，请核对：%(items)s")
_SCATTERED = N_(
    "以下%(count)d个房号在不相邻的行重复出现，已按同一户计；如分属不同楼栋，请补充楼栋：%(items)s"
)
_NO_HOME = N_("以下%(count)d处是车位或储藏室，不列入：%(items)s")
_WHO = N_("%(flat)s的“%(typed)s”是谁？")
_WHO_IS_ABSENT = N_("%(flat)s标有“%(typed)s”，应列入谁？")
_ONE_PERSON = N_("一位居民：%(names)s")
_PEOPLE = N_("%(count)d位居民：%(names)s")
_NOBODY = N_("不列入")
RESIDENT_ANSWERS = {YES: Note(N_("列入")), NO: Note(_NOBODY)}
_PARKING = re.compile("车[位库棚]|储[藏物]|杂物间|柴火?[间房]")  # zh only
_WHAT = N_("%(flat)s的姓名旁写有“%(typed)s”，这是什么？")
_WHAT_IN_FLAT = N_("房号“%(flat)s”中的“%(typed)s”是什么？")
_WHAT_IN_COMMENT = N_("%(flat)s有批注“%(typed)s”，这是什么？")
_WHICH_FLAT = N_("“%(typed)s”等处写有多个房号，应如何列入？")
_IN_TITLE = N_("表格上方或工作表名中写有“%(typed)s”，是表中各户的地址吗？")
_TITLE_ANSWERS = {YES: Note(N_("是，加在房号前")), NO: Note(N_("不是，房号照原样读取"))}
_REMARK = Note(N_("备注，不影响列入"))
_PART_OF_FLAT = Note(N_("房号的一部分，照原样保留"))
_NOT_BEFORE = Note(N_("备注，写在它前面的那个人不列入"))
_NOT_AFTER = Note(N_("备注，写在它后面的人不列入"))
_FIRST_FLAT = Note(N_("都按第一个房号列入"))
_FLAT_EACH = Note(N_("按顺序一人一户"))
_ALL = N_("统一处理下面 %(count)d 处（如“%(typed)s”）。单独选择的，以单独选择为准。")
_ALL_REMARKS = "remarks"
_ALL_NAMES = "names"
_ANSWERS_FOR_ALL = {
    _ALL_REMARKS: {NO: _REMARK},
    _ALL_NAMES: {"1": Note(N_("都是姓名，按各处的第一个选项列入")), NO: Note(_NOBODY)},
}
"""By the key of a question that stands for all of one kind, the answers that these have in common."""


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
    kind: str = ""
    """The key of the question whose answer applies if this one has none."""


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
    comments: list[str] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class ParsedList(ParsedTable):
    """A list's residents, one in each row. An open question is also a fault of every row that depends on it."""

    questions: Sequence[Question] = ()
    doubtful: Sequence[DoubtfulRow] = ()


class ListReader:
    """Collects what the parts of one list say."""

    def __init__(self, choices: Choices) -> None:
        self.households: list[Household] = []
        self.notes: list[Note] = []
        self._answers = choices.meanings.get(ANSWERS, {})
        self._faults: list[Fault] = []
        self._doubtful: list[DoubtfulRow] = []
        self._questions: dict[object, Question] = {}
        self._asked_in_row: Counter[str] = Counter()
        self._listed: defaultdict[str, list[str]] = defaultdict(list)

    def ask(
        self, topic: object, source: Source, prompt: Note, options: Mapping[str, Note], kind: str = ""
    ) -> str:
        """Return staff's answer, or "" while there is none. Each topic is asked about once, where it first occurs."""
        if topic not in self._questions:
            # Keyed by row, so that an answer stays with its question when other rows raise new ones.
            row = f"{source.sheet}!{source.line}".lstrip("!")
            self._asked_in_row[row] += 1
            self._questions[topic] = Question(
                f"q{row}.{self._asked_in_row[row]}", source, prompt, options, kind
            )
        return self._get_answer(self._questions[topic])

    def _get_answer(self, question: Question) -> str:
        answer = self._answers.get(question.key) or self._answers.get(question.kind, "")
        return answer if answer in question.options else ""

    def _list_open_questions(self) -> list[Question]:
        """Return the unanswered questions, each kind after one that answers them all."""
        unanswered = [question for question in self._questions.values() if not self._get_answer(question)]
        questions = [question for question in unanswered if not question.kind]
        for kind, options in _ANSWERS_FOR_ALL.items():
            similar = [question for question in unanswered if question.kind == kind]
            if len(similar) > 1:
                prompt = Note(_ALL, {"count": len(similar), "typed": similar[0].prompt.facts["typed"]})
                questions.append(Question(kind, Source(0), prompt, options))
            questions += similar
        return questions

    def set_aside(self, source: Source, why: Note | Fault, flat: str = "") -> None:
        """Record that a row, or somebody in it, cannot be imported as it is."""
        fault = why if isinstance(why, Fault) else Fault(source.line, why.why, why.facts, sheet=source.sheet)
        self._faults.append(fault)
        self._doubtful.append(DoubtfulRow(source.text, flat))

    def note_unused(self, flat: str) -> None:
        """Note that a phone or ID number of this flat is not kept."""
        self._listed[_UNUSED].append(flat)

    def note_no_resident(self, flat: str, names: str) -> None:
        self._listed[_NO_RESIDENT].append(f"{flat} {names}")

    def note_remarks(self, flat: str, remarks: Iterable[str]) -> None:
        """Note words of this flat's row that change nothing."""
        self._listed[_REMARKS] += [f"{flat} {remark}" for remark in remarks]

    def settle_titles(self, households: list[Household], titles: Iterable[str]) -> list[Household]:
        """Return the households, once staff have said whether an address in the words above them is theirs."""
        found = (find_address(title) for title in titles if not read_band(title))
        named = reduce(lambda above, below: below.fill_from(above), found, Address())
        if named == Address():
            return households
        area = Address(area=named.area)
        moved = [
            replace(each, address=each.address.fill_from(area if names_building(each.door) else named))
            for each in households
        ]
        if group_by_flat(moved).keys() == group_by_flat(households).keys():
            return households
        prompt = Note(_IN_TITLE, {"typed": named.area + named.building + named.staircase})
        answer = self.ask(_IN_TITLE, Source(0), prompt, _TITLE_ANSWERS)
        if not answer:
            for household in households:
                self.set_aside(household.source, prompt)
        return {YES: moved, NO: households}.get(answer, [])

    def finish(
        self, written: Mapping[str, str], unread: Sequence[str] = (), layouts: Sequence[Layout] = ()
    ) -> ParsedList:
        """Return the residents of all the households."""
        rows = []
        households = [settled for household in self.households for settled in self._settle_door(household)]
        homes = compose_flats([(household.address, household.door) for household in households])
        # A door that recurs further down may be where the list runs on into another building.
        runs = Counter(
            flat
            for flat, _run in groupby(
                flat for _address, door, flat in homes if door.isdigit() and len(door) < 5
            )
        )
        self._listed[_SCATTERED] = [flat for flat, count in runs.items() if count > 1]
        for household, (address, door, flat) in zip(households, homes, strict=True):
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
            for message in (_SCATTERED, _VACANT, _NO_HOME, _NO_RESIDENT, _ABSENT, _SHARED, _UNUSED, _REMARKS)
            if (items := [*dict.fromkeys(self._listed[message])])
        ]
        questions = self._list_open_questions()
        return ParsedList(
            rows,
            [*self.notes, *notes],
            self._faults,
            written,
            unread,
            layouts,
            questions=questions,
            doubtful=self._doubtful,
        )

    def _settle_door(self, household: Household) -> list[Household]:
        """Return the household, or one for each of its flats, once staff have said what else its flat cell holds."""
        door, rest = cut_door(household.door)
        mentions = [(people, mention) for people in household.people for mention in people.cell.mentions]
        if not rest or not mentions or _PARKING.search(door or rest):
            return [household]
        doors = list_doors(door, rest)
        if doors:
            prompt = Note(_WHICH_FLAT, {"typed": household.door[:40]})
            options = {NO: _FIRST_FLAT} | ({"each": _FLAT_EACH} if len(doors) == len(mentions) else {})
        else:
            prompt = Note(_WHAT_IN_FLAT, {"flat": household.door[:40], "typed": rest[:40]})
            options = {NO: _REMARK} if door else {}
        options |= {YES: _PART_OF_FLAT, "none": Note(_NOBODY)}
        topic = (prompt.why, *options, "" if doors else _mask_figures(rest))
        answer = self.ask(topic, household.source, prompt, options, "" if doors or not door else _ALL_REMARKS)
        if not answer:
            self.set_aside(household.source, prompt, door)
        if answer == "each":
            for people in household.people:
                if people.cell.phones and len(people.cell.mentions) > 1:
                    self.note_unused(door)
            return [
                replace(household, door=own, people=[_single_out(people, mention)])
                for own, (people, mention) in zip(doors, mentions, strict=True)
            ]
        without_rest = replace(household, door=door, remarks=[*household.remarks, rest])
        return {NO: [without_rest], YES: [household]}.get(answer, [])

    def _read_residents(self, household: Household, flat: str) -> list[dict[str, str]]:
        """Return the values of each resident of a row, by column key."""
        has_id_number = any(people.details.get("national_id") for people in household.people)
        if _PARKING.search(flat) and not has_id_number:
            self._listed[_NO_HOME].append(flat)
            return []
        residents: dict[str, dict[str, str]] = {}
        remarks = [remark for people in household.people for remark in people.cell.remarks]
        fault_count = len(self._faults)
        cells = [
            self._settle_names(people.cell.mentions, household.source, flat) for people in household.people
        ]
        for people, names in zip(household.people, cells, strict=True):
            for person in self._share_details(people, names, flat):
                residents.setdefault(person["name"], person)
        if not residents:
            if len(self._faults) == fault_count:
                self._listed[_VACANT].append(" ".join([flat, *remarks]))
            return []
        unused = [*remarks, *filter(name_rules.may_name_somebody, household.remarks)]
        self.note_remarks(flat, (each for each in unused if name_rules.find_absent([*residents], each) == []))
        present = self._leave_out_absent([*residents], [*remarks, *household.remarks], household.source, flat)
        for comment in household.comments:
            present = present and self._settle_comment(present, comment, household.source, flat)
        for names in cells:
            if len(listed := [name for name in names if name in present]) > 1:
                self._listed[_SHARED].append(f"{flat} {'、'.join(listed)}")  # zh only
        return [residents.get(name, {"name": name, "phone": ""}) for name in present]

    def _settle_names(self, mentions: Sequence[Mention], source: Source, flat: str) -> list[str]:
        """Return the names in a cell; none while a word in it is unexplained, since it may be about any of them."""
        names: list[str] = []
        fault_count = len(self._faults)
        certain = [position for position, mention in enumerate(mentions) if not mention.readings]
        for position, mention in enumerate(mentions):
            if not mention.readings:
                names.append(mention.word)
                continue
            offered = _number_readings(mention.readings)
            options = {key: _describe(reading) for key, reading in offered.items()}
            prompt = Note(_WHO, {"flat": flat, "typed": mention.word[:40]})
            kind = _ALL_NAMES if "1" in offered else ""
            is_beside_name = certain or (len(mentions) > 1 and "1" not in offered)
            if is_beside_name and not all(map(name_rules.is_name, offered.get("1", [""]))):
                prompt = replace(prompt, why=_WHAT)
                kind = _ALL_REMARKS
                options = {NO: _REMARK} | {key: note for key, note in options.items() if key != NO}
                options |= {"before": _NOT_BEFORE} if certain and certain[0] < position else {}
                options |= {"after": _NOT_AFTER} if certain and certain[-1] > position else {}
            answer = self.ask((_mask_figures(mention.word), kind, *options), source, prompt, options, kind)
            if not answer:
                self.set_aside(source, prompt, flat)
            if answer == "after":
                break
            names = names[:-1] if answer == "before" else [*names, *offered.get(answer, ())]
        return names if len(self._faults) == fault_count else []

    def _settle_comment(self, names: list[str], comment: str, source: Source, flat: str) -> list[str]:
        """Return who is listed despite a cell's comment, which may be about anybody or anything in its row."""
        if name_rules.find_absent(names, comment) != []:
            named = [name for name in name_rules.list_named(comment) if name not in names]
            return self._choose_present(names, named, comment, source, flat)
        prompt = Note(_WHAT_IN_COMMENT, {"flat": flat, "typed": comment})
        options = {NO: _REMARK, "none": Note(_NOBODY)}
        answer = self.ask((prompt.why, _mask_figures(comment)), source, prompt, options, _ALL_REMARKS)
        if not answer:
            self.set_aside(source, prompt, flat)
        return names if answer == NO else []

    def _choose_present(
        self, present: list[str], named: list[str], remark: str, source: Source, flat: str
    ) -> list[str]:
        """Ask who is listed after a remark that somebody has gone; `named` are the others whom it mentions."""
        fewer = [[name for name in present if name != left_out] for left_out in present]
        offered = _number_readings([present, *fewer, *([named, present + named] if named else [])])
        prompt = Note(_WHO_IS_ABSENT, {"flat": flat, "typed": remark[:40]})
        options = {key: _describe(names) for key, names in offered.items()}
        answer = self.ask((source, flat, remark), source, prompt, options)
        if not answer:
            self.set_aside(source, prompt, flat)
        return [*offered.get(answer, ())]

    def _share_details(self, people: People, names: Sequence[str], flat: str) -> list[dict[str, str]]:
        """Give each person their phone and other details, unless it is unclear whose they are."""
        phones = [cell_types.telephone(cell_types.compact(phone)) for phone in people.cell.phones]
        # A name that staff left out may be the one whom the details are about.
        is_alone = len(names) == 1 and sum(name_rules.is_name(each.word) for each in people.cell.mentions) < 2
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
                named = [name for name in name_rules.list_named(remark) if name not in names]
                present = self._choose_present(present, named, remark, source, flat)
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


def _single_out(people: People, mention: Mention) -> People:
    """Return one of a cell's people, without the details that may be another's."""
    return people if len(people.cell.mentions) == 1 else People(NameCell([mention], [], people.cell.remarks))


def _mask_figures(text: str) -> str:
    """Return what remarks have in common that differ only in an amount or a date."""
    return re.sub(r"\d+", "0", text)


def _number_readings(readings: Sequence[Sequence[str]]) -> dict[str, Sequence[str]]:
    return {str(number): names for number, names in enumerate(filter(None, readings), 1)} | {NO: ()}


def _describe(names: Sequence[str]) -> Note:
    facts = {"count": len(names), "names": "、".join(names)}  # zh only
    return Note(_PEOPLE if len(names) > 1 else _ONE_PERSON, facts) if names else Note(_NOBODY)


def join_items(items: Sequence[str]) -> str:
    """Return the first of the items that a note lists, as one text."""
    return "；".join(item[:60] for item in items[:_MOST_LISTED]) + (
        "…" if items[_MOST_LISTED:] else ""
    )  # zh only
