"""Prints a line for each test that passed only when it was run again, given folders of Surefire's reports."""

import pathlib
import sys
from xml.etree import ElementTree

for folder in sys.argv[1:]:
    for report in sorted(pathlib.Path(folder).glob("TEST-*.xml")):
        for test in ElementTree.parse(report).iter("testcase"):
            for attempt in test.findall("flakyFailure") + test.findall("flakyError"):
                cause = " ".join((attempt.get("message") or attempt.get("type") or "").split())
                print(f"{test.get('classname')}#{test.get('name')}: {cause[:300]}")
