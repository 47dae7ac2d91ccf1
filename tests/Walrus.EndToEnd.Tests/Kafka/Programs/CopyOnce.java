import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

/** Copies the topic "inputs" exactly once. Arguments: the output topic, the bootstrap servers and the instance's name. */
public class CopyOnce {
    public static void main(String[] args) {
        Properties config = new Properties();
        config.put("application.id", args[0]);
        config.put("bootstrap.servers", args[1]);
        config.put("state.dir", args[0] + "-" + args[2]);
        config.put("processing.guarantee", "exactly_once_v2");
        config.put("session.timeout.ms", "6000");
        config.put("heartbeat.interval.ms", "1000");
        config.put("default.key.serde", Serdes.StringSerde.class);
        config.put("default.value.serde", Serdes.StringSerde.class);
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("inputs").to(args[0]);
        KafkaStreams streams = new KafkaStreams(builder.build(), config);
        streams.setUncaughtExceptionHandler(error -> {
            System.out.println(error + ": " + error.getCause());
            Runtime.getRuntime().halt(1);
            return null;
        });
        streams.start();
    }
}
