package io.quorate.sql.ddl.recompute;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.Computation.Kind;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint.Aspect;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.recompute.Staleness.Outdated;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.ddl.table.ForeignKeys;
import io.quorate.sql.ddl.type.DomainValues;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Mends the outdated results of one table, in the session's transaction. It computes stored columns
/// again, validates checks and partition bounds, and rebuilds indexes.
///
/// The statement fails with whatever fails here. An index that it cannot evaluate at all is instead
/// listed as outdated, so that queries avoid it and the cluster's health names it:
///
/// - The caller may not run the index's code. The table then refuses new rows until REINDEX.
/// - A quoted body names an object that is missing, as between the DROP and the CREATE of a function
///   that it calls. The statement that brings the name back rebuilds the index.
public final class Recomputation {
    private final long oid;
    private final Staleness staleness;
    private final DdlSession session;
    private final SchemaTransaction changes;

    private Recomputation(long oid, Staleness staleness, DdlSession session) {
        this.oid = oid;
        this.staleness = staleness;
        this.session = session;
        changes = session.changes();
    }

    /// Locks the tables that have outdated results, and mends those.
    public static void run(Staleness staleness, DdlSession session) {
        lock(staleness, session)
                .forEach((oid, outdated) ->
                        new Recomputation(oid, staleness, session).mendInItsPath(outdated));
    }

    static Map<Long, List<Outdated>> lock(Staleness staleness, DdlSession session) {
        Map<Long, List<Outdated>> found = staleness.find();
        if (!found.isEmpty()) {
            Schema schema = session.changes().known();
            session.changes()
                    .lock(
                            DdlLock.ALTER,
                            found.keySet().stream()
                                    .map(oid -> Check.present(schema.table(oid), "it was found"))
                                    .toList());
        }
        return found;
    }

    /// Whether a statement can go on after a failure to evaluate stored code.
    public static boolean blamesDefinition(QuorateException failure) {
        return Restart.of(failure) == null && failure.code().isDeterministic();
    }

    /// Adds to `search_path` the schemas that the table's quoted bodies need. The caller's path may
    /// lack them, as that of a dump does, or lead to other functions of the same names.
    private void mendInItsPath(List<Outdated> outdated) {
        List<String> path = new ArrayList<>();
        Set<String> missing = DependencyClosure.schemasSearchedBy(table(), changes.known());
        session.searchPath().forEach(missing::remove);
        if (missing.isEmpty()) {
            mend(outdated);
            return;
        }
        boolean needsPublic = missing.remove(Schema.PUBLIC);
        missing.forEach(each -> path.add(Identifiers.quote(each)));
        path.add(session.setting("search_path"));
        if (needsPublic) {
            path.add(Schema.PUBLIC);
        }
        session.withSetting(
                "search_path",
                String.join(", ", path),
                () -> {
                    mend(outdated);
                    return oid;
                });
    }

    private void mend(List<Outdated> outdated) {
        // The later steps of a concurrent build would go on with the other values.
        if (outdated.stream().anyMatch(each -> each.has(Aspect.RULES))) {
            requireNoBuild();
        }
        if (!rewrite(outdated)) {
            for (Outdated each : outdated) {
                if (each.kind() == Kind.CHECK || each.kind() == Kind.PARTITION_KEY) {
                    attempt(
                            List.of(each),
                            () -> StoredRows.validate(each.computation(), table(), session));
                }
            }
            table().secondary().forEach(index -> rebuild(index, outdated));
        }
        for (Outdated each : outdated) {
            if (each.computation().definer() instanceof TypeDescriptor.DomainType domain) {
                attempt(
                        List.of(each),
                        () ->
                                session.actAsOwnerOf(
                                        domain.oid(),
                                        () ->
                                                DomainValues.validate(
                                                        each.computation().sql(),
                                                        domain,
                                                        table(),
                                                        session)));
            }
        }
    }

    /// Rewrites the table if stored columns need it, and returns whether it has. A rewrite also
    /// builds all indexes, and validates all checks and bounds.
    private boolean rewrite(List<Outdated> outdated) {
        List<Outdated> causes =
                outdated.stream()
                        .filter(each ->
                                each.kind() == Kind.GENERATED_COLUMN && needsNewValues(each))
                        .toList();
        return !causes.isEmpty() && attempt(causes, () -> rewriteFor(causes));
    }

