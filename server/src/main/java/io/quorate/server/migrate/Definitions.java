package io.quorate.server.migrate;

import io.quorate.server.migrate.consent.ConsentLedger;
import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Compares the roles and the schemas of both sides, and reports each difference under the name by which it can be accepted.
final class Definitions {
    private final Move move;
    private final boolean isStrict;
    private final boolean acceptsSchemaChange;
    private final ConsentLedger ledger;
    private final Set<Difference> reported = new HashSet<>();
    private final Set<String> different = new TreeSet<>();

    private Definitions(Move move, boolean isStrict, boolean acceptsSchemaChange)
            throws SQLException {
        this.move = move;
        ledger = move.consent().ledger(move.to(), move.target().database());
        this.isStrict = isStrict;
        this.acceptsSchemaChange = acceptsSchemaChange;
    }

    /// Fails for every difference that is not accepted.
    static Definitions strict(Move move) throws SQLException {
        return new Definitions(move, true, false);
    }

    /// Only warns of tolerable differences if `verify` has never run, so that a script of `start` and `finish` needs no `--accept`.
    static Definitions forFinish(Move move, boolean acceptsSchemaChange) throws SQLException {
        boolean isStrict =
                move.isStandby()
                        || DatabaseSetting.STRICT.read(move.to(), move.target().database()) != null;
        return new Definitions(move, isStrict, acceptsSchemaChange);
    }

    /// Returns the source's schema, to which the result applies.
    Dump requireEqual() throws SQLException, IOException, InterruptedException {
        move.out().accept("Comparing the roles and the schemas");
        List<String> options = ExtensionRows.missingOptions(move.from(), move.to());
        if (!options.isEmpty()) {
            throw new IllegalStateException(
                    ExtensionRows.PROBLEM + "\n" + String.join(" ", options));
        }
        SchemaComparison schemas = new SchemaComparison(move, ledger);
        RoleComparison.run(move, acceptsSchemaChange, this::report);
        schemas.run(acceptsSchemaChange).forEach(this::report);
        requireNoDifference();
        return schemas.source();
    }

    /// Fails if roles or the source's schema have changed since [#requireEqual]. No lock keeps them from that.
    void requireUnchanged(Dump schema) throws SQLException, IOException, InterruptedException {
        if (!move.source().schema().digest().equals(schema.digest())) {
            throw new IllegalStateException("the source's schema changed during the comparison");
        }
        requireEqualRoles();
    }

    void requireEqualRoles() throws SQLException {
        RoleComparison.run(move, acceptsSchemaChange, this::report);
        requireNoDifference();
    }

    private void report(Difference difference) {
        String verdict;
        String advice = "";
        if (ledger.accepts(difference)) {
            verdict = "Accepted";
        } else if (difference.isTolerable() && !isStrict) {
            verdict = "WARNING:";
        } else {
            verdict = "DIFFERS";
            different.add(difference.object());
            if (move.consent().names(difference.object())) {
                advice =
                        "    The earlier consent does not cover this. To accept it too, add --accept "
                                + difference.exactName();
            }
        }
        if (reported.add(difference)) {
            move.out()
                    .accept(
                            "%s %s: %s"
                                    .formatted(
                                            verdict,
                                            difference.object(),
                                            difference.description()));
            if (!advice.isEmpty()) {
                move.out().accept(advice);
            }
        }
    }

    private void requireNoDifference() throws SQLException {
        ledger.write(move.to(), move.target().database());
        if (!different.isEmpty()) {
            throw new IllegalStateException(
                    "these objects or roles differ: "
                            + String.join(", ", different)
                            + "\nMake the two sides alike, or pass --accept for each.");
        }
    }
}
