package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.function.resolve.Functions;
import io.quorate.testing.DefaultTier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

@DefaultTier
class AbsentFunctionsTest {
    private static final String PAGE = "docs/reference/postgresql/absent-functions.md";
    private static final String CALLABLE =
"""
SELECT DISTINCT proname FROM pg_proc p
WHERE pronamespace = 'pg_catalog'::regnamespace
  AND NOT (prorettype || proargtypes::oid[]) && '{internal,cstring,trigger}'::regtype[]::oid[]
  AND oid NOT IN (SELECT oprcode FROM pg_operator UNION SELECT castfunc FROM pg_cast
    UNION SELECT amproc FROM pg_amproc UNION SELECT typsend FROM pg_type
    UNION SELECT unnest(ARRAY[aggtransfn, aggfinalfn, aggcombinefn, aggminvtransfn]) FROM pg_aggregate)
  AND proname !~ '^(binary_upgrade|pg_stat_get)_'
ORDER BY 1
""";

    @Test
    void manualListsEachFunctionThatOnlyPostgresHas() throws Exception {
        String page =
                Files.readString(
                        Files.exists(Path.of(PAGE)) ? Path.of(PAGE) : Path.of("../..", PAGE));
        Functions functions = Functions.builtin();
        List<String> names = PinnedCatalog.rows(PostgresServer.REFERENCE, "functions", CALLABLE);
        assertThat(names).contains("lower", "to_tsvector");
        assertThat(
                        names.stream()
                                .filter(name ->
                                        !functions.exists(name)
                                                && !page.contains("`" + name + "`")))
                .isEmpty();
    }
}
