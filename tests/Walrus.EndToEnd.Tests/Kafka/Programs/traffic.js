// node traffic.js SERVERS TOPIC PARTITIONS MEMBERS PERIOD_MS
// An idempotent producer and a group by kafkajs. KafkaJsTraffic.cs reads what this prints. The producer stops when the input ends.
const { Kafka, Partitioners, logLevel } = require('kafkajs');
const { setTimeout: pause } = require('timers/promises');

const [servers, topic, partitions, members, period] = process.argv.slice(2);
const now = () => performance.now();
const say = (...words) => console.log(words.join(' '));
const kafka = new Kafka({
  brokers: servers.split(','),
  logLevel: logLevel.WARN,
  logCreator: () => ({ namespace, log }) => console.error(now().toFixed(0), namespace, log.message, log.error ?? ''),
});

let isProducing = true;
process.stdin.on('end', () => (isProducing = false)).resume();

// One partition in each send: when kafkajs repeats a send, it leaves out the brokers that have answered, even if a failed partition has moved to one of them.
async function produce(producer, partition) {
  const began = now();
  for (let next = 0; isProducing; ) {
    await pause(Math.max(0, began + next * period - now()));
    const messages = [];
    for (; began + next * period <= now(); next++) {
      messages.push({ partition, key: `${next}`, value: `${began + next * period}` });
    }

    if (messages.length > 0) {
      await producer.send({ topic, messages });
      messages.forEach(({ key }) => say('acknowledged', partition, key, now()));
    }
  }
}

async function consume(member) {
  // The wait of Java and librdkafka. With its own 5 s, kafkajs takes as long to notice that a broker has got a partition.
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 500 });
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => say('assigned', member, payload.memberId, ...(payload.memberAssignment[topic] ?? [])));
  consumer.on(consumer.events.CRASH, ({ payload }) => (payload.restart ? say('left', member) : say('member', member, 'gave up:', payload.error.message)));
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ partition, message }) => say('read', partition, message.offset, message.key, message.value, now()) });
}

async function main() {
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  await Promise.all([
    ...Array.from({ length: members }, (_, member) => consume(member)),
    ...Array.from({ length: partitions }, (_, partition) => produce(producer, partition)),
  ]);
  say('produced');
}

main().catch(error => say('failed:', error.message));
