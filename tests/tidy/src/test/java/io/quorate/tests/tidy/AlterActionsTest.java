package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.ddl.alter.ActionBinder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Keeps a new action of ALTER TABLE from being passed over without an error.
class AlterActionsTest {
    /// A case for the syntax of an action, or for a class of `ddl.alter`.
    private static final Pattern ACTION_CASE =
            Pattern.compile(
                    Code.sources().stream()
                            .filter(file -> file.toString().matches(".*/ddl/alter/\\w+Action.java"))
                            .map(file -> String.valueOf(file.getFileName()).replace(".java", "|"))
                            .collect(Collectors.joining("", "case (?:", "AlterAction)\\.")));

    /// A `default`, or a pattern that takes every action.
    private static final Pattern CATCH_ALL =
            Pattern.compile(
                    "(?:case null, )?default\\b|case (?:(?:Alter|Bound|Table)Action|Node|Object) ");

    @Test
    void everyActionHasAClassThatBindsIt() {
        assertThat(ActionBinder.unbound()).as("add a class for each to `ddl.alter`").isEmpty();
    }

    @Test
    void noSwitchOverActionsHasADefault() {
        assertThat(Code.sources())
                .filteredOn(file -> file.toString().contains("/src/main/"))
                .isNotEmpty()
                .allSatisfy(
                        file -> assertThat(defaultsIn(Code.read(file))).as("%s", file).isEmpty());
    }

    @Test
    void onlyTheDefaultOfASwitchOverActionsIsFound() {
        String source =
                """
                switch (action) {
                    case AlterAction.AddColumn add ->
                            switch (add.column().name().text()) {
                                default -> 1;
                            };
                    default -> 2;
                }
                switch (word) {
                    default -> 3;
                }
                """;
        assertThat(defaultsIn(source)).containsExactly("default -> 2;");
    }

    /// Returns the lines with such a default. The formatter indents the cases of a switch alike.
    private static List<String> defaultsIn(String source) {
        List<String> found = new ArrayList<>();
        Set<Integer> indents = new HashSet<>();
        for (String line : source.lines().filter(each -> !each.isBlank()).toList()) {
            String code = line.stripLeading();
            int indent = line.length() - code.length();
            indents.removeIf(open -> open > indent);
            if (ACTION_CASE.matcher(code).lookingAt()) {
                indents.add(indent);
            } else if (indents.contains(indent) && CATCH_ALL.matcher(code).lookingAt()) {
                found.add(code);
            }
        }
        return found;
    }
}
