package io.quorate.sql.bind;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RequiredPrivileges;
import io.quorate.sql.algebra.BoundConversion;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.bind.dml.ChangeBinder;
import io.quorate.sql.bind.dml.InsertBinder;
import io.quorate.sql.bind.dml.MergeBinder;
import io.quorate.sql.bind.dml.VariableAssignments;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.TableTrees;
import io.quorate.sql.bind.resolve.CursorRows;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.version.VersionComparisons;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.RoleStatement;
import io.quorate.sql.parse.ast.SessionStatement;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TransactionStatement;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Binds statements. Immutable, shared by all sessions.
public final class Binder {
    /// The protocol counts the columns of a result in 16 bits.
    private static final int COLUMNS_MAX = 65_535;

    private final Functions functions;

    public Binder(Functions functions) {
        this.functions = functions;
    }

    public Functions functions() {
        return functions;
    }

    /// A statement, and what a role needs to run it.
    public record Bound(BoundStatement statement, RequiredPrivileges privileges) {}

    /// Binds a query, INSERT, UPDATE or DELETE that a client wrote. Any other statement is refused with 0A000.
    ///
    /// @param declaredTypes of the parameters, null where the statement decides; may be shorter
    /// @param literals those to leave open; a statement with such has no parameters of its own
    public Bound bindWithPrivileges(
            Statement statement,
            BindContext context,
            List<@Nullable SqlType> declaredTypes,
            OpenLiterals literals) {
        return bindWithPrivileges(
                statement, context, () -> new ParameterTypes(declaredTypes), literals);
    }

    /// See [Domains#parameterChecks].
    public Bound bindParameterChecks(DeclaredParameters declared, BindContext context) {
        Binding binding =
                new Binding(functions, context, new ParameterTypes(declared), OpenLiterals.none());
        return new Bound(new Domains(binding).parameterChecks(declared), binding.privileges());
    }

    /// The new value of a routine's variable after an assignment to a part of it.
    public Bound bindAssignment(
            Expression variable,
            DataStatement.Target part,
            Expression value,
            BindContext context,
            ParameterTypes parameters,
            OpenLiterals literals) {
        Binding binding = new Binding(functions, context, parameters, literals);
        return new Bound(
                VariableAssignments.bind(binding, variable, part, value), binding.privileges());
    }

    /// Binds the query that checks `$1` against a domain, but not against the domains of its parts.
    public Bound bindDomainCheck(long domain, BindContext context, ParameterTypes parameters) {
        Binding binding = new Binding(functions, context, parameters, OpenLiterals.none());
        return new Bound(VariableAssignments.domainCheck(binding, domain), binding.privileges());
    }

    /// @param parameters is asked again if binding begins again
    public Bound bindWithPrivileges(
            Statement statement,
            BindContext context,
            Supplier<ParameterTypes> parameters,
            OpenLiterals literals) {
        return SystemColumnExposure.bind(
                statement,
                () -> new Binding(functions, context, parameters.get(), literals),
                binding -> bindWhole(statement, binding));
    }

    /// Binds a statement that the system has built, perhaps around stored expressions, as when it validates a constraint.
    public Bound bindForSystem(Statement statement, BindContext context) {
        Binding binding = binding(context);
        binding.findOnlyBuiltIns();
        return bindWhole(statement, binding);
    }

    /// A statement of a routine's bound body.
    ///
    /// @param tree of the stored text
    public Bound bindBody(
            StoredQuery stored, Statement tree, BindContext context, ParameterTypes parameters) {
        return BodyBinder.bind(
                tree,
                new Binding(functions, context, parameters, OpenLiterals.none()).ofBody(stored));
    }

    static Bound bindWhole(Statement statement, Binding binding) {
        binding.allowChangesIn(
                withOf(statement), (change, scope) -> changeInWith(binding, change, scope));
        BoundStatement bound = binding.within(statement, () -> byKind(binding, statement));
        if (bound.columns().size() > COLUMNS_MAX) {
            throw new QuorateException(
                    ErrorCode.TOO_MANY_COLUMNS,
                    "target lists can have at most " + COLUMNS_MAX + " entries");
        }
        return new Bound(
                binding.readsVersions() && binding.isForExecution()
                        ? VersionComparisons.guard(
                                bound,
                                binding.exposes(VersionColumn.CTID)
                                        ? binding.context().format().positions()
                                        : null)
                        : bound,
                binding.privileges());
    }

