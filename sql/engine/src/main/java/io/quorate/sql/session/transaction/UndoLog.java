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
        SCHEMA_RETRY,
        /// A statement begins again on another node. This undoes all that [#ROW_RETRY] does, and releases the statement's locks.
        MOVE;

        private boolean isIn(Set<Scope> scopes) {
            return scopes.contains(this) || (this == MOVE && scopes.contains(ROW_RETRY));
        }
    }

    /// The memory that a saved state holds beyond the one saved before it.
    public interface Footprint<S> {
        long bytes(S state, @Nullable S earlier);
    }

    private record Part<S>(Supplier<S> save, Consumer<S> restore, Footprint<S> footprint) {
        @SuppressWarnings("unchecked") // A mark keeps each state at the position of its part.
        void restoreTo(Object state) {
            restore.accept((S) state);
        }

        @SuppressWarnings("unchecked") // Marks of one scope have the same parts in the same order.
        long bytesBeyond(Object state, @Nullable Object earlier) {
            return footprint.bytes((S) state, (S) earlier);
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
        for (Scope scope : Scope.values()) {
            if (scope.isIn(scopes)) {
                partsOf(scope).add(part);
            }
        }
    }

    public Mark mark(Scope scope) {
        List<Part<?>> registered = partsOf(scope);
        Object[] saved = new Object[registered.size()];
        for (int i = 0; i < saved.length; i++) {
            saved[i] = registered.get(i).save().get();
        }
        return new Mark(registered, saved);
    }

    private List<Part<?>> partsOf(Scope scope) {
        return Check.present(parts.get(scope), "every scope has a list");
    }

    /// The state of the session at one moment. It can be restored more than once.
    public static final class Mark {
        private final List<Part<?>> parts;
        private final Object[] saved;

        private Mark(List<Part<?>> parts, Object[] saved) {
            this.parts = parts;
            this.saved = saved;
        }

        public void restore() {
            for (int i = 0; i < saved.length; i++) {
                parts.get(i).restoreTo(saved[i]);
            }
        }

        /// @param earlier of the same scope
        long bytesBeyond(@Nullable Mark earlier) {
            long bytes = 0;
            for (int i = 0; i < saved.length; i++) {
                bytes +=
                        parts.get(i)
                                .bytesBeyond(saved[i], earlier == null ? null : earlier.saved[i]);
            }
            return bytes;
        }
    }
}
