import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

/** ShareClient SERVERS TOPIC CONSUMERS...: writes a backlog, and prints the records per second of one new share group per count. */
public class ShareClient {
    static final int RECORDS = 600_000;
    static final int UNMEASURED = 100_000;

    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "batch.size", 65_536);
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            byte[] value = new byte[1_024];
            int missing = Boolean.getBoolean("backlog.exists") ? 0 : RECORDS;
            for (int i = 0; i < missing; i++) producer.send(new ProducerRecord<>(args[1], value));
        }

        try (var admin = Admin.create(config)) {
            for (int run = 2; run < args.length; run++) {
                var group = new ConfigResource(ConfigResource.Type.GROUP, "group-" + run);
                var earliest = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(group, List.of(earliest))).all().get();
                Map<String, Object> consumer = Map.of("bootstrap.servers", args[0], "group.id", group.name());
                System.out.println(drain(consumer, args[1], Integer.parseInt(args[run])));
            }
        }
    }

    static long drain(Map<String, Object> config, String topic, int consumers) throws Exception {
        AtomicLong count = new AtomicLong(), start = new AtomicLong(), end = new AtomicLong();
        Callable<Void> consume = () -> {
            try (var consumer = new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (end.get() == 0) {
                    long total = count.addAndGet(consumer.poll(Duration.ofMillis(100)).count());
                    if (total >= UNMEASURED) start.compareAndSet(0, System.nanoTime());
                    if (total >= RECORDS) end.compareAndSet(0, System.nanoTime());
                }
            }

            return null;
        };
        var threads = Executors.newFixedThreadPool(consumers);
        var results = threads.invokeAll(Collections.nCopies(consumers, consume));
        threads.shutdown();
        for (var result : results) result.get();
        return (RECORDS - UNMEASURED) * 1_000_000_000L / (end.get() - start.get());
    }
}
