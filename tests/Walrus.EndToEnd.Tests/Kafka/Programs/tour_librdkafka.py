"""tour_librdkafka.py SERVERS: librdkafka, by confluent-kafka, makes a topic, produces with each codec, reads as a group, commits, and seeks by time. It raises when something differs."""
import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition, libversion
from confluent_kafka.admin import AdminClient, NewTopic

CLUSTER, TOPIC, GROUP, EACH = {'bootstrap.servers': sys.argv[1]}, 'tour', 'tourists', 20
FIRST = int(time.time() - 3600) * 1000

admin = AdminClient(CLUSTER)
admin.create_topics([NewTopic(TOPIC, 1, len(sys.argv[1].split(',')))])[TOPIC].result()

sent, errors = [], []
for codec in ('none', 'gzip', 'snappy', 'lz4', 'zstd'):
    producer = Producer({**CLUSTER, 'enable.idempotence': True, 'compression.type': codec})
    for number in range(len(sent), len(sent) + EACH):
        key, value, headers, at = b'key %d' % number, b'value %d' % number * 20, [('number', b'%d' % number)], FIRST + number * 1000
        producer.produce(TOPIC, key=key, value=value, headers=headers, timestamp=at, on_delivery=lambda error, _: errors.append(error))
        sent.append((key, value, headers, at))
    producer.flush()
assert errors == [None] * len(sent), errors

consumer = Consumer({**CLUSTER, 'group.id': GROUP, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe([TOPIC])
read = [(entry.key(), entry.value(), entry.headers(), entry.timestamp()[1]) for entry in consumer.consume(len(sent))]
assert read == sent, read
consumer.commit(asynchronous=False)
assert consumer.committed([TopicPartition(TOPIC, 0)])[0].offset == len(sent)
assert consumer.offsets_for_times([TopicPartition(TOPIC, 0, FIRST + 70_500)])[0].offset == 71
consumer.close()

admin.delete_topics([TOPIC])[TOPIC].result()
print('librdkafka', libversion()[0], 'read', len(read))
