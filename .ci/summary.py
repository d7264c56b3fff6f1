"""Ends a run of .ci/run: says which Java tests were skipped and why, and which passed only when they were run again."""

import argparse
import sys
from collections import defaultdict
from pathlib import Path
from xml.etree import ElementTree


def cause(outcome: ElementTree.Element) -> str:
    """Surefire has the reason of a failed assumption only in its stack trace."""
    trace = (outcome.text or "").strip().partition("\n")[0]
    text = outcome.get("message") or trace or outcome.get("type") or "no reason is given"
    return " ".join(text.rpartition("skipped: ")[2].split())[:300]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("reports", type=Path, help="a folder with Surefire's reports, at any depth")
    parser.add_argument("--flakes", choices=("warn", "fail"), default="warn")
    given = parser.parse_args()
    reports = sorted(given.reports.rglob("TEST-*.xml"))
    tests = [test for report in reports for test in ElementTree.parse(report).iter("testcase")]
    skipped: dict[str, list[str]] = defaultdict(list)
    flakes = []
    for test in tests:
        owner = test.get("classname", "").rpartition(".")[2]
        for outcome in test:
            if outcome.tag == "skipped":
                skipped[cause(outcome)].append(owner)
            elif outcome.tag in ("flakyFailure", "flakyError"):
                flakes.append(f"  {owner}#{test.get('name')}: {cause(outcome)}")
    if tests:
        print(f"== Skipped: {sum(map(len, skipped.values()))} of {len(tests)} Java tests")
    for reason, owners in sorted(skipped.items()):
        print(f"  {len(owners)}: {reason} ({', '.join(sorted(set(owners)))})")
    if flakes:
        print("== Flakes: these tests passed only when they were run again. Mend them.", *flakes, sep="\n")
        sys.exit(given.flakes == "fail")


if __name__ == "__main__":
    main()
