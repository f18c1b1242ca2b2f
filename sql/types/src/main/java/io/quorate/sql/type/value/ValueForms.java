package io.quorate.sql.type.value;

import io.quorate.common.check.Check;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SnapshotTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.ValueForm;
import io.quorate.sql.type.embedding.VectorForm;
import io.quorate.sql.type.hstore.HstoreForm;
import io.quorate.sql.type.ltree.Lquery;
import io.quorate.sql.type.ltree.Ltree;
import io.quorate.sql.type.ltree.LtreeForm;
import io.quorate.sql.type.ltree.WordQuery;
import io.quorate.sql.type.network.InetForm;
import io.quorate.sql.type.network.MacAddressForm;
import io.quorate.sql.type.textsearch.TsQueryForm;
import io.quorate.sql.type.textsearch.TsVectorForm;
import java.util.Map;

/// The forms of each type of the kind [io.quorate.sql.type.TypeKind#CUSTOM].
public final class ValueForms {
    private static final Map<Integer, ValueForm<?>> FORMS =
            Map.ofEntries(
                    Map.entry(ExtensionTypes.LTREE.oid(), new LtreeForm<>(Ltree::parse)),
                    Map.entry(ExtensionTypes.LQUERY.oid(), new LtreeForm<>(Lquery::parse)),
                    Map.entry(ExtensionTypes.LTXTQUERY.oid(), new LtreeForm<>(WordQuery::ofLabels)),
                    Map.entry(
                            ExtensionTypes.QUERY_INT.oid(), new LtreeForm<>(WordQuery::ofIntegers)),
                    Map.entry(ExtensionTypes.HSTORE.oid(), new HstoreForm()),
                    Map.entry(ExtensionTypes.VECTOR.oid(), new VectorForm(ExtensionTypes.VECTOR)),
                    Map.entry(ExtensionTypes.HALFVEC.oid(), new VectorForm(ExtensionTypes.HALFVEC)),
                    Map.entry(SqlType.XML.oid(), new XmlForm()),
                    Map.entry(SqlType.ACLITEM.oid(), new AclItemForm()),
                    Map.entry(TextSearchTypes.TSVECTOR.oid(), new TsVectorForm()),
                    Map.entry(TextSearchTypes.TSQUERY.oid(), new TsQueryForm()),
                    Map.entry(SnapshotTypes.PG_SNAPSHOT.oid(), new XidSnapshotForm()),
                    Map.entry(SnapshotTypes.TXID_SNAPSHOT.oid(), new XidSnapshotForm()),
                    Map.entry(SqlType.TID.oid(), new TidForm()),
                    Map.entry(NetworkTypes.INET.oid(), new InetForm(NetworkTypes.INET)),
                    Map.entry(NetworkTypes.CIDR.oid(), new InetForm(NetworkTypes.CIDR)),
                    Map.entry(NetworkTypes.MACADDR.oid(), new MacAddressForm(NetworkTypes.MACADDR)),
                    Map.entry(
                            NetworkTypes.MACADDR8.oid(),
                            new MacAddressForm(NetworkTypes.MACADDR8)));

    private ValueForms() {}

    @SuppressWarnings("unchecked")
    public static ValueForm<Object> of(SqlType type) {
        return (ValueForm<Object>)
                Check.present(FORMS.get(type.oid()), "the type has its forms: " + type.name());
    }
}
