package io.quorate.sql.system;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.type.ActivityColumns;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `pg_stat_get_activity`, which joins the views of sessions by their process ids.
public record ActivityFunction(SystemContext context) {
    public static final String NAME = "pg_stat_get_activity";

    /// The function's names for the columns that a view calls differently.
    private static final Map<String, String> RENAMED =
            Map.of(
                    "version", "sslversion",
                    "cipher", "sslcipher",
                    "bits", "sslbits",
                    "client_dn", "ssl_client_dn",
                    "client_serial", "ssl_client_serial",
                    "issuer_dn", "ssl_issuer_dn",
                    "gss_authenticated", "gss_auth",
                    "principal", "gss_princ",
                    "encrypted", "gss_enc");

    /// @param pid null or -1 for all sessions
    public Iterator<List<TypedDatum>> call(@Nullable Long pid) {
        Map<Object, Map<String, @Nullable Object>> sessions = rowsOf("pg_stat_activity");
        if (pid != null && pid != -1) {
            sessions.keySet().removeIf(each -> !each.equals(pid));
        }
        for (String view : List.of("pg_stat_ssl", "pg_stat_gssapi")) {
            Map<Object, Map<String, @Nullable Object>> more = rowsOf(view);
            sessions.forEach((key, row) -> row.putAll(more.getOrDefault(key, Map.of())));
        }
        return sessions.values().stream().map(ActivityFunction::record).iterator();
    }

    private Map<Object, Map<String, @Nullable Object>> rowsOf(String name) {
        Map<Object, Map<String, @Nullable Object>> byPid = new LinkedHashMap<>();
        if (context.schema().find(Schema.PG_CATALOG, name, List.of()) instanceof SystemView view) {
            for (@Nullable Object[] values : view.rows().apply(context)) {
                Map<String, @Nullable Object> row = new HashMap<>();
                for (int i = 0; i < values.length; i++) {
                    String column = view.columns().get(i).name();
                    row.put(RENAMED.getOrDefault(column, column), values[i]);
                }
                byPid.put(Check.present(row.get("pid"), "a session has a process id"), row);
            }
        }
        return byPid;
    }

    private static List<TypedDatum> record(Map<String, @Nullable Object> row) {
        List<TypedDatum> fields = new ArrayList<>();
        for (RowTypes.Field field : ActivityColumns.ALL) {
            fields.add(new TypedDatum(field.name(), field.type(), row.get(field.name())));
        }
        return fields;
    }
}
