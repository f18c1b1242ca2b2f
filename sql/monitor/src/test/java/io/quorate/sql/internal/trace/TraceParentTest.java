package io.quorate.sql.internal.trace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceParentTest {
    private static final String VALUE = "00-0123456789abcdef0123456789abcdef-00000000000000a1-01";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1 /*route='x',traceparent='#'*/",
                "/* traceparent=# */ SELECT 1",
                "SELECT 1; -- traceparent: #"
            })
    void isFoundInAnyComment(String sql) {
        assertThat(TraceParent.of(sql.replace("#", VALUE))).hasToString(VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"01#", "cc#-later-fields"})
    void aLaterVersionGivesItsKnownFields(String form) {
        assertThat(
                        TraceParent.of(
                                "/*traceparent='" + form.replace("#", VALUE.substring(2)) + "'*/"))
                .hasToString(VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1 /*traceparent='ff-0123456789abcdef0123456789abcdef-00000000000000a1-01'*/",
                "SELECT $$/*traceparent='#'*/$$",
                "SELECT 1 /*traceparent='#0'*/",
                "SELECT 1 /*traceparent='#'",
                "SELECT 1 /*traceparent='00-00000000000000000000000000000000-00000000000000a1-01'*/"
            })
    void anythingElseIsIgnored(String sql) {
        assertThat(TraceParent.of(sql.replace("#", VALUE))).isNull();
    }
}
