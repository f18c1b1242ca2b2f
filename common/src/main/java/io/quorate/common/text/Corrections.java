package io.quorate.common.text;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/// Where PostgreSQL maps an encoding otherwise than the JDK's charset does.
///
/// @param characters the character of a code
/// @param codes the code of a character
/// @param isUnassigned whether a code that the JDK maps has no character
record Corrections(
        Map<Integer, Integer> characters, Map<Integer, Integer> codes, IntPredicate isUnassigned) {
    static final Corrections NONE = of("", _ -> false);

    /// PostgreSQL takes Microsoft's characters, and lacks the second copy of IBM's extensions.
    static final Corrections EUC_JP =
            of(
                    "a1bd=2015 a1c1=ff5e a1c2=2225 a1dd=ff0d a1f1=ffe0 a1f2=ffe1 a2cc=ffe2 8fa2c3=ffe4 8fa2c3<a6 ade2=2116",
                    code -> code == 0x8fa2b7 || (code >= 0xf9a1 && code <= 0xfcfe));

    /// PostgreSQL writes IBM's copy of a duplicate character.
    static final Corrections SJIS =
            of(
                    """
                    fa4a=2160 fa4b=2161 fa4c=2162 fa4d=2163 fa4e=2164 fa4f=2165 fa50=2166 fa51=2167
                    fa52=2168 fa53=2169 fa58=3231 fa59=2116 fa5a=2121
                    5c<a5 7e<203e 8160<301c 8161<2016 817c<2212 8191<a2 8192<a3 81ca<ac
                    """,
                    _ -> false);

    /// PostgreSQL has seven characters of the ETEN extension. It reads the unassigned codes as
    /// U+FFFD, which would lose them.
    static final Corrections BIG5 =
            of(
                    "f9d6=7881 f9d7=92b9 f9d8=88cf f9d9=58bb f9da=6052 f9db=7ca7 f9dc=5afa",
                    code ->
                            switch (code) {
                                case 0xa15a, 0xa1fe, 0xa240, 0xa2cc, 0xa2ce -> true;
                                default -> false;
                            });

    static final Corrections GBK = of("80<20ac", _ -> false);
    static final Corrections UHC = of("a2e8=327e", _ -> false);

    /// PostgreSQL follows the edition of 2000, and the JDK that of 2022.
    static final Corrections GB18030 =
            of(
                    """
                    a6d9=e78d a6da=e78e a6db=e78f a6dc=e790 a6dd=e791 a6de=e792 a6df=e793 a6ec=e794
                    a6ed=e795 a6f3=e796 a8bc=e7c7 fe59=e81e fe61=e826 fe66=e82b fe67=e82c fe6d=e832
                    fe7e=e843 fe90=e854 fea0=e864 8135f437=1e3f 82359037=9fb4 82359038=9fb5
                    82359039=9fb6 82359130=9fb7 82359131=9fb8 82359132=9fb9 82359133=9fba
                    82359134=9fbb 84318236=fe10 84318237=fe11 84318238=fe12 84318239=fe13
                    84318330=fe14 84318331=fe15 84318332=fe16 84318333=fe17 84318334=fe18
                    84318335=fe19
                    """,
                    _ -> false);

    /// @param pairs in hexadecimal: `code=character` holds both ways, `code<character` for output
    private static Corrections of(String pairs, IntPredicate isUnassigned) {
        Map<Integer, Integer> characters = new HashMap<>();
        Map<Integer, Integer> codes = new HashMap<>();
        for (String pair : pairs.split("\\s+", -1)) {
            if (!pair.isEmpty()) {
                String[] sides = pair.split("[=<]", 2);
                int code = Integer.parseUnsignedInt(sides[0], 16);
                int character = Integer.parseInt(sides[1], 16);
                codes.put(character, code);
                if (pair.contains("=")) {
                    characters.put(code, character);
                }
            }
        }
        return new Corrections(Map.copyOf(characters), Map.copyOf(codes), isUnassigned);
    }
}
