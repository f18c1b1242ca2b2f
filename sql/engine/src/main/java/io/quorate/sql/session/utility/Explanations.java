package io.quorate.sql.session.utility;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.BlockReads;
import io.quorate.sql.bind.scope.DeclaredParameters;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.plan.explain.PlanJson;
import io.quorate.sql.plan.explain.PlanPrinter;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.session.plancache.CachedPlan;
import io.quorate.sql.session.portal.RowPortal;
import io.quorate.sql.session.portal.RowPortals;
import io.quorate.sql.session.prepared.CachedPlans;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.prepared.StatementKinds;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.StatementContext;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// EXPLAIN.
final class Explanations {
    private final SessionScope session;
    private final RowPortals portals;
    private final CachedPlans cachedPlans;
    private final PrepareStatements prepared;
    private final LongSupplier clock;
    private final NodeId node;

    Explanations(
            SessionScope session,
            RowPortals portals,
            CachedPlans cachedPlans,
            PrepareStatements prepared,
            Env env) {
        this.portals = portals;
        this.cachedPlans = cachedPlans;
        this.session = session;
        this.prepared = prepared;
        this.clock = env.clock()::nanos;
        this.node = env.node();
    }

    /// Null for an option that was not written.
    private record Options(
            @Nullable Boolean analyze,
            @Nullable Boolean verbose,
            @Nullable Boolean costs,
            @Nullable Boolean timing,
            @Nullable Boolean summary,
            boolean buffers,
            boolean json) {
        static Options of(List<Option> options) {
            Map<String, Boolean> flags = new LinkedHashMap<>();
            boolean json = false;
            for (Option option : options) {
                switch (option.name()) {
                    case "analyze", "verbose", "costs", "timing", "summary", "buffers" ->
                            flags.put(option.name(), option.flag());
                    // Quorate has no log of its own to tell of, and tells no settings.
                    case "wal", "settings" -> flags.put(option.name(), option.flag());
                    case "format" -> json = isJson(option);
                    case "generic_plan", "memory", "serialize" ->
                            throw new QuorateException(
                                            ErrorCode.FEATURE_NOT_SUPPORTED,
                                            "EXPLAIN option \""
                                                    + option.name()
                                                    + "\" is not supported")
                                    .withPosition(option.position());
                    default ->
                            throw new QuorateException(
                                            ErrorCode.SYNTAX_ERROR,
                                            "unrecognized EXPLAIN option \"" + option.name() + "\"")
                                    .withPosition(option.position());
                }
            }
            for (String name : List.of("wal", "timing")) {
                if (flags.getOrDefault(name, false) && !flags.getOrDefault("analyze", false)) {
                    throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "EXPLAIN option "
                                    + name.toUpperCase(Locale.ROOT)
                                    + " requires ANALYZE");
                }
            }
            return new Options(
                    flags.get("analyze"),
                    flags.get("verbose"),
                    flags.get("costs"),
                    flags.get("timing"),
                    flags.get("summary"),
                    flags.getOrDefault("buffers", false),
                    json);
        }

        private static boolean isJson(Option option) {
            return switch (option.text().toLowerCase(Locale.ROOT)) {
                case "text" -> false;
                case "json" -> true;
                case "xml", "yaml" ->
                        throw DdlErrors.unsupported(
                                "EXPLAIN (FORMAT " + option.text().toUpperCase(Locale.ROOT) + ")",
                                option.position());
                default ->
                        throw new QuorateException(
                                        ErrorCode.INVALID_PARAMETER_VALUE,
                                        "unrecognized value for EXPLAIN option \"format\": \""
                                                + option.text()
                                                + "\"")
                                .withPosition(option.position());
            };
        }

        boolean measures() {
            return Boolean.TRUE.equals(analyze);
        }

        boolean sums() {
            return summary == null ? measures() : summary;
        }

