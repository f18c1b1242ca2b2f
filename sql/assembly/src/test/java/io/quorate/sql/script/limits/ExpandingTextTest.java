package io.quorate.sql.script.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import io.quorate.sql.script.Statements;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sort keys, case mappings and normal forms count at their own size against the memory limit of a heap of 32 MiB.
class ExpandingTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                // The finished key would fit, but not the buffers in which ICU builds it.
                "SELECT repeat(chr(65018), 100000) < 'a' COLLATE \"en-x-icu\"",
                "CREATE COLLATION long (provider = icu, locale = 'und', rules = '&abcdefghijklmnopqrst = z'); SELECT repeat('z', 200000) < 'a' COLLATE long",
                "SELECT length(normalize(repeat(chr(65018), 200000), NFKD))",
                "SELECT length(upper(repeat(chr(912), 2000000) COLLATE pg_unicode_fast))",
                "DO $$ BEGIN EXECUTE format('CREATE ROLE r PASSWORD %L', repeat(chr(65018), 200000)); END $$"
            })
    void anExpansionBeyondTheLimitIsRefused(String sql) {
        try (Session session =
                new LoneNode(NodeMemory.ofHeap(1, new HeapBudget(32 << 20)), new MemoryDisk())
                        .engine()
                        .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            assertThat(Statements.answer(session, sql))
                    .anyMatch(line -> line.matches("ERROR (53200|54000): .*client memory.*"));
            String plain = sql.replaceAll("chr\\(\\d+\\)|'z'", "'x'");
            assertThat(Statements.answer(session, plain))
                    .as("a text that does not expand")
                    .noneMatch(line -> line.startsWith("ERROR"));
        }
    }
}
