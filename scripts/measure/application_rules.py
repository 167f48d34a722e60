"""Tells the bug of a report from other findings, by the rules that Tests/Applications/reports.toml describes."""
import re
from pathlib import Path

from application_reports import Table

END_SECONDS = 10
# The lines of all nodes in the order of their virtual seconds.
Log = list[tuple[float, str]]


def read_log(folder: Path, seed: str) -> Log:
    lines: Log = []
    for path in sorted(folder.glob(f".orrery/runs/*@{seed}/*.log")):
        for line in path.read_text(errors="replace").splitlines():
            if match := re.match(r" *(-?\d+\.\d+) (.*)", line):
                lines.append((float(match[1]), match[2]))
    return sorted(lines, key=lambda line: line[0])


def places(pattern: str, log: Log) -> list[int]:
    expression: re.Pattern[str] = re.compile(pattern)
    return [place for place, (_, text) in enumerate(log) if expression.search(text)]


def jobs_that_were(fate: str, log: Log) -> list[str]:
    """The jobs that were `lost` or `repeated`, by the lines of jobs.py."""
    text: str = "\n".join(line for _, line in log)
    done: list[str] = re.findall(r"done job (\d+)$", text, re.MULTILINE)
    if fate == "repeated":
        return sorted({job for job in done if done.count(job) > 1})
    return [job for job in re.findall(r"accepted job (\d+)$", text, re.MULTILINE) if job not in done]


def fits(job: str, rule: Table, log: Log) -> bool:
    def find(key: str) -> list[int]:
        return places(rule[key].replace("{job}", job), log) if key in rule else []
    if find("no_log"):
        return False
    if "then" not in rule:
        return bool(find("log"))
    shortest, longest = rule["seconds"]
    breaks, followers = find("unless"), find("then")
    return any(
        first < then and shortest <= log[then][0] - log[first][0] <= longest
        and not any(first < place < then for place in breaks) for first in find("log") for then in followers)


def resembles(report: Table, finding: Table) -> bool:
    """Whether the bug may have the signature of this finding."""
    text: str = f"{finding['property']} {finding['violation']}: {finding['detail']}"
    return re.search(report["finding"], text, re.DOTALL) is not None


def is_reported(report: Table, finding: Table, log: Log) -> bool:
    ending: Log = [line for line in log if line[0] >= log[-1][0] - END_SECONDS]
    rule: Table | None = report.get("job")
    return (resembles(report, finding) and re.search(report.get("detail", ""), finding["detail"], re.DOTALL) is not None
            and ("log" not in report or bool(places(report["log"], log)))
            and ("at_end" not in report or bool(places(report["at_end"], ending)))
            and (rule is None or any(fits(job, rule, log) for job in jobs_that_were(rule["that"], log))))