    /// Whether a stored column has to be computed again.
    private boolean needsNewValues(Outdated column) {
        boolean[] differs = {column.has(Aspect.RULES)};
        if (!differs[0]) {
            attempt(
                    List.of(column),
                    () ->
                            differs[0] =
                                    StoredRows.differ(
                                            Set.of(column.computation().name()), table(), session));
        }
        return differs[0];
    }

    private void rewriteFor(List<Outdated> causes) {
        TableDescriptor table = table();
        Schema schema = changes.known();
        Computation.in(table, schema).stream()
                .filter(each -> each.kind() != Kind.DOMAIN_CHECK)
                .forEach(each -> requireTrust(DependencyClosure.of(each, schema), oid));
        requireNoBuild();
        Set<String> columns = new HashSet<>();
        for (Outdated each : causes) {
            ColumnDescriptor column = table.column(each.computation().name());
            if (each.kind() == Kind.GENERATED_COLUMN && column != null) {
                columns.add(column.name());
                requireTrust(
                        DependencyClosure.ofObjects(
                                List.of(column.domain(), (long) column.type().oid()), schema),
                        oid);
            }
        }
        List<Schema.Reference> keys =
                ForeignKeys.around(List.of(table), schema).stream()
                        .filter(each -> each.key().validated() && usesAny(columns, each, schema))
                        .toList();
        changes.lock(DdlLock.REBUILD, ForeignKeys.tablesOf(keys, schema));
        announce(session.described(table), causes);
        IndexRebuilds.refusePending(table, "rewrite", session);
        List<IndexDescriptor> indexes =
                table.secondary().stream()
                        .map(index -> IndexCollations.withCurrentClasses(index, table, session))
                        .toList();
        TableRewrites.rewrite(
                TableRewrites.withoutGeneration(table, column -> columns.contains(column.name())),
                table.withSecondary(indexes),
                Map.of(),
                session);
        for (Schema.Reference each : keys) {
            ForeignKeys.validate(
                    each.key(),
                    current(each.table().oid()),
                    current(each.key().referencedTable()),
                    session);
        }
    }

    /// Whether either side of a foreign key has one of the names. Partitions share only names.
    private static boolean usesAny(Set<String> columns, Schema.Reference reference, Schema schema) {
        ForeignKeyDescriptor key = reference.key();
        TableDescriptor referenced =
                Check.present(schema.table(key.referencedTable()), "it is referenced");
        return Stream.concat(
                        reference.table().columns().stream()
                                .filter(each -> key.columnIds().contains(each.id())),
                        referenced.columns().stream()
                                .filter(each -> key.referencedColumnIds().contains(each.id())))
                .anyMatch(column -> columns.contains(column.name()));
    }

    private void rebuild(IndexDescriptor index, List<Outdated> outdated) {
        List<String> columns =
                Computation.ofIndex(index, table()).stream().map(Computation::name).toList();
        List<Outdated> causes =
                outdated.stream()
                        .filter(each ->
                                each.kind() == Kind.INDEX
                                        && columns.contains(each.computation().name()))
                        .toList();
        if (causes.isEmpty()) {
            return;
        }
        String name = "index \"" + index.name() + "\"";
        List<DependencyClosure> closures =
                Computation.ofIndex(index, table()).stream()
                        .map(each -> DependencyClosure.of(each, changes.known()))
                        .toList();
        if (!closures.stream().allMatch(each -> mayRun(each, oid, session))
                && causes.stream().noneMatch(each -> each.has(Aspect.RULES))
                && causes.stream().anyMatch(staleness::isCertain)) {
            listAsOutdated(index);
            session.notice(
                    "00000",
                    "%s refuses new and changed rows until its owner runs REINDEX on %s"
                            .formatted(session.described(table()), name));
            return;
        }
        boolean isRebuilt =
                attempt(
                        causes,
                        name,
                        () -> {
                            closures.forEach(each -> requireTrust(each, oid));
                            if (!(staleness instanceof StatementChanges)) {
                                announce(name, causes);
                            }
                            IndexRebuilds.recompute(oid, index, session);
                        });
        // A new name elsewhere cannot be why a name leads nowhere. The caller's path is.
        if (!isRebuilt && !causes.stream().allMatch(staleness::onlyAddsDistantNames)) {
            listAsOutdated(index);
        }
    }

    private void listAsOutdated(IndexDescriptor index) {
        changes.put(table().withComputed(table().computed().withOutdated(index)));
    }

    private boolean attempt(List<Outdated> causes, Runnable work) {
        return attempt(causes, described(causes.getFirst()), work);
    }

