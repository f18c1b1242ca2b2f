package io.quorate.sql.type.collation;

import com.ibm.icu.util.ULocale;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps the names of the C library's locales to ICU locales.
public final class LibcLocales {
    private static final Pattern BY_CODE_POINT = Pattern.compile("(?i)C|POSIX|(C\\.)?utf-?8");

    /// A language, then perhaps a territory, a character set and a modifier.
    private static final Pattern NAME =
            Pattern.compile("([\\p{L} ]+)(?:[_-]([\\p{L} ]+))?(?:\\.[\\w-]+)?(?:@(\\w+))?");

    private static final List<String> LANGUAGES = List.of(ULocale.getISOLanguages());
    private static final List<String> TERRITORIES = List.of(ULocale.getISOCountries());

    private LibcLocales() {}

    /// Whether it is `C`, `POSIX`, or the name of a locale in a known language.
    public static boolean isValid(String name) {
        return BY_CODE_POINT.matcher(name).matches() || counterpart(name) != null;
    }

    /// Whether the locale of a valid name has letters beyond ASCII, as all but `C` and `POSIX` do.
    public static boolean knowsUnicode(String name) {
        return !name.equalsIgnoreCase("C") && !name.equalsIgnoreCase("POSIX");
    }

    /// Whether it is a name such as `English_United States.1252` or `en-US`.
    public static boolean isOfWindows(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                && (Character.isUpperCase(name.charAt(0)) || name.startsWith("-", parts.end(1)))
                && counterpart(name) != null;
    }

    /// Returns the BCP 47 tag for the name of a locale in a known language.
    public static String tagOf(String name) {
        return Objects.requireNonNull(counterpart(name)).toLanguageTag();
    }

    /// The locale for a valid name; null for the order of code points.
    ///
    /// @param followsGlibc has no effect on the names of Windows, which begin with a capital letter
    public static @Nullable IcuLocale of(String name, boolean followsGlibc) {
        return name.isEmpty() || BY_CODE_POINT.matcher(name).matches()
                ? null
                : new IcuLocale(
                        name,
                        followsGlibc && Character.isLowerCase(name.charAt(0))
                                ? IcuLocale.Kind.GLIBC
                                : IcuLocale.Kind.LIBC);
    }

    /// Takes `en_US.UTF-8`, and Windows' `English_United States.1252`. Null for an unknown language or territory.
    static @Nullable ULocale counterpart(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        String language =
                code(
                        parts.group(1),
                        LANGUAGES,
                        code -> ULocale.getDisplayLanguage(code, ULocale.ENGLISH));
        String territory =
                parts.group(2) == null
                        ? ""
                        : code(
                                parts.group(2),
                                TERRITORIES,
                                code -> ULocale.getDisplayCountry("_" + code, ULocale.ENGLISH));
        return language == null || territory == null
                ? null
                : new ULocale.Builder()
                        .setLanguage(language)
                        .setScript("latin".equals(parts.group(3)) ? "Latn" : "")
                        .setRegion(territory)
                        .build();
    }

    private static @Nullable String code(
            String written, List<String> codes, UnaryOperator<String> englishName) {
        return codes.contains(written)
                ? written
                : codes.stream()
                        .filter(code -> englishName.apply(code).equals(written))
                        .findFirst()
                        .orElse(null);
    }
}
