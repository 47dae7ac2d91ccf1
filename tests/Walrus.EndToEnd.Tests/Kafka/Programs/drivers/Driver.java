import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The driver for Apache Kafka's Java client. See README.md. */
public class Driver {
    public static void main(String[] arguments) throws Exception {
        Properties release = new Properties();
        release.load(KafkaProducer.class.getResourceAsStream("/kafka/kafka-version.properties"));
        System.out.println("version " + release.getProperty("version"));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        KafkaProducer<String, String> producer = null;
        String topic = null;
        for (String line; (line = commands.readLine()) != null; ) {
            String[] fields = line.split(" ");
            switch (fields[0]) {
                case "read" -> consume(fields[1], fields[2], Map.of(), consumer -> {
                    TopicPartition partition = new TopicPartition(fields[3], 0);
                    consumer.assign(List.of(partition));
                    consumer.seek(partition, Long.parseLong(fields[4]));
                });
                case "follow" -> consume(
                    fields[1], fields[2], Map.of("group.id", fields[1]), consumer -> consumer.subscribe(List.of(fields[3])));
                case "open" -> {
                    producer = new KafkaProducer<>(Map.of("bootstrap.servers", fields[1]), new StringSerializer(), new StringSerializer());
                    topic = fields[2];
                }
                case "send" -> producer.send(
                    new ProducerRecord<>(topic, Integer.valueOf(fields[1]), null, fields[2]),
                    (sent, error) -> System.out.println(error == null
                        ? "acked " + fields[1] + " " + fields[2] + " " + sent.offset()
                        : "failed " + fields[1] + " " + fields[2] + " " + error));
                default -> throw new IllegalArgumentException(line);
            }
        }
    }

    private static void consume(String id, String servers, Map<String, Object> group, Consumer<KafkaConsumer<String, String>> start) {
        Map<String, Object> config = new HashMap<>(group);
        config.putAll(Map.of(
            "bootstrap.servers", servers, "isolation.level", "read_committed", "auto.offset.reset", "earliest",
            "session.timeout.ms", 10_000));
        new Thread(() -> {
            var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
            start.accept(consumer);
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    StringJoiner headers = new StringJoiner(",");
                    record.headers().forEach(header -> headers.add(header.key() + "=" + new String(header.value())));
                    System.out.println(
                        "record " + id + " " + record.partition() + " " + record.offset() + " " + record.timestamp() + " "
                            + Objects.toString(record.key(), "NULL") + " " + Objects.toString(record.value(), "NULL") + " " + headers);
                }
            }
        }).start();
    }
}
