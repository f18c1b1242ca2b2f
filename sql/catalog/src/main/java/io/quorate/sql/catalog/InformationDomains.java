package io.quorate.sql.catalog;

import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The domains of `information_schema`. Every database has them, and no statement changes them.
public final class InformationDomains {
    static final String SCHEMA = "information_schema";

    public static final List<DomainType> ALL =
            List.of(
                    domain(
                            13_220,
                            "cardinal_number",
                            SqlType.INT4,
                            null,
                            new CheckDescriptor(
                                    13_221, "cardinal_number_domain_check", "value >= 0")),
                    domain(13_223, "character_data", SqlType.VARCHAR, null),
                    domain(13_225, "sql_identifier", SqlType.NAME, null),
                    domain(
                            13_231,
                            "time_stamp",
                            SqlType.TIMESTAMPTZ.withTypmod(2),
                            "CURRENT_TIMESTAMP(2)"),
                    domain(
                            13_233,
                            "yes_or_no",
                            SqlType.varchar(3),
                            null,
                            new CheckDescriptor(
                                    13_234, "yes_or_no_check", "value IN ('YES', 'NO')")));

    private InformationDomains() {}

    /// The domain that has the oid, or whose array type has it.
    static @Nullable DomainType owning(long oid) {
        for (DomainType domain : ALL) {
            if (domain.oid() == oid || domain.arrayOid() == oid) {
                return domain;
            }
        }
        return null;
    }

    public static @Nullable DomainType named(String name) {
        return ALL.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
    }

    private static DomainType domain(
            long oid,
            String name,
            SqlType base,
            @Nullable String defaultSql,
            CheckDescriptor... checks) {
        return new DomainType(
                oid,
                oid - 1,
                SCHEMA,
                name,
                base,
                false,
                defaultSql,
                List.of(checks),
                0,
                Collation.appliesTo(base) ? Collation.C : null);
    }
}
