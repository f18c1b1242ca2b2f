package io.quorate.sql.system.cluster;

import io.quorate.sql.access.Principal;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.activity.SessionActivity.Encryption;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import java.util.List;

/// `pg_stat_ssl` and `pg_stat_gssapi`: the encryption of the sessions of all nodes.
public final class ConnectionFamily {
    private ConnectionFamily() {}

    public static void register(Contents contents) {
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_ssl", ConnectionFamily::tls);
        contents.ofSession(Schema.PG_CATALOG, "pg_stat_gssapi", ConnectionFamily::gssapi);
    }

    /// The server asks for no client certificate, so those columns are null.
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
