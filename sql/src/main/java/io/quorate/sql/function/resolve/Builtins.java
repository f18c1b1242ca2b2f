package io.quorate.sql.function.resolve;

import io.quorate.sql.function.aggregate.Aggregates;
import io.quorate.sql.function.aggregate.Regressions;
import io.quorate.sql.function.array.ArrayFunctions;
import io.quorate.sql.function.array.SetFunctions;
import io.quorate.sql.function.crypto.CryptoFunctions;
import io.quorate.sql.function.datetime.DateTimeArithmetic;
import io.quorate.sql.function.datetime.DateTimeFields;
import io.quorate.sql.function.datetime.DateTimeFunctions;
import io.quorate.sql.function.datetime.ZonedTimeFunctions;
import io.quorate.sql.function.json.JsonAggregates;
import io.quorate.sql.function.json.JsonFields;
import io.quorate.sql.function.json.JsonFunctions;
import io.quorate.sql.function.json.JsonMaking;
import io.quorate.sql.function.json.JsonPathFunctions;
import io.quorate.sql.function.json.JsonTextFunctions;
import io.quorate.sql.function.math.BitFunctions;
import io.quorate.sql.function.math.DegreeFunctions;
import io.quorate.sql.function.math.FloatFunctions;
import io.quorate.sql.function.math.IntegerFunctions;
import io.quorate.sql.function.math.MoneyFunctions;
import io.quorate.sql.function.math.NumericFunctions;
import io.quorate.sql.function.math.UnsignedFunctions;
import io.quorate.sql.function.network.MacAddressFunctions;
import io.quorate.sql.function.network.NetworkFunctions;
import io.quorate.sql.function.range.RangeAggregates;
import io.quorate.sql.function.range.RangeFunctions;
import io.quorate.sql.function.range.RangeOperators;
import io.quorate.sql.function.regex.PatternFunctions;
import io.quorate.sql.function.regex.RegexSearches;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.function.system.CatalogCalls;
import io.quorate.sql.function.system.EnumFunctions;
import io.quorate.sql.function.system.Identifiers;
import io.quorate.sql.function.system.InformationFunctions;
import io.quorate.sql.function.system.ModifierFunctions;
import io.quorate.sql.function.system.SystemFunctions;
import io.quorate.sql.function.system.UuidFunctions;
import io.quorate.sql.function.text.BytesFunctions;
import io.quorate.sql.function.text.BytesParts;
import io.quorate.sql.function.text.CitextFunctions;
import io.quorate.sql.function.text.FormatFunctions;
import io.quorate.sql.function.text.TextFunctions;
import io.quorate.sql.function.text.TextShapes;

/// All families of built-in functions.
final class Builtins {
    private Builtins() {}

    static void register(Registry registry) {
        Comparisons.register(registry);
        IntegerFunctions.register(registry);
        FloatFunctions.register(registry);
        NumericFunctions.register(registry);
        TextFunctions.register(registry);
        TextShapes.register(registry);
        BytesFunctions.register(registry);
        BytesParts.register(registry);
        BitFunctions.register(registry);
        PatternFunctions.register(registry);
        RegexSearches.register(registry);
        CitextFunctions.register(registry);
        FormatFunctions.register(registry);
        Identifiers.register(registry);
        DegreeFunctions.register(registry);
        DateTimeArithmetic.register(registry);
        DateTimeFields.register(registry);
        DateTimeFunctions.register(registry);
        ZonedTimeFunctions.register(registry);
        ArrayFunctions.register(registry);
        SetFunctions.register(registry);
        NetworkFunctions.register(registry);
        MacAddressFunctions.register(registry);
        RangeFunctions.register(registry);
        RangeOperators.register(registry);
        RangeAggregates.register(registry);
        EnumFunctions.register(registry);
        JsonFunctions.register(registry);
        JsonTextFunctions.register(registry);
        JsonMaking.register(registry);
        JsonFields.register(registry);
        JsonPathFunctions.register(registry);
        SystemFunctions.register(registry);
        UuidFunctions.register(registry);
        CryptoFunctions.register(registry);
        InformationFunctions.register(registry);
        UnsignedFunctions.register(registry);
        MoneyFunctions.register(registry);
        CatalogCalls.register(registry);
        ModifierFunctions.register(registry);
        Aggregates.register(registry);
        JsonAggregates.register(registry);
        Regressions.register(registry);
    }
}
