package io.quorate.sql.type.collation;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.CollationElementIterator;
import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RawCollationKey;
import com.ibm.icu.text.RuleBasedCollator;
import com.ibm.icu.util.ULocale;
import com.ibm.icu.util.VersionInfo;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.StringTypes;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The order and case mapping of one ICU locale. Its data is loaded on first use. Thread-safe.
public final class IcuLocale {
    /// Sort keys of different versions cannot be compared.
    public static final String VERSION =
            VersionInfo.ICU_VERSION.getMajor() + "." + VersionInfo.ICU_VERSION.getMinor();

    /// One call of ICU cannot be cancelled, and takes quadratic time in a run of combining marks.
    private static final int LENGTH_MAX = 8 << 20;

    private static final int MARKS_MAX = 1_000;

    /// A character has up to 31 collation elements: a ligature has those of all its letters.
    private static final int ELEMENTS_MAX = 2 * LENGTH_MAX;

    /// Marks the second half of a collation element that ICU's iterator returns in two.
    private static final int CONTINUATION = 0xc0;

    /// What a character or a collation element takes at most while a text is mapped or its key is built.
    private static final long BYTES_PER_ELEMENT = 16;

    /// Tailoring rules follow this in a locale's name. PostgreSQL 15's catalogs have no column for them, and so they
    /// survive a dump.
    public static final String RULES = ";rules=";

    /// The languages whose case mapping differs from the root locale's.
    private static final Set<String> OWN_CASE_MAPPING = Set.of("tr", "az", "lt");

    /// How a locale is named and compares.
    public enum Kind {
        /// Strings are equal only if their bytes are.
        DETERMINISTIC,
        /// Strings are equal if the locale ranks them equal.
        NONDETERMINISTIC,
        /// Deterministic, with a name of the C library, but ICU's order and character classes.
        LIBC,
        /// As [#LIBC], with the GNU C library's character classes and [order of punctuation][GlibcOrder].
        GLIBC
    }

    private final String name;
    private final Kind kind;
    private volatile @Nullable ULocale resolved;
    private volatile @Nullable Collator prototype;
    private volatile @Nullable GlibcOrder glibcOrder;

    /// A frozen collator locks for each call, so each thread takes a clone and leaves it here for the next.
    private final AtomicReference<@Nullable Collator> spare = new AtomicReference<>();

    /// @param name a BCP 47 tag such as `de-u-co-phonebk`, or an ICU locale id such as `de@collation=phonebook`
    public IcuLocale(String name) {
        this(name, Kind.DETERMINISTIC);
    }

    public IcuLocale(String name, Kind kind) {
        this.name = name;
        this.kind = kind;
    }

    /// The inverse of [#encoded].
    public static IcuLocale decode(String encoded) {
        int end = encoded.indexOf(0);
        return end < 0
                ? new IcuLocale(encoded)
                : new IcuLocale(
                        encoded.substring(0, end), Kind.valueOf(encoded.substring(end + 1)));
    }

    /// The form in descriptors and plans: the name, then a zero and the kind unless that is DETERMINISTIC.
    public String encoded() {
        return kind == Kind.DETERMINISTIC ? name : name + '\0' + kind;
    }

    public boolean isDeterministic() {
        return kind != Kind.NONDETERMINISTIC;
    }

    public boolean isLibc() {
        return kind == Kind.LIBC || followsGlibc();
    }

    public boolean followsGlibc() {
        return kind == Kind.GLIBC;
    }

    /// Whether release 0.4.0 or a later one added this kind of locale.
    public boolean isExtended() {
        return kind != Kind.DETERMINISTIC || name.contains(RULES);
    }

    /// Whether case is mapped character by character, as the C library does.
    public boolean hasSimpleCaseMapping() {
        return isLibc() && !hasOwnCaseMapping();
    }

    public boolean hasOwnCaseMapping() {
        return OWN_CASE_MAPPING.contains(resolved().getLanguage());
    }

    /// The BCP 47 tag of the ICU locale behind the name.
    public String tag() {
        return resolved().toLanguageTag();
    }

    public String name() {
        return name;
    }

    /// Throws 22023 if ICU refuses the locale's keywords. An unknown language has the root order.
    public void requireValid() {
        prototype();
    }

    /// Appends bytes that sort as the text does. The last is zero, and no other is.
    public void writeSortKey(String text, ByteWriter out) {
        requireWithinLimits(text);
        Collator collator = borrow();
        reserveKey(text, (RuleBasedCollator) collator);
        GlibcOrder order = glibcOrder();
        RawCollationKey key = collator.getRawCollationKey(order.prepare(text), null);
        out.putRaw(key.bytes, 0, key.size - 1);
        order.writeLastLevel(text, out);
        out.putByte(0);
        giveBack(collator, text.length());
    }

    /// Texts that the locale ranks equal are ordered by code point, if it is deterministic.
    public int compare(String left, String right) {
        // ICU's own comparison disagrees with its keys about an accent before `ß`.
        int order = sortKey(left).compareTo(sortKey(right));
        return order != 0 || !isDeterministic() ? order : StringTypes.compare(left, right);
    }

