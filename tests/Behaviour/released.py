"""Runs the samples, the template and the manual's commands of the last release, unedited, against this build.

What still exists unchanged is skipped, because the other checks run it. Each failure must be listed in differences.txt, with an upgrade
step that CHANGELOG.md has. Each listed difference must occur.
"""

import argparse
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMMIT = "d4307e80e"  # 0.9.0
# It needs PostgreSQL.
LEFT_OUT = {"samples/Outbox"}
# These samples end by themselves. Pages run others.
SELF_CONTAINED = {"samples/Embed", "samples/Machine"}
OUTPUT = "bin/Release/net11.0"
ONLY_LOOPBACK = ["unshare", "--net", *(["--map-root-user"] if os.getuid() else []), "sh", "-ec", 'ip link set lo up; exec "$@"', "sh"]
SECONDS_MAX = 1800


def run(command: Sequence[str | Path], folder: Path) -> str | None:
    """Returns the output of a command that has failed."""
    limited = ["timeout", "--foreground", str(SECONDS_MAX), *command]
    ended = subprocess.run(limited, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")
    return f"{ended.stdout}{ended.stderr}exit code {ended.returncode}" if ended.returncode else None


def code_in(folder: Path) -> list[str]:
    """The C# files of a folder, without comments and white space."""
    files = sorted(file for file in folder.rglob("*.cs") if not {"bin", "obj"} & set(file.relative_to(folder).parts))
    return [re.sub(r"(?m)^\s*//.*|\s", "", file.read_text()) for file in files]


def commands_of(page: Path) -> list[str]:
    """All that .ci/page runs or compares; nothing for a page that it does not run."""
    text = page.read_text() if page.exists() else ""
    return re.findall(r"^<!-- run: [^\n]*|^```(?:sh|console|text).*?^```", text, re.MULTILINE | re.DOTALL) if "\n<!-- run: " in text else []


def packages_in(tree: Path) -> dict[str, Path]:
    """The projects of the shipped folders, by the names of their assemblies."""
    projects = (project for depth in ("", "*/", "*/*/") for project in tree.glob(f"[A-Z]*/{depth}*.csproj"))
    return {name: project for project in projects for name in re.findall(r"<AssemblyName>(.*?)<", project.read_text())}


class Release:
    """The files of the release, with projects that refer to the libraries of this build."""

    def __init__(self, folder: Path) -> None:
        self.tree = folder / "tree"
        self.template = folder / "template"
        self.built: dict[Path, str | None] = {}
        self.tree.mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-x"], cwd=self.tree, input=subprocess.check_output(["git", "archive", COMMIT], cwd=ROOT), check=True)
        current = packages_in(ROOT)
        successors = {project: current[name] for name, project in packages_in(self.tree).items() if name in current}
        for project in self.tree.glob("samples/**/*.csproj"):
            text = project.read_text()
            for reference in re.findall(r'<ProjectReference Include="([^"]*)"', text):
                if successor := successors.get((project.parent / reference).resolve()):
                    text = text.replace(f'"{reference}"', f'"{successor}"')
            project.write_text(text)
        shutil.copytree(self.tree / "Templates/content", self.template, dirs_exist_ok=True)
        for project in self.template.glob("*/*.csproj"):
            text = project.read_text().replace("XML-NAME", "Wetware-Service")
            to_package = r'<PackageReference Include="(Wetware[\w.]*)"[^>]*>'
            project.write_text(re.sub(to_package, lambda match: f'<ProjectReference Include="{current[match[1]]}" />', text))
        for name in ("global.json", "Directory.Packages.props", ".ci/page"):
            shutil.copy2(ROOT / name, self.tree / name)
        ww = self.tree / "Cli" / OUTPUT
        if not ww.is_symlink():
            ww.parent.mkdir(parents=True)
            ww.symlink_to(os.environ.get("WETWARE_BIN", ROOT / "Cli" / OUTPUT))

    def names(self) -> list[str]:
        samples = {f"samples/{project.parent.name}" for project in self.tree.glob("samples/*/*.csproj")} - LEFT_OUT
        pages = [str(page.relative_to(self.tree)) for page in self.tree.glob("*/*/*.md") if commands_of(page)]
        return [*sorted(samples), "template", *sorted(pages)]

    def samples_of(self, page: str) -> list[str]:
        return sorted(set(re.findall(r"samples/\w+(?=/bin)", "".join(commands_of(self.tree / page)))))

    def is_unchanged(self, name: str) -> bool:
        if name.endswith(".md"):
            return commands_of(self.tree / name) == commands_of(ROOT / name) and all(map(self.is_unchanged, self.samples_of(name)))
        folder = "Templates/content" if name == "template" else name
        return code_in(self.tree / folder) == code_in(ROOT / folder)

    def build(self, folder: Path) -> str | None:
        """Builds a project, and those of the release that it refers to."""
        if folder not in self.built:
            for reference in re.findall(r'<ProjectReference Include="([^/][^"]*)"', next(folder.glob("*.csproj")).read_text()):
                self.build((folder / reference).resolve().parent)
            options = ["--no-dependencies", "-c", "Release", "-p:Analyze=false;TreatWarningsAsErrors=false", "-v:q"]
            self.built[folder] = run(["dotnet", "build", *options], folder)
        return self.built[folder]

    def check(self, name: str) -> str | None:
        """Returns the output of the step that has failed."""
        if name == "template":
            tests = self.template / "tests"
            return self.build(tests) or run([*ONLY_LOOPBACK, "dotnet", f"{OUTPUT}/Wetware-Service.Tests.dll"], tests)
        if name.endswith(".md"):
            failures = "".join(self.build(self.tree / sample) or "" for sample in self.samples_of(name))
            return failures or run([".ci/tutorials", name], self.tree)
        failure = self.build(self.tree / name)
        if failure or name not in SELF_CONTAINED:
            return failure
        with tempfile.TemporaryDirectory() as empty:
            return run([*ONLY_LOOPBACK, self.tree / name / OUTPUT / Path(name).name.lower()], Path(empty))


def read_differences() -> dict[str, str]:
    lines = Path(__file__).with_name("differences.txt").read_text().splitlines()
    differences = dict(line.split(": ", 1) for line in lines if line and not line.startswith("#"))
    unreleased = (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1]
    for name, step in differences.items():
        if f"**{step}" not in unreleased:
            raise SystemExit(f"differences.txt: {name} names the upgrade step '{step}', which CHANGELOG.md does not have")
    return differences


def main() -> None:
    parser = argparse.ArgumentParser(prog=".ci/released", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="run only these, even if they are unchanged")
    parser.add_argument("--list", action="store_true", help="print what would run")
    parser.add_argument("--all", action="store_true", help="also run what is unchanged")
    parser.add_argument("--folder", type=Path, help="keep the release and its builds here")
    options = parser.parse_args()
    differences = read_differences()
    with tempfile.TemporaryDirectory() as folder:
        release = Release(Path(options.folder or folder).resolve())
        known = release.names()
        if unknown := {*options.names, *differences} - set(known):
            parser.error(f"the release has no {', '.join(sorted(unknown))}; it has {', '.join(known)}")
        names = options.names or [name for name in known if options.all or name in differences or not release.is_unchanged(name)]
        if options.list:
            print(*names, sep="\n")
            return
        failed = 0
        for name in names:
            failure = release.check(name)
            if (name in differences) == (failure is not None):
                print(f"{name}: {'needs the step ' + repr(differences[name]) if failure else 'passed'}", flush=True)
            else:
                failed += 1
                print(f"FAILED: {name}\n{(failure or 'it passes, but is listed')[-1500:]}\n", flush=True)
    print(f"{len(names) - failed} passed, {failed} failed")
    raise SystemExit(failed > 0)


if __name__ == "__main__":
    main()
