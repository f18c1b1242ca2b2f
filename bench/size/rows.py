"""Prints a psql script that copies a range of numbered rows with random keys into the table `item`.

    rows.py FIRST LAST ACCOUNTS BYTES_PER_ROW

The key of a row is the MD5 of its number, and its account is that number modulo ACCOUNTS.
"""

import base64
import hashlib
import random
import sys

ROWS_PER_COPY = 10_000
FIXED_BYTES = 16 + 8 + 8 + 4


def main() -> None:
    first, last, accounts, row_bytes = map(int, sys.argv[1:])
    width = row_bytes - FIXED_BYTES
    source = random.Random(first)
    out = sys.stdout.buffer
    for start in range(first, last + 1, ROWS_PER_COPY):
        numbers = range(start, min(start + ROWS_PER_COPY, last + 1))
        text = base64.b64encode(source.randbytes(len(numbers) * width * 3 // 4 + 3))
        out.write(b"copy item from stdin;\n")
        for place, number in enumerate(numbers):
            key = hashlib.md5(b"%d" % number).hexdigest().encode()
            note = text[place * width : (place + 1) * width]
            out.write(b"%b\t%d\t%d\t0\t%b\n" % (key, number % accounts, number * 2654435761 % 1000000007, note))
        out.write(b"\\.\n")


main()