    /// The query of a materialized view.
    public Bound bindMaterialized(StoredQuery query, BindContext context) {
        Binding binding = binding(context).ofStored(query);
        BoundStatement bound = query(binding, (Query) Parser.parseStatement(query.sql()));
        return new Bound(bound, binding.privileges());
    }

    private static BoundStatement byKind(Binding binding, Statement statement) {
        return switch (statement) {
            case Query query -> query(binding, query);
            case DataStatement.Insert insert -> new InsertBinder(binding).bind(insert);
            case DataStatement.Update update -> new ChangeBinder(binding).bind(update);
            case DataStatement.Delete delete -> new ChangeBinder(binding).bind(delete);
            case DataStatement.Merge merge -> new MergeBinder(binding).bind(merge);
            case Statement.Unsupported unsupported ->
                    throw Workaround.suggest(
                            Errors.unsupported(unsupported.command(), unsupported.position()),
                            "statement",
                            unsupported.command());
            case TableStatement other -> throw notPlanned(other);
            case ObjectStatement other -> throw notPlanned(other);
            case RoleStatement other -> throw notPlanned(other);
            case TransactionStatement other -> throw notPlanned(other);
            case SessionStatement other -> throw notPlanned(other);
            case UtilityStatement.DeclareCursor cursor -> {
                CursorRows.track(cursor.query(), binding);
                yield query(binding, cursor.query());
            }
            case UtilityStatement.Call call -> ProcedureCall.bind(binding, call);
            case UtilityStatement other -> throw notPlanned(other);
        };
    }

    private static BoundStatement changeInWith(Binding binding, DataStatement change, Scope scope) {
        return switch (change) {
            case DataStatement.Insert insert -> new InsertBinder(binding, scope).bind(insert);
            case DataStatement.Update update -> new ChangeBinder(binding, scope).bind(update);
            case DataStatement.Delete delete -> new ChangeBinder(binding, scope).bind(delete);
            case DataStatement.Merge merge -> new MergeBinder(binding, scope).bind(merge);
        };
    }

    private static @Nullable With withOf(Statement statement) {
        return switch (statement) {
            case Query query -> query.with();
            case UtilityStatement.DeclareCursor cursor -> cursor.query().with();
            case DataStatement change -> change.with();
            default -> null;
        };
    }

    public DefinitionBinder definitions(BindContext context) {
        return new DefinitionBinder(functions, context);
    }

    /// Whether its WITH holds a statement that changes rows.
    public static boolean changesData(Query query) {
        With with = query.with();
        return with != null
                && with.tables().stream()
                        .anyMatch(table -> table.statement() instanceof DataStatement);
    }

    /// The computed columns of a table, over its row.
    public List<Assignment> generatedOf(TableDescriptor table, BindContext context) {
        return new TableExpressions(binding(context)).generatedOf(table);
    }

    /// Binds how the rows of a table become those of its next version.
    ///
    /// @param using by the number of a column, its value over the old row; others keep theirs, cast where the
    ///     type is new, and new ones have their default
    public BoundConversion conversion(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            BindContext context) {
        return new ConversionBinder(binding(context)).bind(before, after, using);
    }

    /// Binds a conversion that copies the rows of a table and checks all their validated constraints.
    public BoundConversion revalidation(TableDescriptor table, BindContext context) {
        return new ConversionBinder(binding(context)).revalidation(table);
    }

    private Binding binding(BindContext context) {
        return new Binding(functions, context, new ParameterTypes(List.of()), OpenLiterals.none());
    }

    static BoundQuery query(Binding binding, Query query) {
        Scope scope = Scope.empty(new Closure(), List.of());
        BoundRel bound = new QueryBinder(binding).bind(query, scope, true);
        boolean[] locks = new boolean[1];
        Rels.walk(
                bound.rel(),
                rel -> locks[0] |= rel instanceof Rel.LockRows || rel instanceof Rel.Change);
        return new BoundQuery(
                bound.rel(), bound.columns(), binding.parameters().finished(), locks[0]);
    }

    private static RuntimeException notPlanned(Statement statement) {
        return Errors.unsupported("this statement in this place", statement.position());
    }

    /// The partitions of a partitioned table.
    public TableTree partitionsOf(TableDescriptor table, BindContext context) {
        return TableTrees.ofPartitioned(
                table,
                new Binding(
                        functions, context, new ParameterTypes(List.of()), OpenLiterals.none()));
    }
}
