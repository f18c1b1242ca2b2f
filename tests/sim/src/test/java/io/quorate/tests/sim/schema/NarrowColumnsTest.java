package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Client;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.upgrade.CatalogUpgrade;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.schema.Scenario.Connection;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The upgrade repairs the types that releases before 0.4.0 derived for COALESCE.
final class NarrowColumnsTest {
    private static final VersionRange OLD = new VersionRange(2, 3);
    private static final String QUERY =
            "SELECT id, coalesce(a, 'unknown') a, coalesce(n, 0.125) n, coalesce(n, 0) fitting FROM source";
    private static final String WIDE = "integer,character varying,numeric,numeric(3,1)";
    private static final String NARROW = "integer,character varying(2),numeric(3,1),numeric(3,1)";
    private static final String SCANNED =
            "SELECT string_agg(DISTINCT split_part(description, '.', 2), ',') FROM quorate_internal.jobs WHERE description LIKE 'column types%'";

    private final Scenario scenario = new Scenario();

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void onlyDerivedColumnsWithExceedingValuesAreWidenedAndNoTableIsReadTwice() {
        Connection old =
                oldRelease(
                        """
                        CREATE TABLE made AS QUERY; ALTER TABLE made ADD PRIMARY KEY (id); CREATE INDEX ON made (a, n, nullif(a, '')); \
                        CREATE TABLE padded AS SELECT coalesce(a::char(2), 'unknown') c FROM source; \
                        CREATE TABLE keyed (id int PRIMARY KEY, a varchar, n numeric, fitting numeric); INSERT INTO keyed QUERY; \
                        CREATE TABLE required (id int NOT NULL, a varchar, n numeric, fitting numeric); INSERT INTO required QUERY; \
                        CREATE MATERIALIZED VIEW unfilled AS QUERY WITH NO DATA
                        """
                                .replace("QUERY", QUERY));
        old.run(
                """
                CREATE VIEW v AS TABLE made; CREATE MATERIALIZED VIEW m AS TABLE v; CREATE TABLE nested AS SELECT made FROM made; \
                ALTER TABLE padded ADD PRIMARY KEY (c); \
                CREATE ROLE keeper; ALTER TABLE made OWNER TO keeper, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY
                """);
        old = withOldDescriptors();
        assertThat(types(old, "made")).isEqualTo(NARROW);

        scenario.upgrade();
        Connection client = scenario.connect(2);
        client.run("CREATE TABLE recent (a varchar(2))");
        for (String relation : List.of("made", "v", "m")) {
            assertThat(types(client, relation)).as(relation).isEqualTo(WIDE);
        }
        assertThat(types(client, "unfilled"))
                .isEqualTo("integer,character varying,numeric,numeric");
        assertThat(types(client, "keyed")).isEqualTo(NARROW);
        assertThat(types(client, "required")).isEqualTo(NARROW);
        assertThat(types(client, "padded")).isEqualTo("bpchar");
        client.run("UPDATE source SET id = id + 2; INSERT INTO made " + QUERY);
        client.run(
                "INSERT INTO nested VALUES ('(9,unknown,0.125,0)'); ADMIN CHECK TABLE made; ADMIN CHECK TABLE padded");
        assertThat(client.query("SELECT sum(n) FROM v WHERE a = 'unknown'")).isEqualTo("0.250");
        assertThat(client.query("SELECT sum(octet_length(c)) FROM padded")).isEqualTo("9");
        assertThat(
                        client.query(
                                "SELECT message FROM quorate_internal.events WHERE kind = 'upgrade'"))
                .contains("public.made", "\"a\" was character varying(2), \"n\" was numeric(3,1)");
        assertThat(client.query(SCANNED))
                .contains("made", "source")
                .doesNotContain("keyed", "required", "recent");

        // A restart empties the list of jobs.
        scenario.upgrade();
        scenario.world.runFor(Duration.ofSeconds(10));
        assertThat(scenario.connect(1).query(SCANNED + " HAVING count(*) > 0")).isEmpty();
    }

    /// A login would wait for the scan.
    @Test
    void aLaterChangeOfAnOldTableStartsNoScan() {
        oldRelease(
                "CREATE TABLE plain (id int); CREATE TABLE keyed (id int PRIMARY KEY, a varchar(2))");
        scenario.upgrade();
        Connection client = scenario.connect(2);

        client.run("ALTER TABLE keyed DROP CONSTRAINT keyed_pkey; ALTER TABLE plain ADD a char(2)");
        assertThat(scenario.connect(2).query(SCANNED)).doesNotContain("keyed", "plain");

        scenario.upgrade();
        assertThat(scenario.connect(2).query(SCANNED)).doesNotContain("plain");
    }

