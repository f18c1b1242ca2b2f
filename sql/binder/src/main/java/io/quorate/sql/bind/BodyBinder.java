package io.quorate.sql.bind;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Standard;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.routine.ParameterVariables;
import io.quorate.sql.routine.SqlBodies;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.stored.BoundSqlWriter;
import io.quorate.sql.stored.BuiltInNames;
import io.quorate.sql.stored.DefinitionVersions;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.stored.Normalizer;
import io.quorate.sql.stored.Normalizer.RereadTimes;
import io.quorate.sql.stored.Resolution;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts the `RETURN` or `BEGIN ATOMIC` body of one routine to its stored form and back.
public final class BodyBinder {
    private final Functions functions;
    private final BindContext context;
    private final int clusterVersion;
    private final RoutineDescriptor routine;

    private record Resolved(Resolution resolution, Binder.Bound bound) {}

    BodyBinder(
            Functions functions,
            BindContext context,
            int clusterVersion,
            RoutineDescriptor routine) {
        this.functions = functions;
        this.context = context;
        this.clusterVersion = clusterVersion;
        this.routine = routine;
    }

    /// @param statements queries and changes of rows, as a client wrote them
    public Standard define(boolean isReturn, List<Statement> statements) {
        return bound(isReturn, statements, RereadTimes.NONE);
    }

    /// The bound form of a text body. Its dates and times go on following the caller's settings, since those of its
    /// creator are not known.
    public Standard upgraded(Standard text) {
        return bound(
                text.isReturn(),
                text.texts().stream().map(SqlBodies::parseStored).toList(),
                RereadTimes.ALL);
    }

    /// Whether the last statement gives the routine's result. Throws if a statement does not bind.
    public boolean returnsDeclaredType(Standard body) {
        List<OutputColumn> columns = null;
        for (StoredQuery stored : body.statements()) {
            BoundStatement bound =
                    resolve(SqlBodies.parseStored(stored.sql()), stored).bound().statement();
            columns = bound.returnsRows() ? bound.columns() : null;
        }
        return SqlBodies.fitsResult(typed(), columns);
    }

    /// The statements as users see them.
    public List<Statement> deparse(Standard body) {
        List<Statement> shown = new ArrayList<>();
        for (StoredQuery stored : body.statements()) {
            if (body.isBound()) {
                Statement tree =
                        new BuiltInNames(functions, context.schema(), context.searchPath())
                                .qualifyHidden(Parser.parseStatement(stored.sql()));
                shown.add(
                        deparser(resolve(tree, stored).resolution())
                                .statement(tree, stored.sources(), routine));
            } else {
                shown.add(
                        deparser(new Resolution()).statement(Parser.parseStatement(stored.sql())));
            }
        }
        return shown;
    }

    private Standard bound(boolean isReturn, List<Statement> statements, RereadTimes times) {
        List<StoredQuery> stored = new ArrayList<>();
        Set<Use> targets = new LinkedHashSet<>();
        for (Statement written : statements) {
            Node normal = Normalizer.normalize(written, resolve(written, null).resolution(), times);
            // Parsed again, so that no node occurs twice.
            Statement tree = Parser.parseStatement(AstPrinter.statement((Statement) normal));
            Resolution resolution = resolve(tree, null).resolution();
            DefinitionVersions.check(tree, resolution, context.schema().catalog(), clusterVersion);
            stored.add(BoundSqlWriter.statement(tree, resolution, routine.oid()));
            targets.addAll(Uses.of(stored.getLast(), context.schema()));
            targets.addAll(resolution.keys());
        }
        return new Standard(isReturn, true, stored, uses(targets));
    }

    private List<Use> uses(Set<Use> targets) {
        return targets.stream()
                .filter(target ->
                        target.object() >= SqlType.FIRST_USER_OID
                                || ExtensionTypes.has(target.object()))
                .filter(target -> target.object() != routine.oid())
                .toList();
    }

    /// @param stored null unless the tree is that of a bound statement
    private Resolved resolve(Statement tree, @Nullable StoredQuery stored) {
        if (stored != null) {
            Binding binding = recordingBinding();
            return resolved(binding, bind(tree, binding.ofBody(stored)));
        }
        return SystemColumnExposure.bind(
                tree,
                this::recordingBinding,
                binding ->
                        resolved(
                                binding,
                                binding.asNewDefinition(() -> Binder.bindWhole(tree, binding))));
    }

    private static Resolved resolved(Binding binding, Binder.Bound bound) {
        return new Resolved(Check.present(binding.resolution(), "the binding records"), bound);
    }

    private Binding recordingBinding() {
        Variables parameters = new ParameterVariables(typed(), new Object[0]);
        Binding binding =
                new Binding(
                        functions,
                        context,
                        ParameterTypes.of(parameters, new ArrayList<>()),
                        OpenLiterals.none());
        binding.recordIn(new Resolution());
        return binding;
    }

    static Binder.Bound bind(Statement tree, Binding binding) {
        binding.expose(SystemColumns.namedBy(tree));
        return Binder.bindWhole(tree, binding);
    }

    private TypedRoutine typed() {
        return TypedRoutine.declared(routine, context.schema(), List.of());
    }

    private Deparser deparser(Resolution resolution) {
        return new Deparser(context.schema(), context.searchPath(), context.format(), resolution);
    }
}
