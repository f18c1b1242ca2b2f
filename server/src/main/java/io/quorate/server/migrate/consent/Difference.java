package io.quorate.server.migrate.consent;

import io.quorate.server.migrate.side.Checksum;
import java.util.List;

/// A difference between the definitions or roles of the two sides.
///
/// @param object the name by which it can be accepted
/// @param facts tell it from every other difference. Unlike the description they are complete, and so are never shown
/// @param isTolerable whether `finish` only warns of it if `verify` has never run
public record Difference(
        String object, String description, String facts, Kind kind, boolean isTolerable) {
    private static final int HASH_DIGITS = 12;

    public enum Kind {
        /// Any consent to its object covers it: a further plain index in the target, say, or a substitute for a refused object.
        HARMLESS,
        /// The operator seems to have meant it, as a grant that only the target has gained.
        INTENDED,
        /// The target lacks a change of the source.
        UNFOLLOWED
    }

    /// Returns the argument of `--accept` that covers this difference and no other.
    public String exactName() {
        return object + ":" + Checksum.of(List.of(facts)).substring(0, HASH_DIGITS);
    }

    /// Whether an argument of `--accept` is an object's name, or the [#exactName] of one of its differences.
    public static boolean isAbout(String argument, String object) {
        return argument.startsWith(object)
                && argument.substring(object.length())
                        .matches("(:\\p{XDigit}{%d})?".formatted(HASH_DIGITS));
    }
}
