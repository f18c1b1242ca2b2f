package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SqlClient;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// What stands in the way of a migration or changes with it. Objects with the same message are listed under it.
final class Findings {
    enum Kind {
        /// The migration cannot run.
        BLOCKER,
        /// A role may be able to do more after the move than before it.
        ACCESS,
        /// Quorate refuses an object; the migration can run without it.
        REFUSED,
        /// Something works differently, or is not moved.
        NOTE
    }

    /// @param statement its [Dump#summary]
    /// @param text the whole statement, which may have a password
    record Refusal(String statement, String reason, String text) {
        String object() {
            return Dump.subject(statement);
        }

        String description() {
            return statement + ": " + reason;
        }

        /// Every user can read the hash of these facts, so it must not help to guess a password.
        String facts() {
            return "refused " + Dump.withoutPasswords(text);
        }

        Difference asDifference(Difference.Kind kind) {
            return new Difference(
                    object(), "Quorate refuses " + description(), facts(), kind, false);
        }

        private boolean isAcceptedBy(Consent consent) {
            return consent.skipsRefused()
                    || consent.objects().contains(object())
                    || consent.objects()
                            .contains(asDifference(Difference.Kind.UNFOLLOWED).exactName());
        }
    }

    private final Map<Kind, Map<String, Set<String>>> found = new EnumMap<>(Kind.class);
    private final Restrictions restrictions = new Restrictions();
    private final Set<Refusal> refusals = new LinkedHashSet<>();

    void add(Kind kind, String message, String object) {
        add(kind, message, object, object);
    }

    private void add(Kind kind, String message, String object, String text) {
        if (kind == Kind.REFUSED) {
            refusals.add(new Refusal(object, message, text));
        }
        found.computeIfAbsent(kind, _ -> new LinkedHashMap<>())
                .computeIfAbsent(message, _ -> new LinkedHashSet<>())
                .add(object);
    }

    /// Records a failure, or throws it if it says nothing about the object.
    void add(Kind kind, SQLException failure, String object) throws SQLException {
        add(kind, reasonOf(failure), object);
    }

    /// Records the failure of a dumped statement, or throws it if it says nothing about the statement.
    void addStatement(Kind kind, SQLException failure, String dumped) throws SQLException {
        add(kind, reasonOf(failure), Dump.summary(dumped), dumped);
    }

    private static String reasonOf(SQLException failure) throws SQLException {
        if (!SqlClient.isAboutStatement(failure)) {
            throw failure;
        }
        return SqlClient.messageOf(failure) + " (" + failure.getSQLState() + ")";
    }

    /// Runs a statement, records its notices or its error, and tells whether it succeeded.
    ///
    /// @param dumped the statement with the names that the source has
    boolean attempt(SqlClient client, String statement, String dumped) throws SQLException {
        try {
            client.execute(statement)
                    .forEach(notice -> add(Kind.NOTE, notice, Dump.summary(dumped)));
            return true;
        } catch (SQLException failure) {
            String reason = reasonOf(failure);
            String object = Dump.summary(dumped);
            if (restrictions.noteRefused(dumped, failure, client)) {
                // It needs the consent to both kinds, but is listed only once.
                refusals.add(new Refusal(object, reason, dumped));
                add(Kind.ACCESS, "a statement that may limit access is refused: " + reason, object);
            } else {
                add(Kind.REFUSED, reason, object, dumped);
            }
            return false;
        }
    }

    Set<Refusal> refusals() {
        return refusals;
    }

    List<String> objects(Kind kind) {
        return found.getOrDefault(kind, Map.of()).values().stream().flatMap(Set::stream).toList();
    }

    int count(Kind kind) {
        return objects(kind).size();
    }

    boolean allowMigration(Consent consent) {
        return count(Kind.BLOCKER) == 0
                && (consent.acceptsWiderAccess() || count(Kind.ACCESS) == 0)
                && refusals.stream().allMatch(refusal -> refusal.isAcceptedBy(consent));
    }

    void print(Consumer<String> out) {
        found.forEach((kind, messages) ->
                messages.forEach((message, objects) -> {
                    out.accept(kind + ": " + message);
                    objects.forEach(object -> out.accept("    " + object));
                }));
        if (!refusals.isEmpty()) {
            out.accept(
                    "The names of the refused objects, for --accept: "
                            + refusals.stream()
                                    .map(Refusal::object)
                                    .distinct()
                                    .sorted()
                                    .collect(Collectors.joining(", ")));
        }
        out.accept(
                "Blockers: %d, access: %d, refused: %d, notes: %d"
                        .formatted(
                                count(Kind.BLOCKER),
                                count(Kind.ACCESS),
                                refusals.size(),
                                count(Kind.NOTE)));
    }
}
