package io.quorate.sql.ddl.recompute;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.dependency.Computation.Kind;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint.Aspect;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Finds the computations whose stored results are outdated by the step from an earlier schema to
/// the session's. A computation is outdated if the [DefinitionFingerprint] of its [DependencyClosure] differs.
public abstract class Staleness {
    private static final Set<Aspect> ALL = Set.of(Aspect.values());

    final CatalogSession session;

    /// The session's database with the rules under which the tables were filled.
    private final Schema formerRules;

    /// A computation, and how the definitions behind it have changed.
    record Outdated(Computation computation, Set<Aspect> aspects, DependencyClosure closure) {
        Kind kind() {
            return computation.kind();
        }

        boolean has(Aspect aspect) {
            return aspects.contains(aspect);
        }
    }

    Staleness(CatalogSession session, Schema formerRules) {
        this.session = session;
        this.formerRules = formerRules;
    }

    /// Compares the schema that a DDL statement leaves with the one that it found.
    public static Staleness ofStatement(Schema before, CatalogSession session) {
        return new StatementChanges(before, session);
    }

    /// Compares the session's database with the same objects under another database's rules.
    ///
    /// @param other the database in which the tables were filled, or the database as it is to become
    public static Staleness ofValues(DatabaseDescriptor other, CatalogSession session) {
        Schema live = session.changes().known();
        Schema former = withRulesOf(other, session.changes());
        return new Staleness(session, former) {
            @Override
            Collection<TableDescriptor> candidates() {
                return DefinitionFingerprint.differInRules(former, live)
                        ? live.tables()
                        : List.of();
            }

            @Override
            Set<Aspect> changesOf(Computation computation) {
                return Set.of(Aspect.RULES);
            }
        };
    }

    /// Compares restored tables with their originals.
    ///
    /// @param originals tables of `past`
    /// @param ids gives the live ids of the tables, and of all objects in their closures
    public static Staleness ofRestore(
            Schema past, Collection<TableDescriptor> originals, IdMap ids, CatalogSession session) {
        Schema live = session.changes().known();
        Map<List<Object>, Computation> earlier = new HashMap<>();
        List<TableDescriptor> tables = new ArrayList<>();
        for (TableDescriptor old : originals) {
            tables.add(Check.present(live.table(ids.id(old.oid())), "it is restored"));
            for (Computation each : Computation.in(old, past)) {
                earlier.put(
                        List.of(
                                each.kind(),
                                ids.id(each.definer().oid()),
                                ids.expression(each.sql())),
                        each);
            }
        }
        return new Staleness(session, withRulesOf(past.database(), session.changes())) {
            @Override
            Collection<TableDescriptor> candidates() {
                return tables;
            }

            @Override
            Set<Aspect> changesOf(Computation now) {
                Computation old =
                        earlier.get(List.<Object>of(now.kind(), now.definer().oid(), now.sql()));
                // A live domain may have other checks, which the restore has found weaker.
                return old == null
                        ? Set.of()
                        : DefinitionFingerprint.of(
                                        DependencyClosure.of(now, live).closed(), IdMap.SAME)
                                .changesSince(
                                        DefinitionFingerprint.of(
                                                DependencyClosure.of(old, past).closed(), ids));
            }
        };
    }

    private static Schema withRulesOf(DatabaseDescriptor source, SchemaTransaction changes) {
        DatabaseDescriptor live = changes.known().database();
        DatabaseDescriptor old =
                live.with(source.valuesVersion())
                        .with(live.locale().withExactness(source.locale().isExact()));
        // Tables may move between the locales C and C.UTF-8, whose character classes can differ.
        if (source.locale().locale() == null && live.locale().locale() == null) {
            old = old.with(source.locale());
        }
        return changes.catalog()
                .with(old)
                .schemaWith(live.oid(), changes.temporary().mark().objects());
    }

