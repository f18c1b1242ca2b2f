package io.quorate.sql.optimize.variant;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.ValueDependence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classes of runs whose conditions, limits and arrays select about as many rows, within a factor of four. The plan of a class is
/// made with the values of its first run as estimates, and is right for any values.
public final class SelectivityClasses implements ValueDependence {
    /// Only the scans of the largest tables are estimated.
    private static final int SCANS_MAX = 16;

    private final BoundStatement statement;
    private final List<ScanEstimate> scans;
    private final List<Rel.Limit> limits = new ArrayList<>();

    private SelectivityClasses(BoundStatement statement, List<ScanEstimate> scans) {
        this.statement = statement;
        this.scans = scans;
    }

    /// @param reads the scans that the optimizer has chosen paths for
    public static @Nullable ValueDependence of(
            BoundStatement statement, List<TableRead> reads, Statistics statistics) {
        List<TableRead> stored = reads.stream().filter(read -> read.table() != null).toList();
        if (stored.isEmpty()) {
            return null;
        }
        SelectivityClasses classes =
                new SelectivityClasses(
                        statement,
                        stored.stream()
                                .filter(read ->
                                        read.conjuncts().stream().anyMatch(Parameters::occurIn))
                                .sorted(
                                        Comparator.comparingDouble(
                                                read -> -statistics.rows(read.requireTable())))
                                .limit(SCANS_MAX)
                                .filter(read -> read.pathByKey() == null)
                                .map(read -> new ScanEstimate(read, statistics))
                                .filter(ScanEstimate::dependsOnValues)
                                .toList());
        Parameters.walk(
                statement,
                rel -> {
                    if (rel instanceof Rel.Limit limit
                            && !(limit.input() instanceof Rel.Values)
                            && Rels.expressions(limit).stream().anyMatch(Parameters::decide)) {
                        classes.limits.add(limit);
                    }
                });
        return classes.scans.isEmpty() && classes.limits.isEmpty() ? null : classes;
    }

    @Override
    public List<?> classOf(@Nullable Object[] values) {
        List<Integer> magnitudes = new ArrayList<>();
        for (ScanEstimate scan : scans) {
            scan.classify(values, magnitudes);
        }
        for (Rel.Limit limit : limits) {
            double returned = count(limit.limit(), values, Long.MAX_VALUE);
            magnitudes.add(ScanEstimate.magnitude(returned));
            magnitudes.add(ScanEstimate.magnitude(returned + count(limit.offset(), values, 0)));
        }
        return magnitudes;
    }

    private static double count(@Nullable Expr count, @Nullable Object[] values, long otherwise) {
        return (double)
                (count != null && Parameters.folded(count, values) instanceof Constant(Long rows, _)
                        ? rows
                        : otherwise);
    }

    @Override
    public BoundStatement statementFor(@Nullable Object[] values) {
        Set<Expr.Parameter> estimated = new HashSet<>();
        scans.forEach(scan -> scan.collectParameters(estimated));
        limits.forEach(limit ->
                Rels.expressions(limit).forEach(count -> Parameters.collect(count, estimated)));
        return Parameters.rewrite(
                statement,
                each ->
                        each instanceof Expr.Parameter parameter && estimated.contains(parameter)
                                ? parameter.expecting(values[parameter.index()])
                                : each);
    }
}
