package io.quorate.sql.bind.routine;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds out whether a routine may put a value with an ICU collation into an anonymous record. A body is bound only when it
/// runs, so this goes by its words: each stands for every object of that name or oid, in any schema.
final class RoutineLocales {
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_]+");

    /// Dynamic SQL and cursors can read anything.
    private static final List<String> DYNAMIC = List.of("execute", "fetch");

    private final Schema schema;
    private final Set<String> words = new HashSet<>();

    private boolean readsAnything;

    private RoutineLocales(Schema schema) {
        this.schema = schema;
    }

    /// Returns the declared type of an anonymous record that the routine returns. It is plain if neither
    /// the routine nor one that it may call names anything with such a collation.
    static DeclaredType ofResult(RoutineDescriptor routine, Schema schema) {
        RoutineLocales search = new RoutineLocales(schema);
        if (search.reachesLocale(routine)) {
            return DeclaredType.OPAQUE;
        }
        return search.readsAnything ? DeclaredType.DYNAMIC : DeclaredType.PLAIN;
    }

    private boolean reachesLocale(RoutineDescriptor first) {
        Set<Long> seen = new HashSet<>(Set.of(first.oid()));
        List<RoutineDescriptor> reached = List.of(first);
        while (!reached.isEmpty()) {
            if (reached.stream().anyMatch(this::hasLocaleInSignature)) {
                return true;
            }
            reached.forEach(this::addWords);
            reached = new ArrayList<>();
            for (RoutineDescriptor other : schema.routines()) {
                if (isNamed(other.name(), other.oid()) && seen.add(other.oid())) {
                    reached.add(other);
                }
            }
        }
        readsAnything = DYNAMIC.stream().anyMatch(words::contains);
        return words.contains("collate")
                || schema.types().stream().anyMatch(this::isNamedWithLocale)
                || Stream.<Collection<? extends Relation>>of(schema.tables(), schema.views())
                        .flatMap(Collection::stream)
                        .anyMatch(this::isNamedWithLocale);
    }

    private void addWords(RoutineDescriptor routine) {
        for (RoutineDescriptor.Parameter parameter : routine.parameters()) {
            String sql = parameter.defaultSql();
            if (sql != null) {
                words.addAll(wordsOf(sql));
            }
        }
        switch (routine.body()) {
            case RoutineDescriptor.Source source -> words.addAll(wordsOf(source.text()));
            case RoutineDescriptor.Standard standard -> {
                standard.texts().forEach(sql -> words.addAll(wordsOf(sql)));
                standard.uses().forEach(use -> words.add(Long.toString(use.object())));
            }
            case RoutineDescriptor.Aggregation steps -> {
                words.add(Long.toString(steps.transitionFunction()));
                words.add(Long.toString(steps.finalFunction()));
            }
        }
    }

    private boolean hasLocaleInSignature(RoutineDescriptor routine) {
        return hasLocale(routine.typeOid())
                || routine.parameters().stream().anyMatch(each -> hasLocale(each.typeOid()));
    }

    private boolean isNamedWithLocale(TypeDescriptor type) {
        return (isNamed(type.name(), type.oid()) || isNamed("_" + type.name(), type.arrayOid()))
                && hasLocale(type.oid());
    }

    private boolean isNamedWithLocale(Relation relation) {
        return (isNamed(relation.name(), relation.oid())
                        || isNamed("_" + relation.name(), relation.oid()))
                && relation.columns().stream()
                        .anyMatch(each -> DeclaredType.of(each).hasLocale(each.type(), schema));
    }

    private boolean hasLocale(long type) {
        return DeclaredType.ofDomain(DeclaredDomains.oidOf(type, schema), schema)
                .hasLocale(RoutineTypes.of(type, schema), schema);
    }

    private boolean isNamed(String name, long oid) {
        Cancellation.step();
        return readsAnything
                || words.contains(Long.toString(oid))
                || words.containsAll(wordsOf(name));
    }

    private static List<String> wordsOf(String text) {
        return WORD.matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
