package io.quorate.sql.session.plancache;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.type.SessionFormat;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The open literals of one statement, where settings, the clock or the schema had a say in their values. The statement
/// may run long after they were read.
public final class SessionLiterals {
    private final String sql;
    private final int[] declared;
    private final @Nullable Hole[] holes;
    private final @Nullable Object[] values;

    /// The one in which names were looked up; null if no literal can hold a name.
    private final @Nullable WeakReference<Schema> schema;

    private SessionLiterals(
            String sql,
            int[] declared,
            @Nullable Hole[] holes,
            @Nullable Object[] values,
            @Nullable Schema schema) {
        this.sql = sql;
        this.declared = declared;
        this.holes = holes;
        this.values = values;
        this.schema = schema == null ? null : new WeakReference<>(schema);
    }

    /// Null if the text alone decides the values.
    public static @Nullable SessionLiterals of(
            String sql, int[] declared, CachedPlan plan, @Nullable Object[] values, Schema schema) {
        @Nullable Hole[] holes = plan.holes();
        if (holes == null) {
            return null;
        }
        boolean readsSession = false;
        boolean readsNames = false;
        for (Hole hole : holes) {
            if (hole != null && hole.readsSession()) {
                readsSession = true;
                readsNames |=
                        switch (hole.type().kind()) {
                            case OID, ENUM, ARRAY, RECORD -> true;
                            default -> false;
                        };
            }
        }
        return readsSession
                ? new SessionLiterals(sql, declared, holes, values, readsNames ? schema : null)
                : null;
    }

    /// Whether their names certainly stand for the same objects in a schema.
    public boolean holdIn(Schema other) {
        return schema == null || schema.refersTo(other);
    }

    /// Whether they have the same values under this format.
    public boolean readAlike(SessionFormat format) {
        StatementText text = new StatementText();
        try {
            return text.take(sql, declared)
                    && Arrays.equals(values, text.values(holes, () -> format).literals());
        } catch (QuorateException refused) {
            Cancellation.check();
            return false;
        }
    }
}
