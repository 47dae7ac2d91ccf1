// The driver for kafkajs and @platformatic/kafka. See README.md.
const { createInterface } = require('readline');
const { setTimeout: delay } = require('timers/promises');

const SESSION_MS = 10_000;
const FETCH_WAIT_MS = 500;

function printRecord(id, partition, { offset, timestamp, key, value }, headers) {
  const pairs = headers.map(([name, content]) => `${name}=${content}`).join(',');
  console.log(`record ${id} ${partition} ${offset} ${timestamp} ${key ?? 'NULL'} ${value ?? 'NULL'} ${pairs}`);
}

function kafkajs() {
  const { Kafka, Partitioners, logLevel } = require('kafkajs');
  const connect = brokers => new Kafka({
    brokers,
    logLevel: logLevel.WARN,
    logCreator: () => ({ namespace, log }) => console.error(namespace, log.message, log.error ?? ''),
  });

  async function follow(id, brokers, topic) {
    const consumer = connect(brokers).consumer({
      groupId: id, sessionTimeout: SESSION_MS, maxWaitTimeInMs: FETCH_WAIT_MS, retry: { retries: 1 },
    });
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ partition, message }) => printRecord(id, partition, message, Object.entries(message.headers)),
    });
    return consumer;
  }

  return {
    follow,
    async read(id, brokers, topic, offset) {
      const admin = connect(brokers).admin();
      await admin.setOffsets({ groupId: id, topic, partitions: [{ partition: 0, offset }] });
      await admin.disconnect();
      await follow(id, brokers, topic);
    },
    async open(brokers, topic) {
      const producer = connect(brokers).producer({ idempotent: true, createPartitioner: Partitioners.DefaultPartitioner });
      await producer.connect();
      return async (partition, value) => (await producer.send({ topic, messages: [{ partition, value }] }))[0].baseOffset;
    },
  };
}

function platformatic() {
  const { Consumer, Producer } = require('@platformatic/kafka');

  // The stream ends with an error when its retries are used up. An application then starts a new consumer.
  async function consume(id, bootstrapBrokers, options) {
    const consumer = new Consumer({ clientId: id, groupId: id, bootstrapBrokers, sessionTimeout: SESSION_MS, maxWaitTime: FETCH_WAIT_MS });
    try {
      for await (const message of await consumer.consume(options)) {
        printRecord(id, message.partition, message, [...message.headers]);
      }
    } catch (error) {
      console.error(id, error);
    }

    consumer.close(true).catch(error => console.error(id, error.message));
  }

  return {
    read: (id, brokers, topic, offset) =>
      consume(id, brokers, { topics: [topic], mode: 'manual', offsets: [{ topic, partition: 0, offset: BigInt(offset) }] }),
    async follow(id, brokers, topic) {
      for (;; await delay(FETCH_WAIT_MS)) {
        await consume(id, brokers, { topics: [topic], mode: 'committed', fallbackMode: 'earliest', autocommit: 1000 });
      }
    },
    async open(bootstrapBrokers, topic) {
      const producer = new Producer({ clientId: topic, bootstrapBrokers, idempotent: true });
      await producer.initIdempotentProducer({});
      await producer.metadata({ topics: [topic] });
      return async (partition, value) =>
        (await producer.send({ messages: [{ topic, partition, value: Buffer.from(value) }] })).offsets[0].offset;
    },
  };
}

async function main(name) {
  const client = { kafkajs, '@platformatic/kafka': platformatic }[name]();
  console.log(`version ${require(`${process.env.NODE_PATH}/${name}/package.json`).version}`);
  let send;
  for await (const line of createInterface({ input: process.stdin })) {
    const [command, ...fields] = line.split(' ');
    if (command === 'open') {
      send = await client.open(fields[0].split(','), fields[1]);
    } else if (command === 'send') {
      send(Number(fields[0]), fields[1]).then(
        offset => console.log(`acked ${fields.join(' ')} ${offset}`),
        error => console.log(`failed ${fields.join(' ')} ${JSON.stringify(error.message)}`));
    } else {
      client[command](fields[0], fields[1].split(','), ...fields.slice(2)).catch(error => console.error(line, error));
    }
  }
}

main(process.argv[2]);