    @Test
    void anIndexExpressionNeitherRefusesNorRoundsValues() {
        Connection client =
                oldRelease("CREATE INDEX ON source (coalesce(a, 'unknown'), coalesce(n, 0.125))");
        client.run(
                "INSERT INTO source VALUES (3); DELETE FROM source WHERE id = 1; ADMIN CHECK TABLE source");
        String lookup =
                "SELECT id FROM source WHERE coalesce(a, 'unknown') = 'unknown' AND coalesce(n, 0.125) = 0.125";
        client.run("SET enable_seqscan = off");
        assertThat(client.query("EXPLAIN " + lookup)).contains("Index Cond");
        assertThat(client.query(lookup)).isEqualTo("3");
    }

    /// Runs a script at cluster version 3, and stores its tables with the modifiers of `source`, as 0.3.0 did.
    private Connection oldRelease(String script) {
        scenario.startAs(OLD);
        scenario.connect(1)
                .run(
                        "CREATE TABLE source (id int, a varchar(2), n numeric(3, 1)); INSERT INTO source VALUES (1, NULL, NULL), (2, 'a', 1.5); "
                                + script);
        return withOldDescriptors();
    }

    /// Rewrites the descriptors of all tables as 0.3.0 stored them, and restarts the nodes.
    private Connection withOldDescriptors() {
        Cluster.Node node = scenario.cluster().node(new NodeId(1));
        scenario.world.call(
                node.env(),
                () -> {
                    Transaction raw =
                            node.transactions()
                                    .begin(
                                            new TransactionOptions(
                                                    Isolation.READ_COMMITTED,
                                                    LockMode.OPTIMISTIC,
                                                    false,
                                                    false,
                                                    0));
                    List<KeyValue> tables = new ArrayList<>();
                    try (Transaction.RowCursor rows =
                            raw.statement()
                                    .scan(
                                            new KeyRange(
                                                    ByteSlice.utf8("mt"), ByteSlice.utf8("mu")),
                                            false,
                                            0)) {
                        for (KeyValue row = rows.next(); row != null; row = rows.next()) {
                            tables.add(row);
                        }
                    }
                    for (KeyValue row : tables) {
                        TableDescriptor table = DescriptorCodec.readTable(row.value());
                        List<ColumnDescriptor> columns =
                                table.columns().stream().map(NarrowColumnsTest::narrowed).toList();
                        raw.statement()
                                .put(
                                        row.key(),
                                        DescriptorCodec.write(
                                                RecordCopy.of(table)
                                                        .set(TableDescriptor::columns)
                                                        .to(columns)
                                                        .set(TableDescriptor::modifiersChecked)
                                                        .to(false)
                                                        // 0.3.0 created a table at version 2.
                                                        .set(TableDescriptor::version)
                                                        .to(
                                                                table.name().equals("required")
                                                                        ? 2
                                                                        : table.version())
                                                        .set(TableDescriptor::compatibleSince)
                                                        .to(
                                                                table.name().equals("required")
                                                                        ? 2
                                                                        : table.compatibleSince())
                                                        .build()));
                    }
                    raw.commit(Timestamp.MAX);
                    return true;
                });
        scenario.upgradeTo(OLD);
        return scenario.logIn(
                1, QuorateSql.SUPERUSER, Map.of(CatalogUpgrade.SKIP_SETTING, "on"), Client.LOCAL);
    }

    private static ColumnDescriptor narrowed(ColumnDescriptor column) {
        return switch (column.type().kind()) {
            case VARCHAR, BPCHAR ->
                    column.withType(column.type().withTypmod(SqlType.varchar(2).typmod()));
            case NUMERIC -> column.withType(SqlType.numeric(3, 1));
            default -> column;
        };
    }

    private static String types(Connection client, String relation) {
        return client.query(
                "SELECT string_agg(format_type(atttypid, atttypmod), ',' ORDER BY attnum) FROM pg_attribute WHERE attnum > 0 AND attrelid = '%s'::regclass"
                        .formatted(relation));
    }
}
