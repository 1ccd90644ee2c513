"""API=… KEY=… python3 place_order.py ID: buys 10 EURUSD under this clientOrderId. It needs no package."""

import json
import os
import sys
import time
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.request import Request, urlopen


def post(path, value):
    headers = {"Authorization": f"Bearer {os.environ['KEY']}", "Content-Type": "application/json"}
    try:
        return urlopen(Request(os.environ["API"] + path, json.dumps(value).encode(), headers), timeout=30)
    except HTTPError as answer:
        return answer


def submit(order):
    for attempt in range(10):
        pause = min(0.1 * 2**attempt, 5)
        try:
            with post("/v1/orders", order) as answer:
                pause = int(answer.headers.get("Retry-After", 0)) or pause
                status, body = answer.status, json.load(answer)
            if status == 201:
                return body
            if attempt and status in (401, 403):
                break  # This says nothing about an earlier try.
            # Only Tekil's own problems are final, not those of a gateway.
            if 400 <= status < 500 and status != 429 and "/docs/errors#" in body.get("type", ""):
                sys.exit(f"{status} {body['code']}: {body.get('detail', body['title'])}")
        except (OSError, HTTPException, ValueError):
            pass  # The order may have arrived, so send the same one again.
        time.sleep(pause)
    sys.exit("The outcome is unknown. Try again with the same clientOrderId.")


terms = {"symbol": "EURUSD", "side": "buy", "quantity": "10", "type": "market", "timeInForce": "day"}
accepted = submit({"clientOrderId": sys.argv[1], **terms})
print(accepted["clientOrderId"], accepted["status"])
