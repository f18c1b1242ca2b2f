CREATE TABLE checked (v real, s text CHECK (s = v::text));
INSERT INTO checked SELECT v, v::text FROM indexed;
