"""Passes a venue's reports on in transactions, with librdkafka. Beside them, it publishes reports that never were, and aborts those.

usage: transactions.py BROKERS SEED EXECUTIONS_FROM EXECUTIONS_TO MOVEMENTS_FROM MOVEMENTS_TO
"""

import json
import os
import random
import sys
import uuid

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaException, Producer, TopicPartition

brokers, seed, *topics = sys.argv[1:]
targets = dict(zip(topics[::2], topics[1::2]))
chance = random.Random(int(seed))
parent = os.getppid()
SETTINGS = {"bootstrap.servers": brokers, "reconnect.backoff.max.ms": 500, "retry.backoff.ms": 10}
TIMEOUT_S = 30
ABORTED_SHARE = 0.4


def connect():
    """Starts three producers. That aborts what their predecessors have left open."""
    producers = [Producer({**SETTINGS, "transactional.id": f"{topics[0]}-{number}"}) for number in range(3)]
    for producer in producers:
        producer.init_transactions(TIMEOUT_S)
        for topic in targets.values():
            producer.list_topics(topic, TIMEOUT_S)
    return producers


def invented(value):
    report = json.loads(value)
    report["movementId" if "movementId" in report else "executionId"] = f"aborted-{uuid.uuid4()}"
    return json.dumps(report)


def begin(producer, messages, value_of):
    producer.begin_transaction()
    for each in messages:
        topic = targets[each.topic()]
        producer.produce(topic, value_of(each.value()), each.key(), each.partition(), headers=each.headers() or [])
    producer.flush(TIMEOUT_S)


def pass_on(producers, messages):
    """Commits the messages, at times while the other producers have transactions open that they abort."""
    active = chance.sample(producers, len(producers) if chance.random() < ABORTED_SHARE else 1)
    committing = chance.choice(active)
    for producer in active:
        begin(producer, messages, bytes if producer is committing else invented)
    for producer in chance.sample(active, len(active)):
        if producer is committing:
            producer.commit_transaction(TIMEOUT_S)
        else:
            producer.abort_transaction(TIMEOUT_S)
            print("aborted", *[json.loads(each.value()).get("type", "MOVEMENT") for each in messages], flush=True)


reading = {"group.id": topics[0], "enable.auto.commit": False, "auto.offset.reset": "earliest"}
consumer = Consumer({**SETTINGS, **reading})
consumer.assign(
    [
        TopicPartition(topic, partition, OFFSET_BEGINNING)
        for topic in targets
        for partition in consumer.list_topics(topic, TIMEOUT_S).topics[topic].partitions
    ]
)
producers = connect()
print("the gateway is running", flush=True)
waiting = []
while os.getppid() == parent:
    waiting = waiting or [each for each in consumer.consume(500, 0.05) if not each.error()]
    try:
        producers = producers or connect()
        if waiting:
            pass_on(producers, waiting)
        waiting = []
    except KafkaException as error:
        print(error, flush=True)
        producers = None
