import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;

/**
 * Shares SERVERS check: tests the share APIs. Shares SERVERS leave: leaves a backlog. Shares SERVERS work|record COUNT
 * [PROPERTIES]: runs consumers until the process is killed.
 */
public class Shares {
    static final String GROUP = "workers";
    static final Duration POLL = Duration.ofMillis(200);
    static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    static Map<String, Object> common;

    public static void main(String[] args) throws Exception {
        common = new HashMap<>(Map.of("bootstrap.servers", args[0]));
        if (args.length > 3) common.putAll(Utils.propsToMap(Utils.loadProps(args[3])));
        if (args[1].equals("work") || args[1].equals("record")) {
            Runnable consumer = args[1].equals("work") ? Shares::work : Shares::recordSuccesses;
            for (int i = 0; i < Integer.parseInt(args[2]); i++) new Thread(consumer).start();
            return;
        }

        try (var admin = Admin.create(common); var producer = new KafkaProducer<>(common, new StringSerializer(), new StringSerializer())) {
            prepare(admin);
            if (args[1].equals("leave")) {
                leaveBacklog(admin, producer);
                return;
            }

            for (String value : List.of("accept", "reject", "release", "renew")) {
                var record = new ProducerRecord<>("jobs", 0, "key", value);
                record.headers().add("h", new byte[] {7});
                producer.send(record);
            }

            producer.flush();
            acknowledge(admin);
            checkDeadLetters();
            producer.send(new ProducerRecord<>("more", 1, null, "other")).get();
            administer(admin);
        }

        System.out.println("passed");
    }

