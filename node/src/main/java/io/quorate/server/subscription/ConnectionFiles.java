package io.quorate.server.subscription;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.sql.internal.replication.DriverOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads libpq's service file and password file. Errors quote no content, since that holds passwords.
public final class ConnectionFiles {
    private static final Logger log = LoggerFactory.getLogger(ConnectionFiles.class);
    private static final long FILE_BYTES_MAX = 1 << 20;
    private static final String FIELD = "((?:[^:\\\\]++|\\\\.)*+)";

    /// `host:port:database:user:password`.
    private static final Pattern PASSWORD_LINE =
            Pattern.compile(FIELD + (":" + FIELD).repeat(4), Pattern.DOTALL);

    /// Stands for bytes that are not UTF-8. No valid text decodes to a lone surrogate.
    private static final String MALFORMED = "\uD800";

    private ConnectionFiles() {}

    /// Replaces the options `service` and `passfile` by what their files say. Options that are given take precedence.
    ///
    /// @param environment may name the service file in `PGSERVICEFILE`
    public static ConnectionString resolve(
            ConnectionString given, Map<String, String> environment) {
        return resolve(given, environment, Map.of());
    }

    /// @param defaults the options that apply if neither the string nor its service has them
    public static ConnectionString resolve(
            ConnectionString given, Map<String, String> environment, Map<String, String> defaults) {
        Map<String, String> options = new LinkedHashMap<>(given.options());
        try {
            String service = options.remove("service");
            if (service != null) {
                String file =
                        environment.getOrDefault(
                                "PGSERVICEFILE",
                                System.getProperty("user.home") + "/.pg_service.conf");
                ConnectionString.of(service(service, Path.of(file)))
                        .options()
                        .forEach(options::putIfAbsent);
            }
            defaults.forEach(options::putIfAbsent);
            String passwords = options.remove("passfile");
            if (passwords != null && !options.containsKey("password")) {
                passwordIfUsable(new ConnectionString(options), Path.of(passwords))
                        .ifPresent(found -> options.put("password", found));
            }
        } catch (IOException unreadable) {
            throw failure("could not read a file of the connection: " + unreadable);
        }
        return new ConnectionString(options);
    }

    private static Map<String, String> service(String name, Path file) throws IOException {
        List<String> lines = lines(file).stream().map(String::strip).toList();
        int header = lines.indexOf("[" + name + "]");
        if (header < 0) {
            throw failure("service \"%s\" is not defined in %s".formatted(name, file));
        }
        Map<String, String> options = new LinkedHashMap<>();
        for (int at = header + 1; at < lines.size() && !lines.get(at).startsWith("["); at++) {
            String line = lines.get(at);
            if (!line.isEmpty() && !line.startsWith("#")) {
                String[] pair = line.split("=", 2);
                if (pair.length < 2 || pair[0].equals("service") || isMalformed(line)) {
                    throw failure("line %d of %s is not valid".formatted(at + 1, file));
                }
                options.putIfAbsent(pair[0], pair[1]);
            }
        }
        return options;
    }

    /// Looks up the password. As in libpq, the login goes on without a file that cannot be used,
    /// since the server may need no password. Only a missing file causes no warning.
    private static Optional<String> passwordIfUsable(ConnectionString target, Path file) {
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        try {
            return password(target, file);
        } catch (IOException unusable) {
            log.warn("the password file is ignored file={} reason={}", file, unusable.toString());
            return Optional.empty();
        }
    }

    /// The driver sends one password to all servers, so the file must give each the same.
    private static Optional<String> password(ConnectionString target, Path file)
            throws IOException {
        List<String> lines = lines(file);
        if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
                && !PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                        .endsWith("------")) {
            throw new IOException("it is open to other users; give it the mode 0600");
        }
        String user = DriverOptions.properties(target).getProperty("user");
        String database = target.options().getOrDefault("dbname", user);
        List<String> addresses = target.addresses();
        List<String> hosts = target.hostNames();
        List<Optional<String>> found = new ArrayList<>();
        for (int server = 0; server < hosts.size(); server++) {
            String port = addresses.get(server).replaceFirst(".*:", "");
            found.add(firstPassword(lines, List.of(hosts.get(server), port, database, user)));
        }
        if (found.stream().distinct().count() > 1) {
            throw new IOException("it must give all hosts the same password");
        }
        if (found.getFirst().filter(ConnectionFiles::isMalformed).isPresent()) {
            throw new IOException("the password is not in UTF-8");
        }
        return found.getFirst();
    }

    private static Optional<String> firstPassword(List<String> lines, List<String> key) {
        return lines.stream()
                .map(PASSWORD_LINE::matcher)
                .filter(Matcher::lookingAt)
                .filter(line ->
                        IntStream.range(0, key.size())
                                .allMatch(field -> matches(line.group(field + 1), key.get(field))))
                .map(line -> unescaped(line.group(key.size() + 1)))
                .findFirst();
    }

    private static boolean matches(String field, String wanted) {
        return field.equals("*") || unescaped(field).equals(wanted);
    }

    private static String unescaped(String field) {
        return field.replaceAll("(?s)\\\\(.)", "$1");
    }

    private static boolean isMalformed(String text) {
        return text.codePoints().anyMatch(each -> each == MALFORMED.charAt(0));
    }

    /// Reads a file as UTF-8. As in libpq, comments and unused lines may have any bytes.
    private static List<String> lines(Path file) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX || !Files.isRegularFile(file)) {
            throw new IOException(
                    file + " is not a regular file of at most " + FILE_BYTES_MAX + " bytes");
        }
        return StandardCharsets.UTF_8
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .replaceWith(MALFORMED)
                .decode(ByteBuffer.wrap(Files.readAllBytes(file)))
                .toString()
                .lines()
                .toList();
    }

    private static QuorateException failure(String message) {
        return new QuorateException(ErrorCode.CONNECTION_FAILURE, message);
    }
}
