package io.quorate.server.migrate;

import io.quorate.server.migrate.side.Background;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SqlClient;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the dumps of two schemas, statement by statement and in both directions.
///
/// Servers print one definition in different words. So the source's dump is first loaded into a staging database, by the code that
/// made the target, and that database's dump is compared. This is skipped while both dumps have the digests of the last comparison.
final class SchemaComparison {
    private static final int LINES_MAX = 5;

    /// Quorate's own storage options, which tune the target.
    private static final String OPTION =
            "\"?(?:replicas|reference|leader_zone|colocate|colocation_group|hash_buckets)\"?=(?:(?:'[^']*+')++|\\w++)";

    private static final Pattern OPTIONS =
            Pattern.compile("\\sWITH \\(%1$s(?:, %1$s)*+\\)".formatted(OPTION));

    /// An IN list of constants. PostgreSQL prints their implicit casts, and Quorate keeps them if they were written.
    private static final Pattern IN_LIST =
            Pattern.compile(
                    "((?:= ANY|<> ALL) \\(ARRAY\\[(?:'[^']*+'|[^]'\\[])*+])(?:::text\\[])?");

    private static final Pattern LIST_ELEMENT =
            Pattern.compile(
                    "('[^']*+')(?:::(?:text|character varying)(?=[,\\]]))?|\\((\\d++)\\)::(?:bigint|numeric)(?=[,\\]])");

    private final Move move;
    private final Dump source;
    private final Dump target;

    /// The statements that the target lacks, and those that only it has.
    private record Difference(Set<String> missing, Set<String> extra) {
        Set<String> objects() {
            return Stream.concat(missing.stream(), extra.stream())
                    .map(Dump::subject)
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    SchemaComparison(Move move) throws SQLException, IOException, InterruptedException {
        this.move = move;
        Background<Dump> dumping = new Background<>(move.tasks(), move.source()::schema);
        target = dumpOf(move.target().database());
        source = dumping.await();
    }

    Dump source() {
        return source;
    }

    /// The value of [DatabaseSetting#SCHEMAS] for two schemas that correspond.
    static String digests(Dump source, Dump target) {
        return source.digest() + " " + target.digest();
    }

    void remember() throws SQLException {
        if (!isRemembered()) {
            DatabaseSetting.SCHEMAS.write(
                    move.to(), move.target().database(), digests(source, target));
        }
    }

    private boolean isRemembered() throws SQLException {
        return digests(source, target)
                .equals(DatabaseSetting.SCHEMAS.read(move.to(), move.target().database()));
    }

    /// @param differences takes an object's name and a description
    void run(BiConsumer<String, String> differences)
            throws SQLException, IOException, InterruptedException {
        noteDatabaseSettings();
        if (isRemembered() || source.digest().equals(target.digest())) {
            return;
        }
        move.out().accept("A schema has changed. Loading the source's into a staging database");
        Findings findings = new Findings();
        Dump loaded = load(source, findings);
        reportRefusals(findings, differences);
        Difference found = difference(loaded, target);
        if (found.objects().isEmpty()) {
            return;
        }
        // What the user has repeated in the target may get the same words only by a dump and a
        // load.
        Findings reloading = new Findings();
        Set<String> objects = difference(loaded, load(target, reloading)).objects();
        objects.addAll(reloading.refusals().values());
        found.missing.removeIf(statement -> !objects.contains(Dump.subject(statement)));
        found.extra.removeIf(statement -> !objects.contains(Dump.subject(statement)));
        describe(found.missing, found.extra, "only the source has ", differences);
        describe(found.extra, found.missing, "only the target has ", differences);
    }

    private Difference difference(Dump loaded, Dump actual) throws SQLException {
        Set<String> expected = comparable(loaded.definitions());
        Set<String> extra = comparable(actual.definitions());
        Set<String> missing = new LinkedHashSet<>(expected);
        missing.removeAll(extra);
        extra.removeAll(expected);
        if (move.isFinished()) {
            // The reverse stream has set these.
            extra.removeIf(statement -> statement.endsWith(" REPLICA IDENTITY FULL"));
        } else {
            missing.removeAll(comparable(loaded.afterRows()));
        }
        return new Difference(missing, extra);
    }

    /// These are no differences, because operators change them to stop the source's writers.
    private void noteDatabaseSettings() {
        Set<String> present = Set.copyOf(target.databaseProperties(move.target().database()));
        source.databaseProperties(move.target().database()).stream()
                .filter(statement -> !present.contains(statement))
                .forEach(statement ->
                        move.out().accept("NOTE: the target lacks " + Dump.summary(statement)));
    }

    private Dump load(Dump schema, Findings findings)
            throws SQLException, IOException, InterruptedException {
        String staging = move.target().clearStaging(move.to());
        new SchemaCopy(move.target(), findings, move.out()).database(schema, staging);
        try (SqlClient client = move.target().connect(staging)) {
            for (String statement : schema.afterRows()) {
                findings.attempt(client, statement, statement);
            }
        }
        Dump loaded = dumpOf(staging);
        move.target().clearStaging(move.to());
        return loaded;
    }

    private void reportRefusals(Findings findings, BiConsumer<String, String> differences) {
        findings.refusals()
                .forEach((description, object) -> {
                    if (move.consent().skipsRefused()) {
                        move.out().accept("Skipped " + description);
                    } else {
                        differences.accept(object, "Quorate refuses " + description);
                    }
                });
        if (findings.count(Findings.Kind.ACCESS) > 0 && !move.consent().acceptsWiderAccess()) {
            findings.print(move.out());
            throw new IllegalStateException(
                    "the target would lack a limit on access; resolve the ACCESS findings, or pass --accept-wider-access");
        }
    }

    private Dump dumpOf(String database) throws IOException, InterruptedException {
        return move.source().programs().schema(move.target().address(database));
    }

    private static Set<String> comparable(List<String> statements) {
        return statements.stream()
                .map(statement ->
                        IN_LIST.matcher(statement).replaceAll(SchemaComparison::withoutCasts))
                .map(statement -> OPTIONS.matcher(statement).replaceAll(""))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static String withoutCasts(MatchResult list) {
        return Matcher.quoteReplacement(LIST_ELEMENT.matcher(list.group(1)).replaceAll("$1$2"));
    }

    /// Where the other side has a statement with the same first line, it names only the lines that differ.
    private static void describe(
            Set<String> statements,
            Set<String> others,
            String prefix,
            BiConsumer<String, String> differences) {
        Map<String, List<String>> counterparts = new HashMap<>();
        others.stream()
                .map(SchemaComparison::linesOf)
                .forEach(lines -> counterparts.put(lines.getFirst(), lines));
        for (String statement : statements) {
            List<String> lines = linesOf(statement);
            List<String> other = counterparts.get(lines.getFirst());
            String description = Dump.summary(statement);
            if (other != null && !other.containsAll(lines)) {
                description =
                        lines.stream()
                                .filter(line -> !other.contains(line))
                                .limit(LINES_MAX)
                                .collect(
                                        Collectors.joining(
                                                "; ",
                                                Dump.summary(lines.getFirst()) + " ... ",
                                                ""));
            }
            differences.accept(Dump.subject(statement), prefix + description);
        }
    }

    private static List<String> linesOf(String statement) {
        return statement.lines().map(line -> line.strip().replaceFirst(",$", "")).toList();
    }
}
