import java.util.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.*;
import org.apache.kafka.connect.source.*;

/** Two connectors. The source counts up from its stored offset, and the sink prints each number. */
public final class Numbers {
    public static final class Source extends SourceConnector {
        public String version() { return "1"; }
        public ConfigDef config() { return new ConfigDef(); }
        public Class<Count> taskClass() { return Count.class; }
        public List<Map<String, String>> taskConfigs(int max) { return List.of(Map.of()); }
        public void start(Map<String, String> config) { }
        public void stop() { }
    }

    public static final class Count extends SourceTask {
        private static final Map<String, String> PARTITION = Map.of("counter", "only");
        private long last;

        public String version() { return "1"; }
        public void stop() { }

        public void start(Map<String, String> config) {
            Map<String, Object> stored = context.offsetStorageReader().offset(PARTITION);
            last = stored == null ? 0 : (Long) stored.get("last");
        }

        public List<SourceRecord> poll() {
            last++;
            return List.of(new SourceRecord(PARTITION, Map.of("last", last), "numbers", Schema.STRING_SCHEMA, Long.toString(last)));
        }
    }

    public static final class Sink extends SinkConnector {
        public String version() { return "1"; }
        public ConfigDef config() { return new ConfigDef(); }
        public Class<Print> taskClass() { return Print.class; }
        public List<Map<String, String>> taskConfigs(int max) { return List.of(Map.of()); }
        public void start(Map<String, String> config) { }
        public void stop() { }
    }

    public static final class Print extends SinkTask {
        public String version() { return "1"; }
        public void start(Map<String, String> config) { }
        public void stop() { }

        public void put(Collection<SinkRecord> records) {
            records.forEach(record -> System.out.println("number " + record.value()));
        }
    }
}
