package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.CatalogReload;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sessions of one engine in this process.
public final class QuorateSource implements Answer.Source {
    private final QuorateSql engine;
    private final Session session;
    private @Nullable LoneNode ownNode;

    public QuorateSource(QuorateSql engine) {
        this.engine = engine;
        session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    /// For a planner that is told of large tables. The engine is not started, so it runs no stages.
    public static QuorateSource withoutStages(QuorateSql engine) {
        QuorateSource source = new QuorateSource(engine);
        assertThat(source.ask("SET distributed_queries = off")).isInstanceOf(Answer.Rows.class);
        return source;
    }

    /// An engine over an empty database, which stops when the source is closed.
    public static QuorateSource overNothing() {
        LoneNode node = new LoneNode();
        QuorateSource source = new QuorateSource(node.engine());
        source.ownNode = node;
        return source;
    }

    @Override
    public Answer ask(String sql) {
        if (ownNode == null) {
            // Another engine of the node may have changed the schema.
            CatalogReload.run(engine);
        }
        return session.attend(() -> answer(sql));
    }

    private Answer answer(String sql) {
        try {
            Answer answer = new Answer.Rows(List.of(), List.of());
            for (Session.ScriptStatement statement : session.parseScript(sql)) {
                answer = run(statement);
            }
            session.sync();
            return answer;
        } catch (QuorateException error) {
            session.fail();
            return new Answer.Failure(error.code().sqlState(), error.message());
        } catch (RuntimeException | Error broken) {
            session.fail();
            StackTraceElement[] trace = broken.getStackTrace();
            return new Answer.Failure(
                    "XX000", broken + (trace.length == 0 ? "" : " at " + trace[0]));
        }
    }

    private Answer run(Session.ScriptStatement statement) {
        Prepared prepared = session.prepare(statement);
        List<ResultColumn> columns = prepared.columns();
        List<String> rows = new ArrayList<>();
        try (Portal portal = session.bind(prepared, List.of(), new boolean[0])) {
            portal.execute(0, values -> rows.add(text(values, columns)));
        }
        return new Answer.Rows(columns.stream().map(ResultColumn::typeOid).toList(), rows);
    }

    private static String text(@Nullable Object[] values, List<ResultColumn> columns) {
        StringBuilder row = new StringBuilder();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            row.append(i == 0 ? "" : "|");
            if (value == null) {
                row.append("NULL");
            } else {
                ByteWriter out = new ByteWriter(32);
                columns.get(i).writeText(value, out);
                row.append(out.toSlice().toUtf8());
            }
        }
        return row.toString();
    }

    @Override
    public void close() {
        session.close();
        if (ownNode != null) {
            ownNode.close();
        }
    }
}
