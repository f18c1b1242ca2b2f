package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Creates unlogged tables while the cluster cannot record the attribute.
final class UnloggedUpgradeTest {
    @Test
    void onlyADatabaseWithAPublicationRefusesThem() {
        LoneNode node = new LoneNode();
        try (Session session =
                node.engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            node.setClusterVersion(ClusterFeature.UNLOGGED_RELATIONS.since() - 1);
            String persistence =
                    "SELECT DISTINCT relpersistence FROM pg_class WHERE relname LIKE 'staging%'";
            Statements.run(session, "CREATE UNLOGGED TABLE staging (id serial)");
            assertThat(session.takeNotices())
                    .singleElement()
                    .asString()
                    .contains("the relation is logged");
            assertThat(Statements.answer(session, persistence)).endsWith("p");

            Statements.run(session, "CREATE PUBLICATION p FOR ALL TABLES");
            assertThat(
                            Statements.answer(session, "CREATE UNLOGGED TABLE token (v text)")
                                    .getFirst())
                    .startsWith("ERROR 0A000");
            assertThat(Statements.answer(session, "ALTER TABLE staging SET UNLOGGED").getFirst())
                    .startsWith("ERROR 0A000");

            node.setClusterVersion(ClusterFeature.UNLOGGED_RELATIONS.since());
            Statements.run(session, "ALTER TABLE staging SET UNLOGGED");
            assertThat(Statements.answer(session, persistence)).endsWith("u");
        }
    }
}
