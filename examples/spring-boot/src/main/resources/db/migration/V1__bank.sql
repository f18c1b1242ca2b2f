CREATE TABLE account (
    id int PRIMARY KEY,
    balance bigint NOT NULL CHECK (balance >= 0)
);

CREATE TABLE transfer (
    request uuid PRIMARY KEY,
    source int NOT NULL REFERENCES account,
    target int NOT NULL REFERENCES account,
    amount bigint NOT NULL
);

INSERT INTO account SELECT id, 1000 FROM generate_series(0, 9) AS id;
