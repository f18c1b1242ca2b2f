package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.ConsentLedger;
import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Background;
import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.Exclusions;
import io.quorate.server.migrate.side.OlderLocales;
import io.quorate.server.migrate.side.PresentedVersion;
import io.quorate.server.migrate.side.Revocations;
import io.quorate.server.migrate.side.SqlClient;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the dumps of two schemas, statement by statement and in both directions.
///
/// Servers print one definition in different words. So the source's dump is first loaded into a staging database, by the code that
/// made the target, and that database's dump is compared. This is skipped while both dumps have the digests of the last comparison.
final class SchemaComparison {
    private static final int LINES_MAX = 5;
    private static final String IN_SOURCE = "only the source has ";
    private static final String IN_TARGET = "only the target has ";

    /// Marks a baseline that has the whole text of each refused statement. One of release 0.5.0 has only its beginning.
    private static final String HAS_REFUSED_TEXTS = "the texts of refusals";

    /// In a baseline, precedes the name of an object of which `start` has left a statement behind.
    private static final String LEFT_BEHIND = "left behind ";

    /// In a baseline, precedes the name of a sequence that `start` has copied.
    private static final String SEQUENCE = "copied sequence ";

    /// In a baseline, precedes a setting or privilege that the new database had after `start`.
    private static final String PROPERTY = "stored ";

    /// Quorate's own storage options, which tune the target.
    private static final String OPTION =
            "\"?(?:replicas|replica_zones|reference|leader_zone|colocate|colocation_group|hash_buckets)\"?=(?:(?:'[^']*+')++|\\w++)";

    private static final Pattern OPTIONS =
            Pattern.compile("\\sWITH \\(%1$s(?:, %1$s)*+\\)".formatted(OPTION));

    /// An IN list of constants. PostgreSQL prints their implicit casts, and Quorate keeps them if they were written.
    private static final Pattern IN_LIST =
            Pattern.compile(
                    "((?:= ANY|<> ALL) \\(ARRAY\\[(?:'[^']*+'|[^]'\\[])*+])(?:::text\\[])?");

    private static final Pattern LIST_ELEMENT =
            Pattern.compile(
                    "('[^']*+')(?:::(?:text|character varying)(?=[,\\]]))?|\\((\\d++)\\)::(?:bigint|numeric)(?=[,\\]])");

    /// The name of a NOT NULL constraint, which a dump has if it is not the default.
    private static final Pattern NOT_NULL_NAME =
            Pattern.compile(" CONSTRAINT %s(?= NOT NULL\\b)".formatted(Dump.NAME));

    /// A setting of the database, other than the one by which operators stop its writers.
    private static final Pattern SETTING =
            Pattern.compile(
                    "ALTER (?:ROLE %1$s IN )?DATABASE %1$s SET (?!default_transaction_read_only )"
                            .formatted(Dump.NAME));

    private final Move move;
    private final ConsentLedger ledger;
    private final Dump source;
    private final Dump target;
    private final List<Difference> differences = new ArrayList<>();

    /// Null if release 0.4.0 began the migration, or it has finished.
    private final @Nullable Baseline copied;

    /// The statements that the target lacks, and those that only it has.
    private record Delta(Set<String> missing, Set<String> extra) {
        Set<String> objects() {
            return Stream.concat(missing.stream(), extra.stream())
                    .map(Dump::subject)
                    .collect(Collectors.toCollection(HashSet::new));
        }
    }

    /// Sorts the statements of a [Delta] by their kind of difference.
    private record Rating(Set<String> harmless, Set<String> intended, Set<String> tolerable) {
        Difference.Kind kindOf(String statement) {
            if (harmless.contains(statement)) {
                return Difference.Kind.HARMLESS;
            }
            return intended.contains(statement)
                    ? Difference.Kind.INTENDED
                    : Difference.Kind.UNFOLLOWED;
        }

        boolean isTolerable(String statement) {
            return tolerable.contains(statement);
        }
    }

    SchemaComparison(Move move, ConsentLedger ledger)
            throws SQLException, IOException, InterruptedException {
        this.move = move;
        this.ledger = ledger;
        Background<Dump> dumping = new Background<>(move.tasks(), move.source()::schema);
        target = dumpOf(move.target().database());
        source = dumping.await();
        copied = Baseline.read(DatabaseSetting.COPIED_SCHEMA, move.to(), move.target().database());
    }

    Dump source() {
        return source;
    }

