#!/usr/bin/env python3
"""Checks the requests and results of FlowCut's public workflows on the server TEMPORAL_ADDRESS against docs/schemas.

Needs the packages temporalio and jsonschema. It cannot read encrypted payloads.
"""

import asyncio
import json
import os
import pathlib
import sys

from jsonschema import Draft202012Validator
from temporalio.client import Client

SCHEMAS = pathlib.Path(__file__).resolve().parents[2] / "docs/schemas"


def conforms(workflow_id: str, schema: pathlib.Path, payload: bytes) -> bool:
    """Prints what is wrong with a payload, or that nothing is."""
    errors = list(Draft202012Validator(json.loads(schema.read_text())).iter_errors(json.loads(payload)))
    print(f"{'failed' if errors else 'ok'} {workflow_id}: {schema.name}")
    for error in errors:
        print(f"    {error.json_path}: {error.message}")
    return not errors


async def main() -> None:
    temporal = await Client.connect(os.environ.get("TEMPORAL_ADDRESS", "localhost:7233"))
    passed = []
    async for run in temporal.list_workflows():
        request = SCHEMAS / f"{run.workflow_type}.request.json"
        if not request.exists():
            continue
        events = (await temporal.get_workflow_handle(run.id, run_id=run.run_id).fetch_history()).events
        given = events[0].workflow_execution_started_event_attributes.input.payloads
        passed.append(conforms(run.id, request, given[0].data if given else b"null"))
        for result in events[-1].workflow_execution_completed_event_attributes.result.payloads:
            passed.append(conforms(run.id, SCHEMAS / f"{run.workflow_type}.result.json", result.data))
    if not passed:
        sys.exit("check_schemas: the server has no public workflow of FlowCut")
    if not all(passed):
        sys.exit(f"check_schemas: {passed.count(False)} of {len(passed)} payloads do not match their schemas")


if __name__ == "__main__":
    asyncio.run(main())
