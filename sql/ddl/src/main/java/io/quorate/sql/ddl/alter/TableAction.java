package io.quorate.sql.ddl.alter;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.table.TableWork;
import java.util.List;

/// An action that changes one table at a time. [Alteration#onTable] calls [#prepare], takes the
/// locks, does the work of [#change] for each table that is reached, and calls [#finish].
sealed interface TableAction extends BoundAction
        permits ColumnAction,
                ColumnRuleAction,
                NewConstraintAction,
                ConstraintAction,
                PropertyAction,
                RegionAction {
    Alteration run();

    /// An action that also applies to views, indexes or sequences overrides this.
    @Override
    default boolean execute() {
        return run().onTable(this);
    }

    /// Checks the action against the named table. Returns false if there is nothing to do.
    default boolean prepare(TableDescriptor table) {
        return true;
    }

    /// Returns the new descriptor and the work on rows for one locked table, in their order.
    List<TableWork> change(TableDescriptor table);

    /// Whether a child changes too, now that one of its parents has.
    default boolean follows(TableDescriptor child) {
        return true;
    }

    /// Runs after all tables have changed.
    ///
    /// @param before the named table before the action
    default void finish(TableDescriptor before) {}
}