    static void prepare(Admin admin) throws Exception {
        var dead = topic("dlq.jobs", 1).configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        admin.createTopics(List.of(topic("jobs", 1), topic("more", 3), dead)).all().get();
        until("the topics", () -> admin.listTopics().names().get().contains(dead.name()));
        var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
        var configs = Map.of(
            "share.auto.offset.reset", "earliest",
            "share.delivery.count.limit", "3",
            "errors.deadletterqueue.topic.name", dead.name(),
            "errors.deadletterqueue.copy.record.enable", "true");
        admin.incrementalAlterConfigs(Map.of(group, configs.entrySet().stream()
            .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET)).toList())).all().get();
        until("the configs", () ->
            admin.describeConfigs(List.of(group)).all().get().get(group).get("share.delivery.count.limit").value().equals("3"));
    }

    static void acknowledge(Admin admin) throws Exception {
        List<String> seen = new ArrayList<>();
        try (var consumer = subscribe("batch_optimized", 10, "jobs")) {
            until("all deliveries", () -> {
                for (var record : consumer.poll(POLL)) {
                    expect("key 7", record.key() + " " + record.headers().lastHeader("h").value()[0]);
                    String delivery = record.value() + record.deliveryCount().get();
                    var type = seen.contains(delivery) ? "ACCEPT" : record.value().toUpperCase(Locale.ROOT);
                    consumer.acknowledge(record, AcknowledgeType.valueOf(type));
                    seen.add(delivery);
                }

                consumer.commitSync().values().forEach(error -> expect(Optional.empty(), error));
                return seen.size() >= 7;
            });
            expect("[accept1, reject1, release1, release2, release3, renew1, renew1]", seen.stream().sorted().toList().toString());
            expect(Set.of(JOBS), describe(admin).members().iterator().next().assignment().topicPartitions());
            var altered = admin.alterShareGroupOffsets(GROUP, Map.of(JOBS, 0L)).all().toCompletionStage();
            expect(true, altered.handle((none, error) -> error instanceof GroupNotEmptyException
                || error.getCause() instanceof GroupNotEmptyException).toCompletableFuture().get());
        }
    }

    /** Leaves the first, third and fourth of six jobs accepted, and the second released. */
    static void leaveBacklog(Admin admin, Producer<String, String> producer) throws Exception {
        for (int i = 0; i < 4; i++) producer.send(new ProducerRecord<>("jobs", "job" + i));
        producer.flush();
        try (var consumer = subscribe("batch_optimized", 10, "jobs")) {
            until("the jobs", () -> {
                var records = consumer.poll(POLL);
                records.forEach(one -> consumer.acknowledge(one, one.offset() == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
                return !records.isEmpty();
            });
        }

        until("no members", () -> describe(admin).members().isEmpty());
        for (int i = 4; i < 6; i++) producer.send(new ProducerRecord<>("jobs", "job" + i));
        admin.alterConsumerGroupOffsets("billing", Map.of(JOBS, new OffsetAndMetadata(2, "done: 4"))).all().get();
    }

    static void checkDeadLetters() throws Exception {
        Set<String> letters = new TreeSet<>();
        try (var reader = new KafkaConsumer<>(common, new StringDeserializer(), new StringDeserializer())) {
            reader.assign(List.of(new TopicPartition("dlq.jobs", 0)));
            reader.seekToBeginning(List.of());
            until("the dead letters", () -> {
                reader.poll(POLL).forEach(letter -> letters.add(letter.value() + List.of("topic", "offset", "group", "delivery.count")
                    .stream().map(name -> new String(letter.headers().lastHeader("__dlq.errors." + name).value())).toList()));
                return letters.size() >= 2;
            });
        }

        expect("[reject[jobs, 1, workers, 1], release[jobs, 2, workers, 3]]", letters.toString());
    }

    static void administer(Admin admin) throws Exception {
        until("no lag", () -> offsets(admin).get(JOBS).lag().equals(Optional.of(0L)) && describe(admin).members().isEmpty());
        admin.alterShareGroupOffsets(GROUP, Map.of(JOBS, 2L)).all().get();
        expect(2L, offsets(admin).get(JOBS).startOffset());
        List<String> seen = new ArrayList<>();
        try (var consumer = subscribe("record_limit", 1, "jobs", "more")) {
            until("both topics", () -> {
                for (var record : consumer.poll(POLL)) {
                    seen.add(record.value());
                    consumer.acknowledge(record);
                }

                return seen.size() >= 3;
            });
        }

        expect(List.of("other", "release", "renew"), seen.stream().sorted().toList());
        until("no members", () -> describe(admin).members().isEmpty());
        admin.deleteShareGroupOffsets(GROUP, Set.of("more")).all().get();
        expect(Set.of(JOBS), offsets(admin).keySet());
        expect(1, admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().size());
        admin.deleteShareGroups(List.of(GROUP)).all().get();
        expect(0, admin.listGroups(ListGroupsOptions.forShareGroups()).all().get().size());
    }

    /** Rejects the values that end with 00, and always releases those that end with 01. */
    static void work() {
        var consumer = subscribe("batch_optimized", 5, "jobs");
        while (true) {
            var records = consumer.poll(POLL);
            List<ConsumerRecord<String, String>> accepted = new ArrayList<>();
            for (var record : records) {
                String value = record.value();
                var type = value.endsWith("00") ? AcknowledgeType.REJECT
                    : value.endsWith("01") ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
                System.out.println(type.name() + " " + value + " " + System.currentTimeMillis());
                consumer.acknowledge(record, type);
                if (type == AcknowledgeType.ACCEPT) accepted.add(record);
            }

            consumer.commitSync().forEach((partition, error) -> accepted.stream()
                .filter(record -> error.isEmpty() && record.partition() == partition.partition())
                .forEach(record -> System.out.println("CONFIRMED " + record.value() + " " + System.currentTimeMillis())));
        }
    }

    /** Fails like the handler of OrderedWorkerTests. All processes append to one file, which therefore has the order of successes. */
    static void recordSuccesses() {
        try (var consumer = subscribe("record_limit", 10, "jobs"); var successes = new FileOutputStream("successes", true)) {
            while (true) {
                for (var record : consumer.poll(POLL)) {
                    int job = Integer.parseInt(record.value());
                    boolean fails = job % 100 == 1 || (job % 7 == 0 && record.deliveryCount().get() == 1);
                    var type = job % 100 == 0 ? AcknowledgeType.REJECT : fails ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
                    if (type == AcknowledgeType.ACCEPT) successes.write((job + "\n").getBytes());
                    consumer.acknowledge(record, type);
                }
            }
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    static KafkaShareConsumer<String, String> subscribe(String mode, int records, String... topics) {
        Map<String, Object> config = new HashMap<>(common);
        config.putAll(
            Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit", "share.acquire.mode", mode, "max.poll.records", records));
        var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topics));
        return consumer;
    }

    static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty());
    }

    static ShareGroupDescription describe(Admin admin) throws Exception {
        return admin.describeShareGroups(List.of(GROUP)).all().get().get(GROUP);
    }

    static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin) throws Exception {
        return admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec())).all().get().get(GROUP);
    }

    static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) throw new AssertionError("Expected " + expected + ", but got " + actual);
    }

    static void until(String what, Callable<Boolean> condition) throws Exception {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(90); !condition.call(); Thread.sleep(20)) {
            if (System.nanoTime() > end) throw new TimeoutException("Waited too long for " + what);
        }
    }
}
