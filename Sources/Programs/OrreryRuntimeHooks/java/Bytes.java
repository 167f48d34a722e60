package orrery.hooks;

import java.util.Arrays;

/** Big-endian bytes with a position; cheaper in the interpreter than the JDK's buffers and streams. */
final class Bytes {
  byte[] data;
  int position;

  Bytes(byte[] data, int position) {
    this.data = data;
    this.position = position;
  }

  int get(int at, int size) {
    int value = 0;
    while (size-- > 0) value = value << 8 | data[at++] & 0xff;
    return value;
  }

  void set(int at, int size, int value) {
    for (; size-- > 0; value >>= 8) data[at + size] = (byte) value;
  }

  int read(int size) {
    return get(skip(size), size);
  }

  /** Returns the position before. */
  int skip(int size) {
    position += size;
    return position - size;
  }

  Bytes write(int size, int value) {
    reserve(size);
    set(skip(size), size, value);
    return this;
  }

  void append(byte[] source, int start, int end) {
    reserve(end - start);
    System.arraycopy(source, start, data, skip(end - start), end - start);
  }

  /** Ends an attribute whose length stands at some position. */
  void setLength(int at) {
    set(at, 4, position - at - 4);
  }

  private void reserve(int size) {
    if (position + size > data.length) data = Arrays.copyOf(data, 2 * (position + size));
  }
}
