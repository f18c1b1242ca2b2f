package io.quorate.sql.session.stored;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.internal.replication.MigrationNames;
import io.quorate.sql.session.state.SessionScope;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs users' code as its owner in the sessions of `quorate migrate` and `quorate standby`, which
/// set [MigrationNames#CODE_AS_OWNER_SETTING]. Their statements keep the superuser's privileges.
///
/// The setting has an effect only while a superuser is the current role, so it never adds a privilege.
public record CommandCode(StoredCode stored) {
    /// Runs the code of a table or a routine.
    public <T extends @Nullable Object> T run(long object, Schema schema, Supplier<T> code) {
        return applies() ? stored.asOwnerOf(object, schema, code) : code.get();
    }

    /// Whether the session asks for it, and no restricted operation has chosen a role already.
    public boolean applies() {
        SessionScope session = stored.session();
        return session.settings().isOn(MigrationNames.CODE_AS_OWNER_SETTING)
                && session.roles().restriction() == null
                && session.principal().isSuperuser();
    }

    /// Throws 42501 unless the table's owner may call the routines of a plan, as for a subscription.
    public void requireCalls(long table, Schema schema, CompiledPlan plan) {
        plan.privileges().checkCalls(stored.asOwnerOf(table, schema, stored.session()::principal));
    }

    /// Makes a COPY evaluate its table's constraints and other expressions as the table's owner.
    /// The COPY must not commit by itself.
    public CopyInSink asOwnerOf(long table, Schema schema, CopyInSink copy) {
        return new CopyInSink() {
            @Override
            public int columnCount() {
                return copy.columnCount();
            }

            @Override
            public boolean binary() {
                return copy.binary();
            }

            @Override
            public void data(ByteSlice piece) {
                stored.asOwnerOf(
                        table,
                        schema,
                        () -> {
                            copy.data(piece);
                            return piece;
                        });
            }

            @Override
            public String finish() {
                return stored.asOwnerOf(table, schema, copy::finish);
            }

            @Override
            public void abort(String reason) {
                copy.abort(reason);
            }
        };
    }
}
