package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.StoredQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The [RowSecurity] of a table.
final class RowSecurityCodec {
    private static final List<PolicyDescriptor.Command> COMMANDS =
            List.of(PolicyDescriptor.Command.values());

    private RowSecurityCodec() {}

    static void write(RowSecurity security, ByteWriter out) {
        out.putBoolean(security.isEnabled());
        out.putBoolean(security.isForced());
        DescriptorCodec.writeList(security.policies(), out, RowSecurityCodec::writePolicy);
    }

    static RowSecurity read(ByteReader in) {
        return new RowSecurity(
                in.getBoolean(),
                in.getBoolean(),
                DescriptorCodec.readList(in, RowSecurityCodec::readPolicy));
    }

    private static void writePolicy(PolicyDescriptor policy, ByteWriter out) {
        out.putVarLong(policy.oid());
        out.putString(policy.name());
        out.putByte(COMMANDS.indexOf(policy.command()));
        out.putBoolean(policy.isPermissive());
        DescriptorCodec.writeList(policy.roles(), out, (role, to) -> to.putVarLong(role));
        writeCondition(policy.using(), out);
        writeCondition(policy.check(), out);
    }

    private static PolicyDescriptor readPolicy(ByteReader in) {
        return new PolicyDescriptor(
                in.getVarLong(),
                in.getString(),
                readCommand(in),
                in.getBoolean(),
                DescriptorCodec.readList(in, ByteReader::getVarLong),
                readCondition(in),
                readCondition(in));
    }

    private static PolicyDescriptor.Command readCommand(ByteReader in) {
        int code = in.getByte();
        if (code < 0 || code >= COMMANDS.size()) {
            throw new CorruptBytes("a policy for the command " + code);
        }
        return COMMANDS.get(code);
    }

    private static void writeCondition(@Nullable StoredQuery condition, ByteWriter out) {
        out.putBoolean(condition != null);
        if (condition != null) {
            StoredQueryCodec.write(condition, out);
        }
    }

    private static @Nullable StoredQuery readCondition(ByteReader in) {
        return in.getBoolean() ? StoredQueryCodec.read(in, DescriptorCodec.VERSION) : null;
    }
}
