"""Writes transactions with librdkafka. Standard input has a JSON list of {"committed": [...], "aborted": [...]}.

usage: firm_producer.py BROKERS TOPIC
"""

import json
import sys

from confluent_kafka import Producer

brokers, topic = sys.argv[1:]
TIMEOUT_S = 120


def connect(name):
    producer = Producer(
        {
            "bootstrap.servers": brokers,
            "transactional.id": f"{topic}-{name}",
            "compression.type": "lz4",
            "sticky.partitioning.linger.ms": 0,
            "retry.backoff.ms": 10,
            "log_level": 0,
        }
    )
    producer.list_topics(topic, TIMEOUT_S)
    producer.init_transactions(TIMEOUT_S)
    return producer


producers = {name: connect(name) for name in ["aborted", "committed"]}
for step in json.load(sys.stdin):
    for name, producer in producers.items():
        producer.begin_transaction()
        for value in step[name]:
            producer.produce(topic, value)
        producer.flush(TIMEOUT_S)
    producers["committed"].commit_transaction(TIMEOUT_S)
    producers["aborted"].abort_transaction(TIMEOUT_S)