    /// Records that a new database corresponds to the source, with its statements and what it had to leave behind.
    ///
    /// @param database the name that the staging database will get
    static void record(
            Dump source,
            Dump copy,
            List<String> sequences,
            ServerSettings settings,
            Findings findings,
            SqlClient cluster,
            String staging,
            String database)
            throws SQLException {
        DatabaseSetting.SCHEMAS.write(cluster, staging, digests(source, copy, Set.of()));
        Set<String> names = comparable(copy.definitions());
        names.addAll(source.databaseProperties(database));
        names.addAll(settings.baselineNames());
        copy.databaseProperties(database).forEach(statement -> names.add(PROPERTY + statement));
        for (Findings.Refusal refusal : findings.refusals()) {
            names.addAll(
                    List.of(
                            refusal.description(),
                            refusal.facts(),
                            LEFT_BEHIND + refusal.object()));
        }
        names.add(HAS_REFUSED_TEXTS);
        sequences.forEach(name -> names.add(SEQUENCE + name));
        names.addAll(findings.objects(Findings.Kind.ACCESS));
        Baseline.ofNames(names).write(DatabaseSetting.COPIED_SCHEMA, cluster, staging);
    }

    /// Lists the sequences that `start` has copied, and that this command leaves out. A substitute
    /// for one that `start` left out is not among them. Release 0.6.0 recorded none.
    static List<String> excludedSequences(Move move) throws SQLException {
        Baseline copied =
                Baseline.read(DatabaseSetting.COPIED_SCHEMA, move.to(), move.target().database());
        return move
                .to()
                .column(
                        """
                        SELECT format('%%I.%%I', nspname, relname) FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                        WHERE relkind = 'S' AND NOT (%s) ORDER BY 1
                        """
                                .formatted(Exclusions.IS_MOVED))
                .stream()
                .filter(name -> copied != null && copied.has(SEQUENCE + name))
                .toList();
    }

    /// The value of [DatabaseSetting#SCHEMAS] for two schemas that correspond but for some accepted objects.
    private static String digests(Dump source, Dump target, Set<String> accepted) {
        return String.join(" ", source.digest(), target.digest(), Checksum.of(accepted));
    }

    /// @param acceptsSchemaChange whether differences may be tolerable although the source's schema has changed since `start`
    List<Difference> run(boolean acceptsSchemaChange)
            throws SQLException, IOException, InterruptedException {
        String database = move.target().database();
        Set<String> accepted = move.consent().objects();
        String last = DatabaseSetting.SCHEMAS.read(move.to(), database);
        boolean corresponds =
                source.digest().equals(target.digest())
                        || digests(source, target, Set.of()).equals(last);
        if (!corresponds && digests(source, target, accepted).equals(last)) {
            move.out()
                    .accept(
                            "Accepted as in the last comparison: "
                                    + String.join(", ", new TreeSet<>(accepted)));
        } else if (!corresponds) {
            compareStatements(acceptsSchemaChange);
            if (differences.stream().allMatch(ledger::accepts)) {
                DatabaseSetting.SCHEMAS.write(
                        move.to(),
                        database,
                        digests(source, target, differences.isEmpty() ? Set.of() : accepted));
            }
        }
        compareDatabaseProperties(database);
        if (copied != null) {
            differences.addAll(
                    new ServerSettings(move.source(), move.from())
                            .changesSince(copied, move.to(), database));
        }
        return differences;
    }

    private boolean isSourceChanged() {
        return !source.digest().equals(move.state().schemaDigest());
    }

    private void compareStatements(boolean acceptsSchemaChange)
            throws SQLException, IOException, InterruptedException {
        move.out().accept("A schema has changed. Loading the source's into a staging database");
        Findings findings = new Findings();
        Dump loaded = load(source, findings);
        reportRefusals(findings);
        Delta found = difference(loaded, target);
        if (found.objects().isEmpty()) {
            return;
        }
        // What the user has repeated in the target may get the same words only by a dump and a
        // load.
        Findings reloading = new Findings();
        Set<String> objects = difference(loaded, load(target, reloading)).objects();
        reloading.refusals().forEach(refusal -> objects.add(refusal.object()));
        found.missing.removeIf(statement -> !objects.contains(Dump.subject(statement)));
        found.extra.removeIf(statement -> !objects.contains(Dump.subject(statement)));
        Rating rating = rate(found, substitutes(found, loaded, findings), acceptsSchemaChange);
        describe(found.missing, found.extra, IN_SOURCE, rating);
        describe(found.extra, found.missing, IN_TARGET, rating);
    }

