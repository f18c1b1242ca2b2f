package io.quorate.sql;

import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import io.quorate.sql.session.cron.CronScheduler;
import java.util.Map;

/// Opens the sessions of cron jobs. A run is admitted like any client, but needs no password.
record CronSessions(ClientAdmission admission, SessionFactory sessions)
        implements CronScheduler.Sessions {
    @Override
    public Session logIn(
            String user, String database, Map<String, String> settings, Client client) {
        return admission.open(user, database, settings, client);
    }

    @Override
    public Session openInternal(long database, Map<String, String> settings, Client client) {
        admission.backups().requireOpen(admission.schemas().catalog());
        return sessions.openInternal(database, settings, client);
    }
}
