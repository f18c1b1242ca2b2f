package io.quorate.sql.system.cluster;

import io.quorate.sql.access.Principal;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.activity.SessionActivity.Encryption;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.internal.login.AddressRange;
import io.quorate.sql.internal.login.HostRule;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// `pg_stat_ssl` and `pg_stat_gssapi`: the encryption of the sessions of all nodes. Also
/// `pg_hba_file_rules`, which says who may connect.
public final class ConnectionFamily {
    private ConnectionFamily() {}

    public static void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_ssl", ConnectionFamily::tls);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_gssapi", ConnectionFamily::gssapi);
        contents.ofSession(Schema.PG_CATALOG, "pg_hba_file_rules", ConnectionFamily::hostRules);
    }

    /// No bad rule is ever stored, so `error` is null.
    private static void hostRules(SystemContext context, RowSet rows) {
        String text =
                context.settings().get().stream()
                        .filter(setting -> setting.name().equals(HostRules.SETTING))
                        .findFirst()
                        .orElseThrow(() ->
                                Principal.refusal("permission denied for view pg_hba_file_rules"))
                        .value();
        long number = 0;
        for (HostRule rule : HostRules.parse(text).rules()) {
            AddressRange range = rule.range();
            RowSet.Row row =
                    rows.row()
                            .set("rule_number", ++number)
                            .set("line_number", rule.line())
                            .set("type", HostRules.keyword(rule.type()))
                            .set("database", names(rule.databases()))
                            .set("user_name", names(rule.users()))
                            .set(
                                    "address",
                                    range == null ? "all" : AddressRange.text(range.address()))
                            .set("netmask", range == null ? null : AddressRange.text(range.mask()))
                            .set("auth_method", HostRules.keyword(rule.method()));
            if (rule.certificateCheck() != HostRule.CertificateCheck.NONE) {
                String option = "clientcert=" + HostRules.keyword(rule.certificateCheck());
                row.set("options", SqlArray.of(SqlType.TEXT, List.of(option)));
            }
        }
    }

    private static SqlArray names(List<HostRule.Token> tokens) {
        return SqlArray.of(SqlType.TEXT, tokens.stream().map(HostRule.Token::text).toList());
    }

    /// Sessions do not report their client's certificate, so those columns are null.
    private static void tls(SystemContext context, RowSet rows) {
        for (SessionActivity session : observable(context)) {
            RowSet.Row row = rows.row().set("pid", session.processId());
            Encryption encryption = session.encryption();
            if (Encryption.NONE.equals(encryption)) {
                row.set("ssl", false);
            } else if (encryption != null) {
                // The other ciphers are AES-256 and ChaCha20.
                int keyBits = encryption.cipher().contains("AES_128") ? 128 : 256;
                row.set("ssl", true)
                        .set("version", encryption.protocol())
                        .set("cipher", encryption.cipher())
                        .set("bits", keyBits);
            }
        }
    }

    /// The server declines every request for GSSAPI.
    private static void gssapi(SystemContext context, RowSet rows) {
        for (SessionActivity session : observable(context)) {
            rows.row()
                    .set("pid", session.processId())
                    .set("gss_authenticated", false)
                    .set("encrypted", false)
                    .set("credentials_delegated", false);
        }
    }

    private static List<SessionActivity> observable(SystemContext context) {
        Principal reader = Principal.of(context);
        return context.sessions().get().stream()
                .filter(session -> reader.mayObserve(session.user()))
                .toList();
    }
}
