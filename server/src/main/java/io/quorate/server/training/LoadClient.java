package io.quorate.server.training;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Sends rounds of a script such as `load.sql` over one connection.
final class LoadClient {
    private static final Pattern PARAMETER = Pattern.compile(":[a-z]+");
    private static final int KEYS = 2000;
    private static final int BRANCHES = 20;
    private static final int RANGE = 30;
    private static final int NUMBERS = 500;
    private static final OffsetDateTime FUTURE = OffsetDateTime.parse("2100-01-01T00:00:01.5Z");

    private final List<Step> steps = new ArrayList<>();
    private final SplittableRandom random;
    private final boolean isTyped;

    private record Step(PreparedStatement statement, List<String> parameters) {}

    /// The statements are closed with the connection.
    ///
    /// @param isTyped whether parameters have types, or are text whose type the server infers
    LoadClient(Connection connection, String script, boolean isTyped, long seed)
            throws SQLException {
        this.isTyped = isTyped;
        random = new SplittableRandom(seed);
        for (String line : Scripts.lines(script)) {
            steps.add(
                    new Step(
                            connection.prepareStatement(PARAMETER.matcher(line).replaceAll("?")),
                            PARAMETER.matcher(line).results().map(MatchResult::group).toList()));
        }
    }

    void runRound() throws SQLException {
        int key = 1 + random.nextInt(KEYS - RANGE);
        int branch = 1 + random.nextInt(BRANCHES);
        for (Step step : steps) {
            int index = 0;
            for (String parameter : step.parameters()) {
                Object value =
                        switch (parameter) {
                            case ":key" -> key;
                            case ":last" -> key + RANGE;
                            case ":branch" -> branch;
                            case ":n" -> random.nextInt(NUMBERS);
                            case ":text" -> "text " + random.nextLong();
                            case ":uuid" -> new UUID(random.nextLong(), random.nextLong());
                            case ":amount" -> BigDecimal.valueOf(random.nextInt(NUMBERS * 100), 2);
                            case ":time" -> FUTURE.plusMinutes(random.nextInt(NUMBERS));
                            default -> throw new IllegalStateException("no parameter " + parameter);
                        };
                if (isTyped) {
                    step.statement().setObject(++index, value);
                } else {
                    step.statement().setObject(++index, value.toString(), Types.OTHER);
                }
            }
            step.statement().execute();
        }
    }
}
