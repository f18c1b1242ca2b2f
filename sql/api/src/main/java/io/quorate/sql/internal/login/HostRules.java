package io.quorate.sql.internal.login;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.login.HostRule.CertificateCheck;
import io.quorate.sql.internal.login.HostRule.Method;
import io.quorate.sql.internal.login.HostRule.Token;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The value of the cluster setting `hba_rules`: lines in the syntax of `pg_hba.conf`.
///
/// A line is refused unless it means what it does in PostgreSQL, because a `reject` that never
/// matches would let clients in.
public record HostRules(String text, List<HostRule> rules) {
    public static final String SETTING = "hba_rules";
    public static final HostRules NONE = new HostRules("", List.of());

    private static final int CHARS_MAX = 256 << 10;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}&&[^ \\t]]");

    /// Throws INVALID_PARAMETER_VALUE for the first bad line, with its number.
    public static HostRules parse(String text) {
        if (text.length() > CHARS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "\"%s\" has at most %d characters".formatted(SETTING, CHARS_MAX));
        }
        List<HostRule> rules = new ArrayList<>();
        String[] lines = text.split("\r?\n", -1);
        int next = 0;
        while (next < lines.length) {
            int number = next + 1;
            StringBuilder line = new StringBuilder(lines[next++]);
            while (lines[next - 1].endsWith("\\") && next < lines.length) {
                line.deleteCharAt(line.length() - 1).append(lines[next++]);
            }
            try {
                if (line.toString().startsWith("\uFEFF")) {
                    throw new IllegalArgumentException(
                            "it begins with the byte order mark \"\uFEFF\"; save the file without one");
                }
                Deque<List<Token>> fields = fieldsOf(line.toString());
                if (!fields.isEmpty()) {
                    rules.add(ruleOf(number, fields));
                }
            } catch (IllegalArgumentException bad) {
                throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "invalid line %d of \"%s\": %s"
                                        .formatted(
                                                number,
                                                SETTING,
                                                visible(String.valueOf(bad.getMessage()))))
                        .withDetail("The line is: " + visible(line.toString().strip()));
            }
        }
        return new HostRules(text, List.copyOf(rules));
    }

    /// Checks a new value of the setting. Unlike [#parse], which also reads the values that earlier
    /// releases stored, it refuses a text that is not blank and yet has no rule.
    public static void checkNew(String text) {
        if (parse(text).rules().isEmpty() && !text.isBlank()) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "\"" + SETTING + "\" has no rule, so it would admit no login")
                    .withHint(
                            "Only a line feed ends a comment, and \\n stands for one only in E'...'. To remove all rules, run ALTER SYSTEM RESET hba_rules.");
        }
    }

    /// Returns the first rule for `replication` that matches a backup's client, or null if none does.
    public @Nullable HostRule findForBackup(LoginAttempt attempt, Predicate<String> isMemberOf) {
        return rules.stream()
                .filter(rule -> rule.isForReplication() && rule.matchesClient(attempt, isMemberOf))
                .findFirst()
                .orElse(null);
    }

    /// Returns the first rule that matches, or null if none does.
    ///
    /// @param isMemberOf whether the attempt's user is a member of the role with a given name
    public @Nullable HostRule find(LoginAttempt attempt, Predicate<String> isMemberOf) {
        return rules.stream()
                .filter(rule -> rule.matches(attempt, isMemberOf))
                .findFirst()
                .orElse(null);
    }

    /// Returns the word by which rules name a constant of [HostRule].
    public static String keyword(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Replaces the characters that a terminal does not show by their code points.
    private static String visible(String text) {
        return INVISIBLE
                .matcher(text)
                .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
    }

    /// Splits a line at blanks. A comma directly after a word continues its field.
    private static Deque<List<Token>> fieldsOf(String line) {
        Deque<List<Token>> fields = new ArrayDeque<>();
        boolean continuesField = false;
        int at = 0;
        while (at < line.length() && line.charAt(at) != '#') {
            if (isSeparator(line.charAt(at))) {
                at++;
                continue;
            }
            if (!continuesField) {
                fields.add(new ArrayList<>());
            }
            at = readToken(line, at, fields.getLast());
            continuesField = line.startsWith(",", at);
        }
        return fields;
    }

    /// Adds the word at `start` to the field, and returns the position after it.
    private static int readToken(String line, int start, List<Token> field) {
        StringBuilder word = new StringBuilder();
        boolean isInQuotes = false;
        int at = start;
        while (at < line.length()) {
            char next = line.charAt(at);
            if (!isInQuotes && (isSeparator(next) || next == '#')) {
                break;
            }
            if (next != '"') {
                word.append(next);
            } else if (isInQuotes && line.startsWith("\"", at + 1)) {
                word.append('"');
                at++;
            } else {
                isInQuotes = !isInQuotes;
            }
            at++;
        }
        if (isInQuotes) {
            throw new IllegalArgumentException("a quote is not closed");
        }
        field.add(new Token(word.toString(), line.charAt(start) == '"'));
        return at;
    }

    private static boolean isSeparator(char character) {
        return " \t\r,".indexOf(character) >= 0;
    }

    private static HostRule ruleOf(int number, Deque<List<Token>> fields) {
        HostRule.Type type = constantOf(HostRule.Type.values(), fields, "connection type");
        List<Token> databases = names(fields, "database specification");
        List<Token> users = names(fields, "role specification");
        AddressRange range = rangeOf(fields);
        Method method = constantOf(Method.values(), fields, "authentication method");
        if (method == Method.CERT && type != HostRule.Type.HOSTSSL) {
            throw new IllegalArgumentException(
                    "cert authentication is only supported on hostssl connections");
        }
        CertificateCheck check =
                method == Method.CERT ? CertificateCheck.VERIFY_FULL : CertificateCheck.NONE;
        for (Token option : fields.stream().flatMap(List::stream).toList()) {
            check = checkOf(option.text(), type, method);
        }
        return new HostRule(number, type, databases, users, range, method, check);
    }

    private static List<Token> names(Deque<List<Token>> fields, String what) {
        List<Token> names = take(fields, what);
        for (Token name : names) {
            if (name.text().startsWith("/") || (!name.isQuoted() && name.text().startsWith("@"))) {
                throw new IllegalArgumentException(
                        "regular expressions and files are not supported; list the names in place of \"%s\""
                                .formatted(name.text()));
            }
        }
        return List.copyOf(names);
    }

    private static @Nullable AddressRange rangeOf(Deque<List<Token>> fields) {
        Token address = single(fields, "IP address specification");
        if (address.isKeyword("all")) {
            return null;
        }
        return address.text().contains("/")
                ? AddressRange.parse(address.text())
                : new AddressRange(
                        AddressRange.literal(address.text()),
                        AddressRange.literal(single(fields, "netmask specification").text()));
    }

    private static CertificateCheck checkOf(String option, HostRule.Type type, Method method) {
        CertificateCheck check =
                switch (option) {
                    case "clientcert=verify-ca" -> CertificateCheck.VERIFY_CA;
                    case "clientcert=verify-full" -> CertificateCheck.VERIFY_FULL;
                    default ->
                            throw new IllegalArgumentException(
                                    "option \"%s\" is not clientcert=verify-ca or clientcert=verify-full"
                                            .formatted(option));
                };
        if (type != HostRule.Type.HOSTSSL) {
            throw new IllegalArgumentException(
                    "clientcert can only be configured for \"hostssl\" rows");
        }
        if (method == Method.CERT && check != CertificateCheck.VERIFY_FULL) {
            throw new IllegalArgumentException(
                    "clientcert only accepts \"verify-full\" when using \"cert\" authentication");
        }
        return check;
    }

    private static <T extends Enum<T>> T constantOf(
            T[] constants, Deque<List<Token>> fields, String what) {
        String word = single(fields, what).text();
        List<String> known = new ArrayList<>();
        for (T constant : constants) {
            if (keyword(constant).equals(word)) {
                return constant;
            }
            known.add(keyword(constant));
        }
        throw new IllegalArgumentException(
                "%s \"%s\" is not one of %s".formatted(what, word, String.join(", ", known)));
    }

    private static Token single(Deque<List<Token>> fields, String what) {
        List<Token> field = take(fields, what);
        if (field.size() > 1) {
            throw new IllegalArgumentException("multiple values specified for " + what);
        }
        return field.getFirst();
    }

    private static List<Token> take(Deque<List<Token>> fields, String what) {
        if (fields.isEmpty()) {
            throw new IllegalArgumentException("end-of-line before " + what);
        }
        return fields.removeFirst();
    }
}
