"""Finds the tests in C# files, and the commands in pages. It relies on the formatter: the members of a class are indented by four spaces."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

WORD = re.compile(r"[A-Za-z_]\w*")
TYPE = r"(?:class|struct|interface|enum|record(?: struct| class)?) (\w+)"
NAMESPACE = re.compile(r"^namespace ([\w.]+);", re.MULTILINE)
MEMBER_START = re.compile(r"    (\[[A-Z]|(public|private|internal|protected) )")
MEMBER_NAME = re.compile(rf"^    (?:public|private|internal|protected) .*?(?:{TYPE}|(\w+)(?:<[\w, ]+>)?(?:\(| =| \{{|;|$))", re.MULTILINE)


@dataclass(frozen=True)
class Member:
    owner: str
    name: str
    lines: range
    code: str

    @property
    def is_test(self) -> bool:
        return re.search(r"^    \[(Fact|Theory)", self.code, re.MULTILINE) is not None


@dataclass(frozen=True)
class Test:
    name: str
    file: Path
    code: str
    """The code of the test without its name, and of the members of its file that it uses."""

    @property
    def fingerprint(self) -> str:
        """The code without what decides only when a test runs, or where it logs."""
        return re.sub(r"\[Long]|\[NeedsVirtualTime]|(?<=TestOutputHelper)[!?]|\s", "", self.code)


def code_files(folder: Path) -> list[Path]:
    return sorted(file for file in folder.rglob("*.cs") if not {"bin", "obj"} & set(file.relative_to(folder).parts))


def members_of(file: Path) -> Iterator[Member]:
    lines = ["" if line.lstrip().startswith("//") else line for line in file.read_text().split("\n")]
    owner, start, has_head = "", None, False
    for number, line in enumerate(lines):
        if start is not None and has_head and (line == "}" or MEMBER_START.match(line)):
            code = "\n".join(lines[start:number])
            name = MEMBER_NAME.search(code)
            yield Member(owner, (name[1] or name[2]) if name else "", range(start, number), code)
            start, has_head = None, False
        if declared := re.match(rf"\w.*?{TYPE}", line):
            owner = declared[1]
        elif MEMBER_START.match(line):
            start = number if start is None else start
            has_head = line[4] != "["


def tests_in(project: Path) -> Iterator[Test]:
    for file in code_files(project):
        members = list(members_of(file))
        for test in (one for one in members if one.is_test):
            used = [test]
            for user in used:
                words = {test.owner, *WORD.findall(user.code)}
                used += [one for one in members if one.name in words and not one.is_test and one not in used]
            yield Test(f"{test.owner}.{test.name}", file, "\n".join(one.code for one in used).replace(test.name, "", 1))


def internal_types(tree: Path) -> set[str]:
    """The full names of the internal types of the shipped code, but for the one that names the documented exit codes of ww."""
    codes = [file.read_text() for folder in tree.glob("[A-Z]*/") for file in code_files(folder)]
    return {
        f"{space}.{name}" for code in codes for space in NAMESPACE.findall(code) for name in re.findall(rf"(?m)^internal .*?{TYPE}", code)
    } - {"Wetware.Cli.ExitCode"}


def possible_types(test: Test) -> set[str]:
    """Each word of a test, in each namespace that its file sees."""
    code = test.file.read_text()
    own = NAMESPACE.findall(code)[0].split(".")
    spaces = [*re.findall(r"(?m)^using ([\w.]+);", code), *(".".join(own[:length]) for length in range(1, len(own)))]
    return {f"{space}.{word}" for space in spaces for word in re.findall(r'(?<![\w."])[A-Z]\w+', test.code)}


def namespaces_in(tree: Path) -> set[str]:
    code = "\n".join(file.read_text() for file in code_files(tree))
    return set(NAMESPACE.findall(code))


def is_within(part: list[str], whole: list[str]) -> bool:
    """Whether the whole has all items of the part in their order, as a page does that has moved or has gained commands."""
    rest = iter(whole)
    return all(item in rest for item in part)


def commands_of(page: Path) -> list[str]:
    """All that .ci/page runs or compares; nothing for a page that it does not run."""
    text = page.read_text() if page.exists() else ""
    return re.findall(r"^<!-- run: [^\n]*|^```(?:sh|console|text).*?^```", text, re.MULTILINE | re.DOTALL) if "\n<!-- run: " in text else []
