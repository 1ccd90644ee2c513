"""python nexus_order.py ID: runs a workflow of this id in the namespace "strategies", which buys 10 EURUSD through Nexus."""

import asyncio
import os
import sys
from datetime import timedelta

from temporalio import workflow
from temporalio.client import Client
from temporalio.worker import Worker

TERMS = {"accountId": "demo", "symbol": "EURUSD", "side": "buy", "quantity": "10", "type": "market", "timeInForce": "day"}


@workflow.defn
class Buy:
    @workflow.run
    async def run(self) -> dict:
        tekil = workflow.create_nexus_client(service="tekil", endpoint="tekil-demo")
        order = {
            **TERMS,
            "clientOrderId": f"{workflow.info().workflow_id}:buy",
            "waitUntil": "ended",
            "notAfter": (workflow.now() + timedelta(minutes=5)).isoformat(),
        }
        return await tekil.execute_operation("submitOrder", order)


async def main(workflow_id: str) -> None:
    client = await Client.connect(os.environ["TEMPORAL_ADDRESS"], namespace="strategies")
    async with Worker(client, task_queue="my-python-strategies", workflows=[Buy]):
        result = await client.execute_workflow(Buy.run, id=workflow_id, task_queue="my-python-strategies")
    if result["status"] == 201:
        print(result["order"]["status"], result["order"]["cumulativeQuantity"])
    else:
        print(result["body"]["code"], result["body"]["detail"])


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
