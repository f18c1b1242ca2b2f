package io.quorate.tests.sqllogic.stateful;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sqllogic.cluster.Database;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Removes statements from a history as long as it ends in the same difference.
final class Shrinker {
    /// How many statements may be replayed in all.
    private int budget = Integer.getInteger("quorate.shrink", 5_000);

    private final PostgresServer postgres;
    private final Database database;
    private List<String> history;
    private Lockstep.Difference difference;

    Shrinker(
            PostgresServer postgres,
            Database database,
            List<String> history,
            Lockstep.Difference difference) {
        this.postgres = postgres;
        this.database = database;
        this.history = history;
        this.difference = difference;
    }

    String report() throws IOException {
        List<String> groups =
                new ArrayList<>(
                        List.of(
                                "^(TABLE|SELECT)",
                                "^(INSERT|UPDATE|DELETE|MERGE)",
                                "^(BEGIN|COMMIT|ROLLBACK|SAVEPOINT|RELEASE)"));
        Pattern.compile("\\b[tvfg]\\d+\\b")
                .matcher(String.join(" ", history))
                .results()
                .map(name -> "\\b" + name.group() + "(\\b|_)")
                .distinct()
                .forEach(groups::add);
        groups.addAll(List.of("^(UPDATE|DELETE|MERGE)", "^ALTER", "^SET"));
        for (String group : groups) {
            List<String> shorter = new ArrayList<>(history);
            shorter.subList(0, shorter.size() - 1).removeIf(Pattern.compile(group).asPredicate());
            adopt(shorter);
        }
        for (int size = history.size() / 2; size > 0; size /= 2) {
            for (int end = history.size() - 1; end > 0; end -= size) {
                List<String> shorter = new ArrayList<>(history);
                shorter.subList(Math.max(0, end - size), end).clear();
                adopt(shorter);
            }
        }
        return String.join(";\n", history) + ";\n" + difference.details();
    }

    private void adopt(List<String> shorter) throws IOException {
        if (budget <= 0 || shorter.size() == history.size()) {
            return;
        }
        budget -= shorter.size();
        try (Lockstep both = new Lockstep(postgres, database)) {
            shorter.forEach(both::run);
            Optional<Lockstep.Difference> found = both.finish();
            if (found.isPresent() && found.get().kind().equals(difference.kind())) {
                history = shorter;
                difference = found.get();
            }
        }
    }
}
