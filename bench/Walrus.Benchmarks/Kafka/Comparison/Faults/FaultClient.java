import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;

/** The Java counterpart of LibrdkafkaFaultClient. FaultLoad defines its arguments, and Acknowledgement the lines of its history. */
public record FaultClient(String servers, String input, String output, PrintStream history) {
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);
    private static final Duration COMMIT_INTERVAL = Duration.ofMillis(200);

    public static void main(String[] args) throws Exception {
        var client = new FaultClient(args[0], args[1], args[2], new PrintStream(new FileOutputStream(args[6], true)));
        new Thread(() -> client.read(args[3])).start();
        new Thread(() -> client.copy(args[4], args[5])).start();
        client.write();
    }

    private void write() {
        var producer = producer(Map.of("enable.idempotence", true));
        int partitions = producer.partitionsFor(input).size();
        for (long number = 0; ; number++) {
            long began = System.nanoTime();
            long count = number + 1;
            for (int partition = 0; partition < partitions; partition++) {
                producer.send(new ProducerRecord<>(input, partition, null, number), (stored, failure) -> {
                    if (failure == null) {
                        acknowledge("Write", stored.partition(), count, began);
                    } else {
                        report("Write", failure);
                    }
                });
            }
            LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
        }
    }

    private void read(String group) {
        var consumer = subscribe(group, "consumer");
        while (true) {
            try {
                var offsets = poll(consumer).nextOffsets();
                long began = System.nanoTime();
                consumer.commitSync(offsets);
                offsets.forEach((partition, next) -> acknowledge("Group", partition.partition(), next.offset(), began));
            } catch (KafkaException failure) {
                report("Group", failure);
            }
        }
    }

    /** After an error, new clients abort the transaction and continue from the committed offsets. */
    private void copy(String group, String transactionalId) {
        while (true) {
            var producer = producer(Map.of("transactional.id", transactionalId, "transaction.timeout.ms", 10_000));
            try (var consumer = subscribe(group, "classic")) {
                producer.initTransactions();
                while (true) {
                    copyBatch(producer, consumer);
                }
            } catch (KafkaException failure) {
                report("Transaction", failure);
                producer.close(Duration.ZERO);
            }
        }
    }

    private void copyBatch(KafkaProducer<Long, Long> producer, KafkaConsumer<Long, Long> consumer) {
        var records = poll(consumer);
        long began = System.nanoTime();
        producer.beginTransaction();
        records.forEach(one -> producer.send(new ProducerRecord<>(output, one.partition(), null, one.value())));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        records.nextOffsets().forEach((partition, next) -> acknowledge("Transaction", partition.partition(), next.offset(), began));
    }

    private static ConsumerRecords<Long, Long> poll(KafkaConsumer<Long, Long> consumer) {
        LockSupport.parkNanos(COMMIT_INTERVAL.toNanos());
        while (true) {
            var records = consumer.poll(COMMIT_INTERVAL);
            if (!records.isEmpty()) {
                return records;
            }
        }
    }

    private KafkaProducer<Long, Long> producer(Map<String, Object> settings) {
        var config = new HashMap<>(settings);
        config.put("bootstrap.servers", servers);
        return new KafkaProducer<>(config, new LongSerializer(), new LongSerializer());
    }

    private KafkaConsumer<Long, Long> subscribe(String group, String protocol) {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", servers, "group.id", group, "group.protocol", protocol, "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "isolation.level", "read_committed", "max.poll.records", 10_000);
        var consumer = new KafkaConsumer<>(config, new LongDeserializer(), new LongDeserializer());
        consumer.subscribe(List.of(input));
        return consumer;
    }

    private void acknowledge(String work, int partition, long count, long began) {
        history.println(work + " " + partition + " " + count + " " + System.currentTimeMillis() + " " + (System.nanoTime() - began) / 1000);
    }

    private static void report(String work, Exception failure) {
        System.err.println(Instant.now() + " " + work + ": " + failure);
    }
}