    /// Runs work on an object. Takes it back and returns false if the statement has left the
    /// object's code with a name that leads nowhere.
    private boolean attempt(List<Outdated> causes, String object, Runnable work) {
        SchemaTransaction.Mark mark = changes.mark();
        TemporaryObjects.State temporary = changes.temporary().mark();
        try {
            for (Outdated each : causes) {
                requireTrust(
                        each.closure(),
                        each.kind() == Kind.DOMAIN_CHECK
                                ? each.computation().definer().oid()
                                : oid);
            }
            work.run();
            return true;
        } catch (QuorateException failure) {
            if (!blamesDefinition(failure)) {
                throw failure;
            }
            if (staleness.changesOnlyNames() && isUnresolvedName(failure)) {
                changes.rollbackTo(mark);
                changes.temporary().rollbackTo(temporary);
                return false;
            }
            QuorateException shown = visible(failure);
            // A violation names its constraint.
            throw shown.hint() != null || shown.sqlState().startsWith("23")
                    ? shown
                    : shown.withHint(
                            "The change affects %s. Correct the rows or drop that object first."
                                    .formatted(object));
        }
    }

    private static boolean isUnresolvedName(QuorateException failure) {
        return failure.code() == ErrorCode.INVALID_SCHEMA_NAME
                || (failure.sqlState().startsWith("42")
                        && failure.code() != ErrorCode.INSUFFICIENT_PRIVILEGE);
    }

    /// Returns a failure without the values of rows, unless the caller has the owner's privileges.
    private QuorateException visible(QuorateException failure) {
        if (session.principal().hasPrivilegesOf(changes.known().ownerOf(oid))
                || (failure.context() == null
                        && failure.code() == ErrorCode.INSUFFICIENT_PRIVILEGE)) {
            return failure;
        }
        boolean namesOnlyObjects = failure.context() == null && failure.sqlState().startsWith("23");
        return new QuorateException(
                failure.code(),
                namesOnlyObjects
                        ? failure.message()
                        : "an expression of %s fails with SQLSTATE %s"
                                .formatted(session.described(table()), failure.sqlState()));
    }

    /// Throws 42501 if a caller without an owner's privileges would make the code of a third role, or
    /// its own, run with them. The owner of a type could otherwise become that of any table which
    /// uses the type.
    static void requireTrust(DependencyClosure closure, long object, DdlSession session) {
        if (!mayRun(closure, object, session)) {
            CatalogObject owned =
                    Check.present(session.changes().known().object(object), "it computes");
            throw Principal.refusal(
                            "the change affects %s %s, and only its owner may run the code of other roles that it uses"
                                    .formatted(owned.noun(), owned.name()))
                    .withHint("Run the statement as a role that has that owner's privileges.");
        }
    }

    private static boolean mayRun(DependencyClosure closure, long object, DdlSession session) {
        long owner = session.changes().known().ownerOf(object);
        return session.principal().hasPrivilegesOf(owner) || closure.isTrustedBy(owner);
    }

    private void requireTrust(DependencyClosure closure, long object) {
        requireTrust(closure, object, session);
    }

    private void requireNoBuild() {
        if (!table().secondary().stream().allMatch(IndexDescriptor::isValid)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_IN_USE,
                            "an index of table \""
                                    + table().name()
                                    + "\" is being built or dropped")
                    .withHint("Try again when that has finished.");
        }
    }

    private void announce(String object, List<Outdated> causes) {
        boolean hasNewRules = causes.stream().anyMatch(each -> each.has(Aspect.RULES));
        String cause =
                hasNewRules
                        ? "the values of PostgreSQL "
                                + changes.known().database().valuesVersion().major()
                        : staleness.cause();
        boolean hasNewCode =
                !(staleness instanceof StatementChanges)
                        && !hasNewRules
                        && causes.stream().allMatch(each -> each.has(Aspect.CODE));
        session.notice(
                "00000",
                hasNewCode
                        ? object
                                + " is rebuilt, since a function or text search configuration that it uses has changed"
                        : object + " is rebuilt for " + cause);
    }

    private String described(Outdated outdated) {
        Computation computation = outdated.computation();
        String part =
                switch (computation.kind()) {
                    case INDEX, GENERATED_COLUMN ->
                            "generated column \"" + computation.name() + "\"";
                    case CHECK, DOMAIN_CHECK -> "check \"" + computation.name() + "\"";
                    case PARTITION_KEY -> "the partition key";
                };
        return part + " in " + session.described(table());
    }

    private TableDescriptor table() {
        return current(oid);
    }

    private TableDescriptor current(long table) {
        return Check.present(changes.known().table(table), "it is locked");
    }
}
