"""Uses the client that openapi-python-client generates. Trade.java does the same, and prints the same."""

import importlib
import inspect
import os
import pkgutil
import time

import tekil_client
from tekil_client import AuthenticatedClient, models
from tekil_client.api.orders import list_order_groups, submit_order, submit_orders
from tekil_client.api.positions import list_fills

client, operator = (AuthenticatedClient(os.environ["API"], os.environ[key]) for key in ("KEY", "OPERATOR_KEY"))
order = models.OrderRequest(
    client_order_id="python",
    symbol="EURUSD",
    side=models.OrderRequestSide.BUY,
    quantity="10",
    type_=models.OrderRequestType.MARKET,
    time_in_force=models.OrderRequestTimeInForce.GTC,
)
for _ in range(2):
    answer = submit_order.sync_detailed(client=client, body=order)
    print(int(answer.status_code), answer.parsed.status, answer.headers.get("Idempotency-Replayed", "false"))

while not (fills := list_fills.sync(client=client).fills):
    time.sleep(0.2)
for fill in fills:
    print("filled", fill.quantity, "at", fill.price)

order.quantity = "11"
print(submit_order.sync(client=client, body=order).code)
print(submit_orders.sync(client=client, body=models.OrderBatch([order])).results[0].body.code)
print(len(list_order_groups.sync(client=client, status=models.ListOrderGroupsStatus("open")).groups), "groups")

# Imports every module, and reads every answer that needs no argument.
read = 0
for found in pkgutil.walk_packages(tekil_client.__path__, "tekil_client."):
    call = getattr(importlib.import_module(found.name), "sync_detailed", None)
    if call and found.name.split(".")[-1].startswith(("get_", "list_")):
        if sum(each.default is each.empty for each in inspect.signature(call).parameters.values()) == 1:
            read += call(client=operator if ".operator." in found.name else client).status_code == 200
print(read)
