package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Query.Locking;
import io.quorate.txn.api.WaitPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The locking clauses that apply to the FROM items of one query block: its own, and the one that reaches it
/// as a subquery or view of a locking block.
public final class RowLocks {
    private final List<Locking> clauses;
    private final @Nullable Lock inherited;
    private final boolean stored;
    private final Set<String> lockable = new HashSet<>();

    /// The lock on the rows of one item.
    ///
    /// @param stored whether a view asks for it. Older releases accepted views whose clause covers rows that
    ///     cannot be locked; those stay readable
    public record Lock(
            Locking.Strength strength, Locking.Wait waiting, boolean stored, int position) {
        /// The stronger mode applies. NOWAIT takes precedence over SKIP LOCKED, and both over waiting.
        private Lock and(@Nullable Lock other) {
            if (other == null) {
                return this;
            }
            return new Lock(
                    strength.compareTo(other.strength) > 0 ? strength : other.strength,
                    waiting == Locking.Wait.NOWAIT || other.waiting == Locking.Wait.BLOCK
                            ? waiting
                            : other.waiting,
                    stored && other.stored,
                    position);
        }

        public LockTarget on(TableDescriptor table, int keySlot) {
            RowLock mode =
                    switch (strength) {
                        case KEY_SHARE -> RowLock.KEY_SHARE;
                        case SHARE -> RowLock.SHARE;
                        case NO_KEY_UPDATE -> RowLock.NO_KEY_UPDATE;
                        case UPDATE -> RowLock.UPDATE;
                    };
            WaitPolicy policy =
                    switch (waiting) {
                        case BLOCK -> WaitPolicy.WAIT;
                        case NOWAIT -> WaitPolicy.NOWAIT;
                        case SKIP_LOCKED -> WaitPolicy.SKIP_LOCKED;
                    };
            return new LockTarget(table, keySlot, mode, policy);
        }
    }

    public RowLocks(Query query, @Nullable Lock inherited, Binding binding) {
        this(query.locking(), inherited, binding.readsStoredQuery());
    }

    private RowLocks(List<Locking> clauses, @Nullable Lock inherited, boolean stored) {
        this.clauses = clauses;
        this.inherited = inherited;
        this.stored = stored;
    }

    public static RowLocks none() {
        return new RowLocks(List.of(), null, false);
    }

    /// The lock on a table, view or subquery that goes by this name; null for none.
    public @Nullable Lock of(String alias) {
        Lock lock = inherited;
        for (Locking clause : clauses) {
            lockable.add(alias);
            if (clause.tables().isEmpty()
                    || clause.tables().stream().anyMatch(name -> name.last().equals(alias))) {
                lock =
                        new Lock(clause.strength(), clause.waiting(), stored, clause.position())
                                .and(lock);
            }
        }
        return lock;
    }

    /// Checks the names after OF, once FROM is bound.
    public void checkNames(Scope scope) {
        for (Locking clause : clauses) {
            for (QualifiedName name : clause.tables()) {
                if (lockable.contains(name.last())) {
                    continue;
                }
                if (scope.findHere(null, name.last(), name.position()) == null) {
                    throw Errors.error(
                            ErrorCode.UNDEFINED_TABLE,
                            "relation \""
                                    + name.last()
                                    + "\" in FOR UPDATE clause not found in FROM clause",
                            name.position());
                }
                if (!stored) {
                    throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "FOR UPDATE cannot be applied to a join, function or WITH query",
                            name.position());
                }
            }
        }
    }

    /// 0A000 if the block is to be locked, since `clause` makes rows that are not those of tables.
    ///
    /// @param input what the clause works on. If it reads no table, a lock from further out misses nothing
    public void refuseWith(String clause, Rel input) {
        if (!clauses.isEmpty()) {
            throw notAllowed(clauses.getFirst().strength(), clause, clauses.getFirst().position());
        }
        if (inherited != null && !inherited.stored() && readsTable(input)) {
            throw notAllowed(inherited.strength(), clause, inherited.position());
        }
    }

    private static boolean readsTable(Rel rel) {
        boolean[] found = new boolean[1];
        Rels.walk(
                rel,
                each ->
                        found[0] |=
                                each instanceof Rel.Scan scan
                                        && scan.relation() instanceof TableDescriptor);
        return found[0];
    }

    private static RuntimeException notAllowed(
            Locking.Strength strength, String clause, int position) {
        return Errors.error(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "FOR " + strength.name().replace('_', ' ') + " is not allowed with " + clause,
                position);
    }
}
