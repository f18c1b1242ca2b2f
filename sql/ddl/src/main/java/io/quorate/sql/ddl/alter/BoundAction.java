package io.quorate.sql.ddl.alter;

import io.quorate.sql.access.Securable;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.ddl.schema.DdlLock;
import org.jspecify.annotations.Nullable;

/// An action of ALTER TABLE, bound to its statement. Each class has one constructor, which takes
/// the action's syntax and the [Alteration]. [ActionBinder] finds the classes by that syntax.
sealed interface BoundAction permits TableAction, RelationAction {
    /// The order of a statement's actions, as in PostgreSQL 15. Within a pass they run as written.
    enum Pass {
        /// The action is alone in its statement. Deferred checks of the table may be pending.
        ALONE,
        DROPS,
        TYPES,
        NEW_COLUMNS,
        NOT_NULL,
        ADOPTED_INDEXES,
        NEW_INDEXES,
        DEFAULTS,
        /// The checks and foreign keys of new columns, which may need any other new column or key.
        COLUMN_CONSTRAINTS,
        TABLE_CONSTRAINTS,
        OTHERS
    }

    /// The tables that an action locks and changes, unless the statement says ONLY. The role must
    /// own a table's inheritors for every reach but `RELATION`, and its partitions for `TREE`.
    enum Reach {
        /// The named relation as an object: its name, owner, parents or policies.
        RELATION,
        /// The named table.
        TABLE,
        /// The named table. Its partitions are locked too, and the action copies its result to them.
        COPIES,
        /// The table and each of its partitions.
        PARTITIONS,
        /// The table and each of its partitions or inheritors.
        TREE
    }

    /// @param lock taken on every table that the action reaches. `MAY_ALTER` is taken on the named
    ///     table only, and suits an action that may find nothing to change. Null if the action
    ///     needs none, or shares code with other statements that takes it
    /// @param tablesOnlyAs the action's name in the error for a materialized view; null if such a
    ///     view allows the action
    record Traits(Pass pass, @Nullable DdlLock lock, Reach reach, @Nullable String tablesOnlyAs) {
        Traits(Pass pass, @Nullable DdlLock lock, Reach reach) {
            this(pass, lock, reach, null);
        }
    }

    /// Returns the traits for the table as the statement's earlier actions have left it.
    Traits traits();

    /// Checks the privileges that the action needs beyond owning the tables that it reaches.
    default void authorize(StatementPrivileges privileges, Securable relation) {}

    /// Carries the action out. Returns false if no relation has the statement's name.
    boolean execute();
}
