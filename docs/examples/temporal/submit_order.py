"""python submit_order.py ID: buys 10 EURUSD under this clientOrderId, and prints how the order has ended."""

import asyncio
import os
import sys
import uuid

from temporalio.client import Client


async def main(client_order_id: str) -> None:
    client = await Client.connect(os.environ["TEMPORAL_ADDRESS"])
    order = {
        "accountId": "demo",
        "clientOrderId": client_order_id,
        "symbol": "EURUSD",
        "side": "buy",
        "quantity": "10",
        "type": "market",
        "timeInForce": "day",
        "waitUntil": "ended",
    }
    result = await client.execute_workflow(
        "submitOrder", order, id=f"submit:{uuid.uuid4()}", task_queue="tekil-submissions"
    )
    if result["status"] == 201:
        print(result["order"]["status"], result["order"]["cumulativeQuantity"])
    else:
        print(result["body"]["code"], result["body"]["detail"])


asyncio.run(main(sys.argv[1]))
