package io.quorate.sql.session.integrity;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.nested.BodyRunner;
import io.quorate.sql.routine.Language;
import io.quorate.sql.routine.TypedRoutine;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the functions of the extension `amcheck`, with PostgreSQL's messages for wrong
/// arguments. As there, EXECUTE suffices to check any relation, so a report has the values of a row
/// only for a caller who may read the table.
public final class AmcheckFunctions implements Language {
    private static final Set<String> SYMBOLS =
            Set.of("bt_index_check", "bt_index_parent_check", "verify_heapam");
    private static final List<String> REQUIRED_OF_HEAP =
            List.of("relation", "on_error_stop", "check_toast", "skip");
    private static final Set<String> SKIP_OPTIONS = Set.of("all-visible", "all-frozen", "none");

    private final SessionScope session;
    private final Supplier<TableChecker> checkers;

    public AmcheckFunctions(SessionScope session, Supplier<TableChecker> checkers) {
        this.session = session;
        this.checkers = checkers;
    }

    /// Whether a routine with `LANGUAGE c` is one of these functions.
    public static boolean includes(RoutineDescriptor routine) {
        return routine.body() instanceof RoutineDescriptor.Source source
                && SYMBOLS.contains(source.text());
    }

    /// Accepts the body, since only the extension's script can define one.
    @Override
    public void validate(TypedRoutine routine, BodyRunner runner) {}

    /// Runs `bt_index_check` or `bt_index_parent_check`. Their options ask for a more thorough check,
    /// and this one always compares every entry with its row.
    @Override
    public @Nullable Object call(
            TypedRoutine routine, @Nullable Object[] arguments, BodyRunner runner) {
        if (!(arguments[0] instanceof Long oid)) {
            return null;
        }
        Principal caller = session.principal();
        run(
                runner,
                schema -> List.of(tableOfIndex(oid, schema)),
                (check, table, revalidation) -> {
                    try {
                        check.checkIndex(
                                table,
                                Check.present(table.index(oid), "it was found there"),
                                revalidation);
                    } catch (QuorateException error) {
                        throw visibleTo(caller, error, table);
                    }
                });
        return "";
    }

    /// Runs `verify_heapam`, which returns a row for each damaged row. A table counts as one block
    /// that is never skipped, and its long values are part of its rows.
    @Override
    public void callForSet(
            TypedRoutine routine,
            @Nullable Object[] arguments,
            BodyRunner runner,
            Consumer<@Nullable Object> results) {
        requireValidOptions(arguments);
        long oid = (Long) Check.present(arguments[0], "it is required");
        boolean stopsAtFirst = Boolean.TRUE.equals(arguments[1]);
        Principal caller = session.principal();
        run(
                runner,
                schema -> storedRows(oid, schema),
                (check, table, revalidation) ->
                        check.findBadRows(
                                table,
                                revalidation,
                                error -> {
                                    results.accept(report(visibleTo(caller, error, table)));
                                    return !stopsAtFirst;
                                }));
    }

    private void run(
            BodyRunner runner,
            Function<Schema, List<TableDescriptor>> tables,
            TableChecker.Task task) {
        session.transactions().starter().requireGateway();
        TableChecker checker = checkers.get();
        runner.runAsStatement(
                () -> checker.run(checker.runner().contexts().beginUtility(), tables, task));
    }

    private static TableDescriptor tableOfIndex(long oid, Schema schema) {
        TableDescriptor table = schema.tableWithPart(oid);
        IndexDescriptor index = table == null ? null : table.index(oid);
        if (table == null || index == null) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "\"" + describe(oid, schema).name() + "\" is not an index");
        }
        if (!index.offers(AccessMethod.Capability.RANGE_SCAN) || table.isPartitioned()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "only B-Tree indexes are supported as targets for verification")
                    .withDetail("Relation \"" + index.name() + "\" is not a B-Tree index.");
        }
        if (!index.isValid()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot check index \"" + index.name() + "\"")
                    .withDetail("Index is not valid.");
        }
        return table;
    }

    /// Returns the table that holds a relation's rows. Sequences and system catalogs have none.
    private static List<TableDescriptor> storedRows(long oid, Schema schema) {
        Described relation = describe(oid, schema);
        if (!Set.of("tables", "materialized views", "sequences").contains(relation.kinds())) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE,
                            "cannot check relation \"" + relation.name() + "\"")
                    .withDetail("This operation is not supported for " + relation.kinds() + ".");
        }
        return schema.relation(oid) instanceof TableDescriptor table ? List.of(table) : List.of();
    }

    /// A row of `pg_class`.
    ///
    /// @param kinds its kind, in the plural
    private record Described(String name, String kinds) {}

    private static Described describe(long oid, Schema schema) {
        SystemView catalog = schema.systemView(oid);
        if (catalog != null) {
            return new Described(catalog.name(), catalog.traits().isTable() ? "tables" : "views");
        }
        Relation relation = schema.relation(oid);
        if (relation != null) {
            boolean isPartitioned =
                    relation instanceof TableDescriptor table && table.isPartitioned();
            return new Described(
                    relation.name(), isPartitioned ? "partitioned tables" : relation.kind() + "s");
        }
        SequenceDescriptor sequence = schema.sequence(oid);
        if (sequence != null) {
            return new Described(sequence.name(), "sequences");
        }
        TableDescriptor table = schema.tableWithPart(oid);
        IndexDescriptor index = table == null ? null : table.index(oid);
        if (table != null && index != null) {
            return new Described(
                    index.name(), table.isPartitioned() ? "partitioned indexes" : "indexes");
        }
        if (schema.typeWithPart(oid) instanceof TypeDescriptor.CompositeType type
                && type.relationOid() == oid) {
            return new Described(type.name(), "composite types");
        }
        throw new QuorateException(
                ErrorCode.INTERNAL_ERROR, "could not open relation with OID " + oid);
    }

    private static void requireValidOptions(@Nullable Object[] arguments) {
        for (int i = 0; i < REQUIRED_OF_HEAP.size(); i++) {
            if (arguments[i] == null) {
                throw invalid(REQUIRED_OF_HEAP.get(i) + " cannot be null");
            }
        }
        if (!SKIP_OPTIONS.contains(String.valueOf(arguments[3]).toLowerCase(Locale.ROOT))) {
            throw invalid("invalid skip option")
                    .withHint(
                            "Valid skip options are \"all-visible\", \"all-frozen\", and \"none\".");
        }
        if (arguments[4] instanceof Long first && first != 0) {
            throw invalid("starting block number must be between 0 and 0");
        }
        if (arguments[5] instanceof Long last && last != 0) {
            throw invalid("ending block number must be between 0 and 0");
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }

    /// Removes the values from a report of damage, unless the caller may read the table.
    private static QuorateException visibleTo(
            Principal caller, QuorateException error, TableDescriptor table) {
        if (caller.mayRead(table)) {
            return error;
        }
        return switch (error.code()) {
            case INDEX_CORRUPTED -> new QuorateException(error.code(), error.message());
            case DATA_CORRUPTED ->
                    new QuorateException(
                            error.code(), "table \"" + table.name() + "\" has a damaged row");
            default -> error;
        };
    }

    /// Rows have no block or offset, so the message identifies the row.
    private static List<TypedDatum> report(QuorateException error) {
        return List.of(
                new TypedDatum(SqlType.INT8, null),
                new TypedDatum(SqlType.INT4, null),
                new TypedDatum(SqlType.INT4, null),
                new TypedDatum(
                        SqlType.TEXT,
                        error.detail() == null
                                ? error.message()
                                : error.message() + ". " + error.detail()));
    }
}
