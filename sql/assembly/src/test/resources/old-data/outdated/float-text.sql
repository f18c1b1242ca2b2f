-- cluster version 5

CREATE TABLE t (v real);
CREATE INDEX by_text ON t ((v::text));
CREATE INDEX doubled ON t ((v * 2));
CREATE TABLE recent (v real PRIMARY KEY);
CREATE INDEX by_recent_text ON recent ((v::text))
