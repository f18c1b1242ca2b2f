package io.quorate.server.migrate.side;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Reading dumps, and the checksum of their statements and of rows.
final class DumpTest {
    @Test
    void onlyAnOuterSemicolonEndsAStatement() {
        List<String> statements =
                List.of(
                        "COMMENT ON TABLE \"a;\"\"'\" IS 'it''s;\n\\connect x\n-- \\'",
                        "CREATE FUNCTION f(begin int) RETURNS int AS $_$ $$; ' END "
                                + "x;".repeat(50_000)
                                + "$_$",
                        "CREATE FUNCTION g(int) BEGIN ATOMIC\n SELECT CASE WHEN $1 > 0 THEN 1 END;\n SELECT $1;\nEND",
                        "CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2;)");
        assertThat(
                        Dump.parse(
                                        "\\restrict k\n"
                                                + String.join(
                                                        ";\n-- Name: it's; Type\n", statements)
                                                + ";\n\\unrestrict k\n")
                                .statements())
                .isEqualTo(statements);
        assertThatThrownBy(() -> Dump.parse("CREATE TABLE t ("))
                .hasMessageContaining("ends inside");
    }

    @Test
    void aStatementIsAcceptedByTheNameOfItsObject() {
        assertThat(
                        Stream.of(
                                        "CREATE INDEX i ON public.\"T.x\" USING btree (a)",
                                        "GRANT SELECT(a) ON TABLE s.t TO r",
                                        "CREATE EXTENSION IF NOT EXISTS postgis WITH SCHEMA public",
                                        "ALTER ROLE r PASSWORD 'a.b'")
                                .map(Dump::subject))
                .containsExactly("public.\"T.x\"", "s.t", "postgis", "r");
    }

    @Test
    void aSummaryHasNoString() {
        assertThat(Dump.summary("ALTER ROLE \"o'x\"\n PASSWORD 'secret'"))
                .isEqualTo("ALTER ROLE \"o'x\" PASSWORD ...");
        assertThat(Dump.summary("CREATE FUNCTION f() AS $$secret$$")).doesNotContain("secret");
    }

    @Test
    void theScratchNodeGetsNoScramKeys() {
        String role =
                "ALTER ROLE r WITH LOGIN PASSWORD 'SCRAM-SHA-256$4096:c2FsdA==$%1$s:%1$s' VALID UNTIL 'infinity'";
        assertThat(
                        new Dump(List.of(role.formatted("k+/".repeat(14) + "k=")))
                                .withoutScramKeys()
                                .statements())
                .containsExactly(role.formatted("A".repeat(43) + "="));
    }

    @Test
    void lockingOutWritersIsNoSchemaChange() {
        assertThat(Dump.parse("CREATE TABLE t ();").digest())
                .isEqualTo(
                        Dump.parse(
                                        "ALTER DATABASE d SET a.b TO 'on'; CREATE TABLE t (); REVOKE CONNECT,TEMPORARY ON DATABASE d FROM PUBLIC;")
                                .digest())
                .isNotEqualTo(Dump.parse("CREATE TABLE t (a int);").digest());
    }

    @Test
    void aChecksumIgnoresOrderAndChunksButNotDuplicates() {
        assertThat(checksum("ab\nab\nc\n"))
                .isEqualTo(checksum("c\na", "b", "\nab\n"))
                .isNotEqualTo(checksum("x\nx\nc\n"))
                .isNotEqualTo(checksum("ab\na\nbc\n"));
    }

    private static Checksum.Total checksum(String... chunks) {
        Checksum checksum = new Checksum();
        Stream.of(chunks).forEach(chunk -> checksum.add(chunk.getBytes(StandardCharsets.UTF_8)));
        return checksum.total();
    }

    @Test
    void removesPasswordsAndNoOtherString() {
        assertThat(Dump.withoutPasswords("ALTER ROLE ann PASSWORD 'md5abc'"))
                .isEqualTo("ALTER ROLE ann PASSWORD ''");
        assertThat(Dump.withoutPasswords("OPTIONS (password 'it''s', \"user\" 'ann')"))
                .isEqualTo("OPTIONS (password '', \"user\" 'ann')");
    }
}
