package io.quorate.sql.session.plancache;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Characters to look something up by. One belongs to a [StatementText], which writes into it anew for
/// every text; maps hold copies.
final class TextKey {
    char[] characters;
    int length;
    int hash;

    TextKey(int most) {
        characters = new char[most];
    }

    private TextKey(TextKey other) {
        characters = Arrays.copyOf(other.characters, other.length);
        length = other.length;
        hash = other.hash;
    }

    /// Makes it empty.
    void clear() {
        length = 0;
    }

    /// Adds a text and its end, which makes a list of them unlike any other list.
    void add(char[] source, int start, int end) {
        int behind = length + end - start + 1;
        if (behind > characters.length) {
            characters = Arrays.copyOf(characters, 2 * behind);
        }
        System.arraycopy(source, start, characters, length, end - start);
        characters[behind - 1] = (char) (end - start);
        length = behind;
    }

    /// To be called when it is complete. The hash is that of the characters as String has it, made four of them
    /// at a time.
    void close() {
        int sum = 0;
        int i = 0;
        for (; i + 3 < length; i += 4) {
            sum =
                    923521 * sum
                            + 29791 * characters[i]
                            + 961 * characters[i + 1]
                            + 31 * characters[i + 2]
                            + characters[i + 3];
        }
        for (; i < length; i++) {
            sum = 31 * sum + characters[i];
        }
        hash = sum;
    }

    TextKey copy() {
        return new TextKey(this);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TextKey key
                && hash == key.hash
                && Arrays.equals(characters, 0, length, key.characters, 0, key.length);
    }
}
