package io.quorate.sql.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a new statement may not say still binds in a stored view or body.
class StoredTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT '(0,0)'::tid > '\\x00'::bytea",
                "SELECT '(0,0)'::tid IN ('\\x00'::bytea, '\\x01'::bytea)",
                "SELECT '(0,0)'::tid = ANY (ARRAY['\\x00'::bytea])",
                "SELECT get_byte('(0,0)'::tid, 0) = 0"
            })
    void onlyStoredTextTakesATidAsBytes(String sql) {
        TestDatabase database = new TestDatabase();

        assertThat(database.bindStored(sql).columns())
                .extracting(OutputColumn::type)
                .containsExactly(SqlType.BOOL);
        StoredQuery body = new StoredQuery(sql, List.of(), List.of());
        BindContext context = new BindContext(database.schema(), List.of(), SessionFormat.DEFAULT);
        assertThat(
                        new Binder(TestDatabase.FUNCTIONS)
                                .bindBody(
                                        body,
                                        Parser.parseStatement(sql),
                                        context,
                                        new ParameterTypes(List.of()))
                                .statement()
                                .columns())
                .hasSize(1);
        assertThatThrownBy(() -> database.bind(sql)).hasMessageContaining("does not exist");
    }

    /// The privilege columns of the catalogs were `text[]` when earlier releases stored their views.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT (ARRAY['=r/a'::aclitem])[1] LIKE '=r%'",
                "SELECT '=r/a'::text = ANY (ARRAY['=r/a'::aclitem])",
                "SELECT ARRAY['=r/a'::aclitem] @> '{}'::text[]",
                "SELECT coalesce(ARRAY['=r/a'::aclitem], '{}'::text[]) IS NULL",
                "SELECT split_part('=r/a'::aclitem, '=', 1) = ''"
            })
    void onlyStoredTextTakesPrivilegesAsText(String sql) {
        TestDatabase database = new TestDatabase();

        assertThat(database.bindStored(sql).columns())
                .extracting(OutputColumn::type)
                .containsExactly(SqlType.BOOL);
        assertThatThrownBy(() -> database.bind(sql)).hasMessageContaining("aclitem");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT item FROM %s ORDER BY item LIMIT 1",
                "SELECT item FROM %s ORDER BY ARRAY[item] LIMIT 1",
                "SELECT item FROM %s ORDER BY item COLLATE \"C\" LIMIT 1",
                "SELECT item FROM %1$s UNION SELECT item FROM %1$s ORDER BY 1 LIMIT 1",
                "SELECT (array_agg(item ORDER BY item))[1] AS item FROM %s",
                "SELECT DISTINCT first_value(item) OVER (ORDER BY item) AS item FROM %s",
                "SELECT min(item) AS item FROM %s"
            })
    void onlyStoredTextSortsPrivileges(String query) {
        TestDatabase database = new TestDatabase();
        String sql = query.formatted("unnest('{b=r/a,=w/a,a=r/a}'::aclitem[]) item");

        assertThat(database.run(sql, database::bindStored)).isEqualTo("item\n=w/a");
        assertThat(database.run(sql)).startsWith("ERROR").contains("aclitem");
    }

    /// Earlier releases stored the `'{}'` of `coalesce(relacl, '{}')` as a `text[]`.
    @Test
    void onlyStoredTextPassesTextToAclexplode() {
        TestDatabase database = new TestDatabase();
        String sql = "SELECT is_grantable FROM aclexplode(coalesce(%s, '{}'::text[]))";

        assertThat(database.bindStored(sql.formatted("ARRAY['=r/a'::aclitem]")).columns())
                .extracting(OutputColumn::type)
                .containsExactly(SqlType.BOOL);
        assertThatThrownBy(() -> database.bind(sql.formatted("NULL")))
                .hasMessageContaining("aclexplode(text[]) does not exist");
    }
}
