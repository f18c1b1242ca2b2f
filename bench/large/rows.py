"""Prints rows in COPY's text format: an ascending id, a scattered account, an amount and random text.

    rows.py ROWS BYTES_PER_ROW
"""

import base64
import random
import sys

BATCH = 10_000
NUMBER_BYTES = 20


def main() -> None:
    rows, width = int(sys.argv[1]), int(sys.argv[2]) - NUMBER_BYTES
    source = random.Random(rows)
    for first in range(1, rows + 1, BATCH):
        text = base64.b64encode(source.randbytes(BATCH * width * 3 // 4))
        ids = range(first, min(first + BATCH, rows + 1))
        lines = [
            b"%d\t%d\t%d\t%b\n" % (n, n * 2654435761 % 1000000007, n % 1000, text[at : at + width])
            for n, at in zip(ids, range(0, len(text), width))
        ]
        sys.stdout.buffer.write(b"".join(lines))


main()
