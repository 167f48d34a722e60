import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** Counts the records of each key of the topic `clicks` in RocksDB, and writes each new count to `counts`. */
public class Count {
  public static void main(String[] arguments) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", System.getenv("ORRERY_NODES_KAFKA") + ":9092");
    // Closing waits for the answer; after a restart, that says that the topics exist.
    try (Admin admin = Admin.create(settings)) {
      admin.createTopics(List.of(new NewTopic("clicks", 1, (short) 1), new NewTopic("counts", 1, (short) 1)));
    }
    settings.put("application.id", "count");
    settings.put("processing.guarantee", System.getenv("GUARANTEE"));
    settings.put("state.dir", "/node/state");
    // Without a cache, every input has an output.
    settings.put("statestore.cache.max.bytes", "0");
    settings.put("session.timeout.ms", "2000");
    settings.put("heartbeat.interval.ms", "500");

    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("clicks", Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count()
        .toStream()
        .mapValues(count -> Long.toString(count))
        .to("counts", Produced.with(Serdes.String(), Serdes.String()));
    KafkaStreams streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(error -> StreamThreadExceptionResponse.REPLACE_THREAD);
    streams.start();
  }
}
