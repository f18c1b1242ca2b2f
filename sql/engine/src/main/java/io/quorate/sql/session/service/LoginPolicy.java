package io.quorate.sql.session.service;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.LoginThrottle;
import io.quorate.sql.internal.login.AddressRange;
import io.quorate.sql.internal.login.ClientOrigin.Certificate;
import io.quorate.sql.internal.login.HostRule;
import io.quorate.sql.internal.login.HostRule.CertificateCheck;
import io.quorate.sql.internal.login.HostRule.Method;
import io.quorate.sql.internal.login.HostRules;
import io.quorate.sql.internal.login.LoginAttempt;
import io.quorate.sql.internal.login.Proof;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which proof a login needs, by the host rules in this node's catalog. Thread-safe.
///
/// One login needs none: that of the first superuser from loopback, while it has no password and the
/// cluster has no rules. An insecure node extends that to all addresses, until it has seen a
/// password or rules.
public final class LoginPolicy {
    private static final Logger log = LoggerFactory.getLogger(LoginPolicy.class);

    private final SchemaManager schemas;
    private final Logins logins;

    /// The rules that were last parsed.
    private volatile HostRules parsed = HostRules.NONE;

    private volatile boolean isInsecure;

    public LoginPolicy(SchemaManager schemas, Logins logins) {
        this.schemas = schemas;
        this.logins = logins;
    }

    /// Returns the proof that the attempt needs, or throws its refusal.
    public Proof proofFor(LoginAttempt attempt) {
        // A node's key opens all data anyway. It comes first, so that nothing can lock it out.
        if (attempt.origin().certificate() instanceof Certificate.OfNode
                && attempt.user().equals(RoleDirectory.SUPERUSER_NAME)) {
            return new Proof.Certificate();
        }
        if (attempt.origin().lacksProxyHeader()) {
            throw refused("a connection from a listed proxy must begin with a PROXY header")
                    .withHint(
                            "Let the proxy send it, or take its address out of --proxy-addresses.");
        }
        if (isInsecure && superuserNeedsProof()) {
            isInsecure = false;
        }
        Catalog catalog = schemas.catalog();
        HostRules rules = rulesOf(catalog);
        if (rules.rules().isEmpty()) {
            // A value without rules admits only the first superuser, over loopback, to correct it.
            if (!rules.text().isBlank()
                    && !(attempt.origin().isLoopback()
                            && attempt.user().equals(RoleDirectory.SUPERUSER_NAME))) {
                throw refused("\"hba_rules\" is set but has no rule, so it admits no login")
                        .withHint(
                                "On a node's machine, log in as quorate over loopback, and correct or reset it with ALTER SYSTEM.");
            }
            return isInsecure || attempt.origin().isLoopback()
                    ? Proof.of(logins.verifier(attempt.user()))
                    : new Proof.Password(logins.requiredVerifier(attempt.user()));
        }
        Predicate<String> isMemberOf =
                membershipsOf(attempt.user(), catalog.schema(Catalog.SHARED));
        HostRule forBackup = attempt.isBackup() ? rules.findForBackup(attempt, isMemberOf) : null;
        if (forBackup != null) {
            return proofForBackup(forBackup, attempt);
        }
        HostRule rule = rules.find(attempt, isMemberOf);
        if (rule == null) {
            throw refused("no pg_hba.conf entry for " + describe(attempt))
                    .withHint("The cluster setting hba_rules holds the rules.");
        }
        return proofUnder(rule, attempt);
    }

    /// Sets whether remote clients may be the superuser until it needs a proof.
    public void setInsecure(boolean insecure) {
        isInsecure = insecure;
    }

    /// Whether a password or the host rules make the first superuser prove itself from everywhere.
    public boolean superuserNeedsProof() {
        return logins.superuserHasPassword() || !rulesOf(schemas.catalog()).rules().isEmpty();
    }

    /// Whether failed logins slow their address down.
    public boolean throttles() {
        return !"off".equals(schemas.catalog().settings().get(LoginThrottle.SETTING));
    }

