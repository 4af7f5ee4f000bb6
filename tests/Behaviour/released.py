"""Runs the samples, the manual's commands and the tests of earlier releases, unedited, against this build.

What still exists unchanged is skipped, because the other checks run it. So are tests that name an internal type.
Each failure must be listed in differences.txt, and each difference that is listed for a release must occur in it.
"""

import argparse
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import Path
from xml.etree import ElementTree

from sources import WORD, Test, code_files, commands_of, internal_types, is_within, members_of, namespaces_in, possible_types, tests_in

ROOT = Path(__file__).resolve().parents[2]
COMMITS = {"0.6.3": "bb7d0cee", "0.7.0": "bebc1ca4", "0.8.0": "4c145572"}
# The first two check the repository and its fuzzers, and the others need PostgreSQL.
LEFT_OUT = {"Architecture.Tests", "Fuzz.Tests", "WolverineServers.Tests", "Outbox"}
# These samples end by themselves. Pages and tests run others.
SELF_CONTAINED = {"Embed", "Machine"}
# These helpers of many tests only read a node's internal state, so this build supplies them.
ADAPTERS = ["Warnings.cs", "NodeNotes.cs"]
FRAMEWORK = "net11.0"
OUTPUT = f"bin/Release/{FRAMEWORK}"
ONLY_LOOPBACK = ["unshare", "--net", *(["--map-root-user"] if os.getuid() else []), "sh", "-ec", 'ip link set lo up; exec "$@"', "sh"]
SECONDS_MAX = 1800


@dataclass(frozen=True)
class Difference:
    releases: str
    pattern: str
    kind: str

    def covers(self, release: str, name: str) -> bool:
        return fnmatchcase(release, self.releases) and fnmatchcase(name, self.pattern)


@dataclass(frozen=True)
class Result:
    name: str
    failure: str | None
    is_skipped: bool = False


