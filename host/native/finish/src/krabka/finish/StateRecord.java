package krabka.finish;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A record of a coordinator's internal topic. The key starts with a type, and the value with a version. */
final class StateRecord {
    final short type;
    final ByteBuffer key;
    /** Null in a tombstone. */
    final ByteBuffer value;
    final boolean isBeforeRestore;

    StateRecord(byte[] key, byte[] value, boolean isBeforeRestore) {
        this.key = ByteBuffer.wrap(key == null ? new byte[0] : key);
        this.type = this.key.getShort();
        this.value = value == null ? null : ByteBuffer.wrap(value);
        this.isBeforeRestore = isBeforeRestore;
    }

    String readKeyString() {
        byte[] bytes = new byte[Short.toUnsignedInt(key.getShort())];
        key.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    void readVersion(int highestKnown) {
        if (Short.toUnsignedInt(value.getShort()) > highestKnown) {
            throw new IllegalArgumentException("unknown version");
        }
    }

    int readVarint() {
        int number = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = value.get();
            number |= (next & 0x7f) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IllegalArgumentException("varint too long");
    }

    void skip(int bytes) {
        for (int left = bytes; left > 0; left--) {
            value.get();
        }
    }

    void skipTaggedFields() {
        for (int left = readVarint(); left > 0; left--) {
            readVarint();
            skip(readVarint());
        }
    }
}
