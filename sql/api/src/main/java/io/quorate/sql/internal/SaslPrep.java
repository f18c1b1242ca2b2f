package io.quorate.sql.internal;

import com.ongres.saslprep.SASLprep;
import com.ongres.stringprep.Tables;
import io.quorate.common.memory.StatementMemory;
import java.text.Normalizer;
import java.util.Arrays;

/// Prepares passwords for SCRAM (RFC 4013). A password that cannot be prepared is used as it is.
public final class SaslPrep {
    /// What a character takes in the copies that are made of a password.
    private static final long BYTES_PER_CHARACTER = 12;

    /// Normalization turns one character into at most so many.
    private static final long EXPANSION_MAX = 18;

    private SaslPrep() {}

    /// PostgreSQL and libpq turn a zero-width space into a blank, and check a password before they normalize it.
    public static String asPostgres(String password) {
        StatementMemory.need(
                BYTES_PER_CHARACTER
                        * password.chars().mapToLong(c -> c < 0x80 ? 1 : EXPANSION_MAX).sum());
        int[] mapped =
                password.codePoints()
                        .map(c -> Tables.prohibitionNonAsciiSpace(c) ? ' ' : c)
                        .filter(c -> !Tables.mapToNothing(c))
                        .toArray();
        if (mapped.length == 0
                || Arrays.stream(mapped).anyMatch(SaslPrep::isProhibited)
                || mixesDirections(mapped)) {
            return password;
        }
        return Normalizer.normalize(new String(mapped, 0, mapped.length), Normalizer.Form.NFKC);
    }

    /// As pgjdbc does.
    public static String byStandard(String password) {
        try {
            String prepared = new SASLprep().prepareStored(password);
            return prepared.isEmpty() ? password : prepared;
        } catch (IllegalArgumentException | IndexOutOfBoundsException prohibitedOrEmpty) {
            return password;
        }
    }

    private static boolean isProhibited(int c) {
        return Tables.unassignedCodePoints(c)
                || Tables.prohibitionAsciiControl(c)
                || Tables.prohibitionNonAsciiControl(c)
                || Tables.prohibitionPrivateUse(c)
                || Tables.prohibitionNonCharacterCodePoints(c)
                || Tables.prohibitionSurrogateCodes(c)
                || Tables.prohibitionInappropriatePlainText(c)
                || Tables.prohibitionInappropriateCanonicalRepresentation(c)
                || Tables.prohibitionChangeDisplayProperties(c)
                || Tables.prohibitionTaggingCharacters(c);
    }

    /// RFC 3454, section 6.
    private static boolean mixesDirections(int[] text) {
        return Arrays.stream(text).anyMatch(Tables::bidirectionalPropertyRorAL)
                && (Arrays.stream(text).anyMatch(Tables::bidirectionalPropertyL)
                        || !Tables.bidirectionalPropertyRorAL(text[0])
                        || !Tables.bidirectionalPropertyRorAL(text[text.length - 1]));
    }
}
