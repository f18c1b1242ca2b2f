-- Six clients count the views of articles, each of which has a text of about 200 kB.

-- setup
CREATE TABLE article (id bigint PRIMARY KEY, title text NOT NULL, views bigint NOT NULL, body text NOT NULL);

-- rows article 100
${row} ${text 20 60} ${int 1 1} ${text 190000 210000}

-- run 300 6
UPDATE article SET views = views + 1 WHERE id = ${any article};

-- check
SELECT id, views, md5(body) FROM article;
