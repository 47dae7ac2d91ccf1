import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;

/**
 * Usage: Traffic BOOTSTRAP CHECKPOINT...
 *
 * A producer writes 0, 1, 2, ... to each partition of "numbers". Kafka Streams writes the end of each gapless prefix to "prefixes".
 * A consumer group reads both topics. When a file named like the next checkpoint appears, the program waits until new records have
 * passed through all three clients and prints "passed CHECKPOINT". Any client error, gap or stored duplicate ends it with exit code 1.
 */
public class Traffic {
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_CHECKPOINT = 100;

    private static final AtomicLong sent = new AtomicLong();
    private static final AtomicLongArray consumed = new AtomicLongArray(PARTITIONS);
    private static final AtomicLongArray processed = new AtomicLongArray(PARTITIONS);

    public static void main(String[] args) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
        new Thread(() -> produce(config(args[0]))).start();
        new Thread(() -> consume(config(args[0]))).start();
        startStreams(config(args[0]));

        for (String checkpoint : List.of(args).subList(1, args.length)) {
            while (!Files.exists(Path.of(checkpoint))) {
                Thread.sleep(50);
            }
            long target = sent.get() + RECORDS_PER_CHECKPOINT;
            while (IntStream.range(0, PARTITIONS).anyMatch(p -> consumed.get(p) < target || processed.get(p) < target)) {
                Thread.sleep(50);
            }
            System.out.println("passed " + checkpoint);
        }
        System.exit(0);
    }

    private static Properties config(String bootstrap) {
        Properties config = new Properties();
        config.put("bootstrap.servers", bootstrap);
        return config;
    }

    private static void produce(Properties config) {
        try (var producer = new KafkaProducer<>(config, new IntegerSerializer(), new LongSerializer())) {
            while (true) {
                long number = sent.getAndIncrement();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(new ProducerRecord<>("numbers", partition, partition, number), (stored, error) -> {
                        if (error != null) {
                            fail(error);
                        }
                    });
                }
                Thread.sleep(25);
            }
        } catch (InterruptedException error) {
            fail(error);
        }
    }

    private static void consume(Properties config) {
        config.put("group.id", "readers");
        config.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(config, new IntegerDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of("numbers", "prefixes"));
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    // A rebalance may deliver a record again, but always at the same offset.
                    if (record.topic().equals("prefixes")) {
                        processed.accumulateAndGet(record.key(), record.value(), Math::max);
                    } else if (record.value() == record.offset() && record.value() <= consumed.get(record.key())) {
                        consumed.accumulateAndGet(record.key(), record.value() + 1, Math::max);
                    } else {
                        throw new IllegalStateException("expected " + consumed.get(record.key()) + " but read " + record);
                    }
                }
            }
        }
    }

    private static void startStreams(Properties config) {
        config.put("application.id", "prefix-counter");
        config.put("state.dir", "state");
        config.put("default.key.serde", Serdes.IntegerSerde.class);
        config.put("default.value.serde", Serdes.LongSerde.class);
        config.put("commit.interval.ms", "500");
        config.put("dsl.store.suppliers.class", "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers");

        // Repeated records leave the prefix unchanged. A lost record stops it, and no later checkpoint passes.
        StreamsBuilder builder = new StreamsBuilder();
        builder.<Integer, Long>stream("numbers")
            .repartition()
            .groupByKey()
            .reduce((last, number) -> number == last + 1 ? number : last)
            .toStream()
            .to("prefixes");
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.setUncaughtExceptionHandler(error -> {
            fail(error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
    }

    private static void fail(Throwable error) {
        error.printStackTrace(System.out);
        Runtime.getRuntime().halt(1);
    }
}
