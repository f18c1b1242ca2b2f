package io.quorate.sql.session.body;

import io.quorate.common.check.Check;
import io.quorate.sql.access.Principal;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads.Recorded;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.NestedTables;
import io.quorate.sql.exec.PlanLocks;
import io.quorate.sql.nested.BodyExpression;
import io.quorate.sql.nested.BodyStatement;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.nested.Variables.Variable;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ReadLocks;
import io.quorate.sql.type.cast.TypedLiteral;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement or expression of a routine, and what it was last bound to.
final class BodyPlan implements BodyStatement, BodyExpression {
    private final String kind;
    private final String text;
    private final Statement tree;
    private final @Nullable CustomBinding custom;
    private boolean rereadsLiterals;
    private @Nullable BodyPlan ofCursor;
    private @Nullable StoredQuery stored;
    private @Nullable Bound bound;
    private @Nullable BodyType lastType;

    /// Binds what SQL has no syntax for, in place of the tree.
    interface CustomBinding {
        Binder.Bound bind(
                Binder binder,
                BindContext context,
                ParameterTypes parameters,
                OpenLiterals literals);
    }

    /// Of an assignment to an element or a field.
    record Part(Expression variable, DataStatement.Target target, Expression value)
            implements CustomBinding {
        @Override
        public Binder.Bound bind(
                Binder binder,
                BindContext context,
                ParameterTypes parameters,
                OpenLiterals literals) {
            return binder.bindAssignment(variable, target, value, context, parameters, literals);
        }
    }

