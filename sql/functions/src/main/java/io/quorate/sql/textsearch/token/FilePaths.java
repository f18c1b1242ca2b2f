package io.quorate.sql.textsearch.token;

import static io.quorate.sql.textsearch.token.Source.NONE;

/// Recognizes file names: segments between slashes, up to the last that is a name or `..`.
///
/// ```
/// segment = ".." | [ "." | "~" ] name | "." | "~"
/// name    = start { start | "-" | "." start }     start is an ASCII letter, a digit or "_"
/// ```
record FilePaths(Source source) {
    /// The end of a path that starts with `/`, `~` or `.`. A hidden file alone, such as `.profile`, is none.
    int end(int start) {
        return switch (source.at(start)) {
            case '/' -> segmentsEnd(start + 1);
            case '.' -> startsName(source.at(start + 1)) ? NONE : segmentsEnd(start);
            default -> segmentsEnd(start);
        };
    }

    /// The end of a path that continues a word with an extension or a slash.
    int endAfterWord(int wordEnd) {
        int end = hasExtension(wordEnd) ? nameEnd(wordEnd) : wordEnd;
        int longest = source.at(end) == '/' ? Math.max(end, segmentsEnd(end + 1)) : end;
        return longest > wordEnd ? longest : NONE;
    }

    private int segmentsEnd(int start) {
        int longest = NONE;
        int segment = start;
        while (true) {
            int end = source.isOneOf(".~", segment) ? segment + 1 : segment;
            if (source.has("..", segment)) {
                end = segment + 2;
                int next = source.at(end);
                if (next == '/' || next == Source.END || Characters.isSpace(next)) {
                    longest = end;
                }
            } else if (startsName(source.at(end))) {
                end = nameEnd(end);
                longest = end;
            }
            if (end == segment || source.at(end) != '/') {
                return longest;
            }
            segment = end + 1;
        }
    }

    private int nameEnd(int start) {
        int end = start;
        while (startsName(source.at(end)) || source.at(end) == '-' || hasExtension(end)) {
            end++;
        }
        return end;
    }

    private boolean hasExtension(int offset) {
        return source.at(offset) == '.' && startsName(source.at(offset + 1));
    }

    private static boolean startsName(int c) {
        return Characters.isAsciiLetterOrDigit(c) || c == '_';
    }
}