    private ByteSlice sortKey(String text) {
        ByteWriter out = new ByteWriter(64);
        writeSortKey(text, out);
        return out.intoSlice();
    }

    public String upper(String text) {
        requireWithinLimits(text);
        if (mapsAsAscii(text)) {
            return text.toUpperCase(Locale.ROOT);
        }
        return hasSimpleCaseMapping()
                ? mapped(text, UCharacter::toUpperCase)
                : UCharacter.toUpperCase(resolved(), text);
    }

    public String lower(String text) {
        requireWithinLimits(text);
        if (mapsAsAscii(text)) {
            return text.toLowerCase(Locale.ROOT);
        }
        return hasSimpleCaseMapping()
                ? mapped(text, UCharacter::toLowerCase)
                : UCharacter.toLowerCase(resolved(), text);
    }

    public String title(String text) {
        requireWithinLimits(text);
        return UCharacter.toTitleCase(resolved(), text, null);
    }

    private static String mapped(String text, IntUnaryOperator mapping) {
        int[] points = text.codePoints().map(mapping).toArray();
        return new String(points, 0, points.length);
    }

    private boolean mapsAsAscii(String text) {
        return CaseMapping.isAscii(text) && !hasOwnCaseMapping();
    }

    private GlibcOrder glibcOrder() {
        GlibcOrder known = glibcOrder;
        if (known == null) {
            known = followsGlibc() ? GlibcOrder.of(resolved().getLanguage()) : GlibcOrder.NONE;
            glibcOrder = known;
        }
        return known;
    }

    private ULocale resolved() {
        ULocale known = resolved;
        if (known == null) {
            int rules = name.indexOf(RULES);
            known =
                    isLibc()
                            ? Objects.requireNonNullElse(
                                    LibcLocales.counterpart(name), ULocale.ROOT)
                            : new ULocale(rules < 0 ? name : name.substring(0, rules));
            resolved = known;
        }
        return known;
    }

    private Collator borrow() {
        Collator collator = spare.getAndSet(null);
        return collator == null ? prototype().cloneAsThawed() : collator;
    }

    /// A collator keeps its last text and buffers of that size, so one that saw a long text is dropped.
    private void giveBack(Collator collator, int length) {
        if (length < StatementMemory.LARGE_BYTES) {
            spare.set(collator);
        }
    }

    private Collator prototype() {
        Collator known = prototype;
        if (known == null) {
            try {
                known = open().freeze();
            } catch (IllegalArgumentException | UnsupportedOperationException refused) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "could not open collator for locale \"%s\": %s"
                                .formatted(name, refused.getMessage()));
            }
            prototype = known;
        }
        return known;
    }

    private Collator open() {
        RuleBasedCollator base = (RuleBasedCollator) Collator.getInstance(resolved());
        int rules = name.indexOf(RULES);
        if (rules < 0) {
            glibcOrder().configure(base);
            return base;
        }
        try {
            return new RuleBasedCollator(base.getRules() + name.substring(rules + RULES.length()));
        } catch (Exception invalid) {
            // The constructor declares no narrower exception.
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    private static void requireWithinLimits(String text) {
        if (text.length() <= MARKS_MAX) {
            return;
        }
        if (text.length() > LENGTH_MAX) {
            throw beyondLimit("has more than " + LENGTH_MAX + " characters");
        }
        StatementMemory.need(BYTES_PER_ELEMENT * text.length());
        int marks = 0;
        for (int i = 0; i < text.length(); ) {
            int point = text.codePointAt(i);
            i += Character.charCount(point);
            marks = isMark(point) ? marks + 1 : 0;
            if (marks > MARKS_MAX) {
                throw beyondLimit("has more than " + MARKS_MAX + " combining marks in a row");
            }
        }
    }

    /// Counts the memory for the key of a text that may have more collation elements than characters.
    private void reserveKey(String text, RuleBasedCollator collator) {
        if (text.length() <= MARKS_MAX || (CaseMapping.isAscii(text) && !name.contains(RULES))) {
            return;
        }
        CollationElementIterator elements = collator.getCollationElementIterator(text);
        int count = 0;
        for (int each = elements.next();
                each != CollationElementIterator.NULLORDER;
                each = elements.next()) {
            Cancellation.step();
            if ((each & CONTINUATION) != CONTINUATION && ++count > ELEMENTS_MAX) {
                throw beyondLimit("expands to more than " + ELEMENTS_MAX + " letters and accents");
            }
        }
        StatementMemory.need(BYTES_PER_ELEMENT * count);
    }

    private static boolean isMark(int point) {
        int category = Character.getType(point);
        return category == Character.NON_SPACING_MARK
                || category == Character.COMBINING_SPACING_MARK;
    }

    private static QuorateException beyondLimit(String reason) {
        return new QuorateException(
                        ErrorCode.PROGRAM_LIMIT_EXCEEDED, "a text under an ICU collation " + reason)
                .withHint("Use COLLATE \"C\", or a prefix of the text.");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IcuLocale that && name.equals(that.name) && kind == that.kind;
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return isDeterministic() ? name : name + " nondeterministic";
    }
}
