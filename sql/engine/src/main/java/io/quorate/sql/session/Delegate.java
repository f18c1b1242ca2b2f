package io.quorate.sql.session;

import io.quorate.common.error.Restart;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.SessionKey;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.service.Services;
import io.quorate.sql.session.state.SessionLogin;
import io.quorate.sql.session.utility.DelegateStatements;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// A session without a client that runs forwarded statements, one request at a time, through the ordinary runner. It takes
/// table locks and checks the schema as any session does. Between requests it keeps only plans.
final class Delegate implements AutoCloseable {
    /// Of prepared statements that it keeps.
    private static final int KEPT_MAX = 64;

    /// Of their texts together, which count as session state while the delegate is idle.
    private static final int KEPT_CHARACTERS_MAX = 64 << 10;

    private final SessionParts parts;
    private final DelegateStatements utilities;
    private final boolean hasTemporary;
    private final Deque<String> kept = new ArrayDeque<>();
    private int keptCharacters;

    /// Refuses all other names, since the gateway's temporary objects may hide those that this node finds.
    private record EnumLabels(ObjectNames all) implements ObjectNames {
        @Override
        public @Nullable String nameOf(SqlType type, long oid) {
            return all.nameOf(requireEnum(type), oid);
        }

        @Override
        public @Nullable Long oidOf(SqlType type, String name) {
            return all.oidOf(requireEnum(type), name);
        }

        private static SqlType requireEnum(SqlType type) {
            if (type.kind() != TypeKind.ENUM) {
                throw Restart.NEEDS_GATEWAY.error();
            }
            return type;
        }
    }

    Delegate(Services services, SessionLogin login, SessionKey key) {
        hasTemporary = key.hasTemporary();

        parts =
                new SessionParts(
                        services,
                        login,
                        false,
                        key.settings(),
                        (schema, path) -> {
                            ObjectNames names = services.catalogFunctions().names(schema, path);
                            return key.hasTemporary() ? new EnumLabels(names) : names;
                        });
        parts.notices().take();
        parts.session().transactions().locks().serveDelegate();
        parts.claim().serveDelegate();
        utilities =
                new DelegateStatements(
                        parts.functions(), parts.statements().planner(), parts.runner());
        parts.bodies().serve(utilities);
    }

    DelegateStatements utilities() {
        return utilities;
    }

    SessionParts parts() {
        return parts;
    }

    /// Whether the gateway's session has temporary objects, to which a name in a routine may refer.
    boolean hasTemporary() {
        return hasTemporary;
    }

    /// Throws if it cannot be prepared as the gateway has it.
    StatementHandle prepare(ForwardRequest.Call call) {
        String name = call.parameterTypes() + call.sql();
        StatementHandle handle = parts.named().find(name);
        if (handle != null && readsAlike(handle)) {
            return handle;
        }
        forget(name);
        parts.memory().endStatements();
        int[] types = new int[call.parameterTypes().size()];
        Arrays.setAll(types, call.parameterTypes()::get);
        handle = parts.statements().prepare(call.sql(), types, true);
        if (handle == null) {
            throw Restart.NEEDS_GATEWAY.error();
        }
        // The node's cache finds the others.
        if (!handle.parameters().isEmpty() || handle.hasOtherSource()) {
            while (kept.size() == KEPT_MAX
                    || (!kept.isEmpty() && keptCharacters + name.length() > KEPT_CHARACTERS_MAX)) {
                forget(kept.getFirst());
            }
            parts.named().add(name, handle, "", 0, handle.hasOtherSource());
            kept.add(name);
            keptCharacters += name.length();
        }
        return handle;
    }

    /// The gateway's literals have the values that their text has now.
    private boolean readsAlike(StatementHandle handle) {
        return parts.statements()
                        .planner()
                        .genericPlanOf(handle, parts.session().schema())
                        .forwardability()
                        .readsAlike(parts.session().format())
                && handle.readsAlike(parts.session().format());
    }

    /// After an error: a plan may no longer have the columns that it was prepared with.
    void forget(ForwardRequest.Call call) {
        forget(call.parameterTypes() + call.sql());
    }

    private void forget(String name) {
        if (kept.remove(name)) {
            keptCharacters -= name.length();
            parts.named().remove(name);
        }
    }

    @Override
    public void close() {
        parts.close();
    }
}
