package io.quorate.sql.textsearch.token;

import static io.quorate.sql.textsearch.token.Source.NONE;

import org.jspecify.annotations.Nullable;

/// Recognizes host names, e-mail addresses and the paths of URLs.
///
/// ```
/// name  = label { ("." | "-" | "_") label }      a label is ASCII letters and digits
/// host  = name "." 2*letter [ ":" digits ]
/// email = name "@" host
/// ```
final class Addresses {
    private final Source source;

    /// No address starts before this offset. It keeps `a_b_c_…` from being scanned once per label.
    private int noneBefore;

    record Address(TokenType type, int end) {}

    /// @param hostEnd of the longest prefix that is a host; `NONE` if there is none
    private record Name(int end, int hostEnd) {}

    Addresses(Source source) {
        this.source = source;
    }

    /// The e-mail address or else the host that starts with the label at `start`.
    @Nullable Address at(int start) {
        if (start < noneBefore) {
            return null;
        }
        Name name = name(start);
        int emailEnd = emailEnd(name.end());
        if (emailEnd != NONE) {
            return new Address(TokenType.EMAIL, emailEnd);
        }
        if (name.hostEnd() != NONE) {
            return new Address(TokenType.HOST, name.hostEnd());
        }
        noneBefore = name.end();
        return null;
    }

    /// The end of `@` and a host.
    int emailEnd(int at) {
        if (source.at(at) != '@' || !Characters.isAsciiLetterOrDigit(source.at(at + 1))) {
            return NONE;
        }
        int digitsEnd = source.skipDigits(at + 1);
        boolean isNumber = digitsEnd > at + 1 && source.skipExponent(digitsEnd) > digitsEnd;
        return isNumber ? NONE : name(at + 1).hostEnd();
    }

    /// The end of a slash and at least one character that a URL may contain.
    int urlPathEnd(int start) {
        if (source.at(start) != '/') {
            return NONE;
        }
        int end = source.skip(start + 1, c -> c > ' ' && c < 0x7F && "\"<>\\^`{|}".indexOf(c) < 0);
        return end > start + 1 ? end : NONE;
    }

    private Name name(int start) {
        int hostEnd = NONE;
        int end = source.skip(start, Characters::isAsciiLetterOrDigit);
        while (source.isOneOf(".-_", end) && Characters.isAsciiLetterOrDigit(source.at(end + 1))) {
            int label = end + 1;
            int lettersEnd = source.skip(label, Characters::isAsciiLetter);
            end = source.skip(lettersEnd, Characters::isAsciiLetterOrDigit);
            if (source.at(label - 1) == '.' && lettersEnd == end && end - label >= 2) {
                hostEnd = source.skipDigitsAfter(':', end);
            }
        }
        return new Name(end, hostEnd);
    }
}