def run(command: Sequence[str | Path], folder: Path) -> str | None:
    """Returns the output of a command that has failed."""
    limited = ["timeout", "--foreground", str(SECONDS_MAX), *command]
    ended = subprocess.run(limited, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")
    return f"{ended.stdout}{ended.stderr}exit code {ended.returncode}" if ended.returncode else None


class Release:
    """The files of a release, with projects that refer to the libraries of this build."""

    def __init__(self, version: str, options: argparse.Namespace, differences: list[Difference]) -> None:
        self.version = version
        self.options = options
        self.differences = differences
        self.tree: Path = options.folder / version
        self.built: dict[Path, str | None] = {}
        self.tree.mkdir(parents=True, exist_ok=True)
        subprocess.run(
            ["tar", "-x"], cwd=self.tree, input=subprocess.check_output(["git", "archive", COMMITS[version]], cwd=ROOT), check=True
        )
        # A user's program moves to the current .NET, and so do the paths of its output.
        for file in self.tree.rglob("*"):
            if file.is_file() and file.suffix != ".dll" and b"net10.0" in (content := file.read_bytes()):
                file.write_bytes(content.replace(b"net10.0", FRAMEWORK.encode()))
        to_library = re.compile(r'(<ProjectReference Include=")(\$\(MSBuildThisFileDirectory\))?(\.\./){2,}(?=[A-Z])')
        for pattern in ("samples/**/*.csproj", "tests/**/*.csproj", "tests/**/*.targets"):
            for project in self.tree.glob(pattern):
                project.write_text(to_library.sub(rf"\1{ROOT}/", project.read_text()))
        for name in ("global.json", "Directory.Packages.props", ".ci/page"):
            shutil.copy2(ROOT / name, self.tree / name)
        for name in ADAPTERS:
            shutil.copy2(next(ROOT.glob(f"tests/Host.Tests/**/{name}")), next(self.tree.glob(f"tests/Host.Tests/**/{name}")))
        shutil.copy2(Path(__file__).with_name("NodeWaits.cs"), self.tree / "tests/Host.Tests/Hosting")
        ww = self.tree / "Cli" / OUTPUT
        if not ww.is_symlink():
            ww.parent.mkdir(parents=True)
            ww.symlink_to(os.environ.get("WETWARE_BIN", ROOT / "Cli" / OUTPUT))

    @cached_property
    def internals(self) -> set[str]:
        return internal_types(self.tree)

    @property
    def parts(self) -> list[str]:
        return ["samples", "pages", *sorted({folder.name for folder in self.tree.glob("tests/*.Tests")} - LEFT_OUT)]

    def wants(self, name: str, is_unchanged: bool) -> bool:
        is_internal = any(one.kind == "internal" and one.covers(self.version, name) for one in self.differences)
        return (self.options.all or not is_unchanged) and not is_internal and re.search(self.options.only, name) is not None

    def is_unchanged(self, sample: str) -> bool:
        old, new = ([re.sub(r"(?m)^\s*//.*|\s", "", file.read_text()) for file in code_files(tree / sample)] for tree in (self.tree, ROOT))
        return old == new

    def samples_of(self, page: str) -> list[str]:
        return sorted(set(re.findall(r"samples/\w+(?=/bin)", "".join(commands_of(self.tree / page)))))

    def tests_of(self, project: str) -> list[Test]:
        current = {test.fingerprint for test in tests_in(ROOT / "tests" / project)}
        return [
            test
            for test in tests_in(self.tree / "tests" / project)
            if self.wants(test.name, test.fingerprint in current) and self.internals.isdisjoint(possible_types(test))
        ]

    def select(self, part: str) -> list[str]:
        if part == "samples":
            samples = [f"samples/{one.parent.name}" for one in self.tree.glob("samples/*/*.csproj") if one.parent.name not in LEFT_OUT]
            return sorted(one for one in samples if self.wants(one, self.is_unchanged(one)))
        if part == "pages":
            pages = [str(page.relative_to(self.tree)) for page in self.tree.glob("*/*/*.md") if commands_of(page)]
            current = [commands_of(page) for folder in ("docs", "samples") for page in (ROOT / folder).glob("*/*.md")]
            same = [page for page in pages if any(is_within(commands_of(self.tree / page), commands) for commands in current)]
            return sorted(page for page in pages if self.wants(page, page in same and all(map(self.is_unchanged, self.samples_of(page)))))
        return [test.name for test in self.tests_of(part)]

    def build(self, folder: Path) -> str | None:
        """Builds a project, and those of this release that it refers to."""
        if self.built.get(folder, "") is not None:
            for reference in re.findall(r'<ProjectReference Include="([^/][^"]*)"', next(folder.glob("*.csproj")).read_text()):
                for project in folder.glob(reference):
                    self.build(project.resolve().parent)
            options = ["--no-dependencies", "-p:Analyze=false;CompileAhead=false;TreatWarningsAsErrors=false", "-v:q"]
            self.built[folder] = run(["dotnet", "build", *options, *(["--no-restore"] if folder in self.built else [])], folder)
        return self.built[folder]

    def check(self, part: str) -> Iterator[Result]:
        if part not in ("samples", "pages"):
            yield from self.check_tests(part)
            return
        for name in self.select(part):
            failure = "".join(self.build(self.tree / one) or "" for one in ([name] if part == "samples" else self.samples_of(name))) or None
            if part == "pages":
                failure = failure or run([".ci/tutorials", name], self.tree)
            elif Path(name).name in SELF_CONTAINED:
                with tempfile.TemporaryDirectory() as empty:
                    failure = failure or run([*ONLY_LOOPBACK, self.tree / name / OUTPUT / Path(name).name.lower()], Path(empty))
            yield Result(name, failure)

    def compile_tests(self, project: Path, tests: list[Test]) -> list[str]:
        """Removes the members and files that do not compile, until the rest does. Returns the errors."""
        needed = [file for file in code_files(project) if not file.stem.endswith("Tests") or any(test.file == file for test in tests)]
        others = [file for file in code_files(project) if file not in needed]
        for file in needed:
            words = set(WORD.findall(file.read_text()))
            needed += [one for one in others if one.stem in words and one not in needed]
        for file in set(others) - set(needed):
            file.unlink()

        # The helpers of tests use internal types of the node, which may have moved to other namespaces.
        usings = "\n".join(file.read_text() for file in needed)
        # Without the node, a namespace Wetware.Host would only hide Microsoft's class Host.
        has_node = (ROOT / "tests" / project.name / OUTPUT / "Wetware.Runtime.dll").exists()
        added = namespaces_in(ROOT / "Node/Runtime") - namespaces_in(self.tree / "Node") if has_node else set()
        named = added | set(re.findall(r"^using (Wetware[\w.]+);", usings, re.MULTILINE))
        shim = [*(f"global using {name};" for name in sorted(added)), *(f"namespace {name} {{ }}" for name in sorted(named))]
        (project / "Namespaces.cs").write_text("\n".join(shim))

        reasons = []
        while output := self.build(project):
            errors = sorted(set(re.findall(rf"^({re.escape(str(self.tree))}/\S+\.cs)\((\d+),\d+\): error (.*) \[", output, re.MULTILINE)))
            if not errors:
                raise SystemExit(output)
            reasons += [f"{Path(file).name}:{line}: {text}" for file, line, text in errors]
            for file in {Path(one[0]) for one in errors}:
                faulty = {int(line) - 1 for name, line, _ in errors if Path(name) == file}
                removed = {line for member in members_of(file) if faulty & set(member.lines) for line in member.lines}
                rest = ["" if number in removed else line for number, line in enumerate(file.read_text().split("\n"))]
                file.write_text("\n".join(rest) if faulty <= removed else "")
        return reasons

    def check_tests(self, name: str) -> Iterator[Result]:
        project, tests = self.tree / "tests" / name, self.tests_of(name)
        if not tests:
            return
        errors = self.compile_tests(project, tests)
        (project / "errors.txt").write_text("\n".join(errors))
        report = project / "results.xml"
        report.unlink(missing_ok=True)
        filters = [word for test in tests for word in ("-method", f"*.{test.name}")]
        output = run([*ONLY_LOOPBACK, "dotnet", f"{OUTPUT}/Wetware.{name}.dll", "-xml", report, *filters], project)
        if not report.exists():
            raise SystemExit(output)
        ran = list(ElementTree.parse(report).iter("test"))
        for test in tests:
            cases = [one for one in ran if f"{one.get('type')}.{one.get('method')}".endswith(f".{test.name}")]
            failures = [f"{one.get('name')}: {one.findtext('failure/message')}" for one in cases if one.get("result") == "Fail"]
            if not cases:
                failures = ["it has not run", *(error for error in errors if error.startswith(f"{test.file.name}:"))][:3]
            yield Result(
                test.name, "\n".join(failures) or None, is_skipped=not failures and all(one.get("result") != "Pass" for one in cases)
            )


def judge(release: Release, part: str) -> int:
    """Prints the outcome of a part, and returns the number of surprises."""
    counts = dict.fromkeys(["passed", "skipped", "differ as listed", "FAILED"], 0)
    for result in release.check(part):
        is_listed = any(one.covers(release.version, result.name) for one in release.differences)
        if result.is_skipped:
            counts["skipped"] += 1
        elif is_listed == (result.failure is not None):
            counts["differ as listed" if is_listed else "passed"] += 1
        else:
            counts["FAILED"] += 1
            print(f"FAILED: {release.version} {result.name}\n{(result.failure or 'it passes, but is listed')[-1500:]}\n", flush=True)
    print(
        f"{release.version}/{part}: {', '.join(f'{count} {what}' for what, count in counts.items() if count) or 'nothing to run'}",
        flush=True,
    )
    return counts["FAILED"]


def main() -> None:
    parser = argparse.ArgumentParser(prog=".ci/released", description=__doc__)
    parser.add_argument("parts", nargs="*", default=list(COMMITS), metavar="RELEASE[/PART]", help="samples, pages, or a project of tests")
    parser.add_argument("--list", action="store_true", help="print what would run")
    parser.add_argument("--all", action="store_true", help="also run what is unchanged")
    parser.add_argument("--only", default="", metavar="REGEX", help="run only these samples, pages and tests")
    parser.add_argument("--folder", type=Path, help="keep the releases and their builds here")
    options = parser.parse_args()
    lines = Path(__file__).with_name("differences.txt").read_text().splitlines()
    differences = [Difference(*line.split(":")[0].split()) for line in lines if line and not line.startswith("#")]
    failures = 0
    with tempfile.TemporaryDirectory() as folder:
        options.folder = Path(options.folder or folder).resolve()
        releases: dict[str, Release] = {}
        for version, _, wanted in (one.partition("/") for one in options.parts):
            if version not in COMMITS:
                parser.error(f"the releases are {', '.join(COMMITS)}")
            release = releases[version] = releases.get(version) or Release(version, options, differences)
            if wanted and wanted not in release.parts:
                parser.error(f"the parts are {', '.join(release.parts)}")
            for part in [wanted] if wanted else release.parts:
                if options.list:
                    print("".join(f"{version}/{part} {name}\n" for name in release.select(part)), end="")
                else:
                    failures += judge(release, part)
    raise SystemExit(failures > 0)


if __name__ == "__main__":
    main()
