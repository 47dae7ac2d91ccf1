// node tour.js SERVERS: kafkajs makes a topic, produces, reads as a group, commits, and seeks by time. It throws when something differs.
const assert = require('assert/strict');
const { Kafka, CompressionTypes, Partitioners, logLevel } = require('kafkajs');

const topic = 'tour';
const groupId = 'tourists';
const each = 50;
const first = Date.now() - 3_600_000;

async function main() {
  const kafka = new Kafka({ brokers: process.argv[2].split(','), logLevel: logLevel.ERROR });
  const admin = kafka.admin();
  await admin.connect();
  assert.ok(await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] }));

  const producer = kafka.producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  const sent = [];
  for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
    const numbers = Array.from({ length: each }, (_, index) => sent.length + index);
    const messages = numbers.map(number => ({ key: `key ${number}`, value: `value ${number}`, headers: { number: `${number}` }, timestamp: `${first + number * 1000}` }));
    await producer.send({ topic, compression, messages });
    sent.push(...messages);
  }

  await producer.disconnect();

  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
  await consumer.subscribe({ topic, fromBeginning: true });
  const read = [];
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.END_BATCH_PROCESS, () => read.length >= sent.length && resolve());
    consumer.run({
      eachMessage: async ({ message }) => {
        read.push({ key: `${message.key}`, value: `${message.value}`, headers: { number: `${message.headers.number}` }, timestamp: message.timestamp });
      },
    }).catch(reject);
  });
  await consumer.disconnect();
  assert.deepEqual(read, sent);

  assert.equal((await admin.fetchOffsets({ groupId, topics: [topic] }))[0].partitions[0].offset, `${sent.length}`);
  assert.equal((await admin.fetchTopicOffsetsByTimestamp(topic, first + 70_500))[0].offset, '71');
  assert.deepEqual((await admin.listGroups()).groups.map(group => group.groupId), [groupId]);
  await admin.deleteTopics({ topics: [topic] });
  await admin.disconnect();
  console.log(`kafkajs ${require('kafkajs/package.json').version} read ${read.length}`);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