    /// Removes the host rules of the whole cluster. Needs the cluster.
    public void resetRules() {
        schemas.refresh();
        if (!textOfRules(schemas.catalog()).isEmpty()) {
            schemas.inBackground(publisher ->
                    publisher.publish(change -> change.putSetting(HostRules.SETTING, null)));
            LoggerFactory.getLogger("io.quorate.audit")
                    .info("--reset-hba-rules has removed the host rules");
        }
    }

    /// Throws if a login was decided by outdated rules.
    public static void confirm(String rulesAtLogin, Catalog current) {
        if (!rulesAtLogin.equals(textOfRules(current))) {
            throw refused("the host rules were changed while this node was cut off")
                    .withHint("Connect again.");
        }
    }

    /// Returns the value of `hba_rules`.
    public static String textOfRules(Catalog catalog) {
        return catalog.settings().getOrDefault(HostRules.SETTING, "");
    }

    private HostRules rulesOf(Catalog catalog) {
        String text = textOfRules(catalog);
        HostRules rules = parsed;
        if (!rules.text().equals(text)) {
            rules = HostRules.parse(text);
            parsed = rules;
        }
        return rules;
    }

    /// Applies a rule for `replication`.
    private Proof proofForBackup(HostRule rule, LoginAttempt attempt) {
        if (rule.method() == Method.REJECT) {
            throw refused("pg_hba.conf rejects replication connection for " + describe(attempt))
                    .withHint(
                            "The rules for \"replication\" in hba_rules apply to backups and restores.");
        }
        return proofUnder(rule, attempt);
    }

    private Proof proofUnder(HostRule rule, LoginAttempt attempt) {
        CertificateCheck check = rule.certificateCheck();
        String commonName = check == CertificateCheck.NONE ? "" : commonNameOf(attempt);
        boolean isNameAccepted =
                check != CertificateCheck.VERIFY_FULL
                        || (!commonName.isEmpty() && commonName.equals(attempt.user()));
        if (rule.method() == Method.REJECT) {
            throw refused("pg_hba.conf rejects connection for " + describe(attempt));
        }
        if (rule.method() != Method.CERT) {
            ScramVerifier verifier = logins.requiredVerifier(attempt.user());
            return new Proof.Password(isNameAccepted ? verifier : verifier.unmatchable());
        }
        if (!isNameAccepted) {
            log.warn(
                    "certificate authentication failed remote={} line={}",
                    attempt.origin().address(),
                    rule.line());
            throw refused("certificate authentication failed for user \"" + attempt.user() + "\"");
        }
        return new Proof.Certificate();
    }

    /// Returns the name in the client's certificate. Throws if it has no valid one.
    private static String commonNameOf(LoginAttempt attempt) {
        return switch (attempt.origin().certificate()) {
            case Certificate.OfClient client -> client.commonName();
            case Certificate.Absent _, Certificate.OfNode _ ->
                    throw refused("connection requires a valid client certificate");
            case Certificate.Unverifiable _ ->
                    throw refused(
                                    "client certificates can only be checked if a root certificate store is available")
                            .withHint("Put client-ca.crt into the node's --certs directory.");
        };
    }

    /// A superuser is no member of a role unless it was granted, and `pg_database_owner` has no
    /// member before a database is open.
    private static Predicate<String> membershipsOf(String user, Schema roles) {
        RoleDescriptor member = RoleDirectory.find(roles, user);
        Set<Long> groups =
                member == null ? Set.of() : RoleDirectory.groups(roles, member.oid(), false);
        return name -> {
            RoleDescriptor group = RoleDirectory.find(roles, name);
            return group != null
                    && group.oid() != RoleDirectory.DATABASE_OWNER
                    && groups.contains(group.oid());
        };
    }

    private static String describe(LoginAttempt attempt) {
        return "host \"%s\", user \"%s\", database \"%s\", %s"
                .formatted(
                        AddressRange.text(attempt.origin().address().getAddress()),
                        attempt.user(),
                        attempt.database(),
                        attempt.origin().isEncrypted() ? "SSL encryption" : "no encryption");
    }

    private static QuorateException refused(String message) {
        return new QuorateException(ErrorCode.INVALID_AUTHORIZATION_SPECIFICATION, message);
    }
}
