-- A page lists the titles of 100 articles, each of which has a text of about 200 kB.

-- setup
CREATE TABLE article (id bigint PRIMARY KEY, title text NOT NULL, views bigint NOT NULL, body text NOT NULL);

-- rows article 100
${row} ${text 20 60} ${int 1 1000} ${text 190000 210000}

-- run 50 1
SELECT id, title, views FROM article ORDER BY id DESC LIMIT 100;

-- check
SELECT id, title FROM article;
