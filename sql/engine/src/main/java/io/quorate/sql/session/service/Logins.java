package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.login.LoginPath;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides who may log in. It goes by the catalog that this node has, so that a node that is cut off still takes
/// connections; such a login is [confirmed][#confirm] once the node has caught up. Thread-safe.
public final class Logins {
    private static final Logger log = LoggerFactory.getLogger(Logins.class);

    private final Env env;
    private final SchemaManager schemas;
    private final ReentrantLock storing = new ReentrantLock();
    private volatile @Nullable Initial initial;

    /// The superuser's password, until it is stored.
    private static final class Initial {
        final String password;
        final boolean replaces;

        Initial(String password, boolean replaces) {
            this.password = password;
            this.replaces = replaces;
        }
    }

    public Logins(Env env, SchemaManager schemas) {
        this.env = env;
        this.schemas = schemas;
    }

    /// Gives the first superuser this password before anybody logs in here.
    ///
    /// @param replaces whether also if it has one
    public void setInitialPassword(String password, boolean replaces) {
        initial = new Initial(password, replaces);
    }

    /// Returns the verifier for a client that may be the superuser without a password; null if the
    /// user is that one. For a user who cannot log in it returns a decoy, or throws.
    @Nullable ScramVerifier verifier(String user) {
        storeInitialPassword();
        RoleDescriptor role = RoleDirectory.find(roles(), user);
        if (superuserHasPassword() || (role != null && role.password() != null)) {
            return requiredVerifier(user);
        }
        // This client can log in as the superuser and list the roles, so there is nothing to hide.
        if (role == null) {
            throw refused("role \"" + user + "\" does not exist")
                    .withHint(
                            "Connect as the superuser \""
                                    + RoleDirectory.superuser(roles()).name()
                                    + "\".");
        }
        if (loginRole(user).oid() != RoleDirectory.SUPERUSER) {
            throw refused("role \"" + user + "\" has no password, so it cannot log in")
                    .withHint("Give it one with ALTER ROLE … PASSWORD.");
        }
        return null;
    }

    /// Returns the verifier for a client that must give a password. For a user without one, also
    /// the superuser, it is a decoy.
    ScramVerifier requiredVerifier(String user) {
        storeInitialPassword();
        Schema schema = roles();
        RoleDescriptor role = RoleDirectory.find(schema, user);
        ScramVerifier own = role == null ? null : role.password();
        if (role != null && own != null) {
            return isExpired(role) ? own.unmatchable() : own;
        }
        for (RoleDescriptor other : RoleDirectory.all(schema)) {
            ScramVerifier secret = other.password();
            if (secret != null) {
                return secret.decoy(user);
            }
        }
        // No role has a password, so all users get this answer.
        throw LoginPath.wrongPassword(user);
    }

    /// Throws INVALID_AUTHORIZATION_SPECIFICATION unless the role exists and has LOGIN.
    public RoleDescriptor loginRole(String user) {
        RoleDescriptor role = RoleDirectory.find(roles(), user);
        if (role == null) {
            throw refused("role \"" + user + "\" does not exist");
        }
        if (!role.has(Attribute.LOGIN)) {
            throw refused("role \"" + user + "\" is not permitted to log in");
        }
        return role;
    }

    /// Checks the CONNECT privilege and the role's connection limit, which counts the sessions of all nodes.
    public void admit(RoleDescriptor role, DatabaseDescriptor database, ClusterSessions sessions) {
        if (!Principal.of(schemas.catalog().schema(database.oid()), role.oid())
                .has(Right.CONNECT, Securable.of(database))) {
            throw Principal.refusal("permission denied for database \"" + database.name() + "\"")
                    .withDetail("User does not have CONNECT privilege.");
        }
        if (role.connectionLimit() >= 0
                && !role.has(Attribute.SUPERUSER)
                && sessions.all().stream()
                                .filter(session -> session.user().equals(role.name()))
                                .count()
                        >= role.connectionLimit()) {
            throw new QuorateException(
                    ErrorCode.TOO_MANY_CONNECTIONS,
                    "too many connections for role \"" + role.name() + "\"");
        }
    }

    /// Throws if a login that was decided by an outdated catalog would not have succeeded with this one.
    public static void confirm(RoleDescriptor login, Schema current) {
        RoleDescriptor role = RoleDirectory.find(current, login.oid());
        if (role == null
                || !role.has(Attribute.LOGIN)
                || !Objects.equals(role.password(), login.password())
                || !Objects.equals(role.validUntil(), login.validUntil())
                || !Principal.of(current, role.oid())
                        .has(Right.CONNECT, Securable.of(current.database()))) {
            throw refused("role \"" + login.name() + "\" was changed while this node was cut off")
                    .withHint("Connect again.");
        }
    }

    boolean superuserHasPassword() {
        return RoleDirectory.superuser(roles()).password() != null;
    }

    /// Needs the cluster unless there is nothing to store; after a failure it can be called again.
    public void storeInitialPassword() {
        if (initial == null) {
            return;
        }
        storing.lock();
        try {
            Initial wanted = initial;
            if (wanted != null) {
                store(wanted);
                initial = null;
            }
        } finally {
            storing.unlock();
        }
    }

    private void store(Initial wanted) {
        if (wanted.replaces || !superuserHasPassword()) {
            ScramVerifier verifier = ScramVerifier.of(wanted.password, env.random());
            schemas.inBackground(publisher ->
                    publisher.publish(change -> {
                        // Another node may have been first.
                        RoleDescriptor superuser =
                                RoleDirectory.superuser(change.working().schema(Catalog.SHARED));
                        if (wanted.replaces || superuser.password() == null) {
                            change.put(
                                    superuser
                                            .withOptions(
                                                    superuser.attributes(),
                                                    superuser.connectionLimit(),
                                                    null)
                                            .withPassword(verifier));
                        }
                    }));
            if (verifier.equals(RoleDirectory.superuser(roles()).password()) && wanted.replaces) {
                LoggerFactory.getLogger("io.quorate.audit")
                        .info("--reset-password has replaced the superuser's password");
            }
        }
        ScramVerifier stored = RoleDirectory.superuser(roles()).password();
        if (stored != null && !stored.matches(wanted.password)) {
            log.warn(
                    "QUORATE_PASSWORD has no effect: the superuser has another password; --reset-password replaces it");
        }
    }

    private boolean isExpired(RoleDescriptor role) {
        String until = role.validUntil();
        return until != null
                && (Long) TypeText.decode(SqlType.TIMESTAMPTZ, until, SessionFormat.DEFAULT)
                        < DateTimes.fromWallMillis(env.clock().wallMillis());
    }

    private Schema roles() {
        return schemas.catalog().schema(Catalog.SHARED);
    }

    private static QuorateException refused(String message) {
        return new QuorateException(ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION, message);
    }
}
