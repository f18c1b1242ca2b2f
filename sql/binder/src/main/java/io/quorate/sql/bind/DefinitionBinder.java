package io.quorate.sql.bind;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.dml.ViewTargets;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.stored.BoundSqlWriter;
import io.quorate.sql.stored.BuiltInNames;
import io.quorate.sql.stored.DefinitionVersions;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.stored.ImplicitCasts;
import io.quorate.sql.stored.Normalizer;
import io.quorate.sql.stored.PolicyConditions;
import io.quorate.sql.stored.Resolution;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Converts definitions to their stored form and back, under one session's schema, search path and
/// formats.
public final class DefinitionBinder {
    private final Functions functions;
    private final BindContext context;

    private final boolean keepsRelativeTimes;

    /// What is stored must be readable at this version.
    private final int clusterVersion;

    DefinitionBinder(Functions functions, BindContext context) {
        this(functions, context, false, VersionRange.SUPPORTED.newest());
    }

    private DefinitionBinder(
            Functions functions,
            BindContext context,
            boolean keepsRelativeTimes,
            int clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.keepsRelativeTimes = keepsRelativeTimes;
        this.functions = functions;
        this.context = context;
    }

    public record BoundView(StoredQuery query, List<OutputColumn> columns) {}

    private record Resolved<T>(T tree, Resolution resolution) {}

    /// For text from older releases, which read `'now'` and `'today'` anew in each statement: such literals in
    /// defaults, checks and views become casts from text instead of the time of the upgrade.
    public DefinitionBinder keepingRelativeTimes() {
        return new DefinitionBinder(functions, context, true, clusterVersion);
    }

    /// Refuses to store what a node of this cluster version could not bind.
    public DefinitionBinder forClusterVersion(int version) {
        return new DefinitionBinder(functions, context, keepsRelativeTimes, version);
    }

