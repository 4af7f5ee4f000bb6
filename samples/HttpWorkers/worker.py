"""Turns the messages of "jobs" into upper case, each with one result in "results": worker.py URL..."""

import http.client
import json
import os
import sys
import time
import urllib.error
import urllib.request
import uuid
from typing import Any

nodes = sys.argv[1:] or ["http://127.0.0.1:8823"]
login = {"Authorization": "Bearer " + os.environ["TOKEN"]} if "TOKEN" in os.environ else {}


def post(path: str, body: dict[str, Any]) -> Any:
    """Tries one node after another. The idempotency key makes that safe. Returns None if the lease is lost."""
    headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4()), **login}
    for _ in range(60):
        request = urllib.request.Request(nodes[0].rstrip("/") + path, json.dumps(body).encode(), headers)
        try:
            with urllib.request.urlopen(request, timeout=40) as response:
                return json.loads(response.read() or "{}")
        except urllib.error.HTTPError as problem:
            print(problem.read().decode(), file=sys.stderr)
            if problem.code == 409:
                return None
            if problem.code not in (429, 503):
                sys.exit(1)
        except (OSError, http.client.HTTPException) as failure:
            print(f"{nodes[0]}: {failure}", file=sys.stderr)
        nodes.append(nodes.pop(0))
        time.sleep(1)
    sys.exit("no node takes the request")


while True:
    for message in post("/v1/queues/jobs/receive?wait=20s", {})["messages"]:
        if "text" in message:
            result = {"queue": "results", "text": message["text"].upper()}
            post("/v1/transactions", {"ack": [message["receipt"]], "publish": [result]})
        else:
            post(f"/v1/receipts/{message['receipt']}/nack?delay=10s&error=not+text", {})
