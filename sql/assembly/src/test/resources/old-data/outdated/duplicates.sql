-- cluster version 5

SET extra_float_digits = -4;
CREATE SCHEMA "my app";
CREATE TABLE "my app".t (owner int, n real, k int UNIQUE);
CREATE UNIQUE INDEX u ON "my app".t (owner, (n::text)) WHERE n < 9;
INSERT INTO "my app".t VALUES (1, 1.125), (1, 2.2345678), (NULL, 3), (NULL, 3), (1, 9), (1, 9);
RESET extra_float_digits;
INSERT INTO "my app".t VALUES (1, 1.125);
ALTER TABLE "my app".t DROP k