    /// @param kind as CONTEXT calls it
    BodyPlan(String kind, String text, Statement tree, @Nullable CustomBinding custom) {
        this.kind = kind;
        this.text = text;
        this.tree = tree;
        this.custom = custom;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public Statement tree() {
        return tree;
    }

    @Override
    public BodyType type() {
        return Check.present(lastType, "it has been evaluated");
    }

    /// Has it bound again whenever a literal such as `'now'` would get another value.
    BodyPlan rereadingLiterals() {
        rereadsLiterals = true;
        return this;
    }

    /// Has its names resolved against the range table of a bound statement.
    BodyPlan storedAs(StoredQuery statement) {
        stored = statement;
        return this;
    }

    /// The statement as a cursor runs it: a query also returns what WHERE CURRENT OF needs.
    BodyPlan ofCursor() {
        if (ofCursor == null) {
            ofCursor =
                    tree instanceof Query query
                            ? new BodyPlan(
                                    kind,
                                    text,
                                    new UtilityStatement.DeclareCursor(
                                            new Name("", 0), false, null, false, false, query, 0),
                                    null)
                            : this;
        }
        return ofCursor;
    }

    String kind() {
        return kind;
    }

    /// After an evaluation, during which a recursive call may have bound it to other types.
    void gave(BodyType type) {
        lastType = type;
    }

    /// What it is bound to, if that was valid at this [version][SessionBodies#namesVersion] and the variables still fit.
    @Nullable Bound knownAt(long version, Variables variables) {
        Bound known = bound;
        return known != null && known.validAt == version && known.fits(variables) ? known : null;
    }

    /// Binds it unless it is bound for this schema and search path, and for variables of these types.
    Bound bind(StatementPlanner planner, Schema schema, SessionScope session, Variables variables) {
        List<String> path = session.searchPath();
        boolean isInScript = session.script() != null;
        Bound known = bound;
        if (known != null
                && known.recorded.reads().holdIn(schema)
                && known.searchPath.equals(path)
                && known.isOfScript == isInScript
                && planner.hasPoliciesOfRole(known.recorded.result(), schema)
                && known.fits(variables)
                && (!rereadsLiterals || known.readsAlike(session))) {
            return known;
        }
        List<Variable> used = new ArrayList<>();
        OpenLiterals literals = OpenLiterals.none();
        Supplier<ParameterTypes> parameters =
                () -> {
                    used.clear();
                    return ParameterTypes.of(variables, used);
                };
        Recorded<Binder.Bound> recorded =
                planner.bind(
                        tree,
                        schema,
                        (binder, context) ->
                                stored != null
                                        ? binder.bindBody(stored, tree, context, parameters.get())
                                        : custom == null
                                                ? binder.bindWithPrivileges(
                                                        tree, context, parameters, literals)
                                                : custom.bind(
                                                        binder,
                                                        context,
                                                        parameters.get(),
                                                        literals));
        known = new Bound(tree, recorded, path, used, literals.typed());
        known.isOfScript = isInScript;
        bound = known;
        return known;
    }

    /// One binding, with the plans that were made of it.
    static final class Bound {
        private final Statement tree;
        private final Recorded<Binder.Bound> recorded;
        private final List<String> searchPath;
        private final Variable[] used;
        private final List<TypedLiteral> literals;
        private final @Nullable Object[] shapes;

        private @Nullable List<NestedTables.Lock> plannedLocks;
        private @Nullable CompiledPlan generic;
        private PlanSettings genericSettings = PlanSettings.DEFAULT;
        private @Nullable SimpleExpression simple;
        private boolean isExamined;

        /// Whether it was bound during an extension's script, which may use fewer objects.
        private boolean isOfScript;

        private long validAt = -1;

        private Bound(
                Statement tree,
                Recorded<Binder.Bound> recorded,
                List<String> searchPath,
                List<Variable> used,
                List<TypedLiteral> literals) {
            this.literals = literals;
            this.tree = tree;
            this.recorded = recorded;
            this.searchPath = searchPath;
            this.used = used.toArray(Variable[]::new);
            shapes = used.stream().map(Variable::shape).toArray();
        }

        private boolean fits(Variables variables) {
            for (int i = 0; i < shapes.length; i++) {
                if (shapes[i] != null) {
                    Object now = variables.shapeOf(used[i].slot());
                    if (!Objects.equals(now, shapes[i])) {
                        return false;
                    }
                    // The next comparison is one of references.
                    shapes[i] = now;
                }
            }
            return true;
        }

        /// Whether its literals would have the same values if it were bound now.
        boolean readsAlike(SessionScope session) {
            return literals.isEmpty()
                    || literals.stream().allMatch(literal -> literal.readsAlike(session.format()));
        }

        BoundStatement statement() {
            return recorded.result().statement();
        }

        List<NestedTables.Lock> namedLocks() {
            return PlanLocks.ofNames(statement(), recorded.result().privileges());
        }

        /// Returns the [#namedLocks] in the modes of a plan.
        List<NestedTables.Lock> plannedLocks() {
            if (plannedLocks == null) {
                plannedLocks =
                        namedLocks().stream()
                                .map(lock -> ReadLocks.asPlanned(lock.table(), lock.mode()))
                                .toList();
            }
            return plannedLocks;
        }

        /// Checks the privileges of a simple expression, which then serves until names or the role change.
        void validate(long version, Principal principal, StatementPlanner planner) {
            recorded.result().privileges().check(principal);
            planner.requirePastRights(recorded.result().privileges(), List.of());
            validAt = version;
        }

        /// Null if it needs a plan.
        @Nullable SimpleExpression simple() {
            if (!isExamined) {
                simple = SimpleExpression.of(statement(), used);
                isExamined = true;
            }
            return simple;
        }

        boolean hasParametersOf(Bound other) {
            return this == other || Arrays.equals(used, other.used);
        }

        @Nullable Object[] parameters(Variables variables) {
            @Nullable Object[] values = new Object[used.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = used[i].valueIn(variables.values());
            }
            return values;
        }

        /// The plan for one run, if the session's role may run it.
        CompiledPlan planFor(StatementPlanner planner, @Nullable Object[] values) {
            CompiledPlan plan = generic;
            PlanSettings settings = planner.settings();
            if (plan == null || !genericSettings.equals(settings)) {
                if (plan != null) {
                    plan.variants().clear();
                }
                plan = planner.compile(tree, recorded);
                generic = plan;
                genericSettings = settings;
            }
            return planner.planOf(plan, statement(), values);
        }
    }
}