    /// Returns the statements of the target by which the operator has replaced a refused object, or
    /// a refused part of a table.
    private Set<String> substitutes(Delta found, Dump loaded, Findings findings) {
        Set<String> refused = new HashSet<>();
        findings.refusals().forEach(refusal -> refused.add(refusal.object()));
        Set<String> taken = new HashSet<>();
        loaded.definitions().forEach(statement -> taken.add(Dump.subject(statement)));
        Set<String> substitutes = new HashSet<>();
        for (String statement : found.extra) {
            String object = Dump.subject(statement);
            // What `start` has copied is here because the source has dropped it since.
            boolean isNewPart =
                    SchemaTolerance.canReplacePart(statement)
                            && (copied == null || !copied.has(statement));
            if (refused.contains(object) && (isNewPart || !taken.contains(object))) {
                substitutes.add(statement);
            }
        }
        return substitutes;
    }

    private Rating rate(Delta found, Set<String> substitutes, boolean acceptsSchemaChange) {
        Baseline baseline = copied == null ? Baseline.ofNames(List.of()) : copied;
        Set<String> tolerable =
                new SchemaTolerance(baseline, isSourceChanged(), move.consent().skipsRefused())
                        .among(found.missing, found.extra);
        Set<String> intended = new HashSet<>(tolerable);
        // The target had these after `start`, so the operator has removed them.
        found.missing.stream().filter(baseline::has).forEach(intended::add);

        // On the way back, what the target has gained is a change that the source lacks.
        boolean goesBack = move.state().isVerified();
        Set<String> harmless = new HashSet<>();
        for (String statement : found.extra) {
            if (SchemaTolerance.isWithoutEffect(statement)
                    || (!goesBack && substitutes.contains(statement))) {
                harmless.add(statement);
            }
        }
        if (acceptsSchemaChange && isSourceChanged()) {
            harmless.addAll(Revocations.among(found.missing, found.extra));
        }
        return new Rating(
                harmless,
                goesBack ? Set.of() : intended,
                acceptsSchemaChange || !isSourceChanged() ? tolerable : Set.of());
    }

    private Delta difference(Dump loaded, Dump actual) throws SQLException {
        Set<String> expected = comparable(loaded.definitions());
        Set<String> extra = comparable(actual.definitions());
        Set<String> missing = new LinkedHashSet<>(expected);
        missing.removeAll(extra);
        extra.removeAll(expected);
        if (!PresentedVersion.namesNotNulls(move.from())) {
            // The target made up its names, and keeps them when a table or column is renamed.
            Set<String> common = withoutNotNullNames(missing);
            common.retainAll(withoutNotNullNames(extra));
            missing.removeIf(statement -> common.contains(withoutNotNullNames(statement)));
            extra.removeIf(statement -> common.contains(withoutNotNullNames(statement)));
        }
        if (move.isFinished()) {
            // The reverse stream has set these.
            extra.removeIf(statement -> statement.endsWith(" REPLICA IDENTITY FULL"));
        } else {
            missing.removeAll(comparable(loaded.afterRows()));
        }
        return new Delta(missing, extra);
    }

    /// Only a setting that has changed in the source is a difference. Operators change the rest to tune the target, or to shut the
    /// application out of the source.
    private void compareDatabaseProperties(String database) {
        List<String> expected = source.databaseProperties(database);
        List<String> actual = target.databaseProperties(database);
        for (String statement : Stream.concat(expected.stream(), actual.stream()).toList()) {
            boolean isInSource = expected.contains(statement);
            if (isInSource && actual.contains(statement)) {
                continue;
            }
            String description = (isInSource ? IN_SOURCE : IN_TARGET) + Dump.summary(statement);
            if (copied != null
                    && copied.has(statement) != isInSource
                    && SETTING.matcher(statement).lookingAt()) {
                differences.add(
                        new Difference(
                                database,
                                description,
                                (isInSource ? IN_SOURCE : IN_TARGET) + statement,
                                Difference.Kind.INTENDED,
                                true));
            } else if (isInSource || copied == null || !copied.has(PROPERTY + statement)) {
                move.out().accept("NOTE: " + description);
            }
        }
    }

    private Dump load(Dump schema, Findings findings)
            throws SQLException, IOException, InterruptedException {
        String staging = move.target().clearStaging(move.to());
        new SchemaCopy(move.target(), findings, move.out())
                .database(
                        OlderLocales.of(move.to()).keptIn(schema),
                        staging,
                        PresentedVersion.of(move.target()),
                        PresentedVersion.valuesOf(move.to()));
        try (SqlClient client = move.target().connect(staging)) {
            for (String statement : schema.afterRows()) {
                findings.attempt(client, statement, statement);
            }
        }
        Dump loaded = dumpOf(staging);
        move.target().clearStaging(move.to());
        return loaded;
    }

