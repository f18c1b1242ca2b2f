package io.quorate.sql.ddl.recompute;

import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint.Aspect;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.catalog.dependency.Dependents;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists what one DDL statement has changed among the objects that stored results can depend on.
///
/// A quoted body resolves its names at each call. So its results can change with a definition, and
/// also when an object takes a name or gives it up.
final class StatementChanges extends Staleness {
    private final Schema before;
    private final Schema after;

    /// The objects that have another definition or a new name, as they are now.
    private final List<CatalogObject> changed = new ArrayList<>();

    /// The objects that have given up their names, as they were.
    private final List<CatalogObject> unnamed = new ArrayList<>();

    /// The routines that have become immutable. Their checks were not validated at earlier changes.
    private final List<CatalogObject> madeImmutable = new ArrayList<>();

    private boolean changesOnlyNames = true;
    private boolean changesMappings;
    private String cause = "";

    StatementChanges(Schema before, CatalogSession session) {
        super(session, session.changes().known());
        this.before = before;
        after = session.changes().known();
        after.objects()
                .changesSince(before.objects())
                .forEach(change -> note(change.before(), change.after()));
        for (TextSearchDescriptor old : before.database().searchConfigurations()) {
            note(old, after.object(old.oid()));
        }
        for (TextSearchDescriptor now : after.database().searchConfigurations()) {
            if (before.object(now.oid()) == null) {
                note(null, now);
            }
        }
    }

    /// Lists the tables that the statement has found and kept, and whose results it may have changed.
    @Override
    Collection<TableDescriptor> candidates() {
        Map<Long, TableDescriptor> tables = new TreeMap<>();
        Collection<TableDescriptor> ofChanged =
                changesMappings ? after.tables() : usersOf(changed, after);
        for (Collection<TableDescriptor> users : List.of(ofChanged, usersOf(unnamed, before))) {
            for (TableDescriptor user : users) {
                TableDescriptor now = after.table(user.oid());
                if (now != null && before.table(user.oid()) != null) {
                    tables.put(now.oid(), now);
                }
            }
        }
        return tables.values();
    }

    @Override
    Set<Aspect> changesOf(Computation computation) {
        // A role may give any name to the objects of its own schema, whatever others' bodies say.
        boolean guesses =
                !changesOnlyNames
                        || session.principal()
                                .hasPrivilegesOf(computation.definer().ownerIn(after));
        Set<Aspect> aspects =
                DefinitionFingerprint.liveChanges(computation, before, after, guesses);
        boolean isCheck =
                computation.kind() == Computation.Kind.CHECK
                        || computation.kind() == Computation.Kind.DOMAIN_CHECK;
        if (isCheck
                && !madeImmutable.isEmpty()
                && !Collections.disjoint(
                        DependencyClosure.of(computation, after).objects(), madeImmutable)) {
            aspects.add(Aspect.CODE);
        }
        if (changesMappings && mayUseAnyConfiguration(computation)) {
            aspects.add(Aspect.CODE);
        }
        return aspects;
    }

    /// Whether an index gets its text search configuration from a column, or its vectors from a
    /// function. The catalog does not show which configuration that is.
    private static boolean mayUseAnyConfiguration(Computation computation) {
        return computation.kind() == Computation.Kind.INDEX
                && computation.definer() instanceof TableDescriptor table
                && table.columns().stream()
                        .anyMatch(column ->
                                column.name().equals(computation.name())
                                        ? column.type().sameTypeAs(TextSearchTypes.TSVECTOR)
                                                && References.namesRoutine(computation.sql())
                                        : column.type().sameTypeAs(SqlType.REGCONFIG)
                                                && StoredExpressions.namesColumn(
                                                        computation.sql(), column.name()));
    }

    @Override
    boolean changesOnlyNames() {
        return changesOnlyNames;
    }

    @Override
    boolean isCertain(Outdated outdated) {
        return !changesOnlyNames
                && !DefinitionFingerprint.liveChanges(outdated.computation(), before, after, false)
                        .isEmpty();
    }

    @Override
    boolean onlyAddsDistantNames(Outdated outdated) {
        return changesOnlyNames
                && unnamed.isEmpty()
                && DefinitionFingerprint.liveChanges(outdated.computation(), before, after, false)
                        .isEmpty();
    }

    /// Describes the first change, for notices.
    @Override
    String cause() {
        return cause;
    }

    private void note(@Nullable CatalogObject old, @Nullable CatalogObject now) {
        Set<Aspect> aspects =
                old == null || now == null
                        ? Set.of()
                        : DefinitionFingerprint.changesOf(old, before, now, after);
        boolean keepsName = old != null && now != null && nameOf(old).equals(nameOf(now));
        boolean isMadeImmutable = old != null && !isImmutable(old) && isImmutable(now);
        changesOnlyNames &= aspects.isEmpty() && !isMadeImmutable;
        changesMappings |= now instanceof TextSearchDescriptor && !aspects.isEmpty();
        if (old != null && !keepsName && isFoundByBodies(old)) {
            unnamed.add(old);
        }
        if (now == null
                || !(isMadeImmutable
                        || !aspects.isEmpty()
                        || (!keepsName && isFoundByBodies(now)))) {
            return;
        }
        if (changed.isEmpty()) {
            cause =
                    (aspects.contains(Aspect.COLLATION)
                                    ? "the new collation in "
                                    : "the change of ")
                            + (now instanceof Relation relation
                                    ? session.described(relation)
                                    : now.noun() + " " + now.name());
        }
        changed.add(now);
        if (isMadeImmutable) {
            madeImmutable.add(now);
        }
    }

    /// Whether an immutable result can depend on which object has the name. A function that reads
    /// the rows of a table is not immutable, whatever it declares.
    private static boolean isFoundByBodies(CatalogObject object) {
        return switch (object.catalogKind()) {
            case ROUTINE, OPERATOR, CAST, TYPE, VIEW, COLLATION, TEXT_SEARCH_CONFIGURATION -> true;
            case TABLE,
                    SEQUENCE,
                    EXTENSION,
                    SCHEMA,
                    DATABASE,
                    ROLE,
                    PUBLICATION,
                    SUBSCRIPTION,
                    EXTENSION_PACKAGE ->
                    false;
        };
    }

    private static List<String> nameOf(CatalogObject object) {
        return object instanceof CatalogObject.InSchema named
                ? List.of(named.schema(), named.name())
                : List.of();
    }

    private static boolean isImmutable(@Nullable CatalogObject object) {
        return object instanceof RoutineDescriptor routine
                && routine.attributes().volatility() == Volatility.IMMUTABLE;
    }

    private static List<TableDescriptor> usersOf(List<CatalogObject> objects, Schema schema) {
        return objects.isEmpty() ? List.of() : Dependents.computingWith(objects, schema);
    }
}
