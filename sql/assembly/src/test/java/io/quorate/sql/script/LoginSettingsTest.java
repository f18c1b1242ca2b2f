package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.UncheckedSettings;
import io.quorate.sql.api.Session;
import io.quorate.sql.internal.ClusterDefaults;
import io.quorate.sql.internal.login.ClientOrigin;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.internal.login.Proof;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Settings that a login cannot apply, including those that only earlier releases stored.
final class LoginSettingsTest {
    private final QuorateSql engine = new LoneNode().engine();

    @Test
    void hostRulesThatAreAllCommentAdmitOnlyTheirRepair() {
        UncheckedSettings.put(
                engine, HostRules.SETTING, "# the office\\nhost all all 10.0.0.0/8 md5");

        assertThatThrownBy(() -> logIn("ann", true)).hasMessageContaining("has no rule");
        assertThatThrownBy(() -> logIn(QuorateSql.SUPERUSER, false))
                .hasMessageContaining("has no rule");
        assertThat(logIn(QuorateSql.SUPERUSER, true)).isNotNull();
    }

    @Test
    void aDefaultThatIsNoLongerValidIsSkippedAtLogin() {
        UncheckedSettings.put(engine, ClusterDefaults.ALL_ROLES.keyOf("xmloption"), "document");

        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            assertThat(session.takeNotices())
                    .singleElement()
                    .asString()
                    .contains("skipped", "xmloption");
            assertThat(Statements.answer(session, "SHOW xmloption")).contains("content");
        }
    }

    @Test
    void aStoredSearchPathKeepsASchemaWhoseCapitalsHaveNoQuotes() {
        LoneNode node = new LoneNode();
        OldData.load("search-paths", node.store(), node);
        QuorateSql upgraded = node.engine();
        String query = "SELECT current_schemas(false), path()";

        try (Session ann = upgraded.open("ann", QuorateSql.DATABASE, Map.of());
                Session admin =
                        upgraded.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            assertThat(Statements.answer(ann, query)).contains("{Shop,public}|{Shop}");
            assertThat(Statements.answer(admin, query)).contains("{public,Shop}|{Shop}");
        }
    }

    @Test
    void aRoleCannotEndItsAuditAtStartUp() {
        try (Session admin = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            Statements.run(admin, "CREATE ROLE ann LOGIN");
        }

        assertThatThrownBy(() ->
                        engine.open("ann", QuorateSql.DATABASE, Map.of("log_statement", "none")))
                .hasMessageContaining("\"log_statement\" cannot be changed");
    }

    /// Returns the proof of a login that needs no password, and null if one is asked for.
    private @Nullable Proof logIn(String user, boolean isLoopback) {
        ClientOrigin origin =
                new ClientOrigin(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                        isLoopback,
                        false,
                        false,
                        new ClientOrigin.Certificate.Absent());
        return engine.loginPath()
                .authenticate(new LoginAttempt(user, QuorateSql.DATABASE, origin), _ -> null, null);
    }
}
