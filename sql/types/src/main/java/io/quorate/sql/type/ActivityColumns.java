package io.quorate.sql.type;

import io.quorate.sql.type.RowTypes.Field;
import java.util.List;

/// The result columns of `pg_stat_get_activity`.
public final class ActivityColumns {
    public static final List<Field> ALL =
            List.of(
                    new Field("datid", SqlType.OID),
                    new Field("pid", SqlType.INT4),
                    new Field("usesysid", SqlType.OID),
                    new Field("application_name", SqlType.TEXT),
                    new Field("state", SqlType.TEXT),
                    new Field("query", SqlType.TEXT),
                    new Field("wait_event_type", SqlType.TEXT),
                    new Field("wait_event", SqlType.TEXT),
                    new Field("xact_start", SqlType.TIMESTAMPTZ),
                    new Field("query_start", SqlType.TIMESTAMPTZ),
                    new Field("backend_start", SqlType.TIMESTAMPTZ),
                    new Field("state_change", SqlType.TIMESTAMPTZ),
                    new Field("client_addr", NetworkTypes.INET),
                    new Field("client_hostname", SqlType.TEXT),
                    new Field("client_port", SqlType.INT4),
                    new Field("backend_xid", SqlType.XID),
                    new Field("backend_xmin", SqlType.XID),
                    new Field("backend_type", SqlType.TEXT),
                    new Field("ssl", SqlType.BOOL),
                    new Field("sslversion", SqlType.TEXT),
                    new Field("sslcipher", SqlType.TEXT),
                    new Field("sslbits", SqlType.INT4),
                    new Field("ssl_client_dn", SqlType.TEXT),
                    new Field("ssl_client_serial", SqlType.NUMERIC),
                    new Field("ssl_issuer_dn", SqlType.TEXT),
                    new Field("gss_auth", SqlType.BOOL),
                    new Field("gss_princ", SqlType.TEXT),
                    new Field("gss_enc", SqlType.BOOL),
                    new Field("leader_pid", SqlType.INT4),
                    new Field("query_id", SqlType.INT8));

    private ActivityColumns() {}
}
