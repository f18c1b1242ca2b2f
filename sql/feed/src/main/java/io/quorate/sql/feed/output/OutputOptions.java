package io.quorate.sql.feed.output;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.parse.ast.Option;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The options of `pgoutput`.
///
/// `streaming` only permits a kind of message that is never due, since a transaction is logged when it commits.
public record OutputOptions(List<String> publications, boolean isBinary, boolean wantsMessages) {

    private static final Pattern NAME =
            Pattern.compile("\\s*+(?:\"((?:[^\"]++|\"\")++)\"|([^,\"\\s]++))\\s*+(,|$)");

    public static OutputOptions of(List<Option> options, PostgresVersion presented) {
        boolean hasParallel = presented.has(Difference.PARALLEL_STREAMING);
        int versionMax = hasParallel ? 4 : 3;
        int version = 0;
        List<String> publications = List.of();
        boolean isBinary = false;
        boolean streams = false;
        boolean wantsMessages = false;
        Set<String> seen = new HashSet<>();
        for (Option option : options) {
            if (!seen.add(option.name())) {
                throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR, "conflicting or redundant options");
            }
            switch (option.name()) {
                case "proto_version" -> {
                    if (!option.text().matches("[0-9]{1,9}")) {
                        throw invalid("invalid proto_version");
                    }
                    version = Integer.parseInt(option.text());
                }
                case "publication_names" -> publications = names(option.text());
                case "binary" -> isBinary = option.flag();
                case "streaming" ->
                        streams =
                                (hasParallel
                                                && option.value() != null
                                                && option.text().equalsIgnoreCase("parallel"))
                                        || option.flag();
                case String name when hasParallel && name.equals("origin") -> {
                    if (!option.text().equalsIgnoreCase("any")) {
                        throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "an origin other than \"any\" is not supported");
                    }
                }
                case "messages" -> wantsMessages = option.flag();
                case "two_phase" -> {
                    if (option.flag()) {
                        throw noTwoPhase();
                    }
                }
                default -> throw invalid("unrecognized pgoutput option: " + option.name());
            }
        }
        if (version < 1 || version > versionMax) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "client sent proto_version=%d but we only support protocol %s"
                            .formatted(
                                    version,
                                    version < 1 ? "1 or higher" : versionMax + " or lower"));
        }
        if (publications.isEmpty()) {
            throw invalid("publication_names parameter missing");
        }
        if (streams && version < 2) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "requested proto_version=1 does not support streaming, need 2 or higher");
        }
        return new OutputOptions(publications, isBinary, wantsMessages);
    }

    public static QuorateException noTwoPhase() {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "decoding of prepared transactions is not supported")
                .withHint("There is no PREPARE TRANSACTION. Leave two_phase off.");
    }

    private static List<String> names(String list) {
        Set<String> names = new LinkedHashSet<>();
        Matcher name = NAME.matcher(list);
        for (boolean hasMore = !list.isBlank(); hasMore; name.region(name.end(), list.length())) {
            if (!name.lookingAt()) {
                throw new QuorateException(
                        ErrorCode.INVALID_NAME, "invalid publication_names syntax");
            }
            names.add(
                    name.group(1) != null
                            ? name.group(1).replace("\"\"", "\"")
                            : name.group(2).toLowerCase(Locale.ROOT));
            hasMore = !name.group(3).isEmpty();
        }
        return List.copyOf(names);
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
