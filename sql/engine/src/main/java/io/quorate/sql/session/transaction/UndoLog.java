package io.quorate.sql.session.transaction;

import io.quorate.common.check.Check;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The one mechanism behind savepoints and statement retries. Each part of a session that has something to undo
/// registers here, with the kinds of marks that concern it.
public final class UndoLog {
    private final Map<Scope, List<Part<?>>> parts = new EnumMap<>(Scope.class);

    /// What a mark is for.
    public enum Scope {
        /// ROLLBACK TO, or an error after a savepoint. Later locks are released.
        SAVEPOINT,
        /// A statement on rows runs again. It keeps its locks, so that it gets further.
        ROW_RETRY,
        /// A DDL statement runs again. It keeps its table locks.
        SCHEMA_RETRY
    }

    /// The memory that a saved state holds beyond the one saved before it.
    public interface Footprint<S> {
        long bytes(S state, @Nullable S earlier);
    }

    private record Part<S>(Supplier<S> save, Consumer<S> restore, Footprint<S> footprint) {
        Saved<S> saved() {
            return new Saved<>(this, save.get());
        }
    }

    private record Saved<S>(Part<S> part, S state) {
        void restore() {
            part.restore().accept(state);
        }

        @SuppressWarnings("unchecked") // Marks of one scope have the same parts in the same order.
        long bytesBeyond(@Nullable Saved<?> earlier) {
            return part.footprint().bytes(state, earlier == null ? null : (S) earlier.state());
        }
    }

    public UndoLog() {
        for (Scope scope : Scope.values()) {
            parts.put(scope, new ArrayList<>());
        }
    }

    /// Parts are restored in the order of their registration, which must precede the first mark.
    public <S> void register(Set<Scope> scopes, Supplier<S> save, Consumer<S> restore) {
        register(scopes, save, restore, (_, _) -> 0);
    }

    /// For a part whose saved states can be large.
    public <S> void register(
            Set<Scope> scopes, Supplier<S> save, Consumer<S> restore, Footprint<S> footprint) {
        Part<S> part = new Part<>(save, restore, footprint);
        scopes.forEach(scope -> partsOf(scope).add(part));
    }

    public Mark mark(Scope scope) {
        List<Part<?>> registered = partsOf(scope);
        Saved<?>[] saved = new Saved<?>[registered.size()];
        for (int i = 0; i < saved.length; i++) {
            saved[i] = registered.get(i).saved();
        }
        return new Mark(saved);
    }

    private List<Part<?>> partsOf(Scope scope) {
        return Check.present(parts.get(scope), "every scope has a list");
    }

    /// The state of the session at one moment. It can be restored more than once.
    public static final class Mark {
        private final Saved<?>[] saved;

        private Mark(Saved<?>[] saved) {
            this.saved = saved;
        }

        public void restore() {
            for (Saved<?> each : saved) {
                each.restore();
            }
        }

        /// @param earlier of the same scope
        long bytesBeyond(@Nullable Mark earlier) {
            long bytes = 0;
            for (int i = 0; i < saved.length; i++) {
                bytes += saved[i].bytesBeyond(earlier == null ? null : earlier.saved[i]);
            }
            return bytes;
        }
    }
}