    /// Lists the changes that outdate the results of a computation.
    ///
    /// As in PostgreSQL, a stored column keeps what an earlier body of a routine has computed, such
    /// as the tax of an old invoice. Rows may fail a check that is not immutable without any change.
    private static Set<Aspect> outdatedBy(Kind kind, boolean hasRoutine, boolean isImmutable) {
        return switch (kind) {
            case INDEX, PARTITION_KEY -> ALL;
            case GENERATED_COLUMN -> hasRoutine ? Set.of(Aspect.RULES, Aspect.COLLATION) : ALL;
            case CHECK -> isImmutable ? ALL : Set.of(Aspect.RULES);
            case DOMAIN_CHECK -> isImmutable ? ALL : Set.of();
        };
    }

    /// Whether changes call for new values in a stored column.
    public static boolean needsNewValues(Set<Aspect> changes, DependencyClosure closure) {
        return !Collections.disjoint(
                changes, outdatedBy(Kind.GENERATED_COLUMN, closure.hasRoutine(), true));
    }

    /// Lists the tables whose results may be outdated.
    abstract Collection<TableDescriptor> candidates();

    /// Returns how the definitions behind a computation have changed.
    abstract Set<Aspect> changesOf(Computation computation);

    /// Whether a statement has only created, dropped or renamed objects.
    boolean changesOnlyNames() {
        return false;
    }

    /// Whether a computation uses a changed definition under any search path.
    boolean isCertain(Outdated outdated) {
        return true;
    }

    /// Whether a statement has only added names, in schemas that a computation is not known to search.
    boolean onlyAddsDistantNames(Outdated outdated) {
        return false;
    }

    /// Describes the change of definitions, for notices.
    String cause() {
        return "the present definitions";
    }

    /// Returns the outdated computations of each table that has some, by its oid.
    Map<Long, List<Outdated>> find() {
        Schema live = session.changes().known();
        Map<Long, List<Outdated>> found = new TreeMap<>();
        for (TableDescriptor table : candidates()) {
            for (Computation computation :
                    table.isPartitioned() ? List.<Computation>of() : Computation.in(table, live)) {
                Cancellation.step();
                Outdated outdated = examine(computation, table, live);
                if (outdated != null) {
                    found.computeIfAbsent(table.oid(), _ -> new ArrayList<>()).add(outdated);
                }
            }
        }
        return found;
    }

    /// Returns how a computation is outdated, or null if its results still hold.
    private @Nullable Outdated examine(
            Computation computation, TableDescriptor table, Schema live) {
        Set<Aspect> aspects = new HashSet<>(changesOf(computation));
        if (aspects.isEmpty()) {
            return null;
        }
        // The rules need no list of changed functions: the binder makes something else of a call.
        Expr now = bind(computation, table, session.definitions());
        if (aspects.contains(Aspect.RULES)
                && (!DefinitionFingerprint.differInRules(formerRules, live)
                        || (!Exprs.callsRoutine(now)
                                && now.equals(
                                        bind(
                                                computation,
                                                table,
                                                session.definitionsIn(formerRules)))))) {
            aspects.remove(Aspect.RULES);
        }
        DependencyClosure closure = DependencyClosure.of(computation, live);
        aspects.retainAll(
                outdatedBy(computation.kind(), closure.hasRoutine(), Exprs.isImmutable(now)));
        return aspects.isEmpty() ? null : new Outdated(computation, aspects, closure);
    }

    private Expr bind(Computation computation, TableDescriptor table, DefinitionBinder binder) {
        if (computation.definer() instanceof TypeDescriptor.DomainType domain) {
            return binder.bindDomainCheck(computation.sql(), domain);
        }
        // A column's classes may differ from those of a partition key, before the change or after
        // it.
        TableDescriptor definer = (TableDescriptor) computation.definer();
        TableDescriptor row =
                Collations.asKeyedBy(
                        Collations.asKeyedBy(table, definer, formerRules),
                        definer,
                        session.changes().known());
        return binder.bindKey(computation.sql(), row).value();
    }
}
