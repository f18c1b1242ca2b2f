import io.debezium.embedded.Connect;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import java.io.IOException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/// Prints a line for each change once its offset is stored. It stops at the end of its input, and crashes after the batch
/// with a row that says "crash". The arguments are further properties.
public final class DebeziumClient {
    public static void main(String[] settings) throws IOException {
        Properties properties = new Properties();
        properties.setProperty("name", "shop");
        properties.setProperty("topic.prefix", "shop");
        properties.setProperty(
                "connector.class", "io.debezium.connector.postgresql.PostgresConnector");
        properties.setProperty("plugin.name", "pgoutput");
        properties.setProperty("offset.storage.file.filename", "offsets");
        properties.setProperty("offset.flush.interval.ms", "0");
        properties.setProperty("max.batch.size", "100");
        properties.setProperty("skipped.operations", "none");
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            properties.setProperty(parts[0], parts[1]);
        }
        try (DebeziumEngine<ChangeEvent<SourceRecord, SourceRecord>> engine =
                DebeziumEngine.create(Connect.class)
                        .using(properties)
                        .using(DebeziumClient::ended)
                        .notifying(DebeziumClient::print)
                        .build()) {
            new Thread(engine).start();
            System.in.readAllBytes();
        }
        System.exit(0);
    }

    private static void ended(boolean succeeded, String message, Throwable error) {
        if (!succeeded) {
            new IllegalStateException(message, error).printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void print(
            List<ChangeEvent<SourceRecord, SourceRecord>> batch,
            DebeziumEngine.RecordCommitter<ChangeEvent<SourceRecord, SourceRecord>> committer)
            throws InterruptedException {
        StringBuilder lines = new StringBuilder();
        for (ChangeEvent<SourceRecord, SourceRecord> event : batch) {
            committer.markProcessed(event);
            // Tombstones and heartbeats have no operation.
            if (event.value().value() instanceof Struct change
                    && change.schema().field("op") != null) {
                lines.append(
                        "%s %s %s %s\n"
                                .formatted(
                                        change.get("op"),
                                        change.getStruct("source").get("table"),
                                        change.get("before"),
                                        change.get("after"))
                                .replace("Struct", ""));
            }
        }
        committer.markBatchFinished();
        System.out.print(lines);
        System.out.flush();
        if (lines.indexOf("crash") >= 0) {
            Runtime.getRuntime().halt(0);
        }
    }
}