        PlanPrinter.Style style() {
            return new PlanPrinter.Style(
                    Boolean.TRUE.equals(verbose),
                    !Boolean.FALSE.equals(costs),
                    !Boolean.FALSE.equals(timing));
        }
    }

    static SqlType typeOf(UtilityStatement.Explain explain) {
        return Options.of(explain.options()).json() ? SqlType.JSON : SqlType.TEXT;
    }

    UtilityResult run(
            UtilityStatement.Explain explain,
            DeclaredParameters types,
            @Nullable Object[] parameters,
            StatementContext context) {
        Options options = Options.of(explain.options());
        long start = clock.getAsLong();
        StatementHandle handle =
                types.types().isEmpty()
                        ? handle(explain, options)
                        : portals.planner()
                                .prepare("", explain.statement(), types)
                                .withSource(explain.sent())
                                .asInner();
        @Nullable Object[] values =
                explain.statement() instanceof UtilityStatement.Execute execute
                        ? prepared.valuesOf(execute, handle, context)
                        : types.types().isEmpty() ? handle.literals() : parameters;
        Meter meter = options.measures() ? new Meter(clock) : null;
        PlanReport.Format format = new PlanReport.Format(options.style(), options.json());
        RowPortal portal = portals.openExplained(handle, values, meter, format);
        CompiledPlan plan =
                session.transactions()
                        .analysis()
                        .retrying(() -> portal.statement().planFor(session.schema()));
        long planned = clock.getAsLong();
        Map<String, Object> summary = new LinkedHashMap<>();
        if (options.measures()) {
            summary.put("Plan Source", source(handle, plan));
        }
        summary.put("Planning Time", (planned - start) / 1e6);
        PlanReport report;
        BlockCounter blocks = options.measures() && options.buffers() ? new BlockCounter() : null;
        if (options.measures()) {
            long roundTripsBefore = Trace.current().roundTrips();
            ForwardedResult forwarded;
            BlockCounter outer = Trace.current().blocks();
            Trace.current().countBlocksInto(blocks == null ? outer : blocks);
            try (portal) {
                portal.execute(
                        0,
                        row -> {
                            // Only how they came about is asked for.
                        });
                forwarded = portal.forwarded();
            } finally {
                Trace.current().countBlocksInto(outer);
            }
            double executionMillis = (clock.getAsLong() - planned) / 1e6;
            plan = portal.plan();
            report =
                    forwarded == null
                            ? PlanReport.of(
                                    plan.physical(), format, meter, session.format().names())
                            : forwarded.report();
            summary.put(
                    report.hasStages() ? "Keys Read Outside Stages" : "Keys Read",
                    report.keysRead());
            summary.put("Round Trips", Trace.current().roundTrips() - roundTripsBefore);
            summary.put("Node", (long) (forwarded == null ? node : forwarded.node()).value());
            summary.put("Execution Time", executionMillis);
        } else {
            report = PlanReport.of(plan.physical(), format, null, session.format().names());
        }
        if (!options.sums()) {
            summary.clear();
        }
        if (blocks != null) {
            addBlocks(blocks.take(), options, summary);
        }
        if (options.style().verbose()) {
            summary.put("Route", portal.route().describe());
            summary.put("Planner", plan.physical().planning().path().title());
        }
        List<@Nullable Object[]> rows = new ArrayList<>();
        if (options.json()) {
            rows.add(new Object[] {PlanJson.document(report.steps().getFirst(), summary)});
        } else {
            report.steps().forEach(line -> rows.add(new Object[] {line}));
            summary.forEach((name, value) -> rows.add(new Object[] {name + ": " + text(value)}));
        }
        return new UtilityResult.Rows(rows, "EXPLAIN");
    }

    private static void addBlocks(BlockReads blocks, Options options, Map<String, Object> summary) {
        // An EXPLAIN in a routine is part of the statement that calls it.
        Trace.current().addBlocks(blocks);
        summary.put("Block Cache Hits", blocks.cacheHits());
        summary.put("Disk Reads", blocks.reads());
        if (!Boolean.FALSE.equals(options.timing())) {
            summary.put("Disk Read Time", blocks.readNanos() / 1e6);
        }
    }

    /// A statement that is run is run as it would be if it came alone, by a plan that is known perhaps. Only
    /// where nothing would tell of it, one is made.
    private StatementHandle handle(UtilityStatement.Explain explain, Options options) {
        if (explain.statement() instanceof UtilityStatement.Execute execute) {
            return prepared.statementOf(execute);
        }
        if (!StatementKinds.hasPlan(explain.statement())) {
            throw DdlErrors.unsupported(
                    "EXPLAIN of this statement", explain.statement().position());
        }
        StatementHandle known =
                options.measures() && options.sums()
                        ? cachedPlans.find(explain.sent(), CachedPlans.UNDECLARED)
                        : null;
        return (known == null
                        ? portals.planner()
                                .prepare("", explain.statement(), DeclaredParameters.NONE)
                                .withSource(explain.sent())
                        : known)
                .asInner();
    }

    private static String source(StatementHandle handle, CompiledPlan plan) {
        if (!handle.parameters().isEmpty()) {
            return handle.isGeneric(plan)
                    ? "generic, made for all values"
                    : "custom, made for these values";
        }
        CachedPlan known = handle.known();
        if (known == null || handle.wasPlanned()) {
            return "made anew";
        }
        return known.isOfShape() ? "known by its text without literals" : "known by its text";
    }

    private static String text(Object value) {
        return value instanceof Double millis
                ? String.format(Locale.ROOT, "%.3f ms", millis)
                : value.toString();
    }
}
