package io.quorate.sql.internal.login;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One line in the syntax of `pg_hba.conf`.
///
/// @param line its number, from 1
/// @param range null for all addresses
public record HostRule(
        int line,
        Type type,
        List<Token> databases,
        List<Token> users,
        @Nullable AddressRange range,
        Method method,
        CertificateCheck certificateCheck) {

    /// The connections that a rule is for.
    public enum Type {
        HOST,
        HOSTSSL,
        HOSTNOSSL
    }

    public enum Method {
        SCRAM_SHA_256,

        /// Means SCRAM, as in PostgreSQL for a password that is stored for SCRAM.
        MD5,
        CERT,
        REJECT
    }

    /// What a rule asks of the client's certificate.
    public enum CertificateCheck {
        NONE,
        VERIFY_CA,

        /// The common name must also be the user.
        VERIFY_FULL
    }

    /// A word of a rule. One that begins with a quote is never a keyword.
    public record Token(String text, boolean isQuoted) {
        boolean isKeyword(String keyword) {
            return !isQuoted && text.equals(keyword);
        }
    }

    /// @param isMemberOf whether the attempt's user is a member of the role with a given name
    boolean matches(LoginAttempt attempt, Predicate<String> isMemberOf) {
        return matchesClient(attempt, isMemberOf)
                && databases.stream().anyMatch(each -> namesDatabase(each, attempt, isMemberOf));
    }

    boolean isForReplication() {
        return databases.stream().anyMatch(each -> each.isKeyword("replication"));
    }

    /// Whether all fields except the databases match.
    boolean matchesClient(LoginAttempt attempt, Predicate<String> isMemberOf) {
        ClientOrigin origin = attempt.origin();
        return (type == Type.HOST || origin.isEncrypted() == (type == Type.HOSTSSL))
                && (range == null || range.contains(origin.address().getAddress()))
                && users.stream().anyMatch(each -> namesUser(each, attempt.user(), isMemberOf));
    }

    private static boolean namesDatabase(
            Token token, LoginAttempt attempt, Predicate<String> isMemberOf) {
        return switch (token.isQuoted() ? "" : token.text()) {
            case "all" -> true;
            case "sameuser" -> attempt.database().equals(attempt.user());
            case "samerole", "samegroup" -> isMemberOf.test(attempt.database());
            // Stands for backups. Logical replication is matched by its database.
            case "replication" -> false;
            default -> token.text().equals(attempt.database());
        };
    }

    private static boolean namesUser(Token token, String user, Predicate<String> isMemberOf) {
        if (!token.isQuoted() && token.text().startsWith("+")) {
            return isMemberOf.test(token.text().substring(1));
        }
        return token.isKeyword("all") || token.text().equals(user);
    }
}