    /// Whether `start` has already gone on despite a finding.
    private boolean isKnown(String finding) {
        return copied == null ? !isSourceChanged() : copied.has(finding);
    }

    private boolean isKnown(Findings.Refusal refusal) {
        return isKnown(refusal.description())
                && (copied == null
                        || !copied.has(HAS_REFUSED_TEXTS)
                        || copied.has(refusal.facts()));
    }

    private void reportRefusals(Findings findings) throws SQLException {
        for (Findings.Refusal refusal : findings.refusals()) {
            boolean isKnown = isKnown(refusal);
            if (isKnown) {
                ledger.noteUsedByStart(refusal.object());
            }
            Difference difference =
                    refusal.asDifference(
                            !isKnown && isPartOfLeftBehind(refusal, findings)
                                    ? Difference.Kind.HARMLESS
                                    : Difference.Kind.UNFOLLOWED);
            if (isKnown || ledger.skips(difference)) {
                move.out().accept("Skipped " + refusal.description());
            } else {
                differences.add(difference);
            }
        }
        if (!findings.objects(Findings.Kind.ACCESS).stream().allMatch(this::isKnown)
                && !move.consent().acceptsWiderAccess()) {
            findings.print(move.out());
            throw new IllegalStateException(
                    "the target would lack a limit on access; resolve the ACCESS findings, or pass --accept-wider-access");
        }
    }

    /// Whether a statement only adds to a table that is refused as a whole, and that the target lacks. A changed definition of a
    /// table that `start` has left behind counts as such an addition.
    private boolean isPartOfLeftBehind(Findings.Refusal refusal, Findings findings)
            throws SQLException {
        return (!createsTable(refusal.statement())
                        || (copied != null && copied.has(LEFT_BEHIND + refusal.object())))
                && findings.refusals().stream()
                        .anyMatch(other ->
                                createsTable(other.statement())
                                        && other.object().equals(refusal.object()))
                && !move.to().hasRelation(refusal.object());
    }

    private Dump dumpOf(String database) throws SQLException, IOException, InterruptedException {
        return move.source().schemaOf(move.target().address(database));
    }

    private static Set<String> comparable(List<String> statements) {
        return statements.stream()
                .map(statement ->
                        IN_LIST.matcher(statement).replaceAll(SchemaComparison::withoutCasts))
                .map(statement -> OPTIONS.matcher(statement).replaceAll(""))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Set<String> withoutNotNullNames(Set<String> statements) {
        return statements.stream()
                .map(SchemaComparison::withoutNotNullNames)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static String withoutNotNullNames(String statement) {
        return createsTable(statement)
                ? NOT_NULL_NAME.matcher(statement).replaceAll("")
                : statement;
    }

    private static boolean createsTable(String statement) {
        return statement.matches("(?s)CREATE (?:UNLOGGED )?TABLE .*");
    }

    private static String withoutCasts(MatchResult list) {
        return Matcher.quoteReplacement(LIST_ELEMENT.matcher(list.group(1)).replaceAll("$1$2"));
    }

    /// Where the other side has a statement with the same first line, it names only the lines that differ.
    private void describe(
            Set<String> statements, Set<String> others, String prefix, Rating rating) {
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
            differences.add(
                    new Difference(
                            Dump.subject(statement),
                            prefix + description,
                            prefix + factsOf(statement, other),
                            rating.kindOf(statement),
                            rating.isTolerable(statement)));
        }
    }

    /// Of a table, only the lines that differ count, so that the difference stays the same when both sides gain a column.
    private static String factsOf(String statement, @Nullable List<String> counterpart) {
        if (counterpart == null || !createsTable(statement)) {
            return statement;
        }
        List<String> lines = linesOf(statement);
        boolean hasSameOrder =
                lines.stream()
                        .filter(counterpart::contains)
                        .toList()
                        .equals(counterpart.stream().filter(lines::contains).toList());
        return hasSameOrder
                ? lines.getFirst()
                        + lines.stream().filter(line -> !counterpart.contains(line)).toList()
                : statement;
    }

    private static List<String> linesOf(String statement) {
        return statement.lines().map(line -> line.strip().replaceFirst(",$", "")).toList();
    }
}
