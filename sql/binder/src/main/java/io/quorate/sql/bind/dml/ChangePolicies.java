package io.quorate.sql.bind.dml;

import io.quorate.sql.access.Principal;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.BoundStatement.BoundConflict;
import io.quorate.sql.algebra.BoundStatement.BoundDelete;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.BoundUpdate;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.algebra.BoundStatement.MergeBranch;
import io.quorate.sql.algebra.BoundTable;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.query.Policies;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor.Command;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies row-level security to a bound change. A statement that reads a column of its target is limited by the policies
/// for SELECT too, in the rows that it finds and in those that it writes.
///
/// `readsView` says that the statement reads the view through which it changes the table. The bound
/// expressions do not show that for a constant column, or for a whole row without columns.
final class ChangePolicies {
    /// Throws its second argument as a message unless the first is true.
    private static final Callee REQUIRE =
            new Callee(
                    -997_001,
                    "require_policy",
                    null,
                    List.of(SqlType.BOOL, SqlType.TEXT),
                    SqlType.BOOL,
                    false,
                    false,
                    Volatility.STABLE,
                    (_, arguments) -> {
                        if (!Boolean.TRUE.equals(arguments[0])) {
                            throw Principal.refusal(String.valueOf(arguments[1]));
                        }
                        return true;
                    });

    private final Policies policies;
    private final TableDescriptor table;

    /// The number of the table's columns, and so the slot of a row's key.
    private final int width;

    private ChangePolicies(Policies policies, TableDescriptor table) {
        this.policies = policies;
        this.table = table;
        width = table.columns().size();
    }

    static BoundInsert apply(
            BoundInsert insert, boolean readsView, Target target, Binding binding) {
        Policies policies = Policies.of(target, binding);
        return policies == null
                ? insert
                : new ChangePolicies(policies, target.table()).insert(insert, readsView);
    }

    /// @param clauses the expressions of the statement's own FROM and WHERE
    static BoundUpdate apply(
            BoundUpdate update,
            List<Expr> clauses,
            boolean readsView,
            Target target,
            Binding binding) {
        Policies policies = Policies.of(target, binding);
        return policies == null
                ? update
                : new ChangePolicies(policies, target.table()).update(update, clauses, readsView);
    }

    /// @param clauses the expressions of the statement's own USING and WHERE
    static BoundDelete apply(
            BoundDelete delete,
            List<Expr> clauses,
            boolean readsView,
            Target target,
            Binding binding) {
        Policies policies = Policies.of(target, binding);
        return policies == null
                ? delete
                : new ChangePolicies(policies, target.table()).delete(delete, clauses, readsView);
    }

    static BoundMerge apply(BoundMerge merge, Target target, Binding binding) {
        Policies policies = Policies.of(target, binding);
        return policies == null ? merge : new ChangePolicies(policies, target.table()).merge(merge);
    }

    private BoundInsert insert(BoundInsert insert, boolean readsView) {
        BoundConflict conflict = insert.conflict();
        boolean reads =
                readsView
                        || (conflict != null && conflict.inferred())
                        || readFrom(0, insert.returning());
        List<BoundCheck> checks = checks(Command.INSERT, reads);
        if (conflict != null && conflict.updates()) {
            checks.addAll(checks(Command.UPDATE, reads));
            // Before the statement's WHERE, which could otherwise tell of a hidden row.
            Expr visible = required("new", commands(Command.UPDATE, reads));
            conflict =
                    new BoundConflict(
                            conflict.arbiters(),
                            conflict.inferred(),
                            true,
                            conflict.assignments(),
                            inTurn(visible, conflict.where()));
        }
        return new BoundInsert(
                insert.with(),
                insert.table(),
                insert.source(),
                conflict,
                withChecks(insert.reached(), checks),
                insert.returns(),
                insert.returning(),
                insert.columns(),
                insert.parameterTypes());
    }

    private BoundUpdate update(BoundUpdate update, List<Expr> clauses, boolean readsView) {
        boolean reads =
                readsView
                        || readTarget(clauses)
                        || readTarget(values(update.assignments()))
                        || readTarget(update.returning())
                        || readFrom(update.source().types().size(), update.returning());
        return new BoundUpdate(
                update.with(),
                update.table(),
                policies.secure(update.source(), commands(Command.UPDATE, reads)),
                update.assignments(),
                withChecks(update.reached(), checks(Command.UPDATE, reads)),
                update.returns(),
                update.returning(),
                update.columns(),
                update.parameterTypes());
    }

    private BoundDelete delete(BoundDelete delete, List<Expr> clauses, boolean readsView) {
        boolean reads = readsView || readTarget(clauses) || readTarget(delete.returning());
        return (BoundDelete)
                delete.mapSource(
                        source -> policies.secure(source, commands(Command.DELETE, reads)));
    }

