package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.codec.DescriptorCodec;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Releases before 0.4.0 stored a view over COALESCE with the length of the first branch.
final class OlderViewTypesTest {
    private final LoneNode node = new LoneNode();

    @Test
    void aTableMadeLikeSuchAViewTakesItsRows() {
        try (Session session = open()) {
            Statements.run(
                    session,
                    """
                    CREATE TABLE t (a varchar(2)); INSERT INTO t VALUES (NULL);
                    CREATE VIEW v AS SELECT coalesce(a, 'unknown') filled, a FROM t;
                    CREATE MATERIALIZED VIEW m AS TABLE v
                    """);
        }
        narrowStoredColumns();
        try (Session session = open()) {
            for (String source : List.of("v", "m")) {
                assertThat(types(session, source))
                        .isEqualTo("character varying(2),character varying(2)");
                Statements.run(
                        session,
                        "CREATE TABLE like_%1$s (LIKE %1$s); INSERT INTO like_%1$s TABLE %1$s"
                                .formatted(source));
                assertThat(types(session, "like_" + source))
                        .isEqualTo("character varying,character varying(2)");
            }
            Statements.run(session, "REFRESH MATERIALIZED VIEW m; ADMIN CHECK TABLE m");
        }
    }

    private void narrowStoredColumns() {
        SqlType narrow = SqlType.varchar(2);
        Schema schema = node.follower().follow().schema(DatabaseDescriptor.FIRST_OID);
        ViewDescriptor view = (ViewDescriptor) schema.find("public", "v", List.of());
        TableDescriptor table = (TableDescriptor) schema.find("public", "m", List.of());
        List<ViewColumn> ofView =
                view.columns().stream()
                        .map(each -> new ViewColumn(each.name(), narrow, each.updatable()))
                        .toList();
        List<ColumnDescriptor> ofTable =
                table.columns().stream().map(each -> each.withType(narrow)).toList();
        replace(DescriptorCodec.write(view), DescriptorCodec.write(view.withColumns(ofView)));
        replace(
                DescriptorCodec.write(table),
                DescriptorCodec.write(table.withColumns(ofTable, table.nextColumnId())));
    }

    private void replace(ByteSlice descriptor, ByteSlice replacement) {
        Transaction raw = node.begin();
        KeyValue row;
        try (Transaction.RowCursor rows =
                raw.statement()
                        .scan(new KeyRange(ByteSlice.utf8("m"), ByteSlice.utf8("n")), false, 0)) {
            do {
                row = Objects.requireNonNull(rows.next());
            } while (!row.value().equals(descriptor));
        }
        raw.statement().put(row.key(), replacement);
        raw.commit(Timestamp.MAX);
    }

    private static String types(Session session, String relation) {
        return Statements.answer(
                        session,
                        "SELECT string_agg(format_type(atttypid, atttypmod), ',' ORDER BY attnum) FROM pg_attribute WHERE attnum > 0 AND attrelid = '%s'::regclass"
                                .formatted(relation))
                .getLast();
    }

    /// Each engine loads the catalog anew.
    private Session open() {
        return node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }
}
