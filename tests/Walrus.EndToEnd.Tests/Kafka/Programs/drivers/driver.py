"""The driver for kafka-python and aiokafka. See README.md."""
import asyncio
import importlib.metadata
import logging
import os
import sys
import threading

CONSUMER = dict(isolation_level="read_committed", auto_offset_reset="earliest", session_timeout_ms=10_000)


def emit(*fields):
    """One write for each line keeps the lines of different threads apart."""
    os.write(sys.stdout.fileno(), (" ".join(map(str, fields)) + "\n").encode())


def emit_record(consumer_id, record):
    def text(data):
        return "NULL" if data is None else data.decode()

    headers = ",".join(f"{name}={text(value)}" for name, value in record.headers)
    emit("record", consumer_id, record.partition, record.offset, record.timestamp, text(record.key), text(record.value), headers)


def commands():
    return (line.split() for line in sys.stdin)


def run_kafka_python():
    from kafka import KafkaConsumer, KafkaProducer, TopicPartition

    def connect(kind, servers, *topics, **config):
        """The default of 2 s for the first response is too short for a busy machine."""
        return kind(*topics, bootstrap_servers=servers, api_version_auto_timeout_ms=60_000, **config)

    def read(consumer_id, servers, topic, offset):
        consumer = connect(KafkaConsumer, servers, **CONSUMER)
        consumer.assign([TopicPartition(topic, 0)])
        consumer.seek(TopicPartition(topic, 0), int(offset))
        for record in consumer:
            emit_record(consumer_id, record)

    def follow(consumer_id, servers, topic):
        for record in connect(KafkaConsumer, servers, topic, group_id=consumer_id, **CONSUMER):
            emit_record(consumer_id, record)

    def send(partition, value):
        result = producer.send(produced_topic, value.encode(), partition=int(partition))
        result.add_callback(lambda sent: emit("acked", partition, value, sent.offset))
        result.add_errback(lambda error: emit("failed", partition, value, repr(error)))

    for command, *fields in commands():
        if command == "open":
            producer, produced_topic = connect(KafkaProducer, fields[0], enable_idempotence=True, acks="all"), fields[1]
        elif command == "send":
            send(*fields)
        else:
            threading.Thread(target={"read": read, "follow": follow}[command], args=fields, daemon=True).start()


async def run_aiokafka():
    from aiokafka import AIOKafkaConsumer, AIOKafkaProducer, TopicPartition

    async def read(consumer_id, servers, topic, offset):
        async with AIOKafkaConsumer(bootstrap_servers=servers, **CONSUMER) as consumer:
            consumer.assign([TopicPartition(topic, 0)])
            consumer.seek(TopicPartition(topic, 0), int(offset))
            async for record in consumer:
                emit_record(consumer_id, record)

    async def follow(consumer_id, servers, topic):
        async with AIOKafkaConsumer(topic, bootstrap_servers=servers, group_id=consumer_id, **CONSUMER) as consumer:
            async for record in consumer:
                emit_record(consumer_id, record)

    async def report(partition, value, result):
        try:
            emit("acked", partition, value, (await result).offset)
        except Exception as error:
            emit("failed", partition, value, repr(error))

    async def logged(work):
        try:
            await work
        except Exception:
            logging.exception("a consumer stopped")

    tasks, lines = [], commands()
    while line := await asyncio.to_thread(next, lines, None):
        command, *fields = line
        if command == "open":
            producer, produced_topic = AIOKafkaProducer(bootstrap_servers=fields[0], enable_idempotence=True), fields[1]
            await producer.start()
        elif command == "send":
            result = await producer.send(produced_topic, fields[1].encode(), partition=int(fields[0]))
            tasks.append(asyncio.create_task(report(*fields, result)))
        else:
            tasks.append(asyncio.create_task(logged({"read": read, "follow": follow}[command](*fields))))


logging.basicConfig(level=logging.WARNING)
emit("version", importlib.metadata.version(sys.argv[1]))
if sys.argv[1] == "aiokafka":
    asyncio.run(run_aiokafka())
else:
    run_kafka_python()
