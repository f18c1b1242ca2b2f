-- cluster version 4

CREATE TABLE t (a text[])

CREATE INDEX terms ON t USING gin (a)
