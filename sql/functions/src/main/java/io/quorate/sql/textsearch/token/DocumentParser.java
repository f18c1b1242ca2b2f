package io.quorate.sql.textsearch.token;

import static io.quorate.sql.textsearch.token.Source.NONE;

import io.quorate.common.env.Cancellation;

/// A cursor over the tokens of a document. The first character selects the candidates, which are tried in a fixed order;
/// text that is none of them is blank. A hyphenated word or a URL is reported whole, and then again in parts.
public final class DocumentParser {
    private final Source source;
    private final Addresses addresses;
    private final FilePaths paths;
    private final Markup markup;

    private TokenType type = TokenType.BLANK;
    private int start;
    private int end;

    /// Of the last hyphenated word, with a hyphen that follows it and is no sign.
    private int hyphenatedEnd;

    /// Of the last URL and its host.
    private int urlEnd;

    private int urlHostEnd;

    /// What the characters of a word make of it.
    private enum Spelling {
        ASCII(TokenType.ASCIIWORD, TokenType.ASCIIHWORD, TokenType.HWORD_ASCIIPART),
        LETTERS(TokenType.WORD, TokenType.HWORD, TokenType.HWORD_PART),
        WITH_DIGITS(TokenType.NUMWORD, TokenType.NUMHWORD, TokenType.HWORD_NUMPART);

        final TokenType word;
        final TokenType hyphenated;
        final TokenType part;

        Spelling(TokenType word, TokenType hyphenated, TokenType part) {
            this.word = word;
            this.hyphenated = hyphenated;
            this.part = part;
        }
    }

    public DocumentParser(String document) {
        source = new Source(document);
        addresses = new Addresses(source);
        paths = new FilePaths(source);
        markup = new Markup(source);
    }

    /// Moves to the next token. False at the end of the document.
    public boolean next() {
        Cancellation.step();
        start = type.isCompound() ? start : end;
        int c = source.at(start);
        if (c == Source.END) {
            return false;
        }
        if (start < urlEnd) {
            return start < urlHostEnd
                    ? take(TokenType.HOST, urlHostEnd)
                    : take(TokenType.URL_PATH, urlEnd);
        }
        if (start < hyphenatedEnd) {
            return hyphenatedPart();
        }
        if (c == '<') {
            int tagEnd = markup.tagEnd(start);
            return tagEnd != Markup.CUT_OFF && (take(TokenType.TAG, tagEnd) || blank());
        }
        return (!markup.isInCode() && token(c)) || blank();
    }

    public TokenType type() {
        return type;
    }

    public String text() {
        return source.text().substring(start, end);
    }

    private boolean token(int c) {
        return switch (c) {
            case '+', '-' -> signedNumber();
            case '&' -> take(TokenType.ENTITY, markup.entityEnd(start));
            case '/', '~', '.' -> take(TokenType.FILE, paths.end(start));
            default -> Characters.isDigit(c) ? unsignedNumber() : Characters.isLetter(c) && word();
        };
    }

    private boolean signedNumber() {
        int integerEnd = source.skipDigits(start + 1);
        if (integerEnd == start + 1) {
            return false;
        }
        // A version has no sign.
        return versionEnd(integerEnd) != NONE
                ? take(TokenType.BLANK, start + 1)
                : real(integerEnd) || take(TokenType.INT, integerEnd);
    }

    private boolean unsignedNumber() {
        int integerEnd = source.skipDigits(start);
        if (source.skipExponent(integerEnd) > integerEnd) {
            return real(integerEnd);
        }
        if (Characters.continuesWord(source.at(integerEnd))) {
            return word();
        }
        return address(integerEnd)
                || take(TokenType.VERSION, versionEnd(integerEnd))
                || real(integerEnd)
                || (source.at(integerEnd) == '/' && file(integerEnd))
                || take(TokenType.UINT, integerEnd);
    }

