// node schemas.js SERVERS REGISTRY TOPIC: writes and reads one record in each schema format, and prints what it has read.
const { Kafka, logLevel } = require('kafkajs');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

const [servers, host, topic] = process.argv.slice(2);
const schemas = {
  AVRO: JSON.stringify({ type: 'record', name: 'Order', namespace: topic, fields: [{ name: 'item', type: 'string' }] }),
  PROTOBUF: `syntax = "proto3"; package ${topic}; message Order { string item = 1; map<string, int32> counts = 2; }`,
  JSON: JSON.stringify({ title: topic, type: 'object', properties: { item: { type: 'string' } }, required: ['item'] }),
};

async function main() {
  const kafka = new Kafka({ brokers: servers.split(','), logLevel: logLevel.NOTHING, retry: { retries: 12 } });
  const producer = kafka.producer();
  await producer.connect();
  const writer = new SchemaRegistry({ host });
  for (const [type, schema] of Object.entries(schemas)) {
    const { id } = await writer.register({ type, schema }, { subject: `${topic}-${type}` });
    await producer.send({ topic, messages: [{ value: await writer.encode(id, { item: type }) }] });
  }

  // A second client, so that the schemas come from the registry and not from a cache.
  const reader = new SchemaRegistry({ host });
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topic, fromBeginning: true });
  const items = [];
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (items.push((await reader.decode(message.value)).item) === Object.keys(schemas).length) {
        console.log(items.join(' '));
        process.exit(0);
      }
    },
  });
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