    /// Whether a query groups by the table's primary key and selects columns that the key determines.
    public boolean reliesOnKey(StoredQuery stored, TableDescriptor table) {
        IndexDescriptor key = table.primaryKey();
        if (key == null || !stored.sql().toUpperCase(Locale.ROOT).contains("GROUP")) {
            return false;
        }
        Schema schema = context.schema();
        TableDescriptor keyless =
                table.withoutIndex(key.oid()).withPrimary(IndexDescriptor.hiddenPrimary(1));
        Schema changed = schema.with(keyless);
        try {
            new DefinitionBinder(
                            functions,
                            new BindContext(changed, context.searchPath(), context.format()),
                            keepsRelativeTimes,
                            clusterVersion)
                    .query(stored);
            return false;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.GROUPING_ERROR) {
                throw error;
            }
            return true;
        }
    }

    /// The default of a column or domain. Its constants do not take the type's modifier, which a later ALTER
    /// may widen; an interval's modifier decides how its text is read.
    public String defaultValue(Expression expression, String name, SqlType type) {
        ColumnDescriptor column =
                new ColumnDescriptor(
                        1, name, type, false, null, ColumnDescriptor.Identity.NONE, null);
        ColumnDescriptor unmodified =
                type.kind() == TypeKind.INTERVAL ? column : column.withType(type.withTypmod(-1));
        return store(
                expression,
                (binding, tree) -> new TableExpressions(binding).defaultOf(tree, unmodified));
    }

    /// The default or the generation expression of a column, hidden or not.
    public String column(Expression expression, ColumnDescriptor column, TableDescriptor table) {
        return column.isGenerated()
                ? new DefinitionBinder(functions, context, false, clusterVersion)
                        .store(
                                expression,
                                (binding, tree) ->
                                        new TableExpressions(binding)
                                                .generated(tree, column, table))
                : defaultValue(expression, column.name(), column.type());
    }

    public String check(Expression condition, TableDescriptor table) {
        return store(
                condition, (binding, tree) -> new TableExpressions(binding).check(tree, table));
    }

    /// The row filter of a publication. It is stored and bound as a CHECK condition is.
    public String rowFilter(Expression condition, TableDescriptor table) {
        // For the messages of this place.
        Binding binding = binding(null);
        new ExpressionBinder(binding, new TableExpressions(binding).scopeOf(table), Place.CHECK)
                .bindCondition(condition, "PUBLICATION WHERE");
        return check(condition, table);
    }

    /// An index expression, an index predicate or a partition key.
    public String key(Expression expression, boolean isPredicate, TableDescriptor table) {
        return new DefinitionBinder(functions, context, false, clusterVersion)
                .store(
                        expression,
                        (binding, tree) ->
                                new TableExpressions(binding).ofIndex(tree, isPredicate, table));
    }

    /// Parses a stored expression so that its built-ins keep their meaning in a new definition.
    public Expression parseStored(String stored) {
        return builtInNames().qualifyHidden(Parser.parseExpression(stored));
    }

    public BuiltInNames builtInNames() {
        return new BuiltInNames(functions, context.schema(), context.searchPath());
    }

    /// The WHEN of a trigger.
    public String triggerCondition(Expression condition, TableDescriptor table) {
        return store(
                TriggerConditions.withFields(condition),
                (binding, tree) -> TriggerConditions.bind(binding, tree, table));
    }

    /// A stored WHEN, over a row of the old and the new row.
    public Expr bindTriggerCondition(String stored, TableDescriptor table) {
        return TriggerConditions.bind(binding(null), Parser.parseExpression(stored), table);
    }

    /// A stored WHEN as users see it.
    public Expression deparseTriggerCondition(String stored, TableDescriptor table) {
        Expression condition = parseStored(stored);
        Resolution resolution = new Resolution();
        TriggerConditions.bind(binding(resolution), condition, table);
        return (Expression)
                TriggerConditions.withColumns(deparser(resolution).expression(condition, null));
    }

    /// USING or WITH CHECK of a policy.
    public StoredQuery policyCondition(Expression condition, TableDescriptor table) {
        // For the messages of this place.
        Binding binding = binding(null);
        new ExpressionBinder(binding, new TableExpressions(binding).scopeOf(table), Place.POLICY)
                .bindCondition(condition, "POLICY");
        return view(PolicyConditions.query(condition, table)).query();
    }

    /// A stored condition of a policy as users see it.
    public Expression deparsePolicyCondition(StoredQuery stored, TableDescriptor table) {
        return PolicyConditions.shown(deparse(stored, List.of()), table);
    }

    public String domainCheck(Expression condition, SqlType type) {
        return store(
                condition, (binding, tree) -> new Domains(binding).condition(tree, type, null));
    }

    /// A stored check of a domain, over a row of `VALUE` alone.
    public Expr bindDomainCheck(String stored, DomainType domain) {
        return new Domains(binding(null))
                .condition(
                        Parser.parseExpression(stored),
                        domain.type(),
                        domain.collationOfValue(context.schema()));
    }

    public BoundView view(Query query) {
        if (Binder.changesData(query)) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "views must not contain data-modifying statements in WITH");
        }
        Resolved<Query> resolved =
                normalized(
                        query,
                        DefinitionBinder::bind,
                        tree -> (Query) Parser.parseStatement(AstPrinter.query((Query) tree)));
        StoredQuery stored = BoundSqlWriter.query(resolved.tree(), resolved.resolution());
        return new BoundView(stored, query(stored).columns());
    }

    /// For the `RETURN` or `BEGIN ATOMIC` body of a routine.
    public BodyBinder bodyOf(RoutineDescriptor routine) {
        return new BodyBinder(functions, context, clusterVersion, routine);
    }

    public RoutineLookup routines() {
        return new RoutineLookup(functions, context);
    }

    /// Whether a change through a view can assign each of its columns; null if the view takes no such change.
    ///
    /// @param event null to disregard INSTEAD OF triggers
    public @Nullable List<Boolean> assignableColumns(
            ViewDescriptor view, TriggerDescriptor.@Nullable Event event) {
        Target.Verb verb = event == null ? null : Target.Verb.valueOf(event.name());
        Target target = new ViewTargets(binding(null)).find(view, verb, 0).target();
        return target == null ? null : target.assignable();
    }

    /// A stored query, ready for the planner.
    public BoundStatement query(StoredQuery stored) {
        return Binder.query(
                binding(null).ofStored(stored), (Query) Parser.parseStatement(stored.sql()));
    }

    /// A stored query as users see it.
    ///
    /// @param names the current names of its output columns
    public Query deparse(StoredQuery stored, List<String> names) {
        Query query = (Query) Parser.parseStatement(stored.sql());
        if (!stored.isBound()) {
            return query;
        }
        query = builtInNames().qualifyHidden(query);
        Resolution resolution = new Resolution();
        bind(binding(resolution).ofStored(stored), query);
        return deparser(resolution).query(query, stored.sources(), names);
    }

    /// A stored expression as users see it.
    ///
    /// @param table null for an expression of a domain
    public Expression deparse(String stored, @Nullable TableDescriptor table) {
        Expression expression = parseStored(stored);
        Resolution resolution = new Resolution();
        if (table != null && !UnboundText.isMarked(stored)) {
            resolve(expression, table, resolution);
        }
        return deparser(resolution).expression(expression, table);
    }

    /// Binds the tree of a stored expression over the table's row.
    public ImplicitCasts implicitCasts(Expression stored, TableDescriptor table) {
        Resolution resolution = new Resolution();
        return new ImplicitCasts(
                stored, resolve(stored, table, resolution), resolution, table, this::declaredTypes);
    }

    /// Which columns of a view take changes; null where it takes none at all.
    ///
    /// @param reason is told why it takes none
    public @Nullable List<Boolean> updatable(ViewDescriptor view, Consumer<String> reason) {
        ViewTargets.Found found = new ViewTargets(binding(null)).find(view, 0);
        Target target = found.target();
        if (target == null) {
            reason.accept(found.reason());
            return null;
        }
        return target.assignable();
    }

    /// Whether a column's default may give each row another value.
    public boolean isVolatile(ColumnDescriptor column) {
        return Exprs.isVolatile(new TableExpressions(binding(null)).defaultOf(column));
    }

    /// Throws 42804 where the default of a column has no way into its new type.
    public void checkDefault(ColumnDescriptor old, ColumnDescriptor column) {
        new ConversionBinder(binding(null)).checkDefault(old, column);
    }

    /// Returns the type of an expression that an index is to hold, or of a partial index's condition.
    /// Throws 42P17 if it may change without the row.
    public SqlType typeOfIndexed(
            Expression expression, boolean isPredicate, TableDescriptor table) {
        Binding binding = binding(null);
        Expr bound =
                binding.asNewDefinition(() ->
                        new TableExpressions(binding).ofIndex(expression, isPredicate, table));
        if (!Exprs.isImmutable(bound)) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION,
                    "functions in index "
                            + (isPredicate ? "predicate" : "expression")
                            + " must be marked IMMUTABLE");
        }
        return bound.type();
    }

    /// Throws what the expression of a generated column is refused with.
    public void checkGenerated(ColumnDescriptor column, TableDescriptor table) {
        Expression expression = Parser.parseExpression(String.valueOf(column.expressionSql()));
        Binding binding = binding(null);
        Expr bound =
                binding.asNewDefinition(
                        () -> new TableExpressions(binding).generated(expression, column, table));
        for (int i = 0; i < table.columns().size(); i++) {
            ColumnDescriptor other = table.columns().get(i);
            if (other.isGenerated() && Exprs.slots(bound).get(i)) {
                throw new QuorateException(
                                ErrorCode.INVALID_OBJECT_DEFINITION,
                                "cannot use generated column \""
                                        + other.name()
                                        + "\" in column generation expression")
                        .withDetail(
                                "A generated column cannot reference another generated column.");
            }
        }
        if (!Exprs.isImmutable(bound)) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION, "generation expression is not immutable");
        }
    }

    private List<SqlType> declaredTypes(Callee callee) {
        RoutineDescriptor own =
                callee.isUserDefined() ? context.schema().routine(callee.oid()) : null;
        if (own != null) {
            return own.inputs().stream()
                    .map(input -> RoutineTypes.of(input.typeOid(), context.schema()))
                    .toList();
        }
        Routine builtIn =
                callee.operator() == null
                        ? functions.byOid(callee.oid())
                        : callee.operator().function();
        return builtIn == null ? List.of() : builtIn.argumentTypes();
    }

    /// Whether two stored expressions compute the same over the table's row, also if only one spells out a cast, or has
    /// `= ANY` for IN as in a dump. Null stands for no expression.
    public boolean areSame(@Nullable String first, @Nullable String second, TableDescriptor table) {
        return Objects.equals(first, second)
                || (first != null
                        && second != null
                        && !UnboundText.isMarked(first)
                        && !UnboundText.isMarked(second)
                        && normalForm(first, table).equals(normalForm(second, table)));
    }

    private Expr normalForm(String stored, TableDescriptor table) {
        return Exprs.rewrite(
                resolve(Parser.parseExpression(stored), table, new Resolution()),
                DefinitionBinder::arrayAsList);
    }

    /// ANY or ALL over `ARRAY[…]` as a list. It is only compared, so its operator need not be an equality.
    private static Expr arrayAsList(Expr expr) {
        if (expr
                instanceof
                Expr.QuantifiedArray(Callee operator, boolean all, Expr left, Expr.ArrayOf array)) {
            Callee matches = all ? operator.negated() : operator;
            if (matches != null) {
                List<Expr> children =
                        Stream.concat(Stream.of(left), array.children().stream()).toList();
                return new Expr.InList(matches, children, all);
            }
        }
        return expr;
    }

    private Expr resolve(Expression stored, TableDescriptor table, Resolution resolution) {
        Binding binding = binding(resolution);
        return new ExpressionBinder(
                        binding, new TableExpressions(binding).scopeOf(table), Place.CHECK)
                .bind(stored);
    }

    /// A type by a name that this binder resolves to it.
    public TypeName typeName(SqlType type) {
        return Deparser.typeName(type, context.schema(), context.searchPath());
    }

    /// A stored CHECK condition, over the table's row.
    public Expr bindCheck(String stored, TableDescriptor table) {
        return new TableExpressions(binding(null)).check(Parser.parseExpression(stored), table);
    }

    /// A stored partition key or index expression, over the row of a table with its columns.
    public CollatedValue bindKey(String stored, TableDescriptor table) {
        return new TableExpressions(binding(null)).ofPartitionKey(stored, table);
    }

    /// The type of a stored expression over a table.
    public SqlType typeOf(String stored, TableDescriptor table) {
        return new TableExpressions(binding(null))
                .ofIndex(Parser.parseExpression(stored), false, table)
                .type();
    }

    private Deparser deparser(Resolution resolution) {
        return new Deparser(context.schema(), context.searchPath(), context.format(), resolution);
    }

    private static void bind(Binding binding, Query query) {
        new QueryBinder(binding).bind(query, Scope.empty(new Closure(), List.of()), true);
    }

    private String store(Expression expression, BiConsumer<Binding, Expression> bind) {
        Resolved<Expression> resolved =
                normalized(
                        expression,
                        bind,
                        tree -> Parser.parseExpression(AstPrinter.expression((Expression) tree)));
        return BoundSqlWriter.expression(resolved.tree(), resolved.resolution());
    }

    /// @param copy makes a tree in which no node occurs twice
    private <T extends Node> Resolved<T> normalized(
            T tree, BiConsumer<Binding, T> bind, Function<Node, T> copy) {
        Resolved<T> resolved = resolved(tree, bind);
        Node normal =
                Normalizer.normalize(
                        tree,
                        resolved.resolution(),
                        keepsRelativeTimes
                                ? Normalizer.RereadTimes.RELATIVE
                                : Normalizer.RereadTimes.NONE);
        Resolved<T> result = normal == tree ? resolved : resolved(copy.apply(normal), bind);
        DefinitionVersions.check(
                result.tree(), result.resolution(), context.schema().catalog(), clusterVersion);
        return result;
    }

    private <T> Resolved<T> resolved(T tree, BiConsumer<Binding, T> bind) {
        Resolution resolution = new Resolution();
        Binding binding = binding(resolution);
        binding.asNewDefinition(() -> {
            bind.accept(binding, tree);
            return tree;
        });
        if (!binding.parameters().finished().isEmpty()) {
            throw new QuorateException(ErrorCode.UNDEFINED_PARAMETER, "there is no parameter $1");
        }
        return new Resolved<>(tree, resolution);
    }

    private Binding binding(@Nullable Resolution resolution) {
        Binding binding =
                new Binding(functions, context, new ParameterTypes(List.of()), OpenLiterals.none());
        binding.recordIn(resolution);
        if (keepsRelativeTimes) {
            binding.readOlderText();
        }
        return binding;
    }
}