    /// A number with a fraction or an exponent.
    private boolean real(int integerEnd) {
        int fractionEnd = source.skipDigitsAfter('.', integerEnd);
        int exponentEnd = source.skipExponent(fractionEnd);
        return exponentEnd > integerEnd
                && take(
                        exponentEnd > fractionEnd ? TokenType.SFLOAT : TokenType.FLOAT,
                        exponentEnd);
    }

    /// A version has at least three numbers.
    private int versionEnd(int integerEnd) {
        int numbers = 0;
        int last = NONE;
        for (int next = integerEnd; next > last; next = source.skipDigitsAfter('.', next)) {
            last = next;
            numbers++;
        }
        return numbers >= 3 ? last : NONE;
    }

    private boolean word() {
        int wordEnd = wordEnd(start);
        Spelling spelling = spelling(wordEnd);
        if (source.skip(start, Characters::isAsciiLetterOrDigit) == wordEnd && address(wordEnd)) {
            return true;
        }
        boolean isLonger =
                switch (spelling) {
                    case ASCII ->
                            source.has("://", wordEnd)
                                    ? take(TokenType.PROTOCOL, wordEnd + 3)
                                    : file(wordEnd);
                    case WITH_DIGITS ->
                            take(TokenType.EMAIL, addresses.emailEnd(wordEnd)) || file(wordEnd);
                    case LETTERS -> false;
                };
        return isLonger || hyphenated(wordEnd) || take(spelling.word, wordEnd);
    }

    private boolean address(int labelEnd) {
        Addresses.Address address = source.isOneOf(".-_@", labelEnd) ? addresses.at(start) : null;
        if (address == null) {
            return false;
        }
        int pathEnd = address.type() == TokenType.HOST ? addresses.urlPathEnd(address.end()) : NONE;
        if (pathEnd == NONE) {
            return take(address.type(), address.end());
        }
        urlHostEnd = address.end();
        urlEnd = pathEnd;
        return take(TokenType.URL, pathEnd);
    }

    private boolean file(int wordEnd) {
        return take(TokenType.FILE, paths.endAfterWord(wordEnd));
    }

    private boolean hyphenated(int firstEnd) {
        int last = firstEnd;
        while (source.at(last) == '-' && startsPart(last + 1)) {
            last = wordEnd(last + 1);
        }
        if (last == firstEnd) {
            return false;
        }
        boolean hasTrailer =
                source.at(last) == '-' && Characters.continuesWord(source.at(last + 1));
        hyphenatedEnd = hasTrailer ? last + 1 : last;
        return take(spelling(last).hyphenated, last);
    }

    /// A number is no part of a hyphenated word.
    private boolean startsPart(int offset) {
        int digitsEnd = source.skipDigits(offset);
        int c = source.at(digitsEnd);
        return digitsEnd > offset ? Characters.continuesWord(c) : Characters.isLetter(c);
    }

    private boolean hyphenatedPart() {
        int partEnd = wordEnd(start);
        return partEnd == start
                ? take(TokenType.BLANK, start + 1)
                : take(spelling(partEnd).part, partEnd);
    }

    private boolean blank() {
        int second = start + Character.charCount(source.at(start));
        return take(
                TokenType.BLANK,
                markup.isInCode()
                        ? source.skip(second, c -> c != '<')
                        : source.skip(
                                second,
                                c -> !Characters.isLetterOrDigit(c) && "<-+&/".indexOf(c) < 0));
    }

    private int wordEnd(int from) {
        return source.skip(from, Characters::continuesWord);
    }

    private Spelling spelling(int until) {
        Spelling spelling = Spelling.ASCII;
        for (int i = start; i < until; i++) {
            char c = source.text().charAt(i);
            if (Characters.isDigit(c)) {
                return Spelling.WITH_DIGITS;
            }
            spelling = c < 0x80 ? spelling : Spelling.LETTERS;
        }
        return spelling;
    }

    /// Makes a candidate the current token, unless its end is `NONE`.
    private boolean take(TokenType candidate, int candidateEnd) {
        if (candidateEnd == NONE) {
            return false;
        }
        type = candidate;
        end = candidateEnd;
        return true;
    }
}
