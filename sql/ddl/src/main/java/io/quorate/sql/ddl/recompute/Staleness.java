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
import io.quorate.sql.catalog.dependency.DefinitionFingerprint;
import io.quorate.sql.catalog.dependency.DefinitionFingerprint.Aspect;
import io.quorate.sql.catalog.dependency.DependencyClosure;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the computations whose stored results are outdated by the step from an earlier schema to
/// the session's. A computation is outdated if the [DefinitionFingerprint] of its [DependencyClosure] differs.
public final class Staleness {
    private final DdlSession session;
    private final Occasion occasion;

    /// The session's database with the rules under which the tables were filled.
    private final Schema formerRules;

    private final Collection<TableDescriptor> candidates;
    private final Function<Computation, Set<Aspect>> changes;
    private final String cause;

    /// Null unless the occasion is a statement.
    private final @Nullable StatementChanges statement;

    /// What has led from the earlier schema to the present one.
    enum Occasion {
        STATEMENT,
        NEW_VALUES,
        RESTORE
    }

    /// A computation, and how the definitions behind it have changed.
    record Outdated(Computation computation, Set<Aspect> aspects, DependencyClosure closure) {
        Computation.Kind kind() {
            return computation.kind();
        }

        boolean has(Aspect aspect) {
            return aspects.contains(aspect);
        }
    }

    private Staleness(
            DdlSession session,
            Occasion occasion,
            Schema formerRules,
            Collection<TableDescriptor> candidates,
            Function<Computation, Set<Aspect>> changes,
            String cause,
            @Nullable StatementChanges statement) {
        this.statement = statement;
        this.session = session;
        this.occasion = occasion;
        this.formerRules = formerRules;
        this.candidates = candidates;
        this.changes = changes;
        this.cause = cause;
    }

    /// Compares the schema that a DDL statement leaves with the one that it found.
    public static Staleness ofStatement(Schema before, DdlSession session) {
        StatementChanges statement = new StatementChanges(before, session);
        return new Staleness(
                session,
                Occasion.STATEMENT,
                session.changes().known(),
                statement.candidates(),
                statement::changesOf,
                statement.cause(),
                statement);
    }

    /// Compares the session's database with the same objects under another database's rules.
    ///
    /// @param other the database in which the tables were filled, or the database as it is to become
    public static Staleness ofValues(DatabaseDescriptor other, DdlSession session) {
        Schema live = session.changes().known();
        Schema former = withRulesOf(other, session.changes());
        return new Staleness(
                session,
                Occasion.NEW_VALUES,
                former,
                DefinitionFingerprint.differInRules(former, live) ? live.tables() : List.of(),
                _ -> Set.of(Aspect.RULES),
                valuesOf(live),
                null);
    }

    /// Compares restored tables with their originals.
    ///
    /// @param originals tables of `past`
    /// @param ids gives the live ids of the tables, and of all objects in their closures
    public static Staleness ofRestore(
            Schema past, Collection<TableDescriptor> originals, IdMap ids, DdlSession session) {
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
        return new Staleness(
                session,
                Occasion.RESTORE,
                withRulesOf(past.database(), session.changes()),
                tables,
                now -> {
                    Computation old =
                            earlier.get(
                                    List.<Object>of(now.kind(), now.definer().oid(), now.sql()));
                    // A live domain may have other checks, which the restore has found weaker.
                    return old == null
                            ? Set.of()
                            : DefinitionFingerprint.of(
                                            DependencyClosure.of(now, live).closed(), IdMap.SAME)
                                    .changesSince(
                                            DefinitionFingerprint.of(
                                                    DependencyClosure.of(old, past).closed(), ids));
                },
                "the present definitions",
                null);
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

    private static String valuesOf(Schema live) {
        return "the values of PostgreSQL " + live.database().valuesVersion().major();
    }

    /// Whether changes call for new values in a stored column. As in PostgreSQL, a column keeps what
    /// an earlier body of a routine has computed, such as the tax of an old invoice. So one that
    /// calls a routine follows only new rules and collations.
    public static boolean needsNewValues(Set<Aspect> changes, DependencyClosure closure) {
        return changes.contains(Aspect.RULES)
                || changes.contains(Aspect.COLLATION)
                || (!changes.isEmpty() && !closure.hasRoutine());
    }

    /// Whether a statement has only created, dropped or renamed objects.
    boolean changesOnlyNames() {
        return statement != null && statement.changesOnlyNames();
    }

    /// Whether a computation is known to use a changed definition, and not only one of its name.
    boolean isCertain(Outdated outdated) {
        return statement == null || statement.isCertain(outdated.computation());
    }

    /// See [StatementChanges#onlyAddsDistantNames].
    boolean onlyAddsDistantNames(Outdated outdated) {
        return statement != null && statement.onlyAddsDistantNames(outdated.computation());
    }

    Occasion occasion() {
        return occasion;
    }

    /// Returns what notices say that an object is rebuilt for.
    String causeOf(List<Outdated> outdated) {
        return outdated.stream().anyMatch(each -> each.has(Aspect.RULES))
                ? valuesOf(session.changes().known())
                : cause;
    }

    /// Returns the outdated computations of each table that has some, by its oid.
    Map<Long, List<Outdated>> find() {
        Schema live = session.changes().known();
        Map<Long, List<Outdated>> found = new TreeMap<>();
        for (TableDescriptor table : candidates) {
            for (Computation computation :
                    table.isPartitioned() ? List.<Computation>of() : Computation.in(table, live)) {
                Cancellation.step();
                Set<Aspect> aspects = aspectsOf(computation, table);
                if (aspects.isEmpty()) {
                    continue;
                }
                DependencyClosure closure = DependencyClosure.of(computation, live);
                if (computation.kind() != Computation.Kind.GENERATED_COLUMN
                        || needsNewValues(aspects, closure)) {
                    found.computeIfAbsent(table.oid(), _ -> new ArrayList<>())
                            .add(new Outdated(computation, aspects, closure));
                }
            }
        }
        return found;
    }

    private Set<Aspect> aspectsOf(Computation computation, TableDescriptor table) {
        Set<Aspect> aspects = EnumSet.noneOf(Aspect.class);
        aspects.addAll(changes.apply(computation));
        if (aspects.isEmpty()) {
            return aspects;
        }
        // The rules need no list of changed functions: the binder makes something else of a call.
        Expr now = bind(computation, table, session.definitions());
        if (aspects.contains(Aspect.RULES)
                && (!DefinitionFingerprint.differInRules(formerRules, session.changes().known())
                        || (!Exprs.callsRoutine(now)
                                && now.equals(
                                        bind(
                                                computation,
                                                table,
                                                session.definitionsIn(formerRules)))))) {
            aspects.remove(Aspect.RULES);
        }
        // Stored rows may fail a check that is not immutable without any change.
        boolean isCheck =
                computation.kind() == Computation.Kind.CHECK
                        || computation.kind() == Computation.Kind.DOMAIN_CHECK;
        if (isCheck && !Exprs.isImmutable(now)) {
            aspects.retainAll(
                    computation.kind() == Computation.Kind.CHECK ? Set.of(Aspect.RULES) : Set.of());
        }
        return aspects;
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
