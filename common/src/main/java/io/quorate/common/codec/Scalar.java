package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;

/// The types that [ByteWriter] and [ByteReader] encode directly.
enum Scalar implements Codec<Object> {
    BOOLEAN("Boolean"),
    BYTE("Byte"),
    INT("Int"),
    VAR_INT("VarInt"),
    LONG("Long"),
    VAR_LONG("VarLong"),
    DOUBLE("Double"),
    STRING("String"),
    BYTES("Bytes");

    /// Follows `put` and `get` in the names of the writer's and the reader's methods.
    final String methodSuffix;

    Scalar(String methodSuffix) {
        this.methodSuffix = methodSuffix;
    }

    @Override
    public void write(Object value, ByteWriter out) {
        switch (this) {
            case BOOLEAN -> out.putBoolean((Boolean) value);
            case BYTE -> out.putByte((Integer) value);
            case INT -> out.putInt((Integer) value);
            case VAR_INT -> out.putVarInt((Integer) value);
            case LONG -> out.putLong((Long) value);
            case VAR_LONG -> out.putVarLong((Long) value);
            case DOUBLE -> out.putDouble((Double) value);
            case STRING -> out.putString((String) value);
            case BYTES -> out.putBytes((ByteSlice) value);
        }
    }

    @Override
    public Object read(ByteReader in) {
        return switch (this) {
            case BOOLEAN -> in.getBoolean();
            case BYTE -> in.getByte();
            case INT -> in.getInt();
            case VAR_INT -> in.getVarInt();
            case LONG -> in.getLong();
            case VAR_LONG -> in.getVarLong();
            case DOUBLE -> in.getDouble();
            case STRING -> in.getString();
            case BYTES -> in.getBytes();
        };
    }
}
