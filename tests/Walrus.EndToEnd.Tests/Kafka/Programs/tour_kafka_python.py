"""tour_kafka_python.py SERVERS: kafka-python makes a topic, produces, reads as a group, commits, and seeks by time. It raises when something differs."""
import sys
import time

import kafka
from kafka.admin import NewTopic

SERVERS, TOPIC, GROUP, EACH = sys.argv[1].split(','), 'tour', 'tourists', 50
FIRST = int(time.time() - 3600) * 1000
PARTITION = kafka.TopicPartition(TOPIC, 0)

admin = kafka.KafkaAdminClient(bootstrap_servers=SERVERS)
admin.create_topics([NewTopic(TOPIC, 1, len(SERVERS))])

sent = []
for codec in (None, 'gzip'):
    producer = kafka.KafkaProducer(bootstrap_servers=SERVERS, compression_type=codec, acks='all')
    entries = [(b'key %d' % number, b'value %d' % number, [('number', b'%d' % number)], FIRST + number * 1000) for number in range(len(sent), len(sent) + EACH)]
    for answer in [producer.send(TOPIC, key=key, value=value, headers=headers, timestamp_ms=at) for key, value, headers, at in entries]:
        answer.get()
    producer.close()
    sent += entries

consumer = kafka.KafkaConsumer(TOPIC, bootstrap_servers=SERVERS, group_id=GROUP, auto_offset_reset='earliest')
read = [(entry.key, entry.value, entry.headers, entry.timestamp) for _, entry in zip(sent, consumer)]
assert read == sent, read
consumer.commit()
assert consumer.offsets_for_times({PARTITION: FIRST + 70_500})[PARTITION].offset == 71
consumer.close()

assert admin.list_consumer_group_offsets(GROUP)[PARTITION].offset == len(sent)
assert [group[0] for group in admin.list_consumer_groups()] == [GROUP]
admin.delete_topics([TOPIC])
print('kafka-python', kafka.__version__, 'read', len(read))
