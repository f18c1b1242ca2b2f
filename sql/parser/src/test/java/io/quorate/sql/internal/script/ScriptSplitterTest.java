package io.quorate.sql.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.internal.script.ScriptSplitter.Command;
import io.quorate.sql.internal.script.ScriptSplitter.Copy;
import io.quorate.sql.internal.script.ScriptSplitter.Part;
import io.quorate.sql.internal.script.ScriptSplitter.Sql;
import io.quorate.sql.internal.script.ScriptSplitter.StrayBackslash;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScriptSplitterTest {
    @Test
    void semicolonsInsideAStatementDoNotEndIt() {
        for (String sql :
                List.of(
                        "SELECT ';', E'\\';', \"a;\", $$;$$, $x$ $$; $x$ /* /* ; */ ; */ -- ;\n",
                        "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2)",
                        "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN a THEN t.end END AS end; SELECT 2; END",
                        "BEGIN",
                        "SELECT 1x, {, \"\", E'\\u1;', $",
                        "SELECT 1)")) {
            assertThat(parts(" ;" + sql + ";; END; -- rest")).containsExactly(sql, "END");
        }
    }

    @Test
    void copyDataIsNotReadAsSqlWithAnyLineEnd() {
        for (String end : List.of("\n", "\r\n", "\r")) {
            String script =
                    "copy t (a) from STDIN;\n';\t\\N\n\\.x\n\\.\n\\d t\nCOPY t FROM stdin;\n\\.\nSELECT 1";
            assertThat(parts(script.replace("\n", end)))
                    .containsExactly(
                            "copy t (a) from STDIN",
                            "';\t\\N" + end + "\\.x" + end,
                            "\\d t",
                            "COPY t FROM stdin",
                            "",
                            "SELECT 1");
        }
        assertThat(parts("COPY (SELECT * FROM stdin) TO STDOUT;\nTABLE t"))
                .hasSize(2)
                .endsWith("TABLE t");
    }

    @Test
    void aBackslashInsideAStatementKeepsItFromRunning() {
        assertThat(parts("DELETE FROM t \\x\n")).containsExactly("stray at 14");
    }

    @Test
    void aPromptWaitsForTheEndOfAStatement() {
        assertThat(List.of("", "-- a", "\\d", "SELECT 1; ", "COPY t FROM STDIN;\n1\n\\."))
                .allMatch(text -> ScriptSplitter.isComplete(text, false));
        assertThat(
                        List.of(
                                "SELECT 1",
                                "SELECT ';",
                                "DO $$;",
                                "/* ;",
                                "SELECT (1;",
                                "COPY t FROM STDIN;"))
                .noneMatch(text -> ScriptSplitter.isComplete(text, false));
        assertThat(ScriptSplitter.isComplete("SELECT '\\';", false)).isTrue();
        assertThat(ScriptSplitter.isComplete("SELECT '\\';", true)).isFalse();
    }

    private static List<String> parts(String script) {
        ScriptSplitter splitter = new ScriptSplitter(script);
        List<String> parts = new ArrayList<>();
        for (Part part = splitter.next(false); part != null; part = splitter.next(false)) {
            switch (part) {
                case Sql sql when sql.copy() == Copy.IN ->
                        parts.addAll(List.of(sql.text(), splitter.data().text()));
                case Sql sql -> parts.add(sql.text());
                case Command command -> parts.add(command.text());
                case StrayBackslash stray -> parts.add("stray at " + stray.start());
            }
        }
        return parts;
    }
}
