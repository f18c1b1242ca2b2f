package io.quorate.sql.script.plans;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A statement as a driver sends it.
///
/// @param types and `values` are those of its parameters
record SentStatement(String sql, List<Integer> types, List<@Nullable String> values) {
    static SentStatement of(String sql) {
        return new SentStatement(sql, List.of(), List.of());
    }

    /// Returns the types of its parameters, its columns, its rows and its tag.
    List<String> run(Session session) {
        return run(
                session,
                session.attend(() ->
                        types.isEmpty()
                                ? session.prepare(session.parseScript(sql).getFirst())
                                : session.prepare(sql, oids())));
    }

    List<String> run(Session session, Prepared prepared) {
        List<String> lines = new ArrayList<>(List.of(Arrays.toString(prepared.parameterTypes())));
        prepared.columns()
                .forEach(each ->
                        lines.add(each.name() + " " + each.typeOid() + " " + each.typeModifier()));
        List<@Nullable ByteSlice> bytes = new ArrayList<>();
        values.forEach(value -> bytes.add(value == null ? null : ByteSlice.utf8(value)));
        return session.attend(() -> {
            try (Portal portal = session.bind(prepared, bytes, new boolean[bytes.size()])) {
                lines.add(portal.execute(0, row -> lines.add(textOf(prepared, row))).toString());
            }
            session.sync();
            return lines;
        });
    }

    int[] oids() {
        return types.stream().mapToInt(oid -> oid).toArray();
    }

    private static String textOf(Prepared prepared, @Nullable Object[] row) {
        ByteWriter out = new ByteWriter();
        for (int i = 0; i < prepared.columns().size(); i++) {
            Object value = row[i];
            if (value != null) {
                prepared.columns().get(i).writeText(value, out);
            }
            out.putByte(value == null ? '!' : '|');
        }
        return out.toSlice().toUtf8();
    }
}
