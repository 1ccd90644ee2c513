"""Writes to a topic with librdkafka: transactions that commit, abort, time out and are fenced, beside plain messages.

usage: random_producers.py BROKERS TOPIC PARTITIONS SEED STEPS VALUE
"""

import random
import sys
import time

from confluent_kafka import Producer

brokers, topic, partitions, seed, steps, value = sys.argv[1:]
chance = random.Random(int(seed))
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
TIMEOUT_S = 120
# Few keys, so that compaction empties whole batches. The last one looks like the key of an abort marker.
KEYS = [f"key-{number}" for number in range(int(steps) // 5)] + ["\0\0\0\0"]


def connect(settings):
    shared = {"bootstrap.servers": brokers, "retry.backoff.ms": 10, "log_level": 0}
    producer = Producer({**shared, "compression.type": chance.choice(CODECS), **settings})
    producer.list_topics(topic, TIMEOUT_S)
    return producer


def begin(name, timeout_ms=600_000):
    """Starts a producer with an open transaction. That fences an earlier one of this name."""
    producer = connect({"transactional.id": f"{topic}-{name}", "transaction.timeout.ms": timeout_ms})
    producer.init_transactions(TIMEOUT_S)
    producer.begin_transaction()
    return producer


def write(producer):
    partition = chance.randrange(int(partitions))
    for _ in range(chance.randint(1, 5)):
        producer.produce(topic, value, chance.choice(KEYS), partition)
    producer.flush(TIMEOUT_S)


def write_everywhere(producer, key):
    for partition in range(int(partitions)):
        producer.produce(topic, value, key, partition)
    producer.flush(TIMEOUT_S)


plain = [connect({}), connect({"enable.idempotence": True})]
producers = [begin(number) for number in range(4)]
for step in range(int(steps)):
    if step == int(steps) * 3 // 4:
        # It is never heard of again, so the broker aborts its transaction.
        write_everywhere(begin("silent", timeout_ms=5_000), "timed-out")
    number = chance.randrange(len(producers))
    producer = producers[number]
    [action] = chance.choices(["write", "plain", "commit", "abort", "fence"], [50, 15, 16, 16, 3])
    if action == "write":
        write(producer)
    elif action == "plain":
        write(chance.choice(plain))
    elif action == "fence":
        write(producer)
        producers[number] = begin(number)
    else:
        (producer.commit_transaction if action == "commit" else producer.abort_transaction)(TIMEOUT_S)
        producer.begin_transaction()

for producer in producers:
    producer.abort_transaction(TIMEOUT_S)

# The pause begins a new segment, so that all earlier ones can be compacted. Each partition ends with an aborted message.
time.sleep(1)
write_everywhere(plain[0], "last")
producers[0].begin_transaction()
write_everywhere(producers[0], "aborted")
producers[0].abort_transaction(TIMEOUT_S)
