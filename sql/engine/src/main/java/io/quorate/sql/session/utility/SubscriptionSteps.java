package io.quorate.sql.session.utility;

import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.subscription.SubscriptionChanges;
import io.quorate.sql.session.runner.StatementRunner;
import java.util.function.Supplier;

/// Runs the steps of a statement on a subscription in the session's transaction.
record SubscriptionSteps(StatementRunner runner, SchemaChange ddl)
        implements SubscriptionChanges.Steps {
    @Override
    public <T> T run(Supplier<T> step) {
        return runner.ddl().changeSchema(step);
    }

    @Override
    public void commit() {
        runner.commits().commit();
    }

    @Override
    public void refuseInBlock(String command) {
        DdlStatements.refuseInBlock(command, ddl);
    }
}
