package io.quorate.tests.clients.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.jooq.impl.DSL.excluded;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.foreignKey;
import static org.jooq.impl.DSL.multiset;
import static org.jooq.impl.DSL.name;
import static org.jooq.impl.DSL.orderBy;
import static org.jooq.impl.DSL.select;
import static org.jooq.impl.DSL.sum;
import static org.jooq.impl.DSL.table;

import io.quorate.embedded.QuorateCluster;
import io.quorate.embedded.junit.QuorateTest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.JSONB;
import org.jooq.Record1;
import org.jooq.SQLDialect;
import org.jooq.Table;
import org.jooq.exception.IntegrityConstraintViolationException;
import org.jooq.impl.DSL;
import org.jooq.impl.SQLDataType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@QuorateTest
class JooqTest {
    private static final Table<?> TEAM = table(name("team"));
    private static final Table<?> SCORE = table(name("score"));
    private static final Field<Integer> ID =
            field(name("id"), SQLDataType.INTEGER.generatedByDefaultAsIdentity());
    private static final Field<String> TITLE =
            field(name("title"), SQLDataType.VARCHAR(20).notNull());
    private static final Field<Integer> TEAM_ID = field(name("team_id"), SQLDataType.INTEGER);
    private static final Field<Integer> POINTS = field(name("points"), SQLDataType.INTEGER);

    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void buildsQueriesAndReadsMetadata(int version, QuorateCluster cluster) throws SQLException {
        AppDatabase database = AppDatabase.create(cluster, "jooq" + version, version);
        try (Connection connection = database.dataSource(1).getConnection()) {
            DSLContext sql = DSL.using(connection, SQLDialect.POSTGRES);
            sql.createTable(TEAM).columns(ID, TITLE).primaryKey(ID).unique(TITLE).execute();
            sql.createTable(SCORE)
                    .columns(TEAM_ID, POINTS)
                    .constraints(foreignKey(TEAM_ID).references(TEAM, ID))
                    .execute();
            sql.createIndex("score_points").on(SCORE, POINTS.desc()).execute();
            write(sql);
            query(sql);
            queryJson(sql);
            merge(sql);

            Table<?> score =
                    sql.meta()
                            .filterSchemas(schema -> schema.getName().equals("public"))
                            .getTables("score")
                            .getFirst();
            assertThat(score.fields())
                    .extracting(Field::getName)
                    .containsExactly("team_id", "points");
            assertThat(score.getReferences().getFirst().getKey().getTable().getName())
                    .isEqualTo("team");
            assertThat(score.getIndexes().getFirst().getName()).isEqualTo("score_points");
        }
    }

    private static void queryJson(DSLContext sql) {
        Field<JSONB> doc = DSL.val(JSONB.valueOf("[{\"n\": 1}, {\"n\": 2}]"));
        assertThat(sql.fetchValue(DSL.jsonbValue(doc, "$[1].n"))).hasToString("2");
        assertThat(sql.fetchValue(field(DSL.jsonbExists(doc, "$[2]")))).isFalse();
        assertThat(
                        sql.selectFrom(
                                        DSL.jsonbTable(doc, DSL.inline("$[*]"))
                                                .column("line")
                                                .forOrdinality()
                                                .column("n", SQLDataType.INTEGER)
                                                .as("t"))
                                .fetch("n", Integer.class))
                .containsExactly(1, 2);
        assertThat(
                        sql.select(
                                        DSL.jsonbArrayAgg(
                                                        DSL.jsonbObject(
                                                                        DSL.key("t")
                                                                                .value(
                                                                                        DSL
                                                                                                .jsonbArray(
                                                                                                        TITLE)))
                                                                .absentOnNull())
                                                .orderBy(ID))
                                .from(TEAM)
                                .fetchSingle()
                                .value1()
                                .data())
                .isEqualToIgnoringWhitespace("[{\"t\": [\"red\"]}, {\"t\": [\"green\"]}]");
    }

    private static void merge(DSLContext sql) {
        sql.mergeInto(SCORE)
                .using(TEAM)
                .on(TEAM_ID.eq(ID).and(TITLE.eq("red")))
                .whenNotMatchedBySource()
                .thenDelete()
                .execute();
        assertThat(sql.select(POINTS).from(SCORE).orderBy(POINTS).fetch(POINTS))
                .containsExactly(30, 40);
    }

    private static void write(DSLContext sql) {
        assertThat(
                        sql.insertInto(TEAM, TITLE)
                                .values("red")
                                .values("blue")
                                .returningResult(ID)
                                .fetch(ID))
                .containsExactly(1, 2);
        sql.insertInto(TEAM, ID, TITLE)
                .values(2, "green")
                .onConflict(ID)
                .doUpdate()
                .set(TITLE, excluded(TITLE))
                .execute();
        sql.batch(sql.insertInto(SCORE, TEAM_ID, POINTS).values((Integer) null, null))
                .bind(1, 3)
                .bind(1, 4)
                .bind(2, 5)
                .execute();
        sql.transaction(outer -> {
            assertThatThrownBy(() ->
                            outer.dsl()
                                    .transaction(inner ->
                                            inner.dsl()
                                                    .insertInto(SCORE, TEAM_ID)
                                                    .values(9)
                                                    .execute()))
                    .isInstanceOf(IntegrityConstraintViolationException.class);
            outer.dsl().update(SCORE).set(POINTS, POINTS.mul(10)).execute();
        });
    }

    private static void query(DSLContext sql) {
        Field<List<Integer>> points =
                multiset(select(POINTS).from(SCORE).where(TEAM_ID.eq(ID)).orderBy(POINTS))
                        .convertFrom(rows -> rows.map(Record1::value1));
        assertThat(sql.select(TITLE, points).from(TEAM).fetchMap(TITLE, points))
                .isEqualTo(Map.of("red", List.of(30, 40), "green", List.of(50)));
        assertThat(
                        sql.select(sum(POINTS).over(orderBy(POINTS)))
                                .from(SCORE)
                                .orderBy(POINTS)
                                .seek(30)
                                .limit(2)
                                .fetch(0, Integer.class))
                .containsExactly(40, 90);
    }
}
