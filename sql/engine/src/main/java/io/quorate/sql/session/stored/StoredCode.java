package io.quorate.sql.session.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.access.CodeRole;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.Securable;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.exec.ComputedColumns;
import io.quorate.sql.exec.RowConversion;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.session.setting.RestrictedOperation.Purpose;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The only source of evaluators for stored code outside of ordinary statements. It binds and runs
/// the code as the recorded owner of its object, in a
/// [io.quorate.sql.session.setting.RestrictedOperation]. Where related tables have several owners,
/// [CodeRole] chooses among them.
///
/// An evaluator begins that operation for each row, unless one for the same owner is running. A scan
/// therefore saves time if it runs inside [#asOwnerOf].
public record StoredCode(SessionScope session, Binder binder, Planner planner) {
    /// Runs work as the owner that a schema records for a relation or a domain. The work must not
    /// end the transaction.
    public <T extends @Nullable Object> T asOwnerOf(long object, Schema schema, Supplier<T> work) {
        return CodeRole.withHint(object, schema, () -> as(ownerOf(object, schema), work));
    }

    /// Runs the writes of a subscription as the owner of their table. Triggers may be deferred,
    /// because the subscription fires them as the same role.
    public <T extends @Nullable Object> T asSubscriber(long owner, Supplier<T> work) {
        return session.roles().restricted(owner, Purpose.SUBSCRIPTION, work);
    }

    /// An object that the schema lacks has no owner to lend privileges.
    private static long ownerOf(long object, Schema schema) {
        return schema.object(object) == null ? Principal.NOBODY : CodeRole.of(object, schema);
    }

    private <T extends @Nullable Object> T as(long owner, Supplier<T> work) {
        if (session.roles().isRestrictedTo(owner)) {
            return work.get();
        }
        DeferredChecks deferred = session.transactions().deferred();
        boolean refusedTriggers = deferred.refusesTriggers();
        return session.roles()
                .restricted(
                        owner,
                        Purpose.MAINTENANCE,
                        () -> {
                            deferred.setRefusesTriggers(session.roles().guardsSession());
                            try {
                                return work.get();
                            } finally {
                                deferred.setRefusesTriggers(refusedTriggers);
                            }
                        });
    }

    /// Binds the query of a materialized view, which has to be started and read inside [#asOwnerOf].
    public Binder.Bound queryOf(TableDescriptor view, BindContext names) {
        Check.that(session.roles().restriction() != null, "a stored query runs as its owner");
        return binder.bindMaterialized(
                Check.present(view.query(), "it is materialized").definition(), names);
    }

    /// Plans the table's generated and hidden columns.
    public List<PlanNode.GeneratedColumn> generatedColumns(TableDescriptor table, Schema schema) {
        return asOwnerOf(
                table.oid(),
                schema,
                () -> planner.computed(table, binder.generatedOf(table, names(schema))));
    }

    /// Returns the evaluator that sets the hidden columns of a row.
    ///
    /// @param contexts gives a context in the session's current transaction
    public Consumer<@Nullable Object[]> hiddenColumns(
            TableDescriptor table, Schema schema, Supplier<ExecutionContext> contexts) {
        List<PlanNode.GeneratedColumn> generated = generatedColumns(table, schema);
        if (generated.stream().noneMatch(PlanNode.GeneratedColumn::hidden)) {
            return _ -> {};
        }
        ComputedColumns columns = new ComputedColumns(generated);
        long owner = ownerOf(table.oid(), schema);
        return new Consumer<>() {
            private ExecutionContext context = contexts.get();
            private Consumer<@Nullable Object[]> fill = columns.in(context);

            @Override
            public void accept(@Nullable Object[] row) {
                // A concurrent build goes on in later transactions, and a function's statements
                // need the current one.
                Transaction current = session.transactions().active().current();
                if (current != null && current != context.transaction()) {
                    context = contexts.get();
                    fill = columns.in(context);
                }
                as(
                        owner,
                        () -> {
                            fill.accept(row);
                            return row;
                        });
            }
        };
    }

    /// Plans how the rows of `before` become those of `after`.
    public ConversionPlan conversionPlan(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author,
            Schema schema) {
        Supplier<ConversionPlan> planning =
                () -> planner.conversion(binder.conversion(before, after, using, names(schema)));
        return isCallers(author, after) ? planning.get() : asOwnerOf(after.oid(), schema, planning);
    }

    /// Returns the evaluator of a [#conversionPlan].
    public UnaryOperator<@Nullable Object[]> conversion(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            Author author,
            ExecutionContext context,
            Schema schema) {
        RowConversion conversion =
                new RowConversion(conversionPlan(before, after, using, author, schema));
        long owner = ownerOf(after.oid(), schema);
        return isCallers(author, after)
                ? conversion.ofAlteration(before, context, stored -> as(owner, stored))
                : guarded(owner, conversion.in(context));
    }

    /// Returns the evaluator that recomputes a row of a table, and checks its validated constraints.
    public UnaryOperator<@Nullable Object[]> revalidation(
            TableDescriptor table, Schema schema, ExecutionContext context) {
        long owner = ownerOf(table.oid(), schema);
        ConversionPlan plan =
                as(owner, () -> planner.conversion(binder.revalidation(table, names(schema))));
        return guarded(owner, new RowConversion(plan).in(context));
    }

    private UnaryOperator<@Nullable Object[]> guarded(
            long owner, UnaryOperator<@Nullable Object[]> evaluator) {
        return row -> as(owner, () -> evaluator.apply(row));
    }

    /// Whether a conversion has expressions that the caller has written, which run as the caller.
    /// Throws 42501 if the caller does not own the table.
    private boolean isCallers(Author author, TableDescriptor table) {
        if (author == Author.CALLER) {
            session.principal().requireOwner(Securable.of(table));
        }
        return author == Author.CALLER;
    }

    private BindContext names(Schema schema) {
        return new BindContext(schema, session.searchPath(), session.format(), session.principal());
    }
}
