package io.quorate.sql.catalog.builtin;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The trigger functions in `pg_catalog`.
public enum BuiltInTrigger {
    SUPPRESS_REDUNDANT_UPDATES_TRIGGER(1291),
    TSVECTOR_UPDATE_TRIGGER(3752),
    TSVECTOR_UPDATE_TRIGGER_COLUMN(3753);

    private static final List<BuiltInTrigger> ALL = List.of(values());

    private final long oid;

    BuiltInTrigger(long oid) {
        this.oid = oid;
    }

    public long oid() {
        return oid;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Null if the trigger calls a user's function.
    public static @Nullable BuiltInTrigger of(TriggerDescriptor trigger) {
        for (BuiltInTrigger each : ALL) {
            if (each.oid == trigger.functionOid()) {
                return each;
            }
        }
        return null;
    }

    /// @param name in parts, as written
    public static @Nullable BuiltInTrigger named(List<String> name) {
        boolean isOfCatalog =
                name.size() == 1 || name.get(name.size() - 2).equals(Schema.PG_CATALOG);
        return Arrays.stream(values())
                .filter(each -> isOfCatalog && each.sqlName().equals(name.getLast()))
                .findAny()
                .orElse(null);
    }
}
