package io.quorate.sql.session.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.type.SessionFormat;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The request that each set of facts leads to. `RoutesTest` checks that execution and EXPLAIN follow it.
final class RouteTest {
    private static final Schema.SystemViews NO_VIEWS =
            new Schema.SystemViews() {
                @Override
                public @Nullable SystemView find(String schema, String name) {
                    return null;
                }

                @Override
                public Collection<SystemView> all() {
                    return List.of();
                }
            };

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    LEAF          | LED_BY_OTHER_NODE
                    PIPELINE      | LED_BY_OTHER_NODE PIPELINED PIPELINE_HAS_ONE_LEADER
                    PIPELINE      | LED_BY_OTHER_NODE PIPELINED ROUTINES_RUN_STATEMENTS ALLOWS_ROUTINE_RUN
                    SIBLINGS      | LED_BY_OTHER_NODE PIPELINED
                    SIBLINGS      | NO_SINGLE_LEADER PIPELINED
                    GATEWAY       | NO_SINGLE_LEADER PIPELINED FORWARDING_FAILED
                    LEAF          | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS
                    ROUTINE_LEAF  | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS ALLOWS_ROUTINE_RUN STANDS_ALONE
                    LEAF          | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS ALLOWS_ROUTINE_RUN LARGE_TRANSACTION
                    WHOLE         | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS ROUTINES_WRITE STANDS_ALONE
                    ROUTINE_WHOLE | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS ROUTINES_WRITE STANDS_ALONE ALLOWS_ROUTINE_RUN
                    ROUTINE_LEAF  | LED_BY_OTHER_NODE ROUTINES_RUN_STATEMENTS ROUTINES_WRITE STANDS_ALONE ALLOWS_ROUTINE_RUN ROUTINES_NEED_ROOT
                    ROUTINE_WHOLE | ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN STANDS_ALONE FORWARDING_FAILED
                    """)
    void factsChooseTheRequestOfAQuery(Route.Place expected, String facts) {
        assertThat(Route.choose(query(), parse(facts)).place().value()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    GATEWAY       | STANDS_ALONE
                    WATCHED       | ALLOWS_ROUTINE_RUN
                    GATEWAY       | ALLOWS_ROUTINE_RUN CAME_BACK_LATELY
                    GATEWAY       | ALLOWS_ROUTINE_RUN LED_HERE
                    GATEWAY       | ROUTINES_LED_ELSEWHERE STANDS_ALONE
                    ROUTINE_LEAF  | ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN
                    ROUTINE_WHOLE | ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN STANDS_ALONE
                    ROUTINE_LEAF  | ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN STANDS_ALONE COMMIT_BOUND_TO_SESSION
                    ROUTINE_LEAF  | ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN STANDS_ALONE ROUTINES_NEED_ROOT
                    """)
    void factsChooseTheRequestOfACallOrPart(Route.Place expected, String facts) {
        Route route = Route.chooseForRoutine(parse(facts));

        assertThat(route.place().value()).isEqualTo(expected);
        assertThat(route.commitsItself()).isEqualTo(expected == Route.Place.ROUTINE_WHOLE);
    }

    @Test
    void aRoutineRunLocksAtOnceWhateverItsPlanCalls() {
        Set<Fact> moved = parse("ROUTINES_LED_ELSEWHERE ALLOWS_ROUTINE_RUN STANDS_ALONE");

        assertThat(Route.choose(query(), moved).locks().value()).isEqualTo(Route.Locks.AT_ONCE);
    }

    private static Set<Fact> parse(String facts) {
        return Stream.of(facts.split(" ", -1)).map(Fact::valueOf).collect(Collectors.toSet());
    }

    private static CompiledPlan query() {
        Schema schema = Catalog.initial(NO_VIEWS).schema(DatabaseDescriptor.FIRST_OID);
        var bound =
                new Binder(Functions.builtin())
                        .bindWithPrivileges(
                                Parser.parseStatement("SELECT 1"),
                                new BindContext(schema, List.of("public"), SessionFormat.DEFAULT),
                                List.of(),
                                OpenLiterals.none());
        return new CompiledPlan(new Planner().plan(bound.statement()));
    }
}