    /// Rows that SELECT does not show have no match. A matched row that its action may not change is an error.
    private BoundMerge merge(BoundMerge merge) {
        Rel source = merge.source();
        Rel.Join join = (Rel.Join) (source instanceof Rel.With with ? with.body() : source);
        int firstSlot = join.left().types().size();
        boolean reads =
                Exprs.slots(join.condition()).length() > firstSlot
                        || merge.returning().stream()
                                .anyMatch(each ->
                                        !Exprs.slots(each)
                                                .get(firstSlot, firstSlot + width + 1)
                                                .isEmpty())
                        || readFrom(firstSlot + width + 2, merge.returning())
                        || merge.branches().stream()
                                .anyMatch(branch -> readsTarget(branch, firstSlot));
        if (reads) {
            Rel secured =
                    join.withInputs(
                            List.of(
                                    join.left(),
                                    policies.secure(join.right(), List.of(Command.SELECT))));
            source =
                    source instanceof Rel.With with
                            ? new Rel.With(with.tables(), secured)
                            : secured;
        }
        List<MergeBranch> branches = new ArrayList<>();
        for (MergeBranch branch : merge.branches()) {
            Command command = commandOf(branch.action());
            if (command == Command.UPDATE || command == Command.DELETE) {
                Expr allowed = Exprs.shift(required("target", List.of(command)), firstSlot);
                Expr condition = branch.condition();
                branches.add(
                        new MergeBranch(
                                true,
                                condition == null ? allowed : inTurn(condition, allowed),
                                branch.action()));
            } else {
                branches.add(branch);
            }
        }
        List<BoundCheck> checks = new ArrayList<>();
        for (Command command : List.of(Command.INSERT, Command.UPDATE)) {
            if (branches.stream().anyMatch(branch -> commandOf(branch.action()) == command)) {
                checks.addAll(
                        checks(command, reads && (command == Command.UPDATE || merge.returns())));
            }
        }
        return new BoundMerge(
                merge.with(),
                merge.table(),
                source,
                branches,
                withChecks(merge.reached(), checks),
                merge.returns(),
                merge.returning(),
                merge.columns(),
                merge.parameterTypes());
    }

    private static Command commandOf(MergeAction action) {
        return switch (action) {
            case MergeAction.Insert _ -> Command.INSERT;
            case MergeAction.Update _ -> Command.UPDATE;
            case MergeAction.Delete _ -> Command.DELETE;
            case MergeAction.Nothing _ -> Command.SELECT;
        };
    }

    private static boolean readsTarget(MergeBranch branch, int firstSlot) {
        List<Expr> expressions =
                new ArrayList<>(
                        branch.action() instanceof MergeAction.Update update
                                ? values(update.assignments())
                                : List.of());
        if (branch.condition() != null) {
            expressions.add(branch.condition());
        }
        return commandOf(branch.action()) == Command.SELECT
                || expressions.stream().anyMatch(each -> Exprs.slots(each).length() > firstSlot);
    }

    private boolean readTarget(List<Expr> expressions) {
        return expressions.stream()
                .anyMatch(each -> !Exprs.slots(each).get(0, width + 1).isEmpty());
    }

    /// Whether any reads this slot or a later one. RETURNING finds the old row at the end.
    private static boolean readFrom(int slot, List<Expr> expressions) {
        return expressions.stream().anyMatch(each -> Exprs.slots(each).length() > slot);
    }

    private static List<Expr> values(List<Assignment> assignments) {
        return assignments.stream().map(Assignment::value).toList();
    }

    private static List<Command> commands(Command command, boolean reads) {
        return reads ? List.of(command, Command.SELECT) : List.of(command);
    }

    private List<BoundCheck> checks(Command command, boolean reads) {
        Set<Policies.Requirement> requirements = new LinkedHashSet<>(policies.checks(command));
        if (reads) {
            requirements.addAll(policies.using(Command.SELECT));
        }
        List<BoundCheck> checks = new ArrayList<>();
        for (Policies.Requirement each : requirements) {
            if (Exprs.slots(each.condition()).length() > width) {
                throw Errors.unsupported(
                        "tableoid in a policy that checks the rows of inheritors", 0);
            }
            if (!Exprs.isTrue(each.condition())) {
                checks.add(
                        new BoundCheck(
                                command == Command.INSERT
                                        ? BoundCheck.Kind.INSERT_POLICY
                                        : BoundCheck.Kind.UPDATE_POLICY,
                                described(each, ""),
                                each.condition()));
            }
        }
        return checks;
    }

    private static List<BoundTable> withChecks(List<BoundTable> reached, List<BoundCheck> checks) {
        List<BoundTable> all = new ArrayList<>(reached);
        BoundTable target = all.getFirst();
        all.set(
                0,
                target.withViewChecks(
                        Stream.concat(checks.stream(), target.viewChecks().stream()).toList()));
        return all;
    }

    /// Is true for a row that the commands may use, and fails for any other.
    ///
    /// @param row what messages call it
    private Expr required(String row, List<Command> commands) {
        return Exprs.and(
                commands.stream()
                        .flatMap(command -> policies.using(command).stream())
                        .distinct()
                        .<Expr>map(each ->
                                new Expr.Call(
                                        REQUIRE,
                                        List.of(
                                                each.condition(),
                                                new Expr.Constant(
                                                        row
                                                                + " row violates "
                                                                + described(
                                                                        each,
                                                                        " (USING expression)"),
                                                        SqlType.TEXT))))
                        .toList());
    }

    /// Both conditions; the second is evaluated only where the first holds.
    static Expr inTurn(Expr first, @Nullable Expr second) {
        return second == null
                ? first
                : new Expr.Case(List.of(first, second, Expr.Constant.FALSE), SqlType.BOOL);
    }

    private String described(Policies.Requirement requirement, String clause) {
        String name = requirement.policy();
        return "row-level security policy"
                + (name == null ? "" : " \"" + name + "\"")
                + clause
                + " for table \""
                + table.name()
                + "\"";
    }
}
